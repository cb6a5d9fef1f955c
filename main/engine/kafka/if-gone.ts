import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { votingIfGone } from "../shared/voting";
import { nameOfPartition } from "./answers";
import type { Group } from "./groups";
import type { JudgedPartition } from "./partitions";
import { kafkaVoting } from "./quorum";
import { serverIn, unwatchedBrokers, type KafkaSnapshot, type Server } from "./snapshot";
import { firstOf } from "./told";

/**
 * Assesses the impact of losing each server. A combined broker and controller gets the worse of its two results, and no
 * result if only one role is known to be safe to lose.
 */
export function kafkaIfGone(snapshot: KafkaSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const endedBrokers = new Set([
    ...snapshot.gone,
    ...snapshot.servers.flatMap((one) => (ended.has(one.member) ? [one.nodeId] : [])),
  ]);
  const lost =
    snapshot.layout === null ? null : lostWithEach(snapshot.partitions, new Set(brokersOf(snapshot)), endedBrokers);
  const unsure = unsureWithout(snapshot.partitions);
  const feltBy = feltIn(snapshot);
  const ofBrokers =
    lost === null
      ? []
      : snapshot.servers.flatMap((one) => brokerGone(one, lost.get(one.nodeId), unsure.has(one.nodeId), feltBy));
  const spared = new Set(ofBrokers.filter(({ level }) => level === "ok").map(({ member }) => member));
  const isSpared = (name: string): boolean =>
    spared.has(name) || serverIn(snapshot, name)?.site.settings.isBroker !== true;
  const controllers = votingIfGone("kafka", kafkaVoting, snapshot, ended).filter(
    ({ member, level }) => level === "critical" || isSpared(member),
  );
  const told = new Set(controllers.map(({ member }) => member));
  return [...controllers, ...ofBrokers.filter(({ member }) => !told.has(member))];
}

const brokersOf = ({ layout }: KafkaSnapshot): readonly number[] => (layout?.brokers ?? []).map(({ id }) => id);

/**
 * Finds the in-sync brokers of partitions whose `min.insync.replicas` is unknown. Losing such a broker may make those
 * partitions reject writes.
 */
function unsureWithout(partitions: readonly JudgedPartition[]): ReadonlySet<number> {
  return new Set(partitions.flatMap(({ least, inSync }) => (least === null ? inSync : [])));
}

/** The partitions that are affected when one broker stops. */
export interface Lost<P> {
  /** The partitions that would have no in-sync replica left to become leader. */
  readonly offline: readonly P[];
  /** The partitions that accept `acks=all` writes but would start rejecting them. */
  readonly readOnly: readonly P[];
  /** The partitions that would have no replica on any active broker, not even an out-of-sync replica. */
  readonly withoutCopy: readonly P[];
}

/**
 * Computes the affected partitions for each active broker in a single pass, because a large cluster has tens of
 * thousands of partitions.
 */
export function lostWithEach<P extends Pick<JudgedPartition, "leader" | "replicas" | "inSync" | "least">>(
  partitions: readonly P[],
  inService: ReadonlySet<number>,
  ended: ReadonlySet<number>,
): ReadonlyMap<number, Lost<P>> {
  const lost = new Map(
    [...inService].map((id) => [id, { offline: [] as P[], readOnly: [] as P[], withoutCopy: [] as P[] }]),
  );
  for (const partition of partitions) {
    const { leader, replicas, inSync, least } = partition;
    const running = replicas.filter((id) => inService.has(id));
    for (const id of running) if (leftWithout(running, id, ended) === 0) lost.get(id)?.withoutCopy.push(partition);
    if (leader < 0) continue;
    for (const id of inSync) {
      const left = leftWithout(inSync, id, ended);
      if (left === 0) lost.get(id)?.offline.push(partition);
      else if (least !== null && left < least && inSync.length >= least) lost.get(id)?.readOnly.push(partition);
    }
  }
  return lost;
}

function leftWithout(ids: readonly number[], gone: number, ended: ReadonlySet<number>): number {
  let left = 0;
  for (const id of ids) if (id !== gone && !ended.has(id)) left += 1;
  return left;
}

function brokerGone(
  { member, standing }: Server,
  lost: Lost<JudgedPartition> | undefined,
  isUnsure: boolean,
  feltBy: Felt,
): readonly IfGone[] {
  if (lost === undefined || (standing.kind !== "broker" && standing.kind !== "combined")) return [];
  const { offline, readOnly, withoutCopy } = lost;
  const hit = [...offline, ...readOnly, ...withoutCopy];
  if (hit.length === 0) return isUnsure ? [] : [{ member, level: "ok", outcome: sentence("kafka/gone.others") }];
  const felt = feltBy(hit);
  const critical = (outcome: Sentence): readonly IfGone[] => [{ member, level: "critical", outcome }];
  if (withoutCopy.length > 0 || (offline.length > 0 && readOnly.length > 0)) {
    const counts = { offline: offline.length, readOnly: readOnly.length, withoutCopy: withoutCopy.length };
    return critical(sentence("kafka/gone.several", { ...counts, ...felt }));
  }
  return critical(
    sentence(offline.length > 0 ? "kafka/gone.offline" : "kafka/gone.read-only", { count: hit.length, ...felt }),
  );
}

type Felt = (partitions: readonly JudgedPartition[]) => { readonly topics: string; readonly groups: string };

/**
 * Returns a function that names the topics of the given partitions and the consumer groups that read them. The group
 * index is built once, on first use.
 */
function feltIn(snapshot: KafkaSnapshot): Felt {
  const { groups, servers } = snapshot;
  const isRead =
    unwatchedBrokers(snapshot).length === 0 &&
    servers
      .filter(({ site, standing }) => site.settings.isBroker && standing.kind !== "stopped")
      .every(({ groupReadings }) => groupReadings.every(({ kind }) => kind === "value"));
  let readers: ReadonlyMap<string, readonly string[]> | undefined;
  return (partitions) => {
    readers ??= readersOf(groups);
    const names = new Set(partitions.flatMap((one) => readers?.get(nameOfPartition(one)) ?? []));
    return {
      topics: firstOf([...new Set(partitions.map(({ topic }) => topic))]),
      groups: names.size === 0 && !isRead ? "kafka/groups-unread" : firstOf([...names].sort()),
    };
  };
}

function readersOf(groups: readonly Group[]): ReadonlyMap<string, readonly string[]> {
  const readers = new Map<string, string[]>();
  for (const { name, committed } of groups)
    for (const partition of committed?.keys() ?? []) {
      const names = readers.get(partition) ?? [];
      names.push(name);
      readers.set(partition, names);
    }
  return readers;
}
