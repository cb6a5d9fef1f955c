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

/** The only target of a rebalance: all partitions. */
export const everyPartition = "all";

/**
 * Moves all replicas off a broker before a long or permanent shutdown. If the broker is already dead, its replicas are
 * recreated from the other brokers.
 */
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

/** A broker is worth offloading if it holds more than this multiple of the mean data size. */
const heavy = 1.2;

/** Moves data off a broker whose disk is filling up while other brokers have space. */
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

/**
 * Balances replicas and leaders across all brokers. Kafka does not move existing partitions to a new broker
 * automatically.
 */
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

/** Lists the blockers that prevent any partition reassignment. */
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

/**
 * Lists only the blockers that are cheap to check. Rack and disk space constraints are checked when the plan is built.
 */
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
