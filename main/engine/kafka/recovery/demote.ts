import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { placedIn, placementText } from "../placement";
import { heldBy, serverIn, speakerIn, type KafkaSnapshot } from "../snapshot";
import { demoted } from "../spread";
import { toldOf } from "../told";
import { checks, holds } from "./judges";
import { movePlan } from "./moves";
import { electStep } from "./steps";

/**
 * Moves partition leadership off a broker, for example while it is slow. The broker keeps its replicas and no data is
 * moved.
 */
export const demoteBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/demote-broker",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: (snapshot) => [checks.noneMoving(snapshot) ?? checks.noThrottle(snapshot)].filter((one) => one !== null),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ site }) => site.settings.isBroker)
      .map(({ member, nodeId }) => {
        const isIdle = snapshot.layout !== null && heldBy(snapshot, nodeId).leaders === 0;
        return { target: member, objections: isIdle ? [sentence("kafka/leads-nothing", { member })] : [] };
      }),

  plan: (snapshot, member) => {
    const [server, speaker] = [serverIn(snapshot, member), speakerIn(snapshot)];
    if (server === null || speaker === null || snapshot.layout === null) return nothingToDo;
    const alone = snapshot.partitions.filter(({ leader, inSync }) => leader === server.nodeId && inSync.length === 1);
    const stays = alone.length === 0 ? [] : [sentence("kafka/warning.leads-alone", { member, ...toldOf(alone) })];
    const all = demoted(snapshot.partitions, server.nodeId);
    if (all.length === 0) return { ...nothingToDo, objections: stays };
    const moves = all.filter(({ replicas, to }) => replicas[0] !== to[0]);
    const places = snapshot.layout.brokers.map(({ id, rack }) => ({ id, rack, roomBytes: 0 }));
    // If the broker is not the preferred leader of any affected partition, a preferred leader election is enough.
    const plan =
      moves.length === 0
        ? { ...nothingToDo, steps: [electStep(speaker, null)] }
        : movePlan(speaker, moves, placedIn(snapshot), places, holds.noneLackingElsewhere(member));
    return {
      ...plan,
      warnings: [...plan.warnings, ...stays, sentence("kafka/warning.demoted", { member })],
      goal: [...plan.goal, holds.handedOver({ member, count: all.length, placement: placementText(all) })],
    };
  },
};
