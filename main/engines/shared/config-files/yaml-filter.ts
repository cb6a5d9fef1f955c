import { quoteShellArgs } from "../../../remote/ssh/quote";

/** The placeholder for values that must not leave the host. */
const withheldPlaceholder = "withheld";

/**
 * An awk program that prints a YAML file with all but the wanted keys and values masked, so that secrets stay on the
 * host. It drops comments and tags, renames anchors, and uses a first pass to find the anchors that wanted keys refer
 * to. In the program, `parent` is the column of the enclosing key or dash, and `mode` is the kind of scalar continued
 * from the previous line.
 */
const filterProgram = String.raw`
function take(count,  text) { text = substr(rest, 1, count); rest = substr(rest, count + 1); return text }
function readQuoted(  text, char) {
  while (rest != "") {
    char = take(1); text = text char
    if (mode == "\"" && char == "\\") text = text take(1)
    else if (char == mode && mode == "\047" && substr(rest, 1, 1) == char) text = text take(1)
    else if (char == mode) { mode = ""; break }
  }
  return text
}
function readPlain(  ends, text) {
  ends = depth ? match(rest, /[][{},]|:([][{}, \t]|$)|[ \t]#/) : match(rest, /:([ \t]|$)|[ \t]#/)
  text = take(ends > 1 ? ends - 1 : ends ? 1 : length(rest)); sub(/[ \t]+$/, "", text); return text
}
function reveal(text) { gsub(/:\/\/[^\/]*@/, "://", text); return text }
function scalar(column,  text, quoted, key) {
  quoted = rest ~ /^["\047]/
  if (quoted) { mode = take(1); text = mode; text = text readQuoted() } else text = readPlain()
  if (mode == "" && match(rest, quoted && depth ? "^[ \t]*:" : "^[ \t]*:([][{}, \t]|$)")) {
    rest = substr(rest, index(rest, ":") + 1); key = quoted ? substr(text, 2, length(text) - 2) : text
    keep = key in wanted; keyColumn = column; if (!depth) parent = column
    return (keep || key in sections || key == "<<" ? key : "key" (++keys)) ":" (rest ~ /^[ \t]/ ? "" : " ")
  }
  if (!quoted) mode = "plain"
  return keep ? reveal(text) : mask
}
function scan(line,  out, indent, column, char, name) {
  rest = line; match(line, /^ */); indent = RLENGTH
  if (mode == "block" && (indent > parent || line ~ /^[ \t]*$/)) return keep ? reveal(line) : ""
  if (mode == "plain" && line ~ /^[ \t]*$/) return ""
  if (mode == "plain" && (depth ? line !~ /^[ \t]*[][{},#:]/ : indent > parent && line !~ /^[ \t]*#/)) {
    out = readPlain(); out = keep && rest !~ /^:/ ? reveal(out) : substr(line, 1, indent) (rest ~ /^:/ ? mask : "")
  } else if (mode ~ /^["\047]/) { out = readQuoted(); out = keep ? reveal(out) : substr(line, 1, indent) }
  else mode = ""
  if (mode == "" && line ~ /^%/) return ""
  if (mode == "" && line ~ /^(---|\.\.\.)([ \t]|$)/) { out = take(3); keep = 0 }
  while (rest != "") {
    if (match(rest, /^[ \t]+/)) { out = out take(RLENGTH); continue }
    column = length(line) - length(rest); char = substr(rest, 1, 1); mode = ""
    if (char == "#") break
    if (rest ~ /^[-?:]([ \t]|$)/) {
      if (char != "-" || column < keyColumn) keep = 0
      if (!depth) parent = column
      out = out take(1)
    } else if (char ~ /[[{]/) { flow[++depth] = char; if (char == "{") keep = 0; out = out take(1) }
    else if (depth && char ~ /[]}]/) { depth--; keep = 0; out = out take(1) }
    else if (depth && char == ",") { if (flow[depth] == "{") keep = 0; out = out take(1) }
    else if (match(rest, /^[&*!][^][{}, \t]*/)) {
      name = substr(take(RLENGTH), 2)
      if (char == "!") continue
      if (!(name in anchors)) anchors[name] = "anchor" (++anchorCount)
      if (char == "*" && keep) needed[name]
      if (char == "&" && name in needed) keep = 1
      out = out char anchors[name]
    } else if (!depth && match(rest, /^[|>][-+0-9]*/)) { name = take(RLENGTH); mode = "block"; return out (keep ? name : mask) }
    else out = out scalar(column)
  }
  return out
}
{ sub(/\r$/, ""); if (NR == 1) sub(/^\357\273\277/, ""); lines[NR] = $0 }
END {
  split(values, list, " "); for (at in list) wanted[list[at]]
  split(parents, list, " "); for (at in list) sections[list[at]]
  for (pass = 1; pass <= 2; pass++) {
    mode = ""; depth = keep = 0; parent = -1
    for (at = 1; at <= NR; at++) { text = scan(lines[at]); if (pass == 2 && text ~ /[^ \t]/) print label text }
  }
}`;

export interface YamlKeyAllowlist {
  /** The YAML keys whose values are read from the host, at any depth. Credentials in a URL are removed. */
  readonly values: readonly string[];
  /**
   * The YAML keys that are reported by name only, with their values masked. List the parents of the keys in `values`
   * here, and any key for which only its presence matters.
   */
  readonly sections: readonly string[];
}

/**
 * Builds a shell command that filters one YAML file, from stdin or from a file argument. Each output line starts with
 * `label` and a space.
 */
export function buildYamlFilter(label: string, { values, sections }: YamlKeyAllowlist): string {
  const variables = [
    `label=${label} `,
    `mask=${withheldPlaceholder}`,
    `values=${values.join(" ")}`,
    `parents=${sections.join(" ")}`,
  ];
  return `LC_ALL=C ${quoteShellArgs(["awk", ...variables.flatMap((variable) => ["-v", variable]), filterProgram])}`;
}
