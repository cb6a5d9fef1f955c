import { isLoopback } from "../shared/loopback";
import { findSoleLeader, type PatroniMember, type PatroniSnapshot } from "./snapshot";

/** Summarizes the DCS health checks of all members that were able to run one. */
export function assessDcs(snapshot: PatroniSnapshot): {
  readonly asked: number;
  readonly lost: number;
  readonly isLost: boolean;
} {
  const reporters = snapshot.members.filter(
    (one) => one.memberConfig.settings.storeHost !== "" && hasValidDcsCheck(one),
  );
  // Each host checks a single DCS endpoint. If all hosts check the same one, its failure does not mean that the DCS is
  // down, because Patroni tries the next endpoint.
  const isOneAddress =
    new Set(reporters.map(getDcsAddress)).size === 1 && reporters.every(({ store }) => store.kind !== "value");
  const lost = reporters.filter(({ store }) => isDcsDown(store)).length;
  // A single timeout proves nothing if the other members could not run the check.
  const isOneTimeout =
    reporters.length === 1 && snapshot.members.length > 1 && reporters.every(({ store }) => isTimeout(store));
  return {
    asked: reporters.length,
    lost,
    isLost:
      lost > 0 &&
      lost === reporters.length &&
      !isOneTimeout &&
      !(isOneAddress && reporters.length > 1 && findSoleLeader(snapshot) !== null),
  };
}

/**
 * Returns whether the member's DCS check is meaningful. A host counts as reachable until SSH gives up, so if its
 * liveness probe also timed out, the host may be at fault and not the DCS.
 */
export function hasValidDcsCheck({ store, liveness, reachability }: PatroniMember): boolean {
  return reachability.state === "reachable" && hasDcsResult(store) && !(isTimeout(store) && isTimeout(liveness));
}

function isTimeout(reading: PatroniMember["store" | "liveness"]): boolean {
  return reading.kind === "failed" && ["wire/silent", "ssh/deadline"].includes(reading.reason.code);
}

function getDcsAddress({ node, memberConfig }: PatroniMember): string {
  const { storeHost, storePort } = memberConfig.settings;
  return `${isLoopback(storeHost) ? node : storeHost}:${storePort}`;
}

/**
 * Returns whether the DCS check produced a result. A connection failure or timeout counts, because Patroni on that host
 * would fail in the same way.
 */
function hasDcsResult(store: PatroniMember["store"]): boolean {
  return (
    store.kind === "value" ||
    (store.kind === "failed" &&
      ["wire/silent", "ssh/dial-refused", "ssh/deadline", "wire/connection-lost"].includes(store.reason.code))
  );
}

/** Returns true if the DCS is unavailable to Patroni on that host, because it does not respond or has no quorum. */
export function isDcsDown(store: PatroniMember["store"]): boolean {
  return hasDcsResult(store) && (store.kind !== "value" || store.value === "no-majority");
}
