import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { listSuccessfulRepairs } from "../model/repair/repair-status";
import { getReplicationFactor } from "../model/ring";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";
import { formatTokenSpan } from "../model/repair/subranges";
import { checks, conditions, listNodetoolBlockers } from "./conditions";
import { buildNodetoolScript } from "./nodetool";
import { listRemainingSubranges, listSubrangesToRepair, type RepairSubrange } from "./repair-round";
import { listRingNodes } from "./whole-ring";

/** The timeout for one repair step. Repairing a large node can take a day, plus the pauses between subranges. */
const repairTimeoutMs = 2 * 24 * 3_600_000;
/**
 * A repair is split into about this many steps, with at least one per node. More steps would let the operator stop
 * sooner, but would enlarge the recovery journal, which stores the whole plan after each step.
 */
const targetStepCount = 48;
const minSubrangesPerStep = 4;

/** Runs a full repair of a keyspace, one subrange at a time across the whole ring. */
export const repairKeyspace: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/repair-keyspace",
  baseEffect: "interruption",
  answers: ["cassandra/RepairOverdue", "verify/DataDiffers"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const notUpReason = checks.allUp(snapshot);
    const unmonitoredNodes = snapshot.ringMembers.filter(({ node }) => node === null).map(({ name }) => name);
    const nodes = listRingNodes(snapshot);
    const running = nodes.filter(
      ({ readings: { repairs } }) => repairs.kind === "value" && repairs.value.some(({ isDone }) => !isDone),
    );
    const reasons: readonly (Message | null)[] = [
      notUpReason,
      unmonitoredNodes.length === 0
        ? null
        : createMessage("cassandra/not-all-here", { members: unmonitoredNodes.join(", ") }),
      running.length === 0
        ? null
        : createMessage("cassandra/repair-runs", { members: running.map(({ member }) => member).join(", ") }),
    ];
    return [
      ...reasons.filter((reason) => reason !== null),
      ...nodes.flatMap(({ readings: { repairs } }) =>
        notUpReason !== null || repairs.kind === "value" ? [] : [repairs.reason],
      ),
      ...listNodetoolBlockers(
        snapshot,
        nodes.map(({ member }) => member),
      ),
    ];
  },
  targets: ({ keyspaces, tables }) =>
    keyspaces
      .filter(({ isOwn, replication }) => !isOwn && getReplicationFactor(replication) > 1)
      .filter(({ name }) => tables.some(({ keyspace }) => keyspace === name))
      .map(({ name }) => ({ target: name, blockers: [] })),

  plan: (snapshot, keyspace) => {
    const all = listSubrangesToRepair(snapshot, keyspace);
    const left = listRemainingSubranges(snapshot, keyspace, all);
    const size = Math.max(minSubrangesPerStep, Math.ceil(left.length / targetStepCount));
    const steps = snapshot.nodes.flatMap((node) => {
      const own = left.filter(({ by }) => by === node);
      return own.flatMap((_, at) =>
        at % size === 0 ? [buildRepairStep(node, keyspace, own.slice(at, at + size))] : [],
      );
    });
    const done = all.length - left.length;
    return {
      steps,
      warnings: [
        ...(done === 0
          ? []
          : [createWarning("cassandra/warning.repair-goes-on", [], { keyspace, done, all: all.length })]),
        createWarning("cassandra/warning.repair-load", [], { keyspace }),
      ],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      // At the end of the run, verify only the last repair step. Earlier steps were verified when they finished, and
      // their repair records may have expired since.
      goal: steps.at(-1)?.postconditions ?? [],
    };
  },
};

/**
 * Shell script that repairs the subranges one by one. After each, it sleeps for a quarter of the repair's duration so
 * that compactions can catch up.
 */
const repairScript = `keyspace=$1; shift
while [ $# -gt 0 ]; do
 IFS=. read -r begun _ </proc/uptime
 nodetool repair --full -st "$1" -et "$2" "$keyspace" || exit
 IFS=. read -r ended _ </proc/uptime
 sleep $(((ended - begun) / 4)); shift 2
done`;

function buildRepairStep(by: CassandraNode, keyspace: string, subranges: readonly RepairSubrange[]): Step {
  const { member, node } = by;
  const tokens = subranges.flatMap(({ from, to }) => [String(from), String(to)]);
  const after = listSuccessfulRepairs(by, keyspace).reduce((latest, { startedAt }) => Math.max(latest, startedAt), 0);
  return {
    title: createMessage("cassandra/step.repair", { member, keyspace, count: subranges.length }),
    node,
    effect: {
      ...buildNodetoolScript(by, repairScript, keyspace, ...tokens),
      essence: `nodetool repair --full ${keyspace}`,
    },
    changes: true,
    deadlineMs: repairTimeoutMs,
    preconditions: [conditions.allUp()],
    postconditions: [
      conditions.repaired({ member, keyspace, after, subranges: subranges.map(formatTokenSpan).join(" ") }),
    ],
    undo: { kind: "needless", reason: createMessage("cassandra/no-undo.repaired") },
  };
}
