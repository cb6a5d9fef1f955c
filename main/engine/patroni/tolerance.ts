import type { Tolerance } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { candidatesOf, countConfirming } from "./candidates";
import { soleLeader, undetermined, type PatroniSnapshot } from "./snapshot";
import { storeSaid } from "./store";

/** Computes how many failures the cluster can tolerate, counting only the members that Patroni would promote now. */
export function patroniTolerance(snapshot: PatroniSnapshot): readonly Tolerance[] {
  const leader = soleLeader(snapshot);
  const evidence = snapshot.members.flatMap(({ status, cluster }) => [status.evidence.id, cluster.evidence.id]);
  const candidates = leader === null ? null : candidatesOf(snapshot).length;
  // There is no automatic failover while Patroni is paused or the DCS is down. In failsafe mode with the DCS down,
  // losing any member also demotes the leader.
  const isHeld = snapshot.view?.isPaused === true || storeSaid(snapshot).isLost;
  const tolerates = isHeld ? 0 : candidates;
  const service: Tolerance = {
    object: sentence("patroni/tolerance.service"),
    needs: 1,
    has: candidates === null ? null : candidates + 1,
    tolerates,
    limitingDomain: leader?.node ?? null,
    evidence,
  };
  const store: Tolerance = {
    object: sentence("patroni/tolerance.store", { kind: snapshot.members[0]?.site.settings.storeKind ?? "" }),
    // The fault tolerance of the DCS is shown on the DCS's own cluster, if that is monitored.
    needs: 1,
    has: null,
    tolerates: null,
    limitingDomain: null,
    evidence: snapshot.members.map(({ store: reading }) => reading.evidence.id),
    isAside: true,
  };
  if (leader === null || snapshot.settings?.isSynchronous !== true) return [service, store];
  const synchronous = countConfirming(snapshot);
  const isKnown = undetermined(snapshot).length === 0;
  const data: Tolerance = {
    object: sentence("patroni/tolerance.data"),
    needs: 1,
    has: synchronous + 1,
    tolerates: isKnown || synchronous > 0 ? synchronous : null,
    limitingDomain: null,
    evidence,
  };
  return [service, data, store];
}
