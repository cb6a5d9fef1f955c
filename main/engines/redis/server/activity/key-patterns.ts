// Divides the memory of a sample of keys by their pattern.
import { createMessage } from "../../../../../contract/i18n/message";
import { sumBy } from "../../../../../contract/logic/activity";
import { groupBy } from "../../../../../contract/logic/lists";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { Breakdown } from "../../../../../contract/model/parts";
import { isArrayReply, parseRedisReplyOrThrow } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";
import { reduceKeyName } from "../../../../remote/probe/shapes/key-pattern";
import type { LoadReader } from "../../../api/load-reader";
import { createRedisCommandProbe, type RedisServer } from "../model/server";

/** Measures about 250 keys of database 0, which takes a few milliseconds. */
const measureScript = `local page = redis.call('SCAN', ARGV[1], 'COUNT', 250) local keys = {}
for _, key in ipairs(page[2]) do local bytes = redis.pcall('MEMORY', 'USAGE', key)
if type(bytes) == 'number' then keys[#keys + 1] = {string.sub(key, 1, 64), bytes, redis.call('TTL', key)} end end
return {page[1], keys}`;
/** SCAN returns keys in the order of their hashes, so its first pages are a fair sample. */
const maxPages = 20;

interface MeasuredKey {
  readonly pattern: string;
  readonly bytes: number;
  readonly expires: boolean;
}

export async function readKeyPatterns(
  { read }: LoadReader,
  { member, memberConfig }: RedisServer,
): Promise<readonly Breakdown[]> {
  const title = createMessage("parts/key-patterns", { member });
  if (memberConfig.readsShapes !== true) return [{ title, reason: createMessage("parts/shapes-off") }];
  const keys: MeasuredKey[] = [];
  let cursor = "0";
  for (let count = 0; count < maxPages; count += 1) {
    const page = await read(createRedisCommandProbe(memberConfig, ["EVAL", measureScript, "0", cursor], parsePage));
    if (page.kind !== "value") return [{ title, reason: page.reason }];
    keys.push(...page.value.keys);
    cursor = page.value.cursor;
    if (cursor === "0") break;
  }
  const parts = groupBy(keys, ({ pattern }) => pattern).map((same) => ({
    name: same[0].pattern,
    amount: sumBy(same, ({ bytes }) => bytes),
    note: createMessage("parts/note.keys", { count: same.length, lasting: same.filter((one) => !one.expires).length }),
  }));
  return [divideTotal(createMessage("parts/key-memory", { member, count: keys.length }), "bytes", parts)];
}

/** `["1792",[["queue:mail",40211880,-1],["session:9f2c",120,1740]]]` */
function parsePage(text: string): { readonly cursor: string; readonly keys: readonly MeasuredKey[] } {
  const reply = parseRedisReplyOrThrow("the sizes of keys", text);
  const [cursor, rows] = isArrayReply(reply) ? reply : [];
  if (typeof cursor !== "string" || rows === undefined || !isArrayReply(rows))
    throw new ParseError("the sizes of keys", "");
  const keys = rows.map((row) => {
    const [name, bytes, secondsLeft] = isArrayReply(row) ? row : [];
    if (typeof name !== "string" || typeof bytes !== "number") throw new ParseError("the size of a key", "");
    return { pattern: reduceKeyName(name), bytes, expires: secondsLeft !== -1 };
  });
  return { cursor, keys };
}
