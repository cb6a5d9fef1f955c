import { sentence, type Sentence } from "../../../../contract/sentence";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { awayAtLeastMs, firstToForget, isRemoved, missesWritesMs } from "../away";
import { nodeIn, type CassandraSnapshot, type Node } from "../snapshot";
import { checks, holds } from "./judges";
import { thinKeyspaces } from "./sparing";
import { restartSteps, servesWithinMs } from "./steps";

/** Drains and restarts one node, or starts one that is stopped, or ends one that hangs and starts it. */
export const restartNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/restart-node",
  risk: "R2",
  answers: [
    "cassandra/NodeStopped",
    "cassandra/NodeHung",
    "cassandra/GossipStopped",
    "cassandra/NobodyServes",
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
    const thin = thinKeyspaces(snapshot);
    const back = [holds.serves(target)];
    return {
      steps: restartSteps(node, isRunning ? [holds.rowsWithout(target)] : [], back),
      warnings: [
        ...(isRunning && thin !== ""
          ? [sentence("cassandra/warning.few-copies", { member: target, keyspaces: thin })]
          : []),
        ...(!isRunning && missesWritesMs(snapshot, node) === null
          ? [sentence("cassandra/warning.time-away", { member: target })]
          : []),
      ],
      assumptions: layout("cassandra", snapshot.nodes),
      goal: back,
    };
  },
};

/** A node that missed a change of the schema may go on without it (4.1); it takes that of the others when it starts. */
function rarestSchemaFirst({ nodes }: CassandraSnapshot): readonly Node[] {
  const schemas = nodes.flatMap(({ local }) => (local.kind === "value" ? [local.value.schema] : []));
  const sharedBy = ({ local }: Node): number =>
    local.kind === "value" ? schemas.filter((schema) => schema === local.value.schema).length : schemas.length;
  return nodes.toSorted((one, other) => sharedBy(one) - sharedBy(other));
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

/** A node that was away while a deletion was made and forgotten still has the row, and gives it back to all. */
function deletedRowsReturn(snapshot: CassandraSnapshot, node: Node): readonly Sentence[] {
  const { member } = node;
  const { storage } = node.readings;
  if (isRemoved(snapshot, node)) return [sentence("cassandra/is-removed", { member })];
  if (storage.kind === "value" && storage.value.isBarred) return [sentence("cassandra/is-barred", { member })];
  const [awayMs, first] = [awayAtLeastMs(snapshot, node), firstToForget(snapshot)];
  if (first === null || awayMs < first.graceMs) return [];
  const table = `${first.keyspace}.${first.table}`;
  return [sentence("cassandra/away-too-long", { member, awayMs, table, graceMs: first.graceMs })];
}
