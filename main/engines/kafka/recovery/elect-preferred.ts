import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { formatTruncatedList } from "../model/name-lists";
import { getServerName, listNonPreferredLeaders, findBrokerForAdminRequests, type KafkaSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { buildPreferredElectionStep } from "./steps";
import { leaderChangeLimits } from "./unawaited-writes";

/** The target name of the preferred leader election, which always covers all affected partitions. */
const allPartitionsTarget = "all";

/**
 * Returns each partition's leadership to its first replica, which restores the intended distribution of leaders. No
 * data is moved.
 */
export const electPreferredLeaders: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/elect-preferred",
  traits: ["acts-on-all-topics", "restores-leads"],
  baseEffect: "interruption",
  answers: ["kafka/LeadersNotPreferred"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => {
    if (snapshot.layout === null) return [createMessage("kafka/partitions-untold")];
    return listNonPreferredLeaders(snapshot).length === 0 ? [explainNothingToElect(snapshot)] : [];
  },
  targets: () => [{ target: allPartitionsTarget, blockers: [] }],

  plan: (snapshot) => {
    const adminBroker = findBrokerForAdminRequests(snapshot);
    if (adminBroker === null) return emptyRecoveryPlan;
    return {
      steps: [buildPreferredElectionStep(adminBroker, listNonPreferredLeaders(snapshot))],
      effects: leaderChangeLimits,
      warnings: [createWarning("kafka/warning.leaders-change", ["some-clients-refused during-run"])],
      assumptions: [conditions.serves(adminBroker.member)],
      goal: [conditions.preferredLead()],
    };
  },
};

function explainNothingToElect(snapshot: KafkaSnapshot): Message {
  const waitingIds = snapshot.partitions.flatMap(({ leader, replicas: [first = -1] }) =>
    leader !== first || snapshot.gone.has(first) ? [first] : [],
  );
  if (waitingIds.length === 0) return createMessage("kafka/all-preferred");
  const members = formatTruncatedList([...new Set(waitingIds)].map((id) => getServerName(snapshot, id)));
  return createMessage("kafka/preferred-unavailable", { count: waitingIds.length, members });
}
