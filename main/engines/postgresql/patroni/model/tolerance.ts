import type { FaultTolerance } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { countStandbysAcknowledgingEachCommit, listCandidatesWithUnknownState } from "./candidates";
import {
  findSoleLeader,
  listReportedLeaderNames,
  listRespondingMembers,
  listWritableMembers,
  listPossiblyWritableMembers,
  type PatroniSnapshot,
} from "../snapshot";
import { assessDcsAvailability } from "./dcs";
import { listFailoverCandidates } from "../recovery/safety";
import { buildTolerance, countInterchangeable, countPossibleLeaders } from "../../../shared/prediction/tolerance";

/** Computes how many failures the cluster can tolerate, counting only the members that Patroni would promote now. */
export function computePatroniTolerance(snapshot: PatroniSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.members.flatMap(({ status, cluster }) => [status.evidence.id, cluster.evidence.id]);
  const service = assessServiceTolerance(snapshot, evidence);
  // Patroni needs its configuration store (the DCS, such as etcd), but Evenkeel does not know how many servers the
  // store has. To see those numbers, the user must add the store as a cluster of its own.
  const kind = snapshot.members[0]?.memberConfig.settings.storeKind ?? "";
  const store = buildTolerance(createMessage("patroni/tolerance.store", { kind }), {
    has: null,
    evidence: snapshot.members.map(({ store: reading }) => reading.evidence.id),
    isAside: true,
  });
  if (findSoleLeader(snapshot) === null || snapshot.settings?.isSynchronous !== true) return [service, store];
  const copyCount = 1 + countStandbysAcknowledgingEachCommit(snapshot);
  const has = countInterchangeable(copyCount, listPossiblyWritableMembers(snapshot).length > 0);
  return [service, buildTolerance(createMessage("patroni/tolerance.data"), { has, evidence }), store];
}

function assessServiceTolerance(snapshot: PatroniSnapshot, evidence: FaultTolerance["evidence"]): FaultTolerance {
  const leader = findSoleLeader(snapshot);
  const writableCount = listWritableMembers(snapshot).length;
  // Patroni does not fail over while it is paused or the DCS is down. During a DCS outage, failsafe mode also demotes
  // the leader as soon as any member is lost.
  const isFailoverBlocked = snapshot.view?.isPaused === true || assessDcsAvailability(snapshot).isLost;
  const count = countPossibleLeaders({
    leaderCount: writableCount,
    mayMissLeader: mayHaveLeaderWithoutWrites(snapshot),
    successorCount: listFailoverCandidates(snapshot).length,
    mayMissSuccessor: !isFailoverBlocked && listCandidatesWithUnknownState(snapshot).length > 0,
  });
  // Whom Patroni would promote is open while the members do not agree that the one primary leads.
  const isDisputed = writableCount === 1 && leader === null && !isFailoverBlocked;
  return buildTolerance(createMessage("patroni/tolerance.service"), {
    has: isDisputed ? null : count,
    maxSpare: isFailoverBlocked ? 0 : Infinity,
    limitingDomain: leader?.node,
    evidence,
  });
}

/** Returns true if there may be a leader that is not seen to accept writes: unread, not monitored, or a standby leader. */
function mayHaveLeaderWithoutWrites(snapshot: PatroniSnapshot): boolean {
  const isUnmonitored = (name: string | null): boolean =>
    name !== null && !snapshot.members.some((member) => member.name === name);
  return (
    listPossiblyWritableMembers(snapshot).length > 0 ||
    listReportedLeaderNames(snapshot).some(isUnmonitored) ||
    listRespondingMembers(snapshot).some(({ memberState }) => memberState.kind === "standby-leader")
  );
}
