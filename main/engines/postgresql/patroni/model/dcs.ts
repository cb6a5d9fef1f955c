import { isLoopback } from "../../../shared/network/loopback";
import { findSoleLeader, type PatroniMember, type PatroniSnapshot } from "../snapshot";

/**
 * Summarizes whether the DCS (Patroni's configuration store, such as etcd) is available, from the health checks that
 * Evenkeel ran on the members' hosts.
 */
export function assessDcsAvailability(snapshot: PatroniSnapshot): {
  readonly asked: number;
  readonly lost: number;
  readonly isLost: boolean;
} {
  const reporters = snapshot.members.filter(
    (one) => one.memberConfig.settings.storeHost !== "" && isDcsHealthCheckTrustworthy(one),
  );
  // True if all hosts checked the same endpoint of the DCS (Patroni's configuration store) and none got a response.
  // This does not prove that the whole DCS is down, because Patroni may be using another endpoint.
  const isOneAddress =
    new Set(reporters.map(getDcsAddress)).size === 1 && reporters.every(({ store }) => store.kind !== "value");
  const lost = reporters.filter(({ store }) => isDcsDown(store)).length;
  // True if the cluster has several members, but the only health check of the DCS (Patroni's configuration store) came
  // from one host and timed out. That is too little evidence to report the DCS as down.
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
 * Returns whether the health check of the DCS (Patroni's configuration store) from this member's host can be trusted.
 * If both that check and the check of the Patroni process timed out, the host itself may be at fault, so the result is
 * false.
 */
export function isDcsHealthCheckTrustworthy({ store, liveness, reachability }: PatroniMember): boolean {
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
 * Returns true if the health check of the DCS (Patroni's configuration store) gave a usable result. A connection
 * failure or timeout counts as a result, because Patroni on the same host would fail in the same way.
 */
function hasDcsResult(store: PatroniMember["store"]): boolean {
  return (
    store.kind === "value" ||
    (store.kind === "failed" &&
      ["wire/silent", "ssh/dial-refused", "ssh/deadline", "wire/connection-lost"].includes(store.reason.code))
  );
}

/** Returns true if the health check from a member's host shows that the DCS does not respond or has no quorum. */
export function isDcsDown(store: PatroniMember["store"]): boolean {
  return hasDcsResult(store) && (store.kind !== "value" || store.value === "no-majority");
}
