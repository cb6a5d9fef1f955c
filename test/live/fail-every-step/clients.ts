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

/** Writes through whichever host accepts, as the clients of a quorum do. */
export function createRetryingClient(
  hosts: readonly string[],
  write: (host: string) => Promise<unknown>,
): WritingClient {
  const writeToAny = () => Promise.any(hosts.map((host) => write(host).then(() => host)));
  return { waitForWrite: () => vi.waitFor(writeToAny, { timeout: writeTimeoutMs, interval: 500 }) };
}
