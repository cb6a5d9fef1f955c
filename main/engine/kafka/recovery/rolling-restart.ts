import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import { controlObjections, isUnknown, layout, nothingToDo } from "../../shared/member-process";
import { byRack, namesIn, turnOf } from "../../shared/one-after-the-other";
import { controllersOf, speakerIn, unwatchedIn, type KafkaSnapshot, type Server, usesZooKeeper } from "../snapshot";
import { firstOf } from "../told";
import { checks, holds } from "./judges";
import { electStep, patientSteps } from "./steps";

/** The only target there is: all brokers and controllers. */
const everyone = "all";

/** Restarts every server, one after the other, the leading controller last; the next is stopped only while no partition lacks a replica. */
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

/** The same, but the brokers of one rack catch up side by side. Controllers go one by one, for their majority. */
export const rollingRestartByRack: RecoveryAction<KafkaSnapshot> = {
  ...rollingRestart,
  action: "kafka/rolling-restart-by-rack",
  objections: (snapshot) =>
    racksIn(snapshot).some(({ length }) => length > 1)
      ? rollingRestart.objections(snapshot)
      : [sentence("kafka/no-shared-rack")],
  plan: (snapshot) => {
    const racks = racksIn(snapshot);
    // Here and not in every cycle: it takes a walk over all partitions for each rack.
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
  // With ZooKeeper the election must go to the controller, and which broker that will be is not known yet.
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
    // The very first is waited for too: what keeps it from serving shall reach no other.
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

/** Each change of the leading controller costs a moment: there is one when it goes last. */
function inOrder(snapshot: KafkaSnapshot): readonly Server[] {
  const { servers, quorum } = snapshot;
  const controller = usesZooKeeper(snapshot) ? snapshot.layout?.from.nodeId : quorum?.leader;
  const leads = ({ nodeId }: Server): boolean => nodeId === controller;
  return [...servers.filter((one) => !leads(one)), ...servers.filter(leads)];
}
