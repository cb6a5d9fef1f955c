import type { FaultTolerance } from "../../../contract/model/tolerance";
import { createMessage } from "../../../contract/i18n/message";
import { listFailoverCandidates, countConfirmingStandbys } from "./candidates";
import { findSoleLeader, listPossiblyWritableMembers, type PatroniSnapshot } from "./snapshot";
import { assessDcsAvailability } from "./dcs";

/** Computes how many failures the cluster can tolerate, counting only the members that Patroni would promote now. */
export function computePatroniTolerance(snapshot: PatroniSnapshot): readonly FaultTolerance[] {
  const leader = findSoleLeader(snapshot);
  const evidence = snapshot.members.flatMap(({ status, cluster }) => [status.evidence.id, cluster.evidence.id]);
  const candidates = leader === null ? null : listFailoverCandidates(snapshot).length;
  // There is no automatic failover while Patroni is paused or the DCS is down. In failsafe mode with the DCS down,
  // losing any member also demotes the leader.
  const isFailoverBlocked = snapshot.view?.isPaused === true || assessDcsAvailability(snapshot).isLost;
  const tolerates = isFailoverBlocked ? 0 : candidates;
  const service: FaultTolerance = {
    object: createMessage("patroni/tolerance.service"),
    needs: 1,
    has: candidates === null ? null : candidates + 1,
    tolerates,
    limitingDomain: leader?.node ?? null,
    evidence,
  };
  const store: FaultTolerance = {
    object: createMessage("patroni/tolerance.store", {
      kind: snapshot.members[0]?.memberConfig.settings.storeKind ?? "",
    }),
    // Leave the counts for the DCS unknown. Its fault tolerance is shown separately if the DCS is monitored as a
    // cluster of its own.
    needs: 1,
    has: null,
    tolerates: null,
    limitingDomain: null,
    evidence: snapshot.members.map(({ store: reading }) => reading.evidence.id),
    isAside: true,
  };
  if (leader === null || snapshot.settings?.isSynchronous !== true) return [service, store];
  const synchronous = countConfirmingStandbys(snapshot);
  const isKnown = listPossiblyWritableMembers(snapshot).length === 0;
  const data: FaultTolerance = {
    object: createMessage("patroni/tolerance.data"),
    needs: 1,
    has: synchronous + 1,
    tolerates: isKnown || synchronous > 0 ? synchronous : null,
    limitingDomain: null,
    evidence,
  };
  return [service, data, store];
}
