import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import {
  hasFailoverQuorum,
  listReplicas,
  listSentinelsMonitoringMaster,
  type Sentinel,
  type SentinelSnapshot,
} from "../../snapshot";
import { getReplicaPriority } from "./selection";

/** From the last reading until a started server answers the sentinels. */
const startDelayMs = 3_000;

/**
 * The sentinels elect a leader within a few seconds of `down-after-milliseconds`. If that fails, they try again only
 * after twice their `failover-timeout`, and starting the master is the quickest way to end the outage.
 */
const electionMs = 10_000;

/**
 * Fails while the sentinels replace the master, or are about to. A server that starts as a master in that time
 * accepts writes beside the promoted replica, and loses them when the sentinels demote it.
 */
export function checkNoFailoverExpected(now: SentinelSnapshot): Message | null {
  const sentinel = listSentinelsMonitoringMaster(now).find((one) => isFailoverExpected(now, one));
  return sentinel === undefined ? null : createMessage("redis-sentinel/replacing-master", { member: sentinel.member });
}

function isFailoverExpected(now: SentinelSnapshot, sentinel: Sentinel): boolean {
  if (sentinel.master.kind !== "value") return false;
  const { flags, lastPingAgeMs, downAfterMs, downForMs } = sentinel.master.value;
  if (flags.includes("failover_in_progress")) return true;
  const hasCandidate = listReplicas(now).some((replica) => getReplicaPriority(replica) !== 0);
  if (!hasFailoverQuorum(sentinel) || !hasCandidate) return false;
  if (flags.includes("s_down")) return downForMs < electionMs;
  return flags.includes("disconnected") && lastPingAgeMs + startDelayMs > downAfterMs;
}
