import type { SlowLogEntry } from "../../../../remote/probe/parse/redis-lists";
import { isArrayReply, parseRedisReply, type RedisReply } from "../../../../remote/probe/parse/redis-reply";
import { reduceKeyName } from "../../../../remote/probe/shapes/key-pattern";

/** The commands that can be slow and whose first argument is a key, or a pattern of keys. */
const keyedCommands = new Set(
  `APPEND BITCOUNT DEL DUMP GET GETRANGE HDEL HGET HGETALL HKEYS HMGET HMSET HSCAN HSET HVALS KEYS LINDEX LINSERT LPOS LPUSH LRANGE LREM LSET
  LTRIM MGET MSET PFCOUNT RPUSH SADD SDIFF SDIFFSTORE SET SETEX SINTER SINTERSTORE SMEMBERS SORT SREM SSCAN SUNION SUNIONSTORE XRANGE XTRIM ZADD
  ZINTERSTORE ZRANGE ZRANGEBYSCORE ZREM ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREVRANGE ZREVRANGEBYSCORE ZSCAN ZUNIONSTORE`.split(
    /\s+/,
  ),
);

/** Removes the arguments and the client's name from each entry of SLOWLOG GET. A key's pattern joins the command's name. */
export function condenseSlowLog(text: string, readsShapes: boolean): string {
  const reply = parseRedisReply("SLOWLOG GET", text);
  if (!isArrayReply(reply)) return text;
  return JSON.stringify(reply.map((entry) => (isArrayReply(entry) ? condenseEntry(entry, readsShapes) : null)));
}

function condenseEntry(
  [id = null, at = null, microseconds = null, words = null, client = ""]: readonly RedisReply[],
  readsShapes: boolean,
): RedisReply {
  const [command, key] = isArrayReply(words) ? words : [];
  if (typeof command !== "string") return null;
  const hasPattern = readsShapes && typeof key === "string" && keyedCommands.has(command.toUpperCase());
  const pattern = hasPattern ? reduceKeyName(key) : "*";
  return [id, at, microseconds, [pattern === "*" ? command : `${command} ${pattern}`], client];
}

/** In Redis 7.0, a command within a script has the address `?:0`. */
export function isFromScript({ client }: SlowLogEntry): boolean {
  return client.startsWith("?");
}

export function getClientHost({ client }: SlowLogEntry): string {
  return client.replace(/:\d+$/, "");
}
