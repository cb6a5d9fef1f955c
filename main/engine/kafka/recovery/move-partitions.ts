import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { placedIn, placesIn } from "../placement";
import { besideKafkasTool } from "../preview";
import { heldBy, serverIn, speakerIn, type KafkaSnapshot, type Server } from "../snapshot";
import { mostMoves, type Place, type Placed } from "../board";
import { emptied, evened, isUneven, relieved, type Spread } from "../spread";
import { checks, holds } from "./judges";
import { movePlan } from "./moves";

/** The only target there is: all partitions. */
export const everyPartition = "all";

/** Leaves nothing on a broker, before it is shut down for longer or for good. Of one that is dead already the others make the copies anew. */
export const emptyBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/empty-broker",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: mayNotMove,
  targets: (snapshot) => {
    const lacking = snapshot.partitions.filter((one) => one.lacking.length > 0).length;
    return snapshot.servers
      .filter(({ site }) => site.settings.isBroker)
      .map((server) => ({ target: server.member, objections: objectionsTo(snapshot, server, lacking) }));
  },

  plan: (snapshot, target) => {
    const server = serverIn(snapshot, target);
    if (server === null) return nothingToDo;
    const spread: Spreading = (partitions, places) => emptied(partitions, places, server.nodeId);
    const plan = planOf(snapshot, spread, server);
    return { ...plan, warnings: [...plan.warnings, sentence("kafka/warning.may-get-new", { member: target })] };
  },
};

/** A broker that holds so much more data than the mean is worth the copying. */
const heavy = 1.2;

/** Takes data off a broker whose disk fills up while others have room. */
export const relieveBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/relieve-broker",
  risk: "R2",
  answers: ["kafka/LogDirectoryFull"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const lacking = snapshot.layout === null ? null : checks.noneLacking(snapshot);
    return [...mayNotMove(snapshot), ...(lacking === null ? [] : [lacking])];
  },
  targets: ({ servers }) => {
    const brokers = servers.filter(({ site }) => site.settings.isBroker);
    const dataOn = ({ directories }: Server): number =>
      directories.kind === "value" ? directories.value.reduce((sum, { usedBytes }) => sum + usedBytes, 0) : 0;
    const mean = brokers.reduce((sum, server) => sum + dataOn(server), 0) / brokers.length;
    return brokers.map((server) => ({
      target: server.member,
      objections:
        dataOn(server) > heavy * mean ? [] : [sentence("kafka/not-heavier", { member: server.member, heavy })],
    }));
  },
  plan: (snapshot, target) => {
    const server = serverIn(snapshot, target);
    return server === null
      ? nothingToDo
      : planOf(snapshot, (partitions, places) => relieved(partitions, places, server.nodeId));
  },
};

/** Gives each broker as many partitions as the others, and as many to lead: a new broker gets none by itself. */
export const spreadPartitions: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/spread-partitions",
  risk: "R2",
  answers: ["kafka/BrokerEmpty", "kafka/PartitionsShareRack"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const places = placesIn(snapshot);
    const sharesRacks = (snapshot.racks?.crowded.length ?? 0) > 0;
    const isEven = !("code" in places) && !sharesRacks && !isUneven(snapshot.partitions, places);
    const lacking = snapshot.layout === null ? null : checks.noneLacking(snapshot);
    const even = isEven ? sentence("kafka/even-already") : null;
    return [...mayNotMove(snapshot), ...[lacking, even].filter((one) => one !== null)];
  },
  targets: () => [{ target: everyPartition, objections: [] }],
  plan: (snapshot) => planOf(snapshot, evened),
};

/** What speaks against moving anything at all. */
function mayNotMove(snapshot: KafkaSnapshot): readonly Sentence[] {
  if (snapshot.layout === null) return [sentence("kafka/partitions-untold")];
  const places = placesIn(snapshot);
  return [
    checks.noneMoving(snapshot),
    checks.noThrottle(snapshot),
    "code" in places ? places : null,
    snapshot.quorum?.isBefore39 === true ? sentence("kafka/throttles-not-all") : null,
  ].filter((one) => one !== null);
}

/** Only what is quickly seen: whether there are racks and room for all is found out with the plan. */
function objectionsTo(snapshot: KafkaSnapshot, { member, nodeId }: Server, lacking: number): readonly Sentence[] {
  const { replicas, everywhere, lackingAlone, leaderless } = heldBy(snapshot, nodeId);
  if (snapshot.layout !== null && replicas === 0) return [sentence("kafka/empty-already", { member })];
  const lackingElse = lacking - lackingAlone;
  return [
    everywhere === 0 ? null : sentence("kafka/on-all-others", { member, count: everywhere }),
    leaderless === 0 ? null : sentence("kafka/nobody-sends", { count: leaderless }),
    lackingElse === 0 ? null : sentence("kafka/some-lacking", { count: lackingElse }),
  ].filter((one) => one !== null);
}

type Spreading = (partitions: readonly Placed[], places: readonly Place[]) => Spread;

function planOf(snapshot: KafkaSnapshot, spread: Spreading, leaving: Server | null = null): PlannedSteps {
  const places = placesIn(snapshot);
  const speaker = speakerIn(snapshot);
  if (speaker === null || "code" in places) return nothingToDo;
  const partitions = placedIn(snapshot);
  const { moves, stuck } = spread(partitions, places);
  const [first] = stuck;
  if (first !== undefined) {
    const facts = { count: stuck.length, partition: `${first.topic}-${first.index}` };
    return { ...nothingToDo, objections: [sentence("kafka/no-place", facts)] };
  }
  if (moves.length === 0) return nothingToDo;
  const complete = leaving === null ? holds.noneLacking() : holds.noneLackingElsewhere(leaving.member);
  const staying = places.map(({ id }) => id).filter((id) => id !== leaving?.nodeId);
  const plan = movePlan(speaker, moves, partitions, places, complete);
  const more = moves.length < mostMoves ? [] : [sentence("kafka/warning.more-moves", { count: moves.length })];
  return { ...plan, warnings: [...plan.warnings, besideKafkasTool(partitions, staying), ...more] };
}
