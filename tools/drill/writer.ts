import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../lab/start-lab";
import type { Configuration, DrillClient, DrillTarget } from "./drill-target";
import type { AcknowledgedWrite, UnansweredWrite } from "./writes";

/** A client that keeps writing numbered rows to every server. */
export interface Writer {
  /** The acknowledged writes so far, in order of acknowledgement. */
  readonly writes: readonly AcknowledgedWrite[];
  readonly unanswered: readonly UnansweredWrite[];
  /** Waits for a write that is sent after this call. Resolves to its host, or to null if none is acknowledged. */
  waitForWrite(withinMs: number): Promise<string | null>;
  stop(): Promise<void>;
}

export const writeIntervalMs = 200;
/** Shared by all rounds, because a lab keeps the rows of earlier rounds. */
let lastId = 0;

/** Like `waitForWrite`, but rejects if no write is acknowledged. */
export async function requireWrite(writer: Writer, withinMs: number): Promise<string> {
  const host = await writer.waitForWrite(withinMs);
  if (host === null) throw new Error(`no server has acknowledged a write for ${withinMs / 1000} s`);
  return host;
}

export function startWriter(
  lab: Lab,
  subject: Pick<DrillTarget, "hosts" | "connect" | "writeIntervalMs">,
  configuration: Configuration = {},
): Writer {
  const writes: AcknowledgedWrite[] = [];
  const unanswered: UnansweredWrite[] = [];
  const ending = new AbortController();
  const loops = subject.hosts.map((host) =>
    writeContinuously(
      () => subject.connect(lab.host(host).address, lab, configuration),
      host,
      { writes, unanswered },
      ending.signal,
      subject.writeIntervalMs ?? writeIntervalMs,
    ),
  );
  return {
    writes,
    unanswered,
    waitForWrite: async (withinMs) => {
      for (const from = performance.now(); performance.now() < from + withinMs; await pause(writeIntervalMs)) {
        const last = writes.at(-1);
        if (last !== undefined && last.sentAt > from) return last.host;
      }
      return null;
    },
    stop: async () => {
      ending.abort();
      await Promise.all(loops);
    },
  };
}

async function writeContinuously(
  connect: () => Promise<DrillClient>,
  host: string,
  { writes, unanswered }: { readonly writes: AcknowledgedWrite[]; readonly unanswered: UnansweredWrite[] },
  signal: AbortSignal,
  intervalMs: number,
): Promise<void> {
  let client: DrillClient | null = null;
  for (; !signal.aborted; await pause(intervalMs)) {
    try {
      client ??= await connect();
      const write = { id: (lastId += 1), host, sentAt: performance.now() };
      unanswered.push(write);
      const isAcknowledged = await client.write(write.id);
      unanswered.splice(unanswered.indexOf(write), 1);
      if (isAcknowledged) writes.push({ ...write, acknowledgedAt: performance.now() });
    } catch {
      // Errors are expected during a fault.
      client?.close();
      client = null;
    }
  }
  client?.close();
}
