import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError } from "../probe";

/** A decoded Redis reply. Integers larger than 2^53 are represented as strings. */
export type RedisReply = string | number | null | { readonly error: string } | readonly RedisReply[];

/** Parses a Redis reply encoded as JSON. Throws a ParseError labelled with `what` if the text is not valid JSON. */
export function parseRedisReply(what: string, text: string): RedisReply {
  try {
    return JSON.parse(text) as RedisReply;
  } catch (error) {
    if (error instanceof SyntaxError) throw new ParseError(what, text);
    throw error;
  }
}

/**
 * Returns the text of an error reply, such as `ERR This instance has cluster support disabled`, or null for any other
 * reply.
 */
export function errorOf(reply: RedisReply): string | null {
  return typeof reply === "object" && reply !== null && "error" in reply ? reply.error : null;
}

/**
 * Parses a reply. Throws `NotThere` for an error reply, which means that the server cannot provide the requested data.
 */
export function replyOf(what: string, text: string): RedisReply {
  const reply = parseRedisReply(what, text);
  const problem = errorOf(reply);
  if (problem !== null) throw new NotThere(sentence("probe/service-refuses", { problem }));
  return reply;
}

/** Parses a string reply, such as the reply to INFO. */
export function wordsOf(what: string, text: string): string {
  const reply = replyOf(what, text);
  if (typeof reply !== "string") throw new ParseError(what, text);
  return reply;
}

export function isList(reply: RedisReply): reply is readonly RedisReply[] {
  return Array.isArray(reply);
}
