import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { listPrimaries, listStandbys, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { findServer } from "../model/server-lookup";

export function checkIsPrimary(snapshot: PostgresClusterSnapshot, member: string): Message | null {
  return findServer(snapshot, member)?.memberState.kind === "primary"
    ? null
    : createMessage("postgresql/is-not-primary", { member });
}

export function checkIsStandby(snapshot: PostgresClusterSnapshot, member: string): Message | null {
  return findServer(snapshot, member)?.memberState.kind === "standby"
    ? null
    : createMessage("postgresql/is-not-standby", { member });
}

/**
 * Returns a blocker if any other server could be a primary. An unreachable server is ignored if the operator has
 * confirmed that it is powered off.
 */
export function checkNoOtherPrimary(
  now: PostgresClusterSnapshot,
  member: string,
  attested: readonly string[],
): Message | null {
  if (listPrimaries(now).some((server) => server.member !== member))
    return createMessage("postgresql/a-primary-is-there");
  const undetermined = now.servers.filter(
    (server) =>
      server.member !== member &&
      mayBePrimary(server) &&
      !(attested.includes(server.member) && mayHostBePoweredOff(server)),
  );
  return undetermined.length === 0
    ? checkNoPendingPromotion(now, member)
    : createMessage("postgresql/may-be-primary", { members: undetermined.map(getMemberName).join(", ") });
}

/** Returns a blocker if a standby other than this member has been asked to promote. */
export function checkNoPendingPromotion(now: PostgresClusterSnapshot, member: string): Message | null {
  const asked = listStandbys(now).find(
    (one) => one.member !== member && one.liveness.kind === "value" && one.liveness.value.hasPromoteFile,
  );
  return asked === undefined ? null : createMessage("postgresql/promotion-pending", { member: asked.member });
}

export function checkNoOtherReachablePrimary(now: PostgresClusterSnapshot, member: string): Message | null {
  return checkNoOtherPrimary(now, member, now.servers.filter(isHostLost).map(getMemberName));
}

/** Returns a blocker if a standby is streaming on a later timeline, which means that another server was promoted. */
export function checkNoLaterTimeline(now: PostgresClusterSnapshot, timeline: number): Message | null {
  const member = findStandbyOnLaterTimeline(now, timeline)?.member;
  return member === undefined ? null : createMessage("postgresql/on-later-timeline", { member, timeline });
}

/** Finds a standby on a later timeline. A standby reports its timeline only while it is streaming. */
export function findStandbyOnLaterTimeline(
  now: PostgresClusterSnapshot,
  timeline: number,
): PostgresServerSnapshot | null {
  return listStandbys(now).find(({ memberState: { state } }) => (state.timeline ?? 0) > timeline) ?? null;
}

/**
 * Returns true if the server is a primary or its role is unknown, because it may have been promoted without Evenkeel
 * seeing it.
 */
export function mayBePrimary({ memberState }: PostgresServerSnapshot): boolean {
  switch (memberState.kind) {
    case "primary":
    case "unseen":
    case "refusing":
    case "silent":
    case "hung":
      return true;
    case "standby":
    case "stopped":
      return false;
  }
}

/**
 * Returns true if the server's host is unreachable. Only then may the operator confirm that the server is powered off.
 */
export function mayHostBePoweredOff({ memberState, reachability }: PostgresServerSnapshot): boolean {
  return memberState.kind === "unseen" && reachability.state !== "reachable";
}

/**
 * How long a host must be unreachable before it counts as lost. A dropped connection usually recovers within seconds.
 */
const hostLostAfterMs = 15_000;

function isHostLost({ reachability, state }: PostgresServerSnapshot): boolean {
  return reachability.state === "unreachable" && state.evidence.takenAt - reachability.since >= hostLostAfterMs;
}

export function getMemberName({ member }: PostgresServerSnapshot): string {
  return member;
}
