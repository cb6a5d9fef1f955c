import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { layout } from "../../shared/member-process";
import { servedKeyspaces, type CassandraSnapshot, type Node } from "../snapshot";
import { checks, holds, nodetoolObjections } from "./judges";
import { buildNodetoolCommand } from "./nodetool";
import { leftOut, nodesInRing } from "./whole-ring";

/** The only target there is: the whole ring. */
const everyone = "all";
/** It reads every file once, at the speed that compactions may have. */
const cleanUpMs = 24 * 3_600_000;

/** After nodes were added the others go on keeping what is no longer theirs; this frees it, one node after the other. */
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
      // Each step was shown before the next was sent; what the first nodes logged may be gone from their logs when the last one is done.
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
    // Rows that are on their way to a new owner must not be taken from the old one.
    preconditions: [holds.allUp()],
    postconditions: [holds.cleaned({ member, after, newestTableAt })],
    undo: { kind: "none", reason: sentence("cassandra/no-undo.cleaned", { member }) },
  };
}
