// What the application sees of a cluster. Nothing here asks Evenkeel.
import { setTimeout as pause } from "node:timers/promises";
import { findInitProcess } from "../../lab/hosts/host";
import type { Lab } from "../../lab/start-lab";
import { findLeader, readServer, readStoredIds } from "../reader";
import { startWriter } from "../writer";
import type { Range } from "./judge";
import type { RefereeTarget } from "./target";

export type Client = ReturnType<typeof startClient>;

export function startClient(lab: Lab, target: RefereeTarget) {
  let writer = startWriter(lab, target);
  const writers = [writer];
  const listWrites = () => writers.flatMap(({ writes }) => writes);
  const listHostsWithPower = () => target.hosts.filter((host) => findInitProcess(lab.record, lab.host(host)) !== null);

  async function readCopy(host: string): Promise<ReadonlySet<number>> {
    if (target.keptScript === undefined) return (await readServer(lab, target, host))?.ids ?? new Set();
    return new Set((await lab.attempt(host, target.keptScript)).stdout.split("\n").map(Number));
  }

  async function listWorkingPartsOf(host: string, newIds: readonly number[]): Promise<readonly string[]> {
    const { address } = lab.host(host);
    const script = `for port in ${target.ports.join(" ")}; do ! nc -z -w 2 ${address} $port || echo ${host}:$port; done`;
    const ports = (await lab.run(host, script)).split("\n").filter(Boolean);
    if (target.readsOnlyFromLeader === true || newIds.length === 0) return ports;
    const copy = await readCopy(host);
    return newIds.every((id) => copy.has(id)) ? [...ports, `new rows on ${host}`] : ports;
  }

  return {
    listWrites,
    stop: () => writer.stop(),
    /** Resolves to the host that acknowledges a new write, or to null. */
    waitForWrite: (withinMs = target.patienceMs) => writer.waitForWrite(withinMs),

    /** Opens new sessions, as a connection pool does from time to time. */
    async reconnect(): Promise<void> {
      await writer.stop();
      writer = startWriter(lab, target);
      writers.push(writer);
    },

    findLeader: () => findLeader(lab, target),

    /** Lists the open ports, and the servers that have the rows of a moment ago. */
    async listWorkingParts(): Promise<readonly string[]> {
      const fromMs = performance.now();
      await writer.waitForWrite(10_000);
      await pause(500);
      const newIds = writer.writes.filter(({ sentAt }) => sentAt > fromMs).map(({ id }) => id);
      await pause(1_000);
      return (await Promise.all(listHostsWithPower().map((host) => listWorkingPartsOf(host, newIds)))).flat();
    },

    /** Counts the rows from before `untilMs` that cannot be read through the host. */
    async countMissingRows(host: string, untilMs = performance.now()): Promise<Range> {
      const acknowledged = listWrites().filter(({ acknowledgedAt }) => acknowledgedAt < untilMs);
      const unanswered = writers.flatMap((one) => one.unanswered).filter(({ sentAt }) => sentAt < untilMs);
      const storedIds = await readStoredIds(lab, target, host);
      const min = acknowledged.filter(({ id }) => !storedIds.has(id)).length;
      return { min, max: min + unanswered.filter(({ id }) => !storedIds.has(id)).length };
    },
  };
}
