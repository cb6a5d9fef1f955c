// What the record of events needs of one poll: each server's process, and how far the data has come.
import { z } from "zod";
import type { ServerActivity } from "../../engines/api/activity";
import type { DataPosition, UnreadData } from "../../engines/api/data-position";

export interface ProcessReading {
  readonly pid: number | null;
  readonly startedAtMs: number | null;
  /** The server's count of requests, if it is cumulative. */
  readonly requestCount: number | null;
}

/** Acknowledged writes that a leader lacked when it accepted a new one. */
export interface LostWrites {
  readonly member: string;
  readonly count: number;
  /** When the first and the last of them were sent. */
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface ServerReadings {
  /** By member. */
  readonly processes: ReadonlyMap<string, ProcessReading>;
  readonly positions: readonly DataPosition[];
  readonly unread?: readonly UnreadData[];
  /** The acknowledged writes of the canary that a leader has been found to lack since the last poll. */
  readonly lostWrites?: readonly LostWrites[];
}

/** Each engine has its own type of readings, but all read the server's process as `liveness`. */
const readingsSchema = z.object({
  liveness: z.object({
    value: z.object({ pid: z.number(), ageMs: z.number().nullable() }),
    evidence: z.object({ takenAt: z.number() }),
  }),
});

export function listProcessReadings(
  members: readonly { readonly memberConfig: { readonly member: string }; readonly readings: unknown }[],
  activities: readonly ServerActivity[],
): ServerReadings["processes"] {
  const requestCounts = new Map(activities.map((one) => [one.member, findRequestCount(one)]));
  return new Map(
    members.map(({ memberConfig: { member }, readings }) => {
      const liveness = readingsSchema.safeParse(readings).data?.liveness;
      const ageMs = liveness?.value.ageMs ?? null;
      const startedAtMs = liveness === undefined || ageMs === null ? null : liveness.evidence.takenAt - ageMs;
      return [
        member,
        { pid: liveness?.value.pid ?? null, startedAtMs, requestCount: requestCounts.get(member) ?? null },
      ];
    }),
  );
}

function findRequestCount({ counters }: ServerActivity): number | null {
  return counters.kind === "value" && counters.value.isRecent !== true ? counters.value.requests : null;
}
