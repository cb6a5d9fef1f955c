import { isArrayReply, parseRedisReplyOrThrow } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";

/**
 * The command that counts the sentinels managing a server. Each sentinel subscribes to the `__sentinel__:hello` channel
 * on every server that it manages.
 */
export const countSentinelsCommand = ["PUBSUB", "NUMSUB", "__sentinel__:hello"] as const;

/** Parses a reply such as `["__sentinel__:hello",3]`. */
export function parseSentinelCount(text: string): number {
  const reply = parseRedisReplyOrThrow("PUBSUB NUMSUB", text);
  const count = isArrayReply(reply) ? reply[1] : null;
  if (typeof count !== "number") throw new ParseError("PUBSUB NUMSUB", text);
  return count;
}
