import { setTimeout as pause } from "node:timers/promises";
import { expect, vi } from "vitest";
import type { DrillTarget } from "../../../tools/drill/drill-target";
import { startWriter } from "../../../tools/drill/writer";
import type { Lab } from "../../../tools/lab/start-lab";

export interface WritingClient {
  /** Resolves to the host that acknowledges a new write, and rejects if none does. */
  waitForWrite(): Promise<string>;
  /** Returns a function that lists the writes that were acknowledged from now on and that the leader lacks. */
  trackWrites?(): () => Promise<readonly number[]>;
  /** Lists the times over half a second without an acknowledged write, for comparison with a measured interruption. */
  listGapsMs?(sinceMs: number): readonly number[];
  stop?(): Promise<void>;
}

/** Long enough for an engine's own election. */
const writeTimeoutMs = 40_000;

/** Keeps writing to every server of a single-leader engine. Only one server may acknowledge. */
export async function startDrillClient(lab: Lab, target: DrillTarget): Promise<WritingClient> {
  await target.prepare(lab);
  const writer = startWriter(lab, target);
  return {
    stop: () => writer.stop(),
    listGapsMs: (sinceMs) => listGapsMs(writer.writes, sinceMs),
    waitForWrite: async () => {
      const host = await writer.waitForWrite(writeTimeoutMs);
      if (host === null) throw new Error("no server takes writes");
      const from = writer.writes.length;
      await pause(250);
      expect(
        writer.writes.slice(from).filter((one) => one.host !== host),
        "a second leader",
      ).toEqual([]);
      return host;
    },
    trackWrites: () => {
      const from = writer.writes.length - 1;
      return async () => {
        const writes = writer.writes.slice(from);
        const stored = new Set((await lab.run(writes.at(-1).host, target.keptScript)).split("\n").map(Number));
        return writes.map(({ id }) => id).filter((id) => !stored.has(id));
      };
    },
  };
}

function listGapsMs(writes: readonly { readonly acknowledgedAt: number }[], sinceMs: number): readonly number[] {
  const times = writes
    .map(({ acknowledgedAt }) => performance.timeOrigin + acknowledgedAt)
    .filter((one) => one > sinceMs - 1_000);
  return times.map((one, at) => Math.round(one - (times[at - 1] ?? one))).filter((gapMs) => gapMs > 500);
}

/** Keeps writing numbered entries through one host after another, as the clients of a quorum do. */
export function startLedgerClient(
  hosts: readonly string[],
  write: (host: string, id: number) => Promise<unknown>,
  listIds: (host: string) => Promise<readonly number[]>,
): WritingClient {
  const writes: { id: number; host: string; acknowledgedAt: number }[] = [];
  const ending = new AbortController();
  const loop = (async () => {
    for (let id = 1, at = 0; !ending.signal.aborted; id += 1, await pause(200)) {
      const host = hosts[at % hosts.length];
      await write(host, id).then(
        () => writes.push({ id, host, acknowledgedAt: performance.now() }),
        () => (at += 1),
      );
    }
  })();
  return {
    stop: () => (ending.abort(), loop),
    listGapsMs: (sinceMs) => listGapsMs(writes, sinceMs),
    waitForWrite: async () => {
      // The next write to be acknowledged may have been sent before this call.
      const count = writes.length + 2;
      await vi.waitUntil(() => writes.length >= count, { timeout: writeTimeoutMs, interval: 100 });
      return writes.at(-1).host;
    },
    trackWrites: () => async () => {
      const acknowledged = [...writes];
      const stored = new Set(await listIds(acknowledged.at(-1).host));
      return acknowledged.map(({ id }) => id).filter((id) => !stored.has(id));
    },
  };
}

export function parseNumbers(text: string, pattern: RegExp): readonly number[] {
  return [...text.matchAll(pattern)].map(([, digits]) => Number(digits));
}
