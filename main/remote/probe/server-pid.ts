import { z } from "zod";

const runningSchema = z.object({ liveness: z.object({ value: z.object({ pid: z.number() }) }) });

/** Each engine has its own type of readings, but all read the server's process as `liveness`. */
export function findPid(readings: unknown): number | null {
  return runningSchema.safeParse(readings).data?.liveness.value.pid ?? null;
}

const agedSchema = z.object({ liveness: z.object({ value: z.object({ ageMs: z.number() }) }) });

export function findProcessAgeMs(readings: unknown): number | null {
  return agedSchema.safeParse(readings).data?.liveness.value.ageMs ?? null;
}
