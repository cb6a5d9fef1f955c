import { createMessage } from "../../../../../contract/i18n/message";
import { parseRedisMapList, parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import { getRedisError, parseRedisReply } from "../../../../remote/probe/parse/redis-reply";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";

/** The master as reported by SENTINEL MASTER on one sentinel. */
export interface SentinelMasterEntry {
  readonly address: string;
  /** The master's run ID. Empty until the sentinel has received the master's first INFO reply. */
  readonly runId: string;
  readonly flags: readonly string[];
  readonly quorum: number;
  readonly otherSentinelCount: number;
  readonly replicaCount: number;
  readonly configEpoch: number;
  readonly downAfterMs: number;
  /** How long this sentinel has considered the master down, or 0 if it considers it up. */
  readonly downForMs: number;
  /** Time since the master's last valid PING reply. */
  readonly lastPingAgeMs: number;
  readonly failoverTimeoutMs: number;
}

/** Parses a reply such as `["name","mymaster","ip","10.77.0.21","port","6379","runid","c6f2…","flags","master",…]`. */
export function parseSentinelMaster(text: string): SentinelMasterEntry {
  const pairs = createFieldReader("SENTINEL MASTER", parseRedisMap("SENTINEL MASTER", text));
  return {
    address: `${pairs.text("ip")}:${pairs.text("port")}`,
    runId: pairs.text("runid"),
    flags: pairs.text("flags").split(","),
    quorum: pairs.number("quorum"),
    otherSentinelCount: pairs.number("num-other-sentinels"),
    replicaCount: pairs.number("num-slaves"),
    configEpoch: pairs.number("config-epoch"),
    downAfterMs: pairs.number("down-after-milliseconds"),
    downForMs: pairs.numberOr("s-down-time", 0),
    lastPingAgeMs: pairs.number("last-ok-ping-reply"),
    failoverTimeoutMs: pairs.number("failover-timeout"),
  };
}

/** A replica as reported by SENTINEL REPLICAS. Sentinel keeps listing replicas long after they go down. */
export interface SentinelReplicaEntry {
  readonly address: string;
  readonly runId: string;
  readonly flags: readonly string[];
  readonly isLinkUp: boolean;
  /** The replica's `replica-priority`. Sentinel prefers lower values and never promotes a replica with priority 0. */
  readonly priority: number;
  /** Time since the replica's last valid PING reply. */
  readonly lastPingAgeMs: number;
  /** Time since the replica's last INFO reply. Null before the first reply. */
  readonly lastInfoAgeMs: number | null;
  /** Time since the replica first reported its current role to this sentinel. */
  readonly knownForMs: number;
  readonly wasLastSeenAsMaster: boolean;
}

export function parseSentinelReplicas(text: string): readonly SentinelReplicaEntry[] {
  return parseRedisMapList("SENTINEL REPLICAS", text).map((one) => {
    const pairs = createFieldReader("SENTINEL REPLICAS", one);
    return {
      address: `${pairs.text("ip")}:${pairs.text("port")}`,
      runId: pairs.text("runid"),
      flags: pairs.text("flags").split(","),
      isLinkUp: pairs.text("master-link-status") === "ok",
      priority: pairs.number("slave-priority"),
      lastPingAgeMs: pairs.number("last-ok-ping-reply"),
      // The run ID arrives with the first INFO reply. Until then, Sentinel reports `info-refresh` as 0.
      lastInfoAgeMs: pairs.text("runid") === "" ? null : pairs.number("info-refresh"),
      knownForMs: pairs.number("role-reported-time"),
      wasLastSeenAsMaster: pairs.text("role-reported") === "master",
    };
  });
}

/** A peer as reported by SENTINEL SENTINELS. Sentinel keeps listing peers long after they go down. */
export interface SentinelPeerEntry {
  readonly id: string;
  readonly address: string;
  readonly flags: readonly string[];
  readonly lastPingAgeMs: number;
}

export function parseSentinelPeers(text: string): readonly SentinelPeerEntry[] {
  return parseRedisMapList("SENTINEL SENTINELS", text).map((one) => {
    const pairs = createFieldReader("SENTINEL SENTINELS", one);
    return {
      id: pairs.text("runid"),
      address: `${pairs.text("ip")}:${pairs.text("port")}`,
      flags: pairs.text("flags").split(","),
      lastPingAgeMs: pairs.number("last-ok-ping-reply"),
    };
  });
}

/** The result of SENTINEL CKQUORUM on one sentinel. */
export interface CkquorumResult {
  readonly usableCount: number;
  /** Too few sentinels are reachable to agree that the master is down. */
  readonly lacksQuorum: boolean;
  /** Too few sentinels are reachable to authorize a failover. */
  readonly lacksMajority: boolean;
}

/**
 * Parses a SENTINEL CKQUORUM reply such as:
 * ```
 * OK 3 usable Sentinels. Quorum and failover authorization can be reached
 * NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master. Not enough available Sentinels to reach the majority and authorize a failover
 * ```
 */
export function parseQuorumCheck(text: string): CkquorumResult {
  const reply = parseRedisReply("SENTINEL CKQUORUM", text);
  const problem = getRedisError(reply);
  if (problem !== null && !problem.startsWith("NOQUORUM"))
    throw new ValueUnavailableError(createMessage("probe/service-refuses", { problem }));
  const replyText = problem ?? reply;
  const count =
    typeof replyText === "string" ? /^(?:OK|NOQUORUM) (\d+) usable Sentinels/.exec(replyText)?.[1] : undefined;
  if (typeof replyText !== "string" || count === undefined) throw new ParseError("SENTINEL CKQUORUM", text);
  return {
    usableCount: Number(count),
    lacksQuorum: replyText.includes("reach the specified quorum"),
    lacksMajority: replyText.includes("reach the majority"),
  };
}

function createFieldReader(
  what: string,
  pairs: ReadonlyMap<string, string>,
): { text(name: string): string; number(name: string): number; numberOr(name: string, absent: number): number } {
  const text = (name: string): string => {
    const value = pairs.get(name);
    if (value === undefined) throw new ParseError(`${what}: there is no ${name}`, JSON.stringify([...pairs]));
    return value;
  };
  const number = (name: string): number => {
    const value = text(name);
    if (!/^-?\d+$/.test(value)) throw new ParseError(`${what}: ${name} is no number`, value);
    return Number(value);
  };
  return { text, number, numberOr: (name, absent) => (pairs.has(name) ? number(name) : absent) };
}
