import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import { controlObjections, isUnknown, layout, nothingToDo } from "../../shared/member-process";
import { byRack, namesIn, turnOf } from "../../shared/one-after-the-other";
import { controllersOf, speakerIn, unwatchedIn, type KafkaSnapshot, type Server, usesZooKeeper } from "../snapshot";
import { firstOf } from "../told";
import { checks, holds } from "./judges";
import { electStep, patientSteps } from "./steps";

/** The only target: all brokers and controllers. */
const everyone = "all";

/**
 * Restarts the servers one at a time, with the active controller last. A server is stopped only if no partition is
 * under-replicated.
 */
export const rollingRestart: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/rolling-restart",
  risk: "R2",
  answers: [],
  verifyWithinMs: 120_000,

  objections: (snapshot) => {
    if (snapshot.layout === null) return [sentence("kafka/partitions-untold")];
    const lacking = checks.noneLacking(snapshot);
    return [
      ...(lacking === null ? [] : [lacking]),
      ...snapshot.servers.flatMap((server) => [
        ...controlObjections("kafka", server),
        ...(isUnknown(server.standing) ? [sentence("kafka/not-read", { member: server.member })] : []),
        ...risksWithout(snapshot, server.member),
      ]),
    ];
  },
  targets: () => [{ target: everyone, objections: [] }],

  plan: (snapshot) =>
    planOf(
      snapshot,
      inOrder(snapshot).map((server) => [server]),
    ),
};

/**
 * A rolling restart in which the brokers of each rack catch up concurrently. Controllers are still restarted one at a
 * time to keep their majority.
 */
export const rollingRestartByRack: RecoveryAction<KafkaSnapshot> = {
  ...rollingRestart,
  action: "kafka/rolling-restart-by-rack",
  objections: (snapshot) =>
    racksIn(snapshot).some(({ length }) => length > 1)
      ? rollingRestart.objections(snapshot)
      : [sentence("kafka/no-shared-rack")],
  plan: (snapshot) => {
    const racks = racksIn(snapshot);
    // Check this only when planning and not on every poll, because it scans all partitions for each rack.
    const objections = racks.flatMap((rack) =>
      rack.length > 1 ? (checks.rackSpared(snapshot, namesIn(rack)) ?? []) : [],
    );
    const plan = planOf(snapshot, racks);
    return { ...plan, objections, warnings: [sentence("kafka/warning.whole-rack"), ...plan.warnings] };
  },
};

function planOf(snapshot: KafkaSnapshot, batches: readonly (readonly Server[])[]): PlannedSteps {
  const speaker = speakerIn(snapshot);
  if (speaker === null) return nothingToDo;
  const unwatched = unwatchedIn(snapshot);
  const leftOut = unwatched.length === 0 ? [] : [sentence("kafka/warning.unwatched", { members: firstOf(unwatched) })];
  // Skip the final election in ZooKeeper mode. It must be sent to the controller, and which broker that will be is not
  // yet known.
  const elects = !usesZooKeeper(snapshot);
  return {
    steps: [...batches.flatMap(stepsOf), ...(elects ? [electStep(speaker, null)] : [])],
    warnings: [...leftOut, sentence(elects ? "kafka/warning.each-moves" : "kafka/warning.elect-afterwards")],
    assumptions: layout("kafka", snapshot.servers),
    goal: [
      holds.noneLacking(),
      ...snapshot.servers.map(({ member }) => holds.serves(member)),
      ...(elects ? [holds.preferredLead()] : []),
    ],
  };
}

function stepsOf(batch: readonly Server[], batchAt: number): readonly Step[] {
  const allBack = [...batch.map(({ member }) => holds.serves(member)), holds.noneLacking()];
  return batch.flatMap((server, at) => {
    const { member } = server;
    const isSafe =
      batch.length > 1
        ? [holds.rackSpared(namesIn(batch)), ...batch.slice(0, at).map((one) => holds.runs(one.member))]
        : [holds.noneLacking(), holds.majorityWithout(member), holds.writesWithout(member)];
    // Also wait for the very first server to serve, so that a startup problem does not spread to other servers.
    const back = server === batch.at(-1) || batchAt + at === 0 ? allBack : [holds.runs(member)];
    return turnOf(member, [patientSteps.stop(server, isSafe), patientSteps.start(server, back)]);
  });
}

function racksIn(snapshot: KafkaSnapshot): readonly (readonly Server[])[] {
  const racks = new Map(snapshot.layout?.brokers.map(({ id, rack }) => [id, rack]));
  const controllers = controllersOf(snapshot);
  return byRack(inOrder(snapshot), (one) => (controllers.includes(one) ? null : (racks.get(one.nodeId) ?? null)));
}

function risksWithout(snapshot: KafkaSnapshot, member: string): readonly Sentence[] {
  return [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })].filter(
    (one) => one !== null,
  );
}

/** Puts the active controller last, so that there is only one controller failover and its brief interruption. */
function inOrder(snapshot: KafkaSnapshot): readonly Server[] {
  const { servers, quorum } = snapshot;
  const controller = usesZooKeeper(snapshot) ? snapshot.layout?.from.nodeId : quorum?.leader;
  const leads = ({ nodeId }: Server): boolean => nodeId === controller;
  return [...servers.filter((one) => !leads(one)), ...servers.filter(leads)];
}
