import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { listKeyspacesUsedByClients, type CassandraSnapshot, type CassandraNode } from "../snapshot";
import { checks, conditions, listNodetoolBlockers } from "./conditions";
import { buildNodetoolCommand } from "./nodetool";
import { listSkippedNodeWarnings, listRingNodes } from "./whole-ring";
import { stateProofLimit } from "../../shared/safety/proof-limits";

/** The only target that the cleanup action offers, because a cleanup always runs on all nodes. */
const allNodesTarget = "all";
/**
 * The timeout for `nodetool cleanup` on one node. It is long because a cleanup reads every SSTable at the throttled
 * compaction rate.
 */
const cleanupTimeoutMs = 24 * 3_600_000;

/**
 * Runs `nodetool cleanup` on one node at a time, to remove the data that nodes no longer own after new nodes were
 * added.
 */
export const nodetoolCleanupAction: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/clean-up",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const notUpReason = checks.allUp(snapshot);
    const serving = listRingNodes(snapshot).map(({ member }) => member);
    const tables = snapshot.tables.filter(({ keyspace }) =>
      listKeyspacesUsedByClients(snapshot).some(({ name }) => name === keyspace),
    );
    return [
      ...(notUpReason === null ? [] : [notUpReason]),
      ...(tables.length === 0 ? [createMessage("cassandra/no-tables")] : []),
      ...listNodetoolBlockers(snapshot, serving),
    ];
  },
  targets: () => [{ target: allNodesTarget, blockers: [] }],

  plan: (snapshot) => {
    const newestTableAt = snapshot.tables.reduce((newest, { createdAt }) => Math.max(newest, createdAt ?? 0), 0);
    const steps = listRingNodes(snapshot).map((node) => buildCleanupStep(node, newestTableAt));
    return {
      steps,
      effects: stateProofLimit(createMessage("cassandra/limit.unstreamed-rows")).effects,
      warnings: [createWarning("cassandra/warning.clean-up", []), ...listSkippedNodeWarnings(snapshot)],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      // At the end of the run, verify only the last node's cleanup. Earlier nodes were verified after their own steps,
      // and their logs may have rotated since.
      goal: steps.at(-1)?.postconditions ?? [],
      blockers: listRingNodes(snapshot).flatMap(({ readings: { cleanups } }) =>
        cleanups.kind === "value" ? [] : [cleanups.reason],
      ),
    };
  },
};

function buildCleanupStep(target: CassandraNode, newestTableAt: number): Step {
  const {
    member,
    node,
    readings: { cleanups },
  } = target;
  const before = cleanups.kind === "value" ? [...cleanups.value.values()] : [];
  const after = before.reduce((latest, at) => (at > latest ? at : latest), "");
  return {
    title: createMessage("cassandra/step.clean-up", { member }),
    node,
    effect: buildNodetoolCommand(target, "cleanup"),
    changes: true,
    deadlineMs: cleanupTimeoutMs,
    // Clean up only while all nodes are up and none is joining or leaving, so that rows still being streamed to a new
    // owner are not deleted.
    preconditions: [conditions.allUp()],
    postconditions: [conditions.cleaned({ member, after, newestTableAt })],
    undo: { kind: "none", reason: createMessage("cassandra/no-undo.cleaned", { member }) },
  };
}
