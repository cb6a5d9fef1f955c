import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { layout } from "../../shared/member-process";
import { goodRepairs } from "../repaired";
import { copiesOf } from "../ring";
import type { CassandraSnapshot, Node } from "../snapshot";
import { spanText } from "../subranges";
import { checks, holds, nodetoolObjections } from "./judges";
import { buildNodetoolScript } from "./nodetool";
import { leftOfRound, subrangesToRepair, type Subrange } from "./repair-round";
import { nodesInRing } from "./whole-ring";

/** A large node may need a day for its subranges, plus the pauses between them. */
const repairMs = 2 * 24 * 3_600_000;
/**
 * The approximate number of steps in a plan, with at least one per node. A run can be stopped only between steps, but
 * the journal stores all steps at every step.
 */
const stepCount = 48;
const fewestInStep = 4;

/** Runs a full repair of a keyspace, one subrange at a time across the whole ring. */
export const repairKeyspace: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/repair-keyspace",
  risk: "R2",
  answers: ["cassandra/RepairOverdue"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const away = checks.allUp(snapshot);
    const strangers = snapshot.places.filter(({ node }) => node === null).map(({ name }) => name);
    const nodes = nodesInRing(snapshot);
    const running = nodes.filter(
      ({ readings: { repairs } }) => repairs.kind === "value" && repairs.value.some(({ isDone }) => !isDone),
    );
    const reasons: readonly (Sentence | null)[] = [
      away,
      strangers.length === 0 ? null : sentence("cassandra/not-all-here", { members: strangers.join(", ") }),
      running.length === 0
        ? null
        : sentence("cassandra/repair-runs", { members: running.map(({ member }) => member).join(", ") }),
    ];
    return [
      ...reasons.filter((reason) => reason !== null),
      ...nodes.flatMap(({ readings: { repairs } }) =>
        away !== null || repairs.kind === "value" ? [] : [repairs.reason],
      ),
      ...nodetoolObjections(
        snapshot,
        nodes.map(({ member }) => member),
      ),
    ];
  },
  targets: ({ keyspaces, tables }) =>
    keyspaces
      .filter(({ isOwn, replication }) => !isOwn && copiesOf(replication) > 1)
      .filter(({ name }) => tables.some(({ keyspace }) => keyspace === name))
      .map(({ name }) => ({ target: name, objections: [] })),

  plan: (snapshot, keyspace) => {
    const all = subrangesToRepair(snapshot, keyspace);
    const left = leftOfRound(snapshot, keyspace, all);
    const size = Math.max(fewestInStep, Math.ceil(left.length / stepCount));
    const steps = snapshot.nodes.flatMap((node) => {
      const own = left.filter(({ by }) => by === node);
      return own.flatMap((_, at) => (at % size === 0 ? [repairStep(node, keyspace, own.slice(at, at + size))] : []));
    });
    const done = all.length - left.length;
    return {
      steps,
      warnings: [
        ...(done === 0 ? [] : [sentence("cassandra/warning.repair-goes-on", { keyspace, done, all: all.length })]),
        sentence("cassandra/warning.repair-load", { keyspace }),
      ],
      assumptions: layout("cassandra", snapshot.nodes),
      // The goal checks only the last step. Each earlier step was already verified, and its repair records may have
      // expired by the end.
      goal: steps.at(-1)?.postconditions ?? [],
    };
  },
};

/**
 * After each subrange, the script sleeps for a quarter of the time that the repair took, so that busier nodes get
 * longer to catch up on compactions.
 */
const repairScript = `keyspace=$1; shift
while [ $# -gt 0 ]; do
 IFS=. read -r begun _ </proc/uptime
 nodetool repair --full -st "$1" -et "$2" "$keyspace" || exit
 IFS=. read -r ended _ </proc/uptime
 sleep $(((ended - begun) / 4)); shift 2
done`;

function repairStep(by: Node, keyspace: string, subranges: readonly Subrange[]): Step {
  const { member, node } = by;
  const tokens = subranges.flatMap(({ from, to }) => [String(from), String(to)]);
  const after = goodRepairs(by, keyspace).reduce((latest, { startedAt }) => Math.max(latest, startedAt), 0);
  return {
    title: sentence("cassandra/step.repair", { member, keyspace, count: subranges.length }),
    node,
    effect: {
      kind: "run",
      command: buildNodetoolScript(by, repairScript, keyspace, ...tokens),
    },
    changes: true,
    deadlineMs: repairMs,
    preconditions: [holds.allUp()],
    postconditions: [holds.repaired({ member, keyspace, after, subranges: subranges.map(spanText).join(" ") })],
    undo: { kind: "needless", reason: sentence("cassandra/no-undo.repaired") },
  };
}
