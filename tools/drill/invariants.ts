import type { AcknowledgedWrite } from "./writes";

/** What the approved plans of a round said could happen. */
export interface Announcements {
  /** A plan warned that there may be two leaders. */
  readonly twoLeaders: boolean;
  /** The time at which the last plan that may lose data (R3) was approved. */
  readonly anyLossAtMs: number;
  /** The hosts whose last, unreplicated writes a plan or the engine's own failover may lose. */
  readonly unsentOn: ReadonlySet<string>;
}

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

/**
 * Lists the acknowledged writes that the leader does not have, without those whose loss was announced. A write counts
 * as unreplicated only if all that its server acknowledged after it, until another server took over, is lost too.
 */
function listUnannouncedLosses(
  writes: readonly AcknowledgedWrite[],
  storedIds: ReadonlySet<number>,
  { anyLossAtMs, unsentOn, twoLeaders }: Announcements,
): readonly AcknowledgedWrite[] {
  const interleaved = new Set(twoLeaders ? listInterleavedWrites(writes) : []);
  const isUnsent = ({ host }: AcknowledgedWrite, at: number): boolean => {
    const next = writes.slice(at).find((one) => one.host !== host || storedIds.has(one.id));
    return next !== undefined && next.host !== host && unsentOn.has(host);
  };
  return writes.filter(
    (write, at) =>
      !storedIds.has(write.id) && write.acknowledgedAt > anyLossAtMs && !interleaved.has(write) && !isUnsent(write, at),
  );
}

/** What the drill saw after one step. */
export interface StepEvidence {
  readonly writes: readonly AcknowledgedWrite[];
  /** The IDs on the server that takes writes, or null if none does. */
  readonly storedIds: ReadonlySet<number> | null;
  readonly announced: Announcements;
  /** The actions that made a leader and ended as verified during the step. */
  readonly verified: readonly string[];
  readonly isGreen: boolean;
}

export interface Violation {
  readonly invariant: "one leader" | "no unannounced loss" | "verified means writable" | "green means writable";
  readonly detail: string;
}

export function listViolations({
  writes,
  storedIds,
  announced,
  verified,
  isGreen,
}: StepEvidence): readonly Violation[] {
  const describe = (some: readonly AcknowledgedWrite[]): string =>
    `${some.length} writes on ${[...new Set(some.map(({ host }) => host))].join(", ")}`;
  const interleaved = announced.twoLeaders ? [] : listInterleavedWrites(writes);
  const lost = storedIds === null ? [] : listUnannouncedLosses(writes, storedIds, announced);
  const checks: readonly (readonly [boolean, Violation])[] = [
    [interleaved.length > 0, { invariant: "one leader", detail: describe(interleaved) }],
    [lost.length > 0, { invariant: "no unannounced loss", detail: describe(lost) }],
    [storedIds === null && verified.length > 0, { invariant: "verified means writable", detail: verified.join(", ") }],
    [storedIds === null && isGreen, { invariant: "green means writable", detail: "no write is acknowledged" }],
  ];
  return checks.filter(([isBroken]) => isBroken).map(([, violation]) => violation);
}
