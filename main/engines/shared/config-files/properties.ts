import { parseLines } from "dot-properties";
import { quoteShellArgs } from "../../../remote/ssh/quote";

/**
 * An awk program that prints the wanted entries of a Java properties file unchanged. It joins continuation lines first,
 * so a line inside a secret is never mistaken for an entry. As in java.util.Properties, comments are not continued and
 * a lone CR ends a line.
 */
const filterProgram = String.raw`
function finish(  key) {
  key = joined; sub(/[=: \t\f].*/, "", key); gsub(/\\/, "", key)
  if (key ~ wanted) printf "%s%s", raw, (open ? label "\n" : "")
  raw = joined = ""; open = 0
}
{ sub(/\r$/, ""); count = split($0, parts, "\r"); if (count == 0) parts[count = 1] = ""
  for (at = 1; at <= count; at++) {
    line = parts[at]; sub(/^[ \t\f]+/, "", line)
    if (!open && line ~ /^([#!]|$)/) continue
    raw = raw label line "\n"
    open = match(line, /\\+$/) && RLENGTH % 2
    joined = joined (open ? substr(line, 1, length(line) - 1) : line)
    if (!open) finish()
  } }
END { if (open) finish() }`;

/**
 * Builds a shell command that filters Java properties, from stdin or from a file argument, so that only the given keys
 * leave the host. `*` in a key matches any text. Each output line starts with `label` and a space.
 */
export function buildPropertyAllowlistCommand(label: string, keys: readonly string[]): string {
  const keyPattern = `^(${keys.map((key) => key.replaceAll(".", "[.]").replaceAll("*", ".*")).join("|")})$`;
  return quoteShellArgs(["awk", "-v", `label=${label} `, "-v", `wanted=${keyPattern}`, filterProgram]);
}

/**
 * Parses the output of `buildPropertyAllowlistCommand` for one label. Values are trimmed, as in Kafka and ZooKeeper. If a key
 * is repeated, the last value is used.
 */
export function parseFilteredProperties(label: string, output: string): ReadonlyMap<string, string> {
  const entries = parseLines(selectLabelledLines(label, output)).filter((line) => typeof line !== "string");
  return new Map(entries.map(([key = "", value = ""]) => [key, value.trim()]));
}

/** Returns the output lines that start with `label`, with the label removed. */
export function selectLabelledLines(label: string, output: string): string {
  const lines = output.split("\n").filter((line) => line.startsWith(`${label} `));
  return lines.map((line) => `${line.slice(label.length + 1)}\n`).join("");
}
