import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { processChecks } from "../../shared/member-process";
import { votingChecks } from "../../shared/voting";
import { nameOfPartition, type Throttle } from "../answers";
import { failedOn } from "../directories";
import type { DirectoryOnDisk } from "../on-disk";
import { copiedOf, misplaced, whyNoRoom } from "../placement";
import { whyNotGone, whyNotSet } from "../throttle";
import type { OpenTransaction } from "../transactions";
import { kafkaVoting, keepsUp } from "../quorum";
import { controllersOf, heldBy, notPreferred, serverIn, type KafkaSnapshot } from "../snapshot";
import { checkZooKeeperController } from "./zookeeper-mode";

/** The partitions being reassigned and their replicas, in the format of `placementText`. */
interface OfPlacement {
  readonly count: number;
  readonly placement: string;
}

/** The replication throttle settings, as JSON. */
interface OfThrottles {
  readonly settings: string;
}

interface OfTransaction {
  readonly partition: string;
  readonly producerId: number;
  readonly startOffset: number;
}

interface OfDirectory extends OfMember {
  readonly path: string;
}

const voting = votingChecks("kafka", kafkaVoting);
const serving = ["broker", "controller", "combined"];

/** The preconditions and postconditions used by Kafka's recovery actions. */
export const {
  holds,
  checks,
  judges: kafkaJudges,
} = conditionsOf<KafkaSnapshot>("kafka")({
  ...processChecks("kafka", serverIn),
  majorityWithout: (now, { member }: OfMember): Sentence | null =>
    controllersOf(now).some((one) => one.member === member) ? voting.majorityWithout(now, { member }) : null,
  runs: (now, { member }: OfMember) =>
    [...serving, "fenced"].includes(serverIn(now, member)?.standing.kind ?? "")
      ? null
      : sentence("kafka/does-not-run", { member }),
  /**
   * Passes when the server is in service. A broker must appear in the cluster metadata. A controller must have caught
   * up, because it responds long before it has joined the quorum.
   */
  serves: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    if (server === null || !serving.includes(server.standing.kind)) return sentence("kafka/does-not-serve", { member });
    if (server.site.settings.isBroker) return now.layout === null ? sentence("kafka/partitions-untold") : null;
    return keepsUp(now, server.nodeId) ? null : sentence("kafka/does-not-serve", { member });
  },
  /** Passes if no partition would reject writes or go offline while this server is down. */
  writesWithout: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    if (server === null || !server.site.settings.isBroker) return null;
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const unconfirmed = checkZooKeeperController(now);
    if (unconfirmed !== null) return unconfirmed;
    const count = heldBy(now, server.nodeId).dependent;
    return count === 0 ? null : sentence("kafka/partitions-depend", { member, count });
  },
  /** Passes if all brokers outside this rack are in sync and are enough for every partition to accept writes. */
  rackSpared: (now, { members }: { readonly members: string }): Sentence | null => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const own = new Set(members.split(", ").map((member) => serverIn(now, member)?.nodeId));
    const isOutside = (id: number): boolean => !own.has(id);
    const stays = (id: number): boolean => isOutside(id) && !now.gone.has(id);
    let [short, count] = [0, 0];
    for (const { replicas, inSync, lacking, least } of now.partitions) {
      short += Number(lacking.some(isOutside));
      count += Number(!replicas.every(isOutside) && inSync.filter(stays).length < (least ?? Infinity));
    }
    if (short > 0) return sentence("kafka/some-lacking", { count: short });
    return count === 0
      ? checkZooKeeperController(now)
      : sentence("kafka/partitions-depend", { member: members, count });
  },
  noneLacking: (now) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const count = now.partitions.filter(({ lacking }) => lacking.length > 0).length;
    return count === 0 ? checkZooKeeperController(now) : sentence("kafka/some-lacking", { count });
  },
  /**
   * Ignores out-of-sync replicas on the given broker, because a broker being drained may be dead. Its replicas are
   * recreated elsewhere.
   */
  noneLackingElsewhere: (now, { member }: OfMember) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const nodeId = serverIn(now, member)?.nodeId;
    const count = now.partitions.filter(({ lacking }) => lacking.some((id) => id !== nodeId)).length;
    return count === 0 ? null : sentence("kafka/some-lacking", { count });
  },
  preferredLead: (now) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const count = notPreferred(now).length;
    return count === 0 ? null : sentence("kafka/others-lead", { count });
  },
  handedOver: (now, { member, placement }: OfMember & OfPlacement) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const nodeId = serverIn(now, member)?.nodeId;
    const count = misplaced(now, placement, ({ leader }) => leader >= 0 && leader !== nodeId).length;
    return count === 0 ? null : sentence("kafka/still-leads", { member, count });
  },
  /** Passes if an unclean election would still choose the broker that the placement names for each partition. */
  wouldLead: (now, { placement }: OfPlacement) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const heirs = new Set(now.offline.map((one) => `${nameOfPartition(one)}:${one.copies[0]?.id}`));
    return placement.split(" ").every((one) => heirs.has(one)) ? null : sentence("kafka/election-changed");
  },
  online: (now, { placement }: OfPlacement) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const count = misplaced(now, placement, ({ leader }) => leader >= 0).length;
    return count === 0 ? null : sentence("kafka/still-offline", { count });
  },
  /**
   * Passes if the server is not about to return with its data: it is neither starting nor merely cut off from the
   * controllers.
   */
  notComingBack: (now, { member }: OfMember) =>
    ["fenced", "refusing", "silent"].includes(serverIn(now, member)?.standing.kind ?? "")
      ? sentence("kafka/may-come-back", { member })
      : null,
  noneMoving: ({ layout }) => {
    if (layout === null) return sentence("kafka/partitions-untold");
    const { moving } = layout.from;
    if (moving.kind !== "value") return moving.reason;
    return moving.value.size === 0 ? null : sentence("kafka/moving-already", { count: moving.value.size });
  },
  /**
   * Passes once the controllers have accepted the reassignment. While data is copied, the replicas to be removed are
   * listed after the new ones.
   */
  assigned: (now, { placement, count }: OfPlacement) =>
    missingOf(now, placement, count, ({ replicas }, wanted) => `${replicas.join(",")},`.startsWith(`${wanted},`)),
  /**
   * Passes when the replicas match the placement exactly. Kafka removes the old replicas once the new ones are in sync.
   */
  placed: (now, { placement, count }: OfPlacement) =>
    missingOf(now, placement, count, ({ replicas }, wanted) => replicas.join(",") === wanted),
  /** Passes if every partition has a leader, because replicas are copied only from the leader. */
  led: (now, { placement }: OfPlacement) => {
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const count = misplaced(now, placement, ({ leader }) => leader >= 0).length;
    return count === 0 ? null : sentence("kafka/nobody-sends", { count });
  },
  room: (now, { placement }: OfPlacement) => whyNoRoom(now, placement),
  throttleSet: (now, { settings }: OfThrottles) => whyNotSet(now, JSON.parse(settings) as readonly Throttle[]),
  throttleGone: (now, { settings }: OfThrottles) => whyNotGone(now, JSON.parse(settings) as readonly Throttle[]),
  transactionHangs: (now, wanted: OfTransaction) => {
    const found = transactionIn(now, wanted);
    if (found?.standing.kind === "hanging") return null;
    if (found?.standing.kind === "unsettled") return found.standing.reason;
    return sentence("kafka/transaction-not-hanging", { partition: wanted.partition });
  },
  /** Passes when the partition's leader, the only broker that can report it, no longer lists the transaction. */
  transactionEnded: (now, wanted: OfTransaction) => {
    const { partition } = wanted;
    if (now.layout === null) return sentence("kafka/partitions-untold");
    const leader = now.partitions.find((one) => nameOfPartition(one) === partition)?.leader;
    const told = now.servers.find(({ nodeId }) => nodeId === leader)?.openWrites;
    if (told?.kind !== "value") return told?.reason ?? sentence("kafka/partitions-untold");
    return transactionIn(now, wanted) === undefined ? null : sentence("kafka/transaction-still-open", { partition });
  },
  directoriesWork: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    if (server?.directories.kind !== "value")
      return server?.directories.reason ?? sentence("kafka/does-not-run", { member });
    const failed = failedOn(server).map(({ path }) => path);
    return failed.length === 0 ? null : sentence("kafka/still-failed", { member, directories: failed.join(", ") });
  },
  emptyDirectory: (now, { member, path }: OfDirectory) => {
    const found = onDiskIn(now, member, path);
    if ("code" in found) return found;
    return found.holds === "nothing" && found.missingMount === null
      ? null
      : sentence("kafka/not-empty", { member, path });
  },
  formatted: (now, { member, path, clusterId }: OfDirectory & { readonly clusterId: string }) => {
    const found = onDiskIn(now, member, path);
    if ("code" in found) return found;
    const isItsOwn = found.clusterId === clusterId && Number(found.nodeId) === serverIn(now, member)?.nodeId;
    return found.holds === "formatted" && isItsOwn ? null : sentence("kafka/not-formatted", { member, path });
  },
  /** Passes if no replication throttle is set, by Evenkeel or any other tool. */
  noThrottle: (now) => whyNotGone(now, "any"),
});

function onDiskIn(now: KafkaSnapshot, member: string, path: string): DirectoryOnDisk | Sentence {
  const told = serverIn(now, member)?.onDisk;
  if (told?.kind !== "value") return told?.reason ?? sentence("kafka/does-not-run", { member });
  return told.value.find((one) => one.path === path) ?? sentence("kafka/directory-unknown", { member, path });
}

function transactionIn({ transactions }: KafkaSnapshot, wanted: OfTransaction): OpenTransaction | undefined {
  return transactions.find(
    ({ partition, producerId, startOffset }) =>
      partition === wanted.partition && producerId === wanted.producerId && startOffset === wanted.startOffset,
  );
}

function missingOf(
  now: KafkaSnapshot,
  placement: string,
  count: number,
  isPlaced: Parameters<typeof misplaced>[2],
): Sentence | null {
  if (now.layout === null) return sentence("kafka/partitions-untold");
  const missing = misplaced(now, placement, isPlaced);
  if (missing.length === 0) return null;
  return sentence("kafka/not-placed", { missing: missing.length, count, ...copiedOf(now, missing) });
}
