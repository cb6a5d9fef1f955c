import { isLoopback } from "../shared/loopback";
import { soleLeader, type PatroniMember, type PatroniSnapshot } from "./snapshot";

/** The store as those tell who could be asked for it. */
export function storeSaid(snapshot: PatroniSnapshot): {
  readonly asked: number;
  readonly lost: number;
  readonly isLost: boolean;
} {
  const told = snapshot.members.filter((one) => one.site.settings.storeHost !== "" && isWitness(one));
  // Each is asked at the first address it knows. Where that is one for all, its silence is not the store's: Patroni goes on to the next.
  const isOneAddress =
    new Set(told.map(addressOfStore)).size === 1 && told.every(({ store }) => store.kind !== "value");
  const lost = told.filter(({ store }) => isStoreGone(store)).length;
  // One slow response proves nothing if the other members could not be asked.
  const isOneTimeout = told.length === 1 && snapshot.members.length > 1 && told.every(({ store }) => isTimeout(store));
  return {
    asked: told.length,
    lost,
    isLost:
      lost > 0 &&
      lost === told.length &&
      !isOneTimeout &&
      !(isOneAddress && told.length > 1 && soleLeader(snapshot) !== null),
  };
}

/** A host counts as reachable until SSH gives up on it. If it answered nothing in this poll, its timeout says nothing about the store. */
export function isWitness({ store, liveness, reachability }: PatroniMember): boolean {
  return reachability.state === "reachable" && isSaid(store) && !(isTimeout(store) && isTimeout(liveness));
}

function isTimeout(reading: PatroniMember["store" | "liveness"]): boolean {
  return reading.kind === "failed" && ["wire/silent", "ssh/deadline"].includes(reading.reason.code);
}

function addressOfStore({ node, site }: PatroniMember): string {
  const { storeHost, storePort } = site.settings;
  return `${isLoopback(storeHost) ? node : storeHost}:${storePort}`;
}

/** A store that cannot be reached from its host, or does not answer there, counts as one that is lost to Patroni too. */
function isSaid(store: PatroniMember["store"]): boolean {
  return (
    store.kind === "value" ||
    (store.kind === "failed" &&
      ["wire/silent", "ssh/dial-refused", "ssh/deadline", "wire/connection-lost"].includes(store.reason.code))
  );
}

/** To Patroni on that host: it does not answer there, or has no majority. */
export function isStoreGone(store: PatroniMember["store"]): boolean {
  return isSaid(store) && (store.kind !== "value" || store.value === "no-majority");
}
