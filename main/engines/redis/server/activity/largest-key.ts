import { createMessage } from "../../../../../contract/i18n/message";
import { isArrayReply, parseRedisReplyOrThrow } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";
import { reduceKeyName } from "../../../../remote/probe/shapes/key-pattern";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { createRedisCommandProbe, getServerInfo, type RedisEngine, type RedisServer } from "../server";

/** Measures about 250 keys, which takes a few milliseconds. The name leaves the server only if ARGV[2] says so. */
const measureScript = `local page = redis.call('SCAN', ARGV[1], 'COUNT', 250) local most, name = 0, ''
for _, key in ipairs(page[2]) do local bytes = redis.pcall('MEMORY', 'USAGE', key)
if type(bytes) == 'number' and bytes > most then most, name = bytes, key end end
return {page[1], most, ARGV[2] == 'named' and string.sub(name, 1, 64) or ''}`;
const maxPages = 40;
const minShareOfMemory = 0.25;

interface Page {
  readonly cursor: string;
  readonly bytes: number;
  readonly pattern: string;
}

/** Looks for one key that holds much of a full server's memory, among the first 10,000 of database 0. */
export async function checkLargestKey(
  engine: RedisEngine,
  { read }: Inquiry<unknown>,
  server: RedisServer,
): Promise<CheckResult> {
  const { member, node, memberConfig } = server;
  const usedBytes = getServerInfo(server)?.memory?.usedBytes;
  if (usedBytes === undefined) return {};
  let cursor = "0";
  for (let count = 0; count < maxPages; count += 1) {
    const command = ["EVAL", measureScript, "0", cursor, memberConfig.readsShapes ? "named" : "unnamed"] as const;
    const page = await read(node, createRedisCommandProbe(memberConfig, command, parsePage));
    if (page.kind !== "value") return { unread: [page.reason] };
    const { bytes, pattern } = page.value;
    if (bytes >= usedBytes * minShareOfMemory) {
      const key = `${engine}/key.${pattern === "*" ? "unnamed" : "named"}`;
      return {
        causes: [
          createCause(`${engine}/cause.large-key`, {
            member,
            key,
            pattern,
            bytes: Math.min(bytes, usedBytes),
            usedBytes,
          }),
        ],
      };
    }
    cursor = page.value.cursor;
    if (cursor === "0") break;
  }
  return { ruledOut: [createMessage(`${engine}/no-large-key`)] };
}

/** `["1792",40211880,"queue:mail"]` */
function parsePage(text: string): Page {
  const reply = parseRedisReplyOrThrow("the largest key", text);
  const [cursor, bytes, name] = isArrayReply(reply) ? reply : [];
  if (typeof cursor !== "string" || typeof bytes !== "number" || typeof name !== "string")
    throw new ParseError("the largest key", "");
  return { cursor, bytes, pattern: reduceKeyName(name) };
}
