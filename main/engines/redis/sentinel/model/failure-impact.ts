import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { assessFailoverImpact } from "../../../shared/safety/failover-impact";
import { mayMissSuccessor } from "../../../shared/safety/takeover";
import { getReplicaLagMetric } from "../views/metrics";
import {
  isQuorumUnknown,
  listReplicas,
  findSoleMaster,
  listSentinelsMonitoringMaster,
  type SentinelSnapshot,
} from "../snapshot";
import { countSentinelsAbleToVote, countRequiredSentinelVotes } from "./tolerance";
import { listSentinelSuccessors, sentinelSafety } from "../recovery/safety/facts";
import { applyMasterSettings } from "../../server/model/failure-impact";

/**
 * Predicts the impact of losing each member. The master is replaced if enough sentinels agree. A data server and a
 * sentinel on the same host are separate members.
 */
export function assessSentinelFailureImpact(
  snapshot: SentinelSnapshot,
  downMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const master = findSoleMaster(snapshot);
  const needs = countRequiredSentinelVotes(snapshot);
  if (master === null || needs === null || isQuorumUnknown(snapshot)) return [];
  const watching = listSentinelsMonitoringMaster(snapshot).map(({ member }) => member);
  const spare = countSentinelsAbleToVote(snapshot) - needs;
  const spareAfter = spare - watching.filter((one) => downMembers.has(one)).length;
  const replicas = listReplicas(snapshot);
  const left = replicas.filter(({ member }) => !downMembers.has(member));
  const candidates = left.filter((one) => listSentinelSuccessors(snapshot).includes(one)).map(({ member }) => member);
  const lags = new Map(left.map((one) => [one.member, getMetricNumber(getReplicaLagMetric(snapshot, one))]));
  const waits = snapshot.sentinels.flatMap((one) =>
    one.master.kind === "value" ? [one.master.value.downAfterMs] : [],
  );
  const succession = {
    leader: master.member,
    copies: replicas.map(({ member }) => member),
    candidates,
    mayMiss: sentinelSafety.listTakeoverGroups(snapshot).some(mayMissSuccessor),
    getCandidateLagBytes: (candidate: string) => lags.get(candidate) ?? null,
    waitedMs: waits.length === 0 ? undefined : Math.max(...waits),
  };
  const noQuorumOutcome = createMessage("redis-sentinel/gone.no-votes", { heir: candidates[0] ?? "" });
  const countSpareVotesWithout = (sentinel: string): number => spareAfter - (downMembers.has(sentinel) ? 0 : 1);
  const isNeededForQuorum = (sentinel: string): boolean => spare >= 0 && countSpareVotesWithout(sentinel) < 0;
  const ofServers = assessFailoverImpact(
    "redis-sentinel",
    succession,
    spareAfter < 0 ? { level: "watch", outcome: noQuorumOutcome } : null,
  );
  return [
    ...applyMasterSettings(ofServers, { master, replicas }, downMembers),
    ...watching.map((member): FailureImpact => ({
      member,
      level: "ok",
      outcome: createMessage(
        isNeededForQuorum(member) ? "redis-sentinel/gone.no-failover" : "redis-sentinel/gone.others",
      ),
    })),
  ];
}
