// Removes values from text that must otherwise stay whole, and so gets no pattern: a server's own messages, raw responses
// and the output of commands.
import { matchTranslatedLabels } from "./postgresql-labels";
import { toTextPattern } from "./text-pattern";

/** The places where servers print a user's data in an error. The first group is kept. */
const rowValuePatterns: readonly RegExp[] = [
  // MySQL: Duplicate entry '7-ann' for key 'orders.PRIMARY'
  /(Duplicate entry )'(?:.*'(?= for key)|.*)/gs,
  /(Incorrect \w+ value: |Truncated incorrect \w+ value: )'.*?'(?= for |$|[;,.] )/gs,
  // MySQL: Error '…' on query. Default database: 'shop'. Query: 'insert into …'
  /(\bQuery: )'.*/gs,
  // PostgreSQL: Key (id)=(7) already exists.
  /(\bKey \(.{0,300}?\)=)\((?:.*\)(?= (?:already|is|conflicts)\b|\.?$)|.*)/gs,
  /(Failing row contains |(?:[Ee]xisting local|[Rr]emote) (?:tuple|row) )\((?:.*\)(?=[.;,]|$)|.*)/gs,
  /(invalid input (?:syntax|value) for [^:]{1,100}: )".*"/gs,
  /((?:syntax error|unterminated [a-z -]{1,30}) at or near |malformed \w+ literal: |value out of range: )".*"/gs,
  /(DETAIL: +Token |ERROR: +value )".*"(?= is )/gs,
  /(CONTEXT: +(?:JSON data|COPY [^,]{1,200}), line \d+(?:, column [^:]{1,100})?: |DETAIL: +[Pp]arameters: ).*/gs,
  /(CONTEXT: +SQL statement |portal (?:"[^"]{0,100}" )?(?:with parameters: |parameter \$\d+ = )).*/gs,
  // The statements of a deadlock: Process 812: update …
  /(\bProcess \d+: ).*/gs,
  /((?:LOG:|ms) +(?:parse|bind|execute) [^:]{1,100}: ).*/gs,
  /(\b(?:STATEMENT|QUERY|(?:LOG:|ms) +statement|Failed process was running): +).*/gs,
  // A translated detail may be any of the above: 详细信息:  键值"(id)=(7)" 已经存在
  new RegExp(`(${matchTranslatedLabels("STATEMENT", "QUERY", "DETAIL")}(?<=: {2})).*`, "gs"),
  // Java: NumberFormatException: For input string: "ann"
  /(For input string: )".*"/gs,
  // Cassandra: Scanned over 100001 tombstones during query 'SELECT … WHERE id = 7'
  /((?:tombstones during|tombstone cells for) query (?:'?SELECT [\w ,*"]{1,2000}? FROM [\w."]{1,120} )?|Top keys are: |large partition [^:\s]{1,200}:).*/gs,
  // Redis 7: … after processing the command 'set' is kept, but not: with args beginning with: 'k' 'v'
  /(with args beginning with: ).*/gs,
];

/**
 * A MySQL replica quotes the error of the statement that it applies, which a trigger may have worded.
 * ```
 * Error 'card 4111 was declined' on query. Default database: 'shop'.
 * Could not execute Write_rows event on table shop.orders; card 4111 was declined, Error_code: 1644; handler error …
 * ```
 */
const appliedErrorPattern =
  /(\bError '(?=.{1,2000}' on query)|Could not execute \w+ event on table [^;]{1,200}; )(.*?)(?=' on query|, Error_code: |$)/gs;

const anyPattern = new RegExp([...rowValuePatterns, appliedErrorPattern].map(({ source }) => source).join("|"), "s");

/** A response of rows, an HTTP response, or the transcript of several. */
const structuredPattern = /^(?:\[?\s*\{\s*"|\[\s*["[]|HTTP\/|# \S+ \d+ )/;
/** The start of a log entry, as in `2026-11-23 22:27:27.297 UTC`, `[2026-11-23T22:27:27,297]` or `Nov 23 22:27:27`. */
const entryStartPattern = /(?<=\n)(?=\[?\d{4}-\d\d-\d\d[ T]+\d|[A-Z][a-z]{2} +\d+ \d\d:)/;

/** An entry of Redis's slow log, which may be cut short: [2,1798728090,14,["set","user:7","ann"],"10.0.0.5:40276",""] */
const slowLogEntryPattern = /(\[\d+,\d{10},\d+,\["[^"]*")(?:,"(?:\\.|[^"\\])*(?:"|\\?$))+/g;

/** A value can hold any character, so it is taken to last to the end of its JSON string or its log entry. */
export function removeRowValues(original: string): string {
  const text = original.replace(slowLogEntryPattern, '$1,"[removed]"');
  if (structuredPattern.test(text)) return text.replace(/"(?:\\.|[^"\\\n])*"?|[^"]+/g, removeFromJsonPart);
  return anyPattern.test(text) ? text.split(entryStartPattern).map(removeFromEntry).join("") : text;
}

function removeFromJsonPart(part: string): string {
  if (!part.startsWith('"')) return removeFromEntry(part);
  const content = part.replace(/^"|"$/g, "").replaceAll(String.raw`\"`, '"');
  const clean = removeFromEntry(content);
  return clean === content ? part : `"${clean.replaceAll('"', String.raw`\"`)}"`;
}

function removeFromEntry(entry: string): string {
  if (!anyPattern.test(entry)) return entry;
  const clean = rowValuePatterns
    .reduce((rest, pattern) => rest.replace(pattern, "$1[removed]"), entry.trimEnd())
    .replace(appliedErrorPattern, (_whole, opening: string, error: string) => opening + toTextPattern(error));
  return entry.endsWith("\n") ? `${clean}\n` : clean;
}
