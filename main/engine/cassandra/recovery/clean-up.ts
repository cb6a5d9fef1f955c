import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { layout } from "../../shared/member-process";
import { servedKeyspaces, type CassandraSnapshot, type Node } from "../snapshot";
import { checks, holds, nodetoolObjections } from "./judges";
import { buildNodetoolCommand } from "./nodetool";
import { leftOut, nodesInRing } from "./whole-ring";

/** The only target of a cleanup is the whole ring. */
const everyone = "all";
/** A cleanup reads every SSTable once and is throttled to the compaction throughput. */
const cleanUpMs = 24 * 3_600_000;

/**
 * Runs `nodetool cleanup` on one node at a time, to remove the data that nodes no longer own after new nodes were
 * added.
 */
export const cleanUp: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/clean-up",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const away = checks.allUp(snapshot);
    const serving = nodesInRing(snapshot).map(({ member }) => member);
    const tables = snapshot.tables.filter(({ keyspace }) =>
      servedKeyspaces(snapshot).some(({ name }) => name === keyspace),
    );
    return [
      ...(away === null ? [] : [away]),
      ...(tables.length === 0 ? [sentence("cassandra/no-tables")] : []),
      ...nodetoolObjections(snapshot, serving),
    ];
  },
  targets: () => [{ target: everyone, objections: [] }],

  plan: (snapshot) => {
    const newestTableAt = snapshot.tables.reduce((newest, { createdAt }) => Math.max(newest, createdAt ?? 0), 0);
    const steps = nodesInRing(snapshot).map((node) => cleanUpStep(node, newestTableAt));
    return {
      steps,
      warnings: [sentence("cassandra/warning.clean-up"), ...leftOut(snapshot)],
      assumptions: layout("cassandra", snapshot.nodes),
      // The goal checks only the last step. Each earlier step was already verified, and its log lines may have been
      // rotated away by the end.
      goal: steps.at(-1)?.postconditions ?? [],
      objections: nodesInRing(snapshot).flatMap(({ readings: { cleanups } }) =>
        cleanups.kind === "value" ? [] : [cleanups.reason],
      ),
    };
  },
};

function cleanUpStep(target: Node, newestTableAt: number): Step {
  const {
    member,
    node,
    readings: { cleanups },
  } = target;
  const before = cleanups.kind === "value" ? [...cleanups.value.values()] : [];
  const after = before.reduce((latest, at) => (at > latest ? at : latest), "");
  return {
    title: sentence("cassandra/step.clean-up", { member }),
    node,
    effect: { kind: "run", command: buildNodetoolCommand(target, "cleanup") },
    changes: true,
    deadlineMs: cleanUpMs,
    // Require a stable ring, so that rows being streamed to a new owner are not removed from the old owner.
    preconditions: [holds.allUp()],
    postconditions: [holds.cleaned({ member, after, newestTableAt })],
    undo: { kind: "none", reason: sentence("cassandra/no-undo.cleaned", { member }) },
  };
}
