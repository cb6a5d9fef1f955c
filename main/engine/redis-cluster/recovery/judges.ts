import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition } from "../../engine";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { numberOf } from "../../shared/figure-of";
import { infoOf, isUndetermined, namesOf, replicationOf } from "../../shared/redis-server/server";
import { layout } from "../../shared/member-process";
import { serverChecks } from "../../shared/redis-server/steps";
import { isLost } from "../health/shards";
import { lagBytes } from "../members";
import {
  claimants,
  contested,
  heldCopy,
  holdsNothing,
  isReplica,
  isUnknown,
  nameOf,
  nameOfId,
  nodeById,
  nodeIn,
  nodeTimeoutMs,
  unowned,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { countSlots, ownersOf, showRanges, slotCount, type SlotRange } from "../topology";
import { listSilentReplicas } from "../../shared/redis-server/replica-health";

interface OfCopy extends OfMember {
  readonly master: string;
}
interface OfSlots extends OfMember {
  readonly slots: string;
}
interface OfKnown {
  readonly id: string;
  readonly name: string;
}

/** The conditions that Redis Cluster recovery actions check. */
export const {
  holds,
  checks,
  judges: redisClusterJudges,
} = conditionsOf<ClusterSnapshot>("redis-cluster")({
  ...serverChecks<ClusterSnapshot>("redis-cluster", nodeIn),
  master: (now, { member }: OfMember) => isMaster(now, member),
  copies: (now, { member, master }: OfCopy) => copies(now, member, master),
  near: (now, { member, allowedBytes }: OfMember & { readonly allowedBytes: number }) =>
    tooFarBehind(now, member, allowedBytes),
  /**
   * Passes if the member has served no additional full resync, which shows that none of its replicas had data that it
   * lacks.
   */
  wentOn: (now, { member, fullCopies }: OfMember & { readonly fullCopies: number }) => {
    const node = nodeIn(now, member);
    const sent = node === null ? null : (infoOf(node)?.statistics.fullSyncs ?? null);
    return sent !== null && sent <= fullCopies ? null : sentence("redis-cluster/copied-whole", { member });
  },
  settled: (now, { member }: OfMember) => unsettled(now, member),
  majority: (now) => noMajority(now),
  noMajority: (now) => (noMajority(now) === null ? sentence("redis-cluster/majority-is-there") : null),
  mostAdvanced: (now, { member }: OfMember) => mostAdvanced(now, member),
  holdsCopy: (now, { member, copy: wanted }: OfMember & { readonly copy: string }) => {
    const node = nodeIn(now, member);
    const copy = node === null ? null : heldCopy(now, node);
    if (copy === null) return sentence("redis-cluster/is-not-replica", { member });
    return wanted === `redis-cluster/copy.${copy.kind}` && !holdsNothing(copy)
      ? null
      : sentence("redis-cluster/copy-is", { member, copy: `redis-cluster/copy.${copy.kind}` });
  },
  lost: (now, { member }: OfMember) =>
    lostMasters(now).includes(member) ? null : sentence("redis-cluster/shard-has-master", { member }),
  owns: (now, { member, slots }: OfSlots) => {
    const owned = nodeIn(now, member)?.own?.ranges ?? null;
    const has = owned === null ? "?" : showRanges(owned);
    return owned !== null && includes(owned, rangesOf(slots))
      ? null
      : sentence("redis-cluster/owns-other", { member, has });
  },
  ownsCount: (now, { member, count }: OfMember & { readonly count: number }) => {
    const owned = nodeIn(now, member)?.own?.ranges ?? null;
    if (owned === null) return sentence("redis-cluster/not-told", { member });
    return countSlots(owned) === count
      ? null
      : sentence("redis-cluster/owns-other-count", { member, count: countSlots(owned) });
  },
  unowned: (now, { slots }: { readonly slots: string }) => {
    const found = showRanges(unowned(now));
    return now.leading !== null && found === slots ? null : sentence("redis-cluster/unowned-are", { slots: found });
  },
  unserved: (now, { slots }: { readonly slots: string }) => servedStill(now, rangesOf(slots)),
  allOwned: (now) => {
    if (now.leading === null) return sentence("redis-cluster/nobody-tells");
    const gap = showRanges(unowned(now));
    if (gap !== "") return sentence("redis-cluster/unowned-are", { slots: gap });
    const twice = contested(now)[0];
    return twice === undefined ? null : sentence("redis-cluster/claimed-twice", { members: namesOf(twice.by) });
  },
  allCopy: (now): Sentence | null => {
    return (
      mastersServe(now) ??
      openSlots(now) ??
      now.nodes.map(({ member }) => notJoined(now, member)).find((one) => one !== null) ??
      null
    );
  },
  noneOpen: (now) => openSlots(now),
  mastersServe: (now) => mastersServe(now),
  joined: (now, { member }: OfMember) => notJoined(now, member),
  /** Members forget the node one at a time, and those that already have no longer report its state. */
  dead: (now, { id, name }: OfKnown) => {
    const heard = now.nodes.some(
      ({ nodes }) => nodes.kind === "value" && nodes.value.some((one) => one.id === id && one.failure === "none"),
    );
    return heard ? sentence("redis-cluster/not-proven-stopped", { member: name }) : mayLive(now, id, name);
  },
  hasRoom: (now, { member, bytes }: OfMember & { readonly bytes: number }) => lacksRoom(now, member, bytes),
  unlimited: (now, { member }: OfMember) => lacksRoom(now, member, null),
  knows: (now, { member, id, name }: OfMember & OfKnown) =>
    lists(now, member, id) === true ? null : sentence("redis-cluster/knows-not", { member, name }),
  knowsNot: (now, { member, id, name }: OfMember & OfKnown) =>
    lists(now, member, id) === false ? null : sentence("redis-cluster/still-knows", { member, name }),
});

/** Returns whether the member's CLUSTER NODES output lists the node, or null if that output could not be read. */
function lists(now: ClusterSnapshot, member: string, wantedId: string): boolean | null {
  const reading = nodeIn(now, member)?.nodes;
  return reading?.kind === "value" ? reading.value.some(({ id }) => id === wantedId) : null;
}

export function isMaster(now: ClusterSnapshot, member: string): Sentence | null {
  const node = nodeIn(now, member);
  return node?.own?.role === "master" && replicationOf(node)?.role === "master"
    ? null
    : sentence("redis-cluster/is-not-master", { member });
}

/** Passes if the replica itself reports that it replicates from `master` and that the link is up. */
export function copies(now: ClusterSnapshot, member: string, master: string): Sentence | null {
  const node = nodeIn(now, member);
  if (node?.own == null || !isReplica(node)) return sentence("redis-cluster/is-not-replica", { member });
  if (node.own.masterId === null || nameOfId(now, node.own.masterId) !== master)
    return sentence("redis-cluster/copies-other", { member, master });
  const replication = replicationOf(node);
  return replication?.role === "replica" && replication.isLinkUp
    ? null
    : sentence("redis-cluster/link-is-down", { member, master });
}

export function tooFarBehind(now: ClusterSnapshot, member: string, allowedBytes: number): Sentence | null {
  const node = nodeIn(now, member);
  const bytes = node === null ? null : numberOf(lagBytes(now, node));
  if (bytes === null) return sentence("redis-cluster/lag-unknown", { member });
  if (bytes > allowedBytes) return sentence("redis-cluster/too-far-behind", { member, bytes, allowedBytes });
  // The master would pause its clients for ten seconds while it waits for a replica that receives nothing.
  const own = node?.own;
  const master = nodeById(now, own?.masterId ?? "");
  const silent = (master === null ? [] : listSilentReplicas(master)).find(
    ({ host, port }) => host === own?.host && port === own.port,
  );
  return silent === undefined
    ? null
    : sentence("redis-cluster/replica-silent", { member, silentMs: silent.lagSeconds * 1000 });
}

/**
 * Masters refuse to vote for a second failover of a shard within twice the node timeout, but CLUSTER FAILOVER still
 * returns OK. Redis does not report the time of the last failover. Every failover makes the replicas reconnect, so a
 * younger connection is treated as a possible recent failover.
 */
export function unsettled(now: ClusterSnapshot, member: string): Sentence | null {
  const node = nodeIn(now, member);
  const master = node?.own?.masterId == null ? null : nodeById(now, node.own.masterId);
  if (node?.own == null || master?.replicas.kind !== "value")
    return sentence("redis-cluster/link-age-unknown", { member });
  const { host } = node.own;
  // If the host runs several replicas, use the newest connection, which errs on the side of waiting.
  const ages = master.replicas.value
    .filter(({ address }) => address.startsWith(`${host}:`))
    .map(({ ageSeconds }) => ageSeconds);
  if (ages.length === 0) return sentence("redis-cluster/link-age-unknown", { member });
  const ageMs = Math.min(...ages) * 1000;
  const neededMs = 2 * nodeTimeoutMs(now) + 1000;
  return ageMs >= neededMs ? null : sentence("redis-cluster/linked-lately", { member, ageMs, neededMs });
}

/** Returns null if a majority of the slot-owning masters respond and are serving. */
export function noMajority(now: ClusterSnapshot): Sentence | null {
  const all = now.shards.length;
  const needs = Math.floor(all / 2) + 1;
  const serving = now.shards.filter(({ master }) => nodeById(now, master.id)?.standing.kind === "serving").length;
  return now.leading !== null && all > 0 && serving >= needs
    ? null
    : sentence("redis-cluster/no-majority", { serving, needs });
}

/**
 * Passes if no responding replica of the same master has a higher offset than this one, because the difference would be
 * lost.
 */
export function mostAdvanced(now: ClusterSnapshot, member: string): Sentence | null {
  const node = nodeIn(now, member);
  const own = node === null ? null : replicationOf(node);
  if (node?.own == null || own?.role !== "replica") return sentence("redis-cluster/is-not-replica", { member });
  for (const other of now.nodes) {
    if (other === node || other.own?.masterId !== node.own.masterId) continue;
    const theirs = replicationOf(other);
    if (theirs?.role === "replica" && theirs.offsetBytes > own.offsetBytes)
      return sentence("redis-cluster/another-has-more", {
        member,
        other: other.member,
        bytes: theirs.offsetBytes - own.offsetBytes,
      });
  }
  return null;
}

export function lostMasters(now: ClusterSnapshot): readonly string[] {
  return now.shards.filter((shard) => isLost(now, shard)).map(({ master }) => nameOfId(now, master.id));
}

/**
 * Lists the replicas that may hold the data of a failed master. They either respond to Evenkeel or are reachable only
 * by the cluster. A replica that does not report its master is included.
 */
export function copiesOfLost(now: ClusterSnapshot): readonly string[] {
  const lost = now.shards.filter((shard) => isLost(now, shard));
  const copiesLost = ({ own, ...node }: ClusterNode): boolean =>
    own === null
      ? replicationOf(node)?.role === "replica"
      : own.masterId !== null && lost.some(({ master }) => master.id === own.masterId);
  const answering = now.nodes.filter((node) => copiesLost(node) && !holdsNothing(heldCopy(now, node)));
  const heard = lost.flatMap(({ replicas }) => replicas).filter((one) => isUnknown(now, one));
  return [...new Set([...answering.map(({ member }) => member), ...heard.map((one) => nameOf(now, one))])];
}

/**
 * Fails if any of these slots is or could be served: a node claims it, its owner is not down, or a replica still has a
 * failed owner's data.
 */
function servedStill(now: ClusterSnapshot, ranges: readonly SlotRange[]): Sentence | null {
  if (now.leading === null) return sentence("redis-cluster/nobody-tells");
  const wanted = ownersOf([{ id: "wanted", ranges }]);
  const claiming = claimants(now).find(({ own }) => overlaps(wanted, own.ranges));
  if (claiming !== undefined)
    return sentence("redis-cluster/owns-other", { member: claiming.member, has: showRanges(claiming.own.ranges) });
  const owner = now.shards.find((shard) => overlaps(wanted, shard.master.ranges) && !isLost(now, shard));
  if (owner !== undefined)
    return sentence("redis-cluster/shard-has-master", { member: nameOfId(now, owner.master.id) });
  const saved = copiesOfLost(now);
  return saved.length === 0 ? null : sentence("redis-cluster/a-copy-lives", { members: saved.join(", ") });
}

function overlaps(wanted: readonly (string | null)[], ranges: readonly SlotRange[]): boolean {
  const owned = ownersOf([{ id: "own", ranges }]);
  return wanted.some((one, slot) => one !== null && owned[slot] != null);
}

export function openSlots(now: ClusterSnapshot): Sentence | null {
  const open = now.nodes.flatMap(({ own }) => own?.openSlots ?? []);
  const unread = now.nodes.filter((node) => node.own === null && isUndetermined(node));
  if (unread.length > 0) return sentence("redis-cluster/not-all-seen", { members: namesOf(unread) });
  return open.length === 0
    ? null
    : sentence("redis-cluster/slots-open", { slots: [...new Set(open.map(({ slot }) => slot))].join(", ") });
}

export function mastersServe(now: ClusterSnapshot): Sentence | null {
  const silent = now.shards.filter(({ master }) => nodeById(now, master.id)?.standing.kind !== "serving");
  if (now.leading === null || now.shards.length === 0) return sentence("redis-cluster/nobody-tells");
  return silent.length === 0
    ? null
    : sentence("redis-cluster/masters-silent", {
        members: silent.map(({ master }) => nameOfId(now, master.id)).join(", "),
      });
}

/**
 * Passes if the node is serving, is not flagged as failing by the cluster and, if it is a replica, is connected to its
 * master.
 */
function notJoined(now: ClusterSnapshot, member: string): Sentence | null {
  const node = nodeIn(now, member);
  if (node?.standing.kind !== "serving" || node.standing.info.persistence?.isLoading === true || node.own === null)
    return sentence("redis-cluster/does-not-serve", { member });
  const seen = now.leading?.known.find(({ id }) => id === node.id);
  if (seen === undefined || seen.failure !== "none") return sentence("redis-cluster/not-seen-by-others", { member });
  if (node.own.role === "replica") return copies(now, member, nameOfId(now, node.own.masterId ?? ""));
  // A former master keeps claiming its slots until it learns of the new owner.
  const twice = contested(now).find(({ by }) => by.includes(node));
  return twice === undefined ? null : sentence("redis-cluster/claimed-twice", { members: namesOf(twice.by) });
}

/** Parses slot ranges in the format that `showRanges` produces. */
function rangesOf(text: string): readonly SlotRange[] {
  return text
    .split(", ")
    .filter((range) => range !== "")
    .map((range) => {
      const [from, to] = range.split("-").map(Number);
      return { from: from ?? -1, to: to ?? from ?? -1 };
    });
}

function includes(owned: readonly SlotRange[], wanted: readonly SlotRange[]): boolean {
  const table = ownersOf([{ id: "own", ranges: owned }]);
  return wanted.every(({ from, to }) => {
    for (let slot = from; slot <= to; slot += 1) if (slot >= slotCount || table[slot] == null) return false;
    return true;
  });
}

/**
 * Fails for a monitored member unless its host confirms that it is stopped. For unmonitored nodes, only the cluster's
 * fail flag is available.
 */
export function mayLive(now: ClusterSnapshot, id: string, name: string): Sentence | null {
  const node = nodeById(now, id);
  return node !== null && node.standing.kind !== "stopped"
    ? sentence("redis-cluster/not-proven-stopped", { member: name })
    : null;
}

/**
 * The fraction of maxmemory that may be used. The rest is headroom for replica buffers and for keys in transit, which
 * occupy memory on both nodes.
 */
const roomShare = 0.9;

/**
 * Checks that a master has enough free memory for `bytes` more data. If the size is unknown (null), only a master
 * without a memory limit passes.
 */
export function lacksRoom(now: ClusterSnapshot, member: string, bytes: number | null): Sentence | null {
  const node = nodeIn(now, member);
  const memory = node === null ? null : (infoOf(node)?.memory ?? null);
  if (memory === null) return sentence("redis-cluster/not-told", { member });
  const { usedBytes, mostBytes } = memory;
  if (mostBytes === 0) return null;
  if (bytes === null) return sentence("redis-cluster/room-unknown", { member, mostBytes });
  return usedBytes + bytes > mostBytes * roomShare
    ? sentence("redis-cluster/no-room", { member, bytes, usedBytes, mostBytes })
    : null;
}

/** Returns the assumptions about a shard's master and replicas that every plan for that shard depends on. */
export function shardLayout(now: ClusterSnapshot, masterId: string): readonly Condition[] {
  const master = nodeById(now, masterId);
  const replicas = now.nodes.filter((node) => node.own?.masterId === masterId && isReplica(node));
  return layout("redis-cluster", [...(master === null ? [] : [master]), ...replicas]);
}
