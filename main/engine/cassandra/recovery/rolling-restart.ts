import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout } from "../../shared/member-process";
import { byRack, namesIn, turnOf } from "../../shared/one-after-the-other";
import type { CassandraSnapshot, Node } from "../snapshot";
import { checks, holds } from "./judges";
import { sparingOf, thinKeyspaces } from "./sparing";
import { restartSteps, servesWithinMs } from "./steps";
import { leftOut, nodesInRing } from "./whole-ring";

/**
 * Drains and restarts the nodes one at a time. The target is the consistency level that clients use: a node is stopped
 * only if all nodes are serving and every range stays available at that level.
 */
export const rollingRestart: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/rolling-restart",
  risk: "R2",
  answers: [],
  verifyWithinMs: servesWithinMs,

  objections: (snapshot) => {
    const away = checks.allUp(snapshot);
    if (away !== null) return [away];
    return nodesInRing(snapshot).flatMap((node) => controlObjections("cassandra", node));
  },
  targets: (snapshot) => {
    const isSpread = sparingOf(snapshot).some(({ level }) => level.name === "LOCAL_QUORUM");
    return [...(isSpread ? ["LOCAL_QUORUM"] : []), "QUORUM", "ONE"].map((level) => ({
      target: level,
      objections: snapshot.nodes
        .flatMap(({ member }) => checks.levelWithout(snapshot, { member, level }) ?? [])
        .slice(0, 1),
    }));
  },

  plan: (snapshot, level) => {
    const thin = thinKeyspaces(snapshot);
    return {
      steps: nodesInRing(snapshot).flatMap((node) =>
        turnOf(
          node.member,
          restartSteps(
            node,
            [holds.allUp(), holds.levelWithout({ member: node.member, level })],
            [holds.serves(node.member)],
          ),
        ),
      ),
      warnings: [
        ...(thin === "" ? [] : [sentence("cassandra/warning.few-copies-each", { keyspaces: thin })]),
        ...leftOut(snapshot),
      ],
      assumptions: layout("cassandra", snapshot.nodes),
      goal: [holds.allUp()],
    };
  },
};

/** A rolling restart in which the nodes of each rack start concurrently. */
export const rollingRestartByRack: RecoveryAction<CassandraSnapshot> = {
  ...rollingRestart,
  action: "cassandra/rolling-restart-by-rack",
  objections: (snapshot) =>
    racksIn(snapshot).some(({ length }) => length > 1)
      ? rollingRestart.objections(snapshot)
      : [sentence("cassandra/no-shared-rack")],
  plan: (snapshot, level) => {
    const [racks, plan] = [racksIn(snapshot), rollingRestart.plan(snapshot, level)];
    const steps = racks.flatMap((rack) =>
      rack.flatMap((node, at) => {
        const earlier = rack.slice(0, at).map(({ member }) => holds.runs(member));
        // Also wait for the very first node to serve, so that a startup problem does not spread to other nodes.
        const back =
          node === rack.at(-1) || node === racks[0]?.[0]
            ? [...rack.map(({ member }) => holds.serves(member)), holds.allUp()]
            : [holds.runs(node.member)];
        return turnOf(
          node.member,
          restartSteps(node, [holds.rackSpared({ ...namesIn(rack), level }), ...earlier], back),
        );
      }),
    );
    // Check this only when planning and not on every poll, because it scans the whole ring for each rack.
    const objections = racks.flatMap((rack) => checks.rackSpared(snapshot, { ...namesIn(rack), level }) ?? []);
    return { ...plan, steps, objections, warnings: [sentence("cassandra/warning.whole-rack"), ...plan.warnings] };
  },
};

function racksIn(snapshot: CassandraSnapshot): readonly (readonly Node[])[] {
  const racks = new Map(
    snapshot.places.map(({ node, told }) => [node?.member, JSON.stringify([told.dataCentre, told.rack])]),
  );
  return byRack(nodesInRing(snapshot), ({ member }) => racks.get(member) ?? null);
}
