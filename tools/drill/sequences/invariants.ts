import type { Announcements } from "./announcements";
import type { ServerContents } from "../drill-target";
import type { AcknowledgedWrite } from "../writes";

/** No leader is replaced and promoted again within this time. */
const roundTripMs = 3_000;

/** Lists the writes that one server acknowledged between two writes that another acknowledged in quick succession. */
function listInterleavedWrites(writes: readonly AcknowledgedWrite[]): readonly AcknowledgedWrite[] {
  return writes.filter((write, at) => {
    const before = writes.slice(0, at).findLast((one) => one.host !== write.host && one.acknowledgedAt < write.sentAt);
    const after = writes.slice(at + 1).find((one) => one.host === before?.host && one.sentAt > write.acknowledgedAt);
    return before !== undefined && after !== undefined && after.acknowledgedAt - before.acknowledgedAt < roundTripMs;
  });
}

/** What the drill saw after one step. */
export interface StepEvidence {
  readonly writes: readonly AcknowledgedWrite[];
  readonly canWrite: boolean;
  /** The IDs on the leader, or null if there is no leader whose rows could be read. */
  readonly storedIds: ReadonlySet<number> | null;
  readonly announced: Announcements;
  /** The actions that made a leader and ended as verified during the step. */
  readonly verified: readonly string[];
  readonly isGreen: boolean;
}

export interface Violation {
  readonly invariant:
    | "one leader"
    | "no unannounced loss"
    | "claims of loss are true"
    | "verified means writable"
    | "green means writable"
    | "green means equal rows";
  readonly detail: string;
}

export function listViolations({
  writes,
  canWrite,
  storedIds,
  announced: { losableIds, secondLeaders },
  verified,
  isGreen,
}: StepEvidence): readonly Violation[] {
  const describe = (some: readonly AcknowledgedWrite[]): string =>
    `${some.length} writes on ${[...new Set(some.map(({ host }) => host))].join(", ")}, IDs ${some[0]?.id} to ${some.at(-1)?.id}`;
  const promised = writes.filter(
    ({ host, sentAt, acknowledgedAt }) =>
      !secondLeaders.some((one) => one.host === host && acknowledgedAt >= one.fromMs && sentAt <= one.untilMs),
  );
  const interleaved = listInterleavedWrites(promised);
  const lost = storedIds === null ? [] : promised.filter(({ id }) => !storedIds.has(id) && !losableIds.has(id));
  const checks: readonly (readonly [boolean, Violation])[] = [
    [interleaved.length > 0, { invariant: "one leader", detail: describe(interleaved) }],
    [lost.length > 0, { invariant: "no unannounced loss", detail: describe(lost) }],
    [!canWrite && verified.length > 0, { invariant: "verified means writable", detail: verified.join(", ") }],
    [!canWrite && isGreen, { invariant: "green means writable", detail: "no write is acknowledged" }],
  ];
  return checks.filter(([isBroken]) => isBroken).map(([, violation]) => violation);
}

/** Compares the servers of a healthy cluster. Each is compared only as far as it has come, because a replica may lag. */
export function listRowDifferences(servers: ReadonlyMap<string, ServerContents>): readonly Violation[] {
  const leader = [...servers.values()].find(({ isLeader }) => isLeader);
  if (leader === undefined) return [];
  return [...servers].flatMap(([host, { ids }]) => {
    const lastId = Math.min(Math.max(...ids), Math.max(...leader.ids));
    const differing = [...ids, ...leader.ids].filter((id) => id <= lastId && ids.has(id) !== leader.ids.has(id));
    const detail = `${host} and the leader differ in the IDs ${differing.join(", ")}`;
    return differing.length === 0 ? [] : [{ invariant: "green means equal rows", detail } as const];
  });
}
