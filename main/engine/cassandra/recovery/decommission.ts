import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { noRing, placeIn, type CassandraSnapshot, type Node, type Place } from "../snapshot";
import { checks, holds, nodetoolObjections } from "./judges";
import { copyMs, identityOf, keyspacesTooWide, leavingPreview } from "./leaving";
import { buildNodetoolCommand } from "./nodetool";
import { nodeSteps } from "./steps";

/**
 * Decommissions a live node, which streams its data to the other nodes and leaves the ring, and then stops the node.
 */
export const decommissionNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/decommission-node",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: ({ ring }) => (ring === null ? [noRing] : []),
  targets: (snapshot) =>
    snapshot.nodes.flatMap((node) => {
      const place = placeIn(snapshot, node.member);
      if (place === null || node.standing.kind !== "normal") return [];
      return [{ target: node.member, objections: objectionsTo(snapshot, place, node) }];
    }),

  plan: (snapshot, target) => {
    const place = placeIn(snapshot, target);
    if (place === null || place.node === null) return nothingToDo;
    const preview = leavingPreview(snapshot, place);
    return {
      steps: [leaveStep(place, place.node), stopStep(place, place.node)],
      warnings: [...preview.warnings, sentence("cassandra/warning.clients-know", { member: target })],
      assumptions: layout("cassandra", snapshot.nodes),
      goal: [holds.left(identityOf(place)), holds.stopped(target)],
      objections: preview.objections,
    };
  },
};

function objectionsTo(snapshot: CassandraSnapshot, place: Place, node: Node): readonly Sentence[] {
  const { member } = node;
  const away = checks.allUp(snapshot);
  const wide = keyspacesTooWide(snapshot, place);
  return [
    ...(away === null ? [] : [away]),
    ...(snapshot.places.length < 2 ? [sentence("cassandra/is-alone", { member })] : []),
    ...(wide.length === 0
      ? []
      : [sentence("cassandra/too-few-left", { member, keyspaces: wide.map(({ name }) => name).join(", ") })]),
    ...controlObjections("cassandra", node),
    ...nodetoolObjections(snapshot, [member]),
  ];
}

function leaveStep(place: Place, target: Node): Step {
  const { member, node } = target;
  return {
    title: sentence("cassandra/step.decommission", { member }),
    node,
    effect: { kind: "run", command: buildNodetoolCommand(target, "decommission") },
    changes: true,
    deadlineMs: copyMs,
    preconditions: [holds.allUp()],
    postconditions: [holds.left(identityOf(place))],
    undo: { kind: "none", reason: sentence("cassandra/no-undo.left", { member }) },
  };
}

/**
 * Stops the process, which keeps running after the decommission although it no longer holds data or serves requests.
 */
function stopStep(place: Place, node: Node): Step {
  const { takesBack: _, ...stop } = nodeSteps.stop(node, [holds.left(identityOf(place))]);
  return { ...stop, undo: { kind: "none", reason: sentence("cassandra/no-undo.left", { member: node.member }) } };
}
