import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { keepDown } from "../../shared/keep-down";
import { layout, nothingToDo } from "../../shared/member-process";
import { isServing, noRing, type CassandraSnapshot, type Node, type Place } from "../snapshot";
import { checks, holds, nodetoolObjections } from "./judges";
import { copyMs, identityOf, keyspacesTooWide, leavingPreview, rowsLost } from "./leaving";
import { buildNodetoolScript } from "./nodetool";
import { barredStep } from "./own-disks";
import { placeNamed } from "./ring-checks";
import { nodesInRing } from "./whole-ring";

/** Removes a dead node from the ring. The remaining nodes take over its tokens and stream its data from each other. */
export const removeNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/remove-node",
  risk: "R2",
  answers: ["cassandra/NodeStopped", "cassandra/NodeNotHeard", "cassandra/NodeUnknownHere"],
  verifyWithinMs: 60_000,

  objections: ({ ring }) => (ring === null ? [noRing] : []),
  targets: (snapshot) =>
    snapshot.places
      .filter(({ state }) => state === "down")
      .map((place) => ({ target: place.name, objections: objectionsTo(snapshot, place) }))
      .sort((one, other) => one.target.localeCompare(other.target)),

  plan: (snapshot, target) => {
    const [place, by] = [placeNamed(snapshot, target), witnessOf(snapshot)];
    if (place === null || by === undefined) return nothingToDo;
    const { node } = place;
    // If the node's host does not confirm that the process is stopped, the plan relies on the operator's confirmation.
    const isSeen = node?.standing.kind === "stopped";
    const lock = isSeen ? barredStep(node) : undefined;
    const down = isSeen ? keepDown("cassandra", node, lock && { lock }) : null;
    const lost = rowsLost(snapshot, target);
    const wide = keyspacesTooWide(snapshot, place);
    const isRisk = !isSeen || lost.length > 0;
    const preview = leavingPreview(snapshot, place);
    return {
      steps: [...(down?.steps ?? []), removeStep(place, by)],
      warnings: [
        ...preview.warnings,
        ...(isSeen ? [] : [sentence("cassandra/warning.not-seen-down", { member: target })]),
        ...lost,
        ...(wide.length === 0
          ? []
          : [sentence("cassandra/warning.too-few-nodes", { keyspaces: wide.map(({ name }) => name).join(", ") })]),
        ...(down?.warnings ?? []),
      ],
      assumptions: layout("cassandra", snapshot.nodes),
      goal: [
        holds.left(identityOf(place)),
        ...(down?.goal ?? []),
        ...(lock === undefined ? [] : [holds.barred(target)]),
      ],
      objections: preview.objections,
      ...(isRisk || down?.risk === "R3" ? { risk: "R3" as const } : {}),
      ...(down !== null && { watchMs: down.watchMs }),
    };
  },
};

/** Returns the first serving node that has nodetool configured. */
function witnessOf(snapshot: CassandraSnapshot): Node | undefined {
  return nodesInRing(snapshot).find((node) => isServing(node) && node.site.settings.nodetool !== "");
}

function objectionsTo(snapshot: CassandraSnapshot, place: Place): readonly Sentence[] {
  const { name: member } = place;
  const reasons = [
    checks.isDown(snapshot, identityOf(place)),
    checks.othersUp(snapshot, { member }),
    checks.copiedElsewhere(snapshot, { member }),
  ].filter((reason) => reason !== null);
  const serving = snapshot.nodes.filter(isServing).map((node) => node.member);
  return [...reasons, ...(witnessOf(snapshot) === undefined ? nodetoolObjections(snapshot, serving) : [])];
}

/**
 * Waits until the node is marked down, then removes it. Cassandra considers a node alive for about ten seconds after it
 * exits and refuses to remove it during that time (5.0).
 */
const removeScript = `tries=30
until nodetool status | grep -qE "^D.* $1 " || [ "$tries" = 0 ]; do tries=$((tries - 1)); sleep 2; done
nodetool removenode "$1"`;

function removeStep(place: Place, by: Node): Step {
  const { name: member, told } = place;
  return {
    title: sentence("cassandra/step.remove", { member, by: by.member }),
    node: by.node,
    effect: {
      kind: "run",
      command: buildNodetoolScript(by, removeScript, told.hostId),
    },
    changes: true,
    deadlineMs: copyMs,
    preconditions: [holds.isDown(identityOf(place)), holds.othersUp(member), holds.copiedElsewhere(member)],
    postconditions: [holds.left(identityOf(place))],
    undo: { kind: "none", reason: sentence("cassandra/no-undo.left", { member }) },
  };
}
