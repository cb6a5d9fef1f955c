// Finds a server's largest keys within a fixed amount of work.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { sumBy } from "../../../../../contract/logic/activity";
import type { LoadTable } from "../../../../../contract/model/balance";
import { isArrayReply, parseRedisReplyOrThrow, parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError, ValueUnavailableError, type Reading } from "../../../../remote/probe/probe";
import { reduceKeyName } from "../../../../remote/probe/shapes/key-pattern";
import { convertReading } from "../../../api/activity";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import type { LoadReader } from "../../../api/load-reader";
import { createCause } from "../../../shared/investigate/causes";
import { buildLoadTable } from "../../../shared/load/load-table";
import { createRedisCommandProbe, getServerInfo, type RedisEngine, type RedisServer } from "../model/server";
import type { RedisServerConfig } from "../settings";

const maxKeys = 10;
/** A scan ends after this many pages or this much time, so its cost does not grow with the server. */
const budgets = { quick: { maxPages: 200, maxMs: 3_000 }, thorough: { maxPages: Infinity, maxMs: 60_000 } };

/**
 * Measures a page of about 250 keys, which holds other clients up for a few milliseconds at most. It returns the largest of those
 * above ARGV[3] bytes, with ARGV[4] bytes of each name. None of its commands counts as a use of a key for eviction.
 */
const measureScript = `if ARGV[1] ~= '0' then redis.call('SELECT', ARGV[1]) end
local page, large, count, problem = redis.call('SCAN', ARGV[2], 'COUNT', 250), {}, 0, ''
for _, key in ipairs(page[2]) do local bytes = redis.pcall('MEMORY', 'USAGE', key)
if type(bytes) == 'table' then problem = bytes.err elseif bytes then count = count + 1
if bytes > tonumber(ARGV[3]) then large[#large + 1] = {key, bytes} end end end
table.sort(large, function(a, b) return a[2] > b[2] end) local keys = {}
for at = 1, math.min(#large, ${maxKeys}) do local key = large[at][1]
keys[at] = {string.sub(key, 1, ARGV[4]), large[at][2], redis.call('TYPE', key).ok, redis.sha1hex(key)} end
return {page[1], count, keys, problem}`;

interface LargeKey {
  /** Its pattern, unless whole names were asked for. */
  readonly name: string;
  readonly bytes: number;
  readonly type: string;
  readonly database: string;
  /** SCAN may return a key twice, and many keys share a pattern. */
  readonly digest: string;
}

interface Scan {
  readonly keys: readonly LargeKey[];
  readonly measuredCount: number;
  readonly totalCount: number;
  readonly isComplete: boolean;
}

interface Database {
  readonly database: string;
  readonly keyCount: number;
}

/** Parses lines such as `db0:keys=108,expires=0,avg_ttl=0`. */
function parseDatabases(text: string): readonly Database[] {
  const lines = parseStringReply("INFO keyspace", text).matchAll(/^db(\d+):keys=(\d+)/gm);
  return [...lines].map(([, database = "", count]) => ({ database, keyCount: Number(count) }));
}

/** A script on a replica of Redis Cluster may not touch the keys. An ACL's error may quote one. */
function describeRefusal(error: string): Message {
  if (error.includes("non local key")) return createMessage("load/keys.on-master");
  const [problem = ""] = error.split("'");
  return createMessage("load/keys.unmeasured", { problem });
}

/** `["1792",251,[["queue:mail",40211880,"list","9f2c…"]],""]` */
function parsePage(text: string, database: string, keepsNames: boolean) {
  const what = "the largest keys";
  const reply = parseRedisReplyOrThrow(what, text);
  const [cursor, count, rows = null, problem] = isArrayReply(reply) ? reply : [];
  if (typeof cursor !== "string" || typeof count !== "number" || !isArrayReply(rows)) throw new ParseError(what, "");
  if (count === 0 && typeof problem === "string" && problem !== "")
    throw new ValueUnavailableError(describeRefusal(problem));
  const keys = rows.map((row): LargeKey => {
    const [name, bytes, type, digest] = isArrayReply(row) ? row : [];
    if (typeof name !== "string" || typeof bytes !== "number" || typeof type !== "string" || typeof digest !== "string")
      throw new ParseError(what, "");
    return { name: keepsNames ? name : reduceKeyName(name), bytes, type, database, digest };
  });
  return { cursor, count, keys };
}

function keepLargest(keys: readonly LargeKey[]): readonly LargeKey[] {
  const distinct = new Map(keys.map((key) => [`${key.database} ${key.digest}`, key]));
  return [...distinct.values()].toSorted((one, other) => other.bytes - one.bytes).slice(0, maxKeys);
}

/** The databases take turns, so that a large one does not hide the others. SCAN's order makes its first pages a fair sample. */
async function scanKeys(
  memberConfig: RedisServerConfig,
  { read, readsWholeNames = false, isThorough }: Omit<LoadReader, "waitForNextSample">,
): Promise<Reading<Scan>> {
  const databases = await read(createRedisCommandProbe(memberConfig, ["INFO", "keyspace"], parseDatabases));
  if (databases.kind !== "value") return databases;
  const { maxPages, maxMs } = isThorough === true ? budgets.thorough : budgets.quick;
  const nameBytes = readsWholeNames ? 200 : memberConfig.readsShapes ? 64 : 0;
  const pending = databases.value.map(({ database }) => ({ database, cursor: "0" }));
  let keys: readonly LargeKey[] = [];
  let measuredCount = 0;
  let { evidence } = databases;
  for (let count = 0; count < maxPages && evidence.takenAt - databases.evidence.takenAt < maxMs; count += 1) {
    const { database, cursor } = pending.shift() ?? {};
    if (database === undefined || cursor === undefined) break;
    const minBytes = keys[maxKeys - 1]?.bytes ?? 0;
    const command = ["EVAL", measureScript, "0", database, cursor, String(minBytes), String(nameBytes)] as const;
    const page = await read(
      createRedisCommandProbe(memberConfig, command, (text) => parsePage(text, database, readsWholeNames)),
    );
    if (page.kind !== "value") return page;
    keys = keepLargest([...keys, ...page.value.keys]);
    measuredCount += page.value.count;
    evidence = page.evidence;
    if (page.value.cursor !== "0") pending.push({ database, cursor: page.value.cursor });
  }
  const totalCount = sumBy(databases.value, ({ keyCount }) => keyCount);
  return { kind: "value", value: { keys, measuredCount, totalCount, isComplete: pending.length === 0 }, evidence };
}

export async function readLargestKeys(memberConfig: RedisServerConfig, reader: LoadReader): Promise<LoadTable> {
  const scan = await scanKeys(memberConfig, reader);
  const table = buildLoadTable(
    createMessage("load/largest-keys"),
    convertReading(scan, ({ keys }) => keys),
    ({ bytes }) => bytes,
    [
      ["load/column.key", "text", ({ name }) => name],
      ["load/column.type", "text", ({ type }) => type],
      ["load/column.database", "text", ({ database }) => database],
      ["load/column.size", "bytes", ({ bytes }) => bytes],
    ],
  );
  if (scan.kind !== "value" || table.rows.length === 0) return table;
  const { measuredCount: count, totalCount: total, isComplete } = scan.value;
  const note = isComplete
    ? createMessage("load/keys.all", { count })
    : createMessage("load/keys.some", { count, total });
  return {
    ...table,
    note,
    ...(!isComplete && { isSample: true }),
    ...(reader.readsWholeNames !== true && { isReduced: true }),
  };
}

const minShareOfMemory = 0.25;

/** Looks for one key that holds much of a full server's memory. */
export async function checkLargestKey(
  engine: RedisEngine,
  { read }: Inquiry<unknown>,
  server: RedisServer,
): Promise<CheckResult> {
  const { member, node, memberConfig } = server;
  const usedBytes = getServerInfo(server)?.memory?.usedBytes;
  if (usedBytes === undefined) return {};
  const scan = await scanKeys(memberConfig, { read: (probe) => read(node, probe) });
  if (scan.kind !== "value") return { unread: [scan.reason] };
  const [largest] = scan.value.keys;
  if (largest === undefined || largest.bytes < usedBytes * minShareOfMemory)
    return { ruledOut: [createMessage(`${engine}/no-large-key`)] };
  const pattern = largest.name;
  const key = `${engine}/key.${pattern === "*" ? "unnamed" : "named"}`;
  const facts = { member, key, pattern, bytes: Math.min(largest.bytes, usedBytes), usedBytes };
  return { causes: [createCause(`${engine}/cause.large-key`, facts)] };
}
