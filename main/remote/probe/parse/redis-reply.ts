import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../probe";

/** A decoded Redis reply. Integers larger than 2^53 are represented as strings. */
export type RedisReply = string | number | null | { readonly error: string } | readonly RedisReply[];

/**
 * Parses a Redis reply encoded as JSON. Throws ParseError if the text is not valid JSON; `what` names the reply in the
 * error.
 */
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
export function getRedisError(reply: RedisReply): string | null {
  return typeof reply === "object" && reply !== null && "error" in reply ? reply.error : null;
}

/**
 * Parses a reply. Throws `ValueUnavailableError` for an error reply, which means that the server cannot provide the requested data.
 */
export function parseRedisReplyOrThrow(what: string, text: string): RedisReply {
  const reply = parseRedisReply(what, text);
  const problem = getRedisError(reply);
  if (problem !== null) throw new ValueUnavailableError(createMessage("probe/service-refuses", { problem }));
  return reply;
}

/** Parses a string reply, such as the reply to INFO. */
export function parseStringReply(what: string, text: string): string {
  const reply = parseRedisReplyOrThrow(what, text);
  if (typeof reply !== "string") throw new ParseError(what, text);
  return reply;
}

export function isArrayReply(reply: RedisReply): reply is readonly RedisReply[] {
  return Array.isArray(reply);
}
