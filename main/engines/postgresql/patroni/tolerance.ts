import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import { countStandbysAcknowledgingEachCommit } from "./candidates";
import { findSoleLeader, listPossiblyWritableMembers, type PatroniSnapshot } from "./snapshot";
import { assessDcsAvailability } from "./dcs";
import { listFailoverCandidates } from "./safety/index";

/** Computes how many failures the cluster can tolerate, counting only the members that Patroni would promote now. */
export function computePatroniTolerance(snapshot: PatroniSnapshot): readonly FaultTolerance[] {
  const leader = findSoleLeader(snapshot);
  const evidence = snapshot.members.flatMap(({ status, cluster }) => [status.evidence.id, cluster.evidence.id]);
  const candidates = leader === null ? null : listFailoverCandidates(snapshot).length;
  // Patroni does not fail over while it is paused or the DCS (such as etcd) is down. During a DCS outage, failsafe mode
  // also demotes the leader as soon as any member is lost.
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
    // Patroni needs its configuration store (the DCS, such as etcd), but Evenkeel does not know how many servers the
    // store has, so `has` and `tolerates` are null. To see those numbers, the user must add the store as a cluster of
    // its own.
    needs: 1,
    has: null,
    tolerates: null,
    limitingDomain: null,
    evidence: snapshot.members.map(({ store: reading }) => reading.evidence.id),
    isAside: true,
  };
  if (leader === null || snapshot.settings?.isSynchronous !== true) return [service, store];
  const synchronous = countStandbysAcknowledgingEachCommit(snapshot);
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
