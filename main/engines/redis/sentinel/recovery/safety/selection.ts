// Which replicas the sentinels would consider, whether or not they could then promote them.
import { type MessageCode, createMessage } from "../../../../../../contract/i18n/message";
import type { Shortfall } from "../../../../api/safety";
import { getReplicaState, getReplicationInfo, getServerInfo } from "../../../server/model/server";
import { listStateShortfalls } from "../../../server/recovery/takeover/shortfalls";
import { toShortfalls } from "../../../../shared/safety/takeover";
import {
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
  findDataServerByAddress,
  getReplicationSource,
  getServerNameByAddress,
  isKnownToSentinels,
  listMasters,
  listSentinelsMonitoringMaster,
} from "../../snapshot";
import type { SentinelReplicaEntry } from "../../reading/parsers";

/** A recently broken link is accepted only if the master has stopped serving, which is stricter than Sentinel's own rule. */
export function listSelectionShortfalls(snapshot: SentinelSnapshot, server: RedisDataServer): readonly Shortfall[] {
  const { member } = server;
  const state = getReplicaState(server);
  const unusable = listStateShortfalls("redis-sentinel", server);
  if (state === null || unusable.length > 0) return unusable;
  const exclude = (code: MessageCode): readonly Shortfall[] => [
    { kind: "excluded", message: createMessage(code, { member }), reportedAs: "redis-sentinel/NoGoodReplica" },
  ];
  if (state.priority === 0) return exclude("redis-sentinel/priority-zero");
  if (isKnownToSentinels(snapshot, server) === false) return exclude("redis-sentinel/not-selectable");
  const watching = listSentinelsMonitoringMaster(snapshot);
  const isOutOfTouch = ({ replicas }: Sentinel): boolean =>
    replicas.kind === "value" &&
    replicas.value.every(
      (entry) =>
        findDataServerByAddress(snapshot, entry.address) !== server ||
        entry.flags.includes("s_down") ||
        hasStaleInfo(entry),
    );
  if (watching.length > 0 && watching.every(isOutOfTouch))
    return toShortfalls("not-replicating", createMessage("redis-sentinel/not-selectable", { member }));
  const isLinked =
    state.isLinkUp ||
    (!isMasterServing(snapshot, server) && watching.some((one) => passesSentinelSelection(one, server)));
  const master = getServerNameByAddress(snapshot, getReplicationSource(server) ?? "");
  return toShortfalls(
    "not-replicating",
    isLinked ? null : createMessage("redis-sentinel/link-is-down", { member, master }),
  );
}

export function isSelectableReplica(snapshot: SentinelSnapshot, server: RedisDataServer): boolean {
  return listSelectionShortfalls(snapshot, server).length === 0;
}

/** Lists the replicas among which the sentinels would choose by offset. */
export function listPreferredReplicas(snapshot: SentinelSnapshot): readonly RedisDataServer[] {
  const selectable = snapshot.data.filter((one) => isSelectableReplica(snapshot, one));
  return selectable.filter((one) => getReplicaPriority(one) === Math.min(...selectable.map(getReplicaPriority)));
}

/** Twice the age at which Sentinel stops trusting INFO, so that a reconnection is not reported. */
export function hasStaleInfo({ lastInfoAgeMs, knownForMs }: SentinelReplicaEntry): boolean {
  return (lastInfoAgeMs ?? knownForMs) > 2 * maxInfoAgeMs.masterUp;
}

/**
 * Returns true if the master that the replica `server` follows is responding. If the master's address matches no
 * monitored server, returns true if any server responds as a master.
 */
function isMasterServing(snapshot: SentinelSnapshot, server: RedisDataServer): boolean {
  const source = findDataServerByAddress(snapshot, getReplicationSource(server) ?? "");
  return source === null ? listMasters(snapshot).length > 0 : getServerInfo(source) !== null;
}

/**
 * Returns true if the sentinel would find a replica to promote when a command that is sent now arrives. The result may
 * be false for a few seconds after a hung master is killed. Sentinel then ignores replicas whose last INFO reply is over
 * five seconds old, yet it requests INFO only every ten seconds until it notices that the replica's link is down.
 */
export function hasPromotableReplica({ data }: SentinelSnapshot, sentinel: Sentinel): boolean {
  return data.some((one) => passesSentinelSelection(sentinel, one, commandDelayMs));
}

/** From a reading to the command that follows it. A sentinel that requests INFO every second always leaves this much. */
const commandDelayMs = 3_000;

const maxPingAgeMs = 5_000;

const maxInfoAgeMs = { masterUp: 30_000, masterDown: 5_000 };

const downAfterMultiplier = 10;

/**
 * Returns true if the sentinel would accept this disconnected replica for promotion, following sentinelSelectSlave in
 * Redis. The replica must have answered PING and INFO recently. Its link must not have been down for longer than the
 * master's downtime plus ten times `down-after-milliseconds`. Unlike Sentinel, this also rejects a replica that has not
 * synced since it started.
 */
function passesSentinelSelection({ master, replicas }: Sentinel, server: RedisDataServer, afterMs = 0): boolean {
  const replication = getReplicationInfo(server);
  if (master.kind !== "value" || replicas.kind !== "value" || replication?.role !== "replica") return false;
  const { announced } = server.memberConfig.settings;
  const runId = getServerInfo(server)?.runId;
  const seen =
    replicas.value.find((one) => one.runId === runId) ?? replicas.value.find(({ address }) => address === announced);
  if (seen === undefined || seen.lastInfoAgeMs === null || replication.linkDownSeconds === null) return false;
  const isMasterDown = master.value.flags.includes("s_down");
  return (
    !["s_down", "o_down", "disconnected"].some((flag) => seen.flags.includes(flag)) &&
    seen.priority !== 0 &&
    seen.lastPingAgeMs <= maxPingAgeMs &&
    seen.lastInfoAgeMs + afterMs <= (isMasterDown ? maxInfoAgeMs.masterDown : maxInfoAgeMs.masterUp) &&
    replication.linkDownSeconds * 1000 <= master.value.downAfterMs * downAfterMultiplier + master.value.downForMs
  );
}

export function getReplicaPriority(one: RedisDataServer): number {
  const replication = getReplicationInfo(one);
  return replication?.role === "replica" ? replication.priority : Infinity;
}
