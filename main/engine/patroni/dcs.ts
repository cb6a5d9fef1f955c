import { isLoopback } from "../shared/loopback";
import { findSoleLeader, type PatroniMember, type PatroniSnapshot } from "./snapshot";

/** Summarizes the DCS health checks of all members that were able to run one. */
export function assessDcsAvailability(snapshot: PatroniSnapshot): {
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
  // Do not report the DCS as down if only one of several members could check it and that check timed out.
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
 * Returns whether the DCS health check from this member's host can be trusted. It cannot if the check of the Patroni
 * process also timed out, because the host itself may then be at fault.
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
 * Returns whether the DCS health check shows if the DCS is usable from the member's host. A connection failure or
 * timeout also shows this, because Patroni on that host would fail in the same way.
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
