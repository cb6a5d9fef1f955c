import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { copiesLeftOut } from "../../shared/copies-left-out";
import { keepDown } from "../../shared/keep-down";
import { layout, nothingToDo } from "../../shared/member-process";
import { formatAddress } from "../../shared/redis-server/address";
import { infoOf, isGone, isUndetermined, namesOf } from "../../shared/redis-server/server";
import { getOffset, hasNeverSynced, rankCandidates, sharesHistory } from "../candidates";
import { listUnmonitoredMasters } from "../health";
import {
  fenceAddress,
  findServer,
  findSource,
  getReplicaState,
  isFenced,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type Server,
} from "../snapshot";
import { checks, collectObjections, holds } from "./conditions";
import { readSavedMaster } from "./saved-role";
import {
  buildPromoteStep,
  checkCanFollow,
  checkEnoughFollowers,
  checkReadOnlyAsReplica,
  getAddress,
  joinFragments,
  repoint,
  resyncMs,
  saveRole,
  type Fragment,
} from "./steps";

/** Promotes the most advanced replica when no master is left, after fencing every stopped server that would start as a master. */
export const failover: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/failover",
  risk: "R2",
  answers: ["redis-replication/NoMaster"],
  byItself: { kind: "fail-over", answers: ["redis-replication/NoMaster"] },
  verifyWithinMs: resyncMs,
  objections: (snapshot) => {
    if (listMasters(snapshot).length > 0) return [sentence("redis-replication/master-is-up")];
    const undecided = snapshot.servers.filter((one) => isUndetermined(one) && one.reachability.state === "reachable");
    return collectObjections(
      checks.noSentinel(snapshot),
      listReplicas(snapshot).length === 0 ? sentence("redis-replication/no-replica") : null,
      undecided.length === 0 ? null : sentence("redis-replication/not-proven-down", { members: namesOf(undecided) }),
      checks.noLiveSource(snapshot),
    );
  },
  targets: (snapshot) =>
    [...new Set([...rankCandidates(snapshot), ...listReplicas(snapshot)])].map(({ member }) => ({
      target: member,
      objections: collectObjections(checks.mostAdvanced(snapshot, { member })),
    })),
  plan: (snapshot, target) => {
    const candidate = findServer(snapshot, target);
    if (candidate === null) return nothingToDo;
    const down = snapshot.servers.filter(isGone);
    const fences = down.filter((server) => mayBeMaster(snapshot, server)).map(planFence);
    const others = listReplicas(snapshot).filter((one) => one !== candidate && needsRepointing(snapshot, one));
    const cutOff = new Map(others.map((replica) => [replica, checkCanFollow(replica, candidate)]));
    const followers = others.filter((replica) => cutOff.get(replica) === null);
    const kept = listReplicas(snapshot).filter((replica) => findSource(snapshot, replica) === candidate);
    const fenced = fences.flatMap(({ goal = [] }) => goal);
    return {
      assumptions: [holds.noMaster(), ...layout("redis-replication", snapshot.servers)],
      watchMs: Math.max(0, ...fences.map(({ watchMs }) => watchMs)),
      ...joinFragments(
        describeLoss(snapshot, candidate),
        ...fences,
        {
          steps: [buildPromoteStep(candidate, [holds.noLiveSource(), holds.mostAdvanced(target), ...fenced])],
          goal: [holds.acceptsWrites(target)],
          objections: collectObjections(checkEnoughFollowers(candidate, followers.length + kept.length)),
          warnings: collectObjections(...cutOff.values()),
        },
        // Replication is restored before any file is written, because a failed write ends the run.
        ...followers.map((replica) => repoint(replica, candidate)),
        saveRole(candidate, null, [holds.soleMaster(target)]),
        ...followers.map((replica) => saveRole(replica, getAddress(candidate), [holds.replica(replica.member)])),
      ),
    };
  },
};

/** Chained replicas keep their current source, and a fenced server keeps its data until the operator rejoins it. */
function needsRepointing(snapshot: ReplicationSnapshot, replica: Server): boolean {
  const source = findSource(snapshot, replica);
  return !isFenced(replica) && (source === null || getReplicaState(source) === null || isFenced(source));
}

/** The replicas may have missed an earlier failover, so a server that they do not follow may also be a master. */
function mayBeMaster(snapshot: ReplicationSnapshot, server: Server): boolean {
  const isFollowed = listReplicas(snapshot).some((replica) => findSource(snapshot, replica) === server);
  return isFollowed || server.standing.kind === "hung" || (readSavedMaster(server) ?? "") === "";
}

/** The configuration file fences a server across restarts and reboots. Stopping its service alone lasts only until the next boot. */
function planFence(server: Server): Fragment & { readonly watchMs: number } {
  const saved = saveRole(server, fenceAddress, [holds.noMaster(), ...layout("redis-replication", [server])]);
  const [lock] = saved.steps ?? [];
  const down = keepDown("redis-replication", server, lock === undefined ? {} : { lock });
  const writable = collectObjections(checkReadOnlyAsReplica(server));
  const isSaved = saved.risk === undefined && writable.length === 0;
  return {
    steps: down.steps,
    goal: [...(saved.goal ?? []), ...(isSaved ? [holds.replaced(server.member)] : down.goal)],
    warnings: [
      ...(saved.warnings ?? []),
      ...writable,
      ...(isSaved ? [sentence("redis-replication/warning.fenced", { member: server.member })] : down.warnings),
    ],
    watchMs: isSaved ? 0 : down.watchMs,
    ...(!isSaved && { risk: "R3" }),
  };
}

function describeLoss(snapshot: ReplicationSnapshot, candidate: Server): Fragment {
  const { member } = candidate;
  const source = findSource(snapshot, candidate);
  const unfenced = [
    ...snapshot.servers.filter(isUndetermined).map((server) => server.member),
    ...listUnmonitoredMasters(snapshot),
  ];
  const leftOut = snapshot.servers.filter(
    (server) => server !== source && isGone(server) && readSavedMaster(server) !== formatAddress(fenceAddress),
  );
  const rivals = listReplicas(snapshot).filter(
    (other) =>
      !isFenced(other) &&
      infoOf(other)?.keyCount !== 0 &&
      (!sharesHistory(candidate, other) || getOffset(other) > getOffset(candidate)),
  );
  const risks: readonly Sentence[] = [
    ...(unfenced.length > 0 ? [sentence("redis-replication/warning.unfenced", { members: unfenced.join(", ") })] : []),
    ...copiesLeftOut(
      "redis-replication",
      member,
      leftOut.map((server) => server.member),
    ).warnings,
    ...(rivals.length > 0 ? [sentence("redis-replication/warning.rivals", { member, members: namesOf(rivals) })] : []),
    ...(hasNeverSynced(candidate) || isFenced(candidate)
      ? [sentence("redis-replication/warning.old-data", { member })]
      : []),
  ];
  const state = getReplicaState(candidate);
  const silentSeconds = state?.linkDownSeconds ?? state?.lastHeardSeconds ?? null;
  return {
    warnings: [
      ...(silentSeconds === null
        ? []
        : [sentence("redis-replication/warning.unreplicated", { member, silentMs: silentSeconds * 1000 })]),
      ...risks,
    ],
    ...(risks.length > 0 && { risk: "R3" }),
  };
}
