// What the client reads back from a cluster. Nothing here asks Evenkeel.
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../lab/start-lab";
import type { Configuration, DrillTarget, ServerContents } from "./drill-target";

const patienceMs = 120_000;

/** Repeats a reading until it is as wanted or the time is up, and returns the last one. */
export async function readUntil<Value>(
  read: () => Promise<Value>,
  isWanted: (value: Value) => boolean,
  withinMs: number,
): Promise<Value> {
  for (const untilMs = performance.now() + withinMs; ; await pause(1_500)) {
    const isLast = performance.now() > untilMs;
    const value = await read();
    if (isWanted(value) || isLast) return value;
  }
}

/** Returns null if the server refuses or does not answer, as one does that is down or still starting. */
export function readServer(
  lab: Lab,
  target: DrillTarget,
  host: string,
  configuration?: Configuration,
): Promise<ServerContents | null> {
  const connecting = target.connect(lab.host(host).address, lab, configuration);
  return connecting.then((client) => client.read().finally(() => client.close())).catch(() => null);
}

/** Reads the rows through a host that has just acknowledged a write. */
export async function readStoredIds(lab: Lab, target: DrillTarget, host: string): Promise<ReadonlySet<number>> {
  const contents = await readUntil(() => readServer(lab, target, host), Boolean, patienceMs);
  if (contents === null) throw new Error(`${host} took a write, but its rows cannot be read`);
  return contents.ids;
}

export async function findLeader(lab: Lab, target: DrillTarget): Promise<string | undefined> {
  const contents = await Promise.all(target.hosts.map((host) => readServer(lab, target, host)));
  return target.hosts.find((_, at) => contents[at]?.isLeader === true);
}

export async function waitForLeader(lab: Lab, target: DrillTarget): Promise<string> {
  const leader = await readUntil(() => findLeader(lab, target), Boolean, patienceMs);
  if (leader === undefined) throw new Error("no server leads");
  return leader;
}
