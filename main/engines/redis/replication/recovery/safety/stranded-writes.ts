// Redis keeps no log with positions that survives a restart, so a replaced master is compared key by key.
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { parseStringReply } from "../../../../../remote/probe/parse/redis-reply";
import type { PlanLookup } from "../../../../api/recovery";
import type { FailedComparison, StrandedWrites } from "../../../../api/safety";
import { createRedisCommandProbe, getReplicationInfo, getServerInfo } from "../../../server/model/server";
import { hasReceivedAllOf } from "../../../server/model/stream-history";
import { getRunningSetting, isOlderThan } from "../../../server/recovery/takeover/access";
import { hashScript, scanScript } from "../../../server/verify/scripts";
import { type ReplicationServer, type ReplicationSnapshot, findServer, findSoleMaster, isFenced } from "../../snapshot";
import { isCanaryKey } from "../../../server/clients/canary/scripts";

/** Nobody asks for this comparison, and it reads from the serving master, so its work is bounded. */
const maxComparedKeys = 50_000;
const keysPerPage = 500;

/** Each call of these removes at most one key, as when it takes the last element of a list. */
const singleRemovalPattern =
  /^(?:cmdstat_(?:\w+del\w*|\w*(?:pop|rem|trim|move|store|rename|expire)\w*|getex|sort):calls=|(?:expired|evicted)_keys:)(\d+)/gm;
/** One call of these can remove any number of keys. */
const bulkRemovalPattern = /^cmdstat_(?:del\w*|unlink|flush\w*|migrate|swapdb):calls=[1-9]/m;

interface Servers {
  readonly old: ReplicationServer;
  readonly successor: ReplicationServer;
  readonly lookUp: PlanLookup;
}

/** A key's hash on the old master and on its successor. */
type HashPair = readonly [old: string, successor: string];

export function describeStrandedWrites(
  snapshot: ReplicationSnapshot,
  member: string,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison | null {
  const old = findServer(snapshot, member);
  if (old?.memberState.kind === "stopped")
    return { problem: createMessage("redis-replication/compare.stopped", { member }) };
  if (old === null || !isFenced(old)) return null;
  const successor = findSoleMaster(snapshot);
  if (successor === null) return { problem: createMessage("safety/no-successor-to-compare") };
  const servers = { old, successor, lookUp };
  if (hasReceivedAllOf(successor, old)) return judgeKeys(servers, [], 0);
  const pairs = hashAllKeys(servers);
  if ("problem" in pairs) return pairs;
  const statistics = ask(servers, successor, "INFO", "all");
  if (typeof statistics !== "string") return statistics;
  // The statistics of a successor that has restarted, and so has no earlier ID, do not reach back to the failover.
  const hasRestarted = /^0*$/.test(getReplicationInfo(successor)?.earlierReplicationId ?? "");
  return judgeKeys(servers, pairs, hasRestarted ? Infinity : countMostRemovals(statistics));
}

/** Returns how many keys a server can have removed, from lines of INFO such as `cmdstat_lpop:calls=3,…` and `expired_keys:2`. */
export function countMostRemovals(statistics: string): number {
  if (bulkRemovalPattern.test(statistics)) return Infinity;
  return [...statistics.matchAll(singleRemovalPattern)].reduce((sum, [, count]) => sum + Number(count), 0);
}

function judgeKeys({ old, successor }: Servers, pairs: readonly HashPair[], mostRemovals: number): StrandedWrites {
  const names = { member: old.member, successor: successor.member };
  const held = pairs.filter(([own]) => own !== "none");
  const absentCount = held.filter(([, other]) => other === "none").length;
  const doubtedCount = Math.min(absentCount, mostRemovals);
  const unequalCount = held.filter(([own, other]) => other !== "none" && (own !== other || !isWhole(own))).length;
  const isDurable =
    getRunningSetting(old, "appendonly") === "yes" && getRunningSetting(old, "appendfsync") === "always";
  const doubts: readonly (Message | false)[] = [
    doubtedCount > 0 && createMessage("redis-replication/compare.maybe-deleted", { ...names, count: doubtedCount }),
    unequalCount > 0 && createMessage("redis-replication/compare.unequal", { ...names, count: unequalCount }),
    pairs.length >= maxComparedKeys &&
      createMessage("redis-replication/compare.partial", { ...names, count: pairs.length }),
  ];
  return {
    successor: successor.member,
    lostCount: absentCount - doubtedCount,
    doubtedCount,
    unit: "keys",
    doubts: doubts.filter((one) => one !== false),
    crashDoubt: isDurable ? null : createMessage("redis-replication/compare.not-durable", { member: old.member }),
  };
}

/** The hash of a large value, such as `list:-1,8812,256,900,256`, covers only its first page. A module's value has none. */
function isWhole(hash: string): boolean {
  return hash !== "module" && hash.split(",").length <= 2;
}

function hashAllKeys(servers: Servers): readonly HashPair[] | FailedComparison {
  if (getServerInfo(servers.old)?.persistence?.isLoading === true)
    return { problem: createMessage("redis-replication/compare.loading", { member: servers.old.member }) };
  const keyspace = ask(servers, servers.old, "INFO", "keyspace");
  if (typeof keyspace !== "string") return keyspace;
  // SCAN can return a key twice.
  const pairs = new Map<string, HashPair>();
  for (const [, database = ""] of keyspace.matchAll(/^db(\d+):/gm))
    for (let cursor = ""; cursor !== "0" && pairs.size < maxComparedKeys;) {
      const page = runScript(servers, servers.old, scanScript, database, cursor || "0", String(keysPerPage));
      if ("problem" in page) return page;
      const [next = "0", ...found] = page;
      const keys = found.filter((word) => !isCanaryKey(word.slice(1)));
      const own = hashKeys(servers, servers.old, database, keys);
      const other = hashKeys(servers, servers.successor, database, keys);
      if ("problem" in own) return own;
      if ("problem" in other) return other;
      keys.forEach((key, at) => pairs.set(`${database} ${key}`, [own[at] ?? "", other[at] ?? ""]));
      cursor = next;
    }
  return [...pairs.values()];
}

function hashKeys(
  servers: Servers,
  server: ReplicationServer,
  database: string,
  keys: readonly string[],
): readonly string[] | FailedComparison {
  const hashes: string[] = [];
  // The script stops early when it has done enough work for one call.
  while (hashes.length < keys.length) {
    const rest = keys.slice(hashes.length).join(" ");
    const some = runScript(servers, server, hashScript, database, "", "presence", "0", rest);
    if ("problem" in some) return some;
    hashes.push(...some);
  }
  return hashes;
}

function runScript(
  servers: Servers,
  server: ReplicationServer,
  script: string,
  ...args: readonly string[]
): readonly string[] | FailedComparison {
  const reply = ask(servers, server, isOlderThan(server, "7.0") ? "EVAL" : "EVAL_RO", script, "0", ...args);
  return typeof reply === "string" ? reply.split(" ") : reply;
}

/** A lookup that has not been made yet counts as a failure, which ends this pass. */
function ask(
  { lookUp }: Servers,
  { member, node, memberConfig }: ReplicationServer,
  ...command: readonly [string, ...string[]]
): string | FailedComparison {
  const reading = lookUp(
    node,
    createRedisCommandProbe(memberConfig, command, (text) => parseStringReply(command[0], text)),
  );
  if (reading === null) return { problem: createMessage("recovery/loss.not-compared", { member }) };
  return reading.kind === "value" ? reading.value : { problem: reading.reason };
}
