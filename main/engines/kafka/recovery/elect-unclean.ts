import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import type { OfflinePartition } from "../model/offline";
import { formatReplicaPlacement } from "./placement/placement";
import { getServerName, findServer, findBrokerForAdminRequests, type KafkaSnapshot } from "../snapshot";
import { summarizePartitionCountAndNames } from "../model/name-lists";
import { checks, conditions } from "./conditions";
import { buildElectLeadersRequest, electionTimeoutMs } from "./steps";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";

/**
 * The target name that selects all topics for an unclean election. It cannot clash with a topic, because `*` is not a
 * valid topic name.
 */
const allTopicsTarget = "*";

/**
 * Elects out-of-sync replicas as leaders of a topic's offline partitions. Messages that those replicas lack are lost
 * permanently, even if the old leader comes back.
 */
export const electUncleanLeaders: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/elect-unclean",
  traits: ["acts-on-row"],
  baseEffect: "possible-loss",
  // `answers` lists the problems for which Evenkeel suggests this recovery. It is empty, because only the operator can
  // decide that a topic may lose messages.
  answers: [],
  verifyWithinMs: 30_000,

  blockers: ({ layout, offline }) => {
    if (layout === null) return [createMessage("kafka/partitions-untold")];
    return offline.length === 0 ? [createMessage("kafka/none-offline")] : [];
  },
  targets: (snapshot) => {
    const topics = [...new Set(snapshot.offline.map(({ topic }) => topic))];
    return [...topics, ...(topics.length > 1 ? [allTopicsTarget] : [])].map((target) => ({
      target,
      blockers: listBlockers(snapshot, filterOfflineByTarget(snapshot, target).filter(hasLiveReplica)),
    }));
  },

  plan: (snapshot, target) => {
    const adminBroker = findBrokerForAdminRequests(snapshot);
    if (adminBroker === null) return emptyRecoveryPlan;
    const elected = filterOfflineByTarget(snapshot, target).filter(hasLiveReplica);
    const left = filterOfflineByTarget(snapshot, target).filter((one) => !hasLiveReplica(one));
    const candidates = elected.map((one) => ({ ...one, replicas: one.copies.slice(0, 1).map(({ id }) => id) }));
    const params = { count: elected.length, placement: formatReplicaPlacement(candidates) };
    const holders = listEligibleBrokerNames(snapshot, elected);
    const assumptions = [conditions.wouldLead(params), ...holders.map((member) => conditions.notComingBack(member))];
    const loss = assessDataLoss(elected);
    return {
      ...loss,
      steps: [
        {
          title: createMessage("kafka/step.elect-unclean", summarizePartitionCountAndNames(elected)),
          node: adminBroker.node,
          effect: buildElectLeadersRequest(adminBroker, elected, "unclean"),
          changes: true,
          deadlineMs: electionTimeoutMs,
          preconditions: assumptions,
          postconditions: [conditions.online(params)],
          undo: { kind: "none", reason: createMessage("kafka/no-undo.unclean") },
        },
      ],
      warnings: [
        ...holders
          .filter((member) => (findServer(snapshot, member)?.memberState.kind ?? "unseen") === "unseen")
          .map((member) => createWarning("kafka/warning.holder-unseen", [], { member })),
        ...loss.warnings,
        ...(elected.some(({ topic }) => topic.startsWith("__"))
          ? [createWarning("kafka/warning.internal-topics", ["data-lost now"])]
          : []),
        createWarning("kafka/warning.start-instead", ["data-lost now"], { members: holders.join(", ") }),
        ...(left.length === 0
          ? []
          : [
              createWarning(
                "kafka/warning.stay-offline",
                ["some-clients-refused now"],
                summarizePartitionCountAndNames(left),
              ),
            ]),
      ],
      assumptions,
      goal: [conditions.online(params)],
    };
  },
};

const hasLiveReplica = ({ copies }: OfflinePartition): boolean => copies.length > 0;

const filterOfflineByTarget = ({ offline }: KafkaSnapshot, target: string): readonly OfflinePartition[] =>
  offline.filter(({ topic }) => target === allTopicsTarget || topic === target);

function listEligibleBrokerNames(snapshot: KafkaSnapshot, offline: readonly OfflinePartition[]): readonly string[] {
  return [...new Set(offline.flatMap(({ eligible }) => eligible))].map((id) => getServerName(snapshot, id));
}

function listBlockers(snapshot: KafkaSnapshot, elected: readonly OfflinePartition[]): readonly Message[] {
  if (elected.length === 0) return [createMessage("kafka/no-copy-runs")];
  const unknownEligibility = elected.filter(({ eligible }) => eligible.length === 0);
  if (unknownEligibility.length > 0)
    return [createMessage("kafka/eligible-untold", summarizePartitionCountAndNames(unknownEligibility))];
  return listEligibleBrokerNames(snapshot, elected).flatMap(
    (member) => checks.notComingBack(snapshot, { member }) ?? [],
  );
}

/**
 * States how many messages an unclean election would lose. The count is only a lower bound, because the
 * old leader may have accepted writes after its last known offset. For that reason, a count of zero is reported as
 * "unknown" and not as "no loss".
 */
function assessDataLoss(elected: readonly OfflinePartition[]): PlannedSteps {
  const countLostMessages = ({ knownEnd, copies: [candidate] }: OfflinePartition): number =>
    Math.max(0, knownEnd - (candidate?.end ?? Infinity));
  const counted = elected.filter((one) => countLostMessages(one) > 0);
  const uncounted = elected.filter((one) => countLostMessages(one) === 0);
  const messages = counted.reduce((sum, one) => sum + countLostMessages(one), 0);
  const shorter = elected.filter(({ copies }) => copies.some(({ end }) => (end ?? 0) > (copies[0]?.end ?? Infinity)));
  return mergePartialRecoveryPlans(
    stateEffect(
      "known-loss",
      counted.length === 0
        ? null
        : createMessage("kafka/warning.loses", { messages, ...summarizePartitionCountAndNames(counted) }),
    ),
    stateEffect(
      "possible-loss",
      uncounted.length === 0
        ? null
        : createMessage("kafka/warning.loses-unknown", summarizePartitionCountAndNames(uncounted)),
    ),
    {
      warnings:
        shorter.length === 0
          ? []
          : [createWarning("kafka/warning.shorter-copy", ["data-lost now"], summarizePartitionCountAndNames(shorter))],
    },
  );
}
