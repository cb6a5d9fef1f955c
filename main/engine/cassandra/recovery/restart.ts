import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { awayTooLong, hasServedFor, isRemoved, missesWritesMs } from "../away";
import { nodeIn, schemaSharers, type CassandraSnapshot, type Node } from "../snapshot";
import { checks, holds, checkGossipRead } from "./judges";
import { thinKeyspaces } from "./sparing";
import { restartSteps, servesWithinMs } from "./steps";
import { changingPlace } from "./whole-ring";

/** Drains and restarts a running node, starts a stopped node, or kills and restarts a hung node. */
export const restartNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/restart-node",
  risk: "R2",
  answers: [
    "cassandra/NodeStopped",
    "cassandra/NodeHung",
    "cassandra/GossipStopped",
    "cassandra/NobodyServes",
    "cassandra/LoginsUnavailable",
    "cassandra/RowsRefused",
    "cassandra/SchemasDiffer",
  ],
  verifyWithinMs: servesWithinMs,
  byItself: { kind: "start", answers: ["cassandra/NodeStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    rarestSchemaFirst(snapshot).map((node) => ({ target: node.member, objections: objectionsTo(snapshot, node) })),

  plan: (snapshot, target) => {
    const node = nodeIn(snapshot, target);
    if (node === null) return nothingToDo;
    const isRunning = node.standing.kind === "normal";
    const back = [checkGossipRead(snapshot) === null ? holds.serves(target) : holds.answers(target)];
    return {
      steps: restartSteps(node, isRunning ? [holds.rowsWithout(target)] : [], back),
      warnings: isRunning ? stopWarnings(snapshot, target) : startWarnings(snapshot, node),
      assumptions: layout("cassandra", snapshot.nodes),
      goal: back,
      ...(!isRunning && awayTooLong(snapshot, node) !== null && { risk: "R3" as const }),
    };
  },
};

function stopWarnings(snapshot: CassandraSnapshot, member: string): readonly Sentence[] {
  const [keyspaces, changing] = [thinKeyspaces(snapshot), changingPlace(snapshot)];
  return [
    ...(keyspaces === "" ? [] : [sentence("cassandra/warning.few-copies", { member, keyspaces })]),
    ...(changing === null ? [] : [sentence("cassandra/warning.ring-changes", { ...changing })]),
  ];
}

function startWarnings(snapshot: CassandraSnapshot, node: Node): readonly Sentence[] {
  const tooLong = awayTooLong(snapshot, node);
  if (tooLong !== null) return [sentence("cassandra/warning.away-too-long", { ...tooLong })];
  return missesWritesMs(snapshot, node) === null
    ? [sentence("cassandra/warning.time-away", { member: node.member })]
    : [];
}

/**
 * Sorts the nodes with the least common schema version first. A node that missed a schema change may keep running
 * without it (4.1), and fetches the current schema when it restarts.
 */
function rarestSchemaFirst({ nodes }: CassandraSnapshot): readonly Node[] {
  const sharers = schemaSharers(nodes);
  const rank = (node: Node): number => sharers.get(node) ?? nodes.length;
  return nodes.toSorted((one, other) => rank(one) - rank(other));
}

function objectionsTo(snapshot: CassandraSnapshot, node: Node): readonly Sentence[] {
  const { member, standing } = node;
  const always = controlObjections("cassandra", node);
  switch (standing.kind) {
    case "unseen":
    case "silent":
    case "refusing":
      return [...always, sentence("cassandra/not-read", { member })];
    case "stopped":
    case "hung":
    case "withdrawn":
      return [...always, ...deletedRowsReturn(snapshot, node)];
    case "joining":
    case "leaving":
    case "moving":
    case "left":
      return [...always, sentence("cassandra/ring-changes", { member, standing: `cassandra/role.${standing.kind}` })];
    case "normal": {
      const risk = checks.rowsWithout(snapshot, { member });
      return risk === null ? always : [...always, risk];
    }
  }
}

/**
 * Lists the blockers that prevent deleted rows from reappearing. A node that was down while a tombstone was written and
 * purged still has the row and would spread it to the other replicas.
 */
function deletedRowsReturn(snapshot: CassandraSnapshot, node: Node): readonly Sentence[] {
  const { member } = node;
  const { storage } = node.readings;
  if (isRemoved(snapshot, node)) return [sentence("cassandra/is-removed", { member })];
  if (storage.kind === "value" && storage.value.isBarred) return [sentence("cassandra/is-barred", { member })];
  const tooLong = awayTooLong(snapshot, node);
  if (tooLong === null) return [];
  // After an outage of the whole ring, every node has been down too long and none can be replaced until the others are
  // back. In that case the operator decides.
  const mayBeReplaced = checks.othersUp(snapshot, { member }) === null;
  return mayBeReplaced || hasServedFor(snapshot, tooLong.graceMs)
    ? [sentence("cassandra/away-too-long", { ...tooLong })]
    : [];
}
