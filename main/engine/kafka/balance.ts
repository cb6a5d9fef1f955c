import type { Balance, BalancePlan } from "../../../contract/model/balance";
import type { Figure, Unit } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { known, missing, numberOf } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import type { LogDirectory } from "./answers";
import { bytesFigure, countFigure, messagesFigure } from "./members";
import { placedIn, placesIn } from "./placement";
import { everyPartition, spreadPartitions } from "./recovery/move-partitions";
import { nameOf, usesZooKeeper, type KafkaSnapshot, type Server } from "./snapshot";
import type { Move } from "./board";
import { evened } from "./spread";

const tolerance = 1.2;

export function kafkaBalance(snapshot: KafkaSnapshot): readonly Balance[] {
  const brokers = snapshot.servers.filter(({ site }) => site.settings.isBroker);
  const plans = plansFor(snapshot);
  const leaders = (server: Server): Figure => countFigure(snapshot, server, "leaders");
  const replicas = (server: Server): Figure => countFigure(snapshot, server, "replicas");
  const byDirectory = (unit: Unit, amountOf: (directory: LogDirectory) => number): Shares =>
    brokers.flatMap((server) => directoriesOf(server, unit, amountOf));
  const disks = byDirectory("bytes", ({ usedBytes }) => usedBytes);
  const balances = [
    shareOut("kafka/balance.leaders", "count", brokers, leaders, { tolerance, plan: plans.leaders }),
    shareOut("kafka/balance.replicas", "count", brokers, replicas, { tolerance, plan: plans.replicas }),
    loadOf("kafka/balance.bytes", "bytes", sharesOf(brokers, bytesFigure)),
    loadOf("kafka/balance.messages", "per-second", sharesOf(brokers, messagesFigure)),
    ...(disks.length > brokers.length
      ? [
          loadOf("kafka/balance.directories", "bytes", disks),
          countsOf("kafka/balance.directory-replicas", byDirectory("count", replicasIn)),
        ]
      : []),
    ...(snapshot.racks === null
      ? []
      : [
          countsOf("kafka/balance.rack-leaders", byRack(snapshot, leaders)),
          countsOf("kafka/balance.rack-replicas", byRack(snapshot, replicas)),
          loadOf("kafka/balance.rack-bytes", "bytes", byRack(snapshot, bytesFigure)),
          loadOf("kafka/balance.rack-messages", "per-second", byRack(snapshot, messagesFigure)),
        ]),
  ];
  const racks = new Map(snapshot.layout?.brokers.map(({ id, rack }) => [nameOf(snapshot, id), rack]));
  return balances.map((balance) => ({
    ...balance,
    shares: balance.shares.map((share) => {
      const group = racks.get(share.member);
      return group == null ? share : { ...share, group };
    }),
  }));
}

type Shares = Balance["shares"];

/** Imbalance is not reported if no broker reaches this load. */
const worthSharing = { bytes: 2 ** 30, "per-second": 1_000 } satisfies Partial<Record<Unit, number>>;

function loadOf(measure: string, unit: keyof typeof worthSharing, shares: Shares): Balance {
  const matters = shares.some(({ amount }) => (numberOf(amount) ?? 0) >= worthSharing[unit]);
  return shareOut(measure, unit, shares, ({ amount }) => amount, { tolerance: matters ? tolerance : null });
}

/**
 * Compares counts without a tolerance, because racks have different numbers of brokers and brokers have different
 * numbers of disks.
 */
const countsOf = (measure: string, shares: Shares): Balance =>
  shareOut(measure, "count", shares, ({ amount }) => amount);

const replicasIn = ({ sizes }: LogDirectory): number => [...sizes.values()].reduce((sum, { size }) => sum + size, 0);

const sharesOf = (brokers: readonly Server[], amountOf: (server: Server) => Figure): Shares =>
  brokers.map((server) => ({ member: server.member, amount: amountOf(server) }));

function directoriesOf(
  { member, directories }: Server,
  unit: Unit,
  amountOf: (directory: LogDirectory) => number,
): Shares {
  const { id } = directories.evidence;
  if (directories.kind !== "value") return [{ member, amount: missing(directories.reason, id) }];
  return directories.value.map((directory) => ({
    member: `${member}:${directory.path}`,
    amount: directory.hasFailed
      ? missing(sentence("kafka/directory-unread"), id)
      : known(amountOf(directory), unit, id),
  }));
}

/** Sums a metric over each rack's active brokers. A rack's sum is missing if any of its brokers' values is missing. */
function byRack({ layout, servers }: KafkaSnapshot, amountOf: (server: Server) => Figure): Shares {
  const sums = new Map<string, Figure>();
  for (const { id, host, rack } of layout?.brokers ?? []) {
    const server = servers.find(({ nodeId }) => nodeId === id);
    const own = server === undefined ? missing(sentence("kafka/not-in-inventory", { host }), null) : amountOf(server);
    const sum = sums.get(rack ?? "");
    if (sum !== undefined && sum.state !== "known") continue;
    sums.set(rack ?? "", own.state === "known" ? { ...own, value: Number(own.value) + Number(sum?.value ?? 0) } : own);
  }
  return [...sums].map(([member, amount]) => ({ member, amount }));
}

/** Previews the effect of the partition rebalancing action on the leader and replica counts. */
function plansFor(snapshot: KafkaSnapshot): Readonly<Record<"leaders" | "replicas", BalancePlan | null>> {
  const places = placesIn(snapshot);
  if ("code" in places || usesZooKeeper(snapshot) || spreadPartitions.objections(snapshot).length > 0)
    return { leaders: null, replicas: null };
  const partitions = placedIn(snapshot);
  const { moves } = evened(partitions, places, (snapshot.racks?.crowded.length ?? 0) > 0);
  const seen = { snapshot, moves, ids: places.map(({ id }) => id) };
  return {
    leaders: planOf(seen, "kafka/moved.leaders", (replicas) => replicas.slice(0, 1)),
    replicas: planOf(seen, "kafka/moved.replicas", (replicas) => replicas),
  };
}

interface Planned {
  readonly snapshot: KafkaSnapshot;
  readonly ids: readonly number[];
  readonly moves: readonly Move[];
}

/**
 * Summarizes the planned moves for one measure. `countedOf` selects the replicas of a partition that the measure
 * counts.
 */
function planOf(
  { snapshot, ids, moves }: Planned,
  what: string,
  countedOf: (replicas: readonly number[]) => readonly number[],
): BalancePlan | null {
  const counts = new Map(ids.map((id) => [id, 0]));
  const count = (id: number, change: number): void => void counts.set(id, (counts.get(id) ?? 0) + change);
  for (const { replicas } of snapshot.partitions) for (const id of countedOf(replicas)) count(id, 1);
  const skewBefore = skewOf([...counts.values()]);
  const ways = new Map<string, { from: number; to: number; count: number; bytes: number }>();
  for (const { replicas, to: then, bytes } of moves) {
    const [before, after] = [countedOf(replicas), countedOf(then)];
    const given = before.filter((id) => !after.includes(id));
    for (const [at, to] of after.filter((id) => !before.includes(id)).entries()) {
      const from = given[at] ?? to;
      const way = ways.get(`${from} ${to}`) ?? { from, to, count: 0, bytes: 0 };
      way.count += 1;
      way.bytes += replicas.includes(to) ? 0 : bytes;
      ways.set(`${from} ${to}`, way);
      count(from, -1);
      count(to, 1);
    }
  }
  if (ways.size === 0) return null;
  const evidence = snapshot.layout?.from.directories.evidence.id ?? "";
  const told = [...ways.values()].map(({ from, to, bytes, ...way }) => ({
    ...{ from: nameOf(snapshot, from), to: nameOf(snapshot, to), what, count: way.count },
    bytes: known(bytes, "bytes", evidence),
  }));
  const { action } = spreadPartitions;
  return { moves: told, skewBefore, skewAfter: skewOf([...counts.values()]), action, target: everyPartition };
}

const skewOf = (counts: readonly number[]): number =>
  (Math.max(...counts) * counts.length) / counts.reduce((sum, one) => sum + one, 0);
