/** A pattern that expands to more hosts than this is treated as a typo. */
const maxHostsPerPattern = 10_000;
/** The maximum number of ranges in one host pattern. */
const maxRangesPerPattern = 100;
const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

export interface ExpandedHostPattern {
  readonly names: readonly string[];
  readonly port: number | null;
}

/**
 * Expands an Ansible host pattern into host names and an optional port. Returns null if a range is invalid.
 * ```
 * db[01:12].example.org  web[a:c]:2222  r[1:2]n[0:9:3]  [2001:db8::5]:22  10.0.0.[1:9]
 * ```
 */
export function expandHostPattern(written: string): ExpandedHostPattern | null {
  const { address, port } = splitPort(written);
  const names = expandRanges(address);
  return names === null ? null : { names, port };
}

function splitPort(written: string): { readonly address: string; readonly port: number | null } {
  const bracketed = /^\[(.+)\]:(\d+)$/.exec(written);
  const plain = /^((?:[^:[\]]|\[[^\]]*\])*):(\d+)$/.exec(bracketed?.[1] ?? written);
  const found = plain ?? bracketed;
  // Split off the port only if the text before it is a valid host name or address. Otherwise return the text unchanged.
  if (found === null || !isAddress(found[1] ?? "")) return { address: written, port: null };
  return { address: found[1] ?? "", port: Number(found[2]) };
}

const numericRange = String.raw`\[(?:\d+:\d+)(?::\d+)?\]`;
const hexRange = String.raw`\[(?:[\da-f]{1,4}:[\da-f]{1,4})(?::\d+)?\]`;
const anyRange = String.raw`\[(?:[a-z]:[a-z]|[0-9]+:[0-9]+)(?::[0-9]+)?\]`;
const label = String.raw`(?:[\p{L}\p{N}_]|${anyRange})(?:[\p{L}\p{N}_-]|${anyRange})*(?<![_-])`;
const ipv4Part = String.raw`(?:[01]?\d{1,2}|2[0-4]\d|25[0-5]|${numericRange})`;
const hostName = new RegExp(`^${label}(?:\\.${label})*$`, "iu");
const ipv4 = new RegExp(`^(?:${ipv4Part}\\.){3}${ipv4Part}$`, "i");
const ipv6 = new RegExp(`^(?=[^:]*:[^:]*:)(?!\\.)(?:[\\da-f:.]|${hexRange})+$`, "i");

function isAddress(text: string): boolean {
  return hostName.test(text) || ipv4.test(text) || ipv6.test(text);
}

function expandRanges(pattern: string, ranges = 0): readonly string[] | null {
  if (!pattern.includes("[")) return [pattern];
  if (ranges === maxRangesPerPattern) return null;
  const parts = /^([^[|]*)\[([^\][|]*)\]([^|]*)$/.exec(pattern);
  if (parts === null) return null;
  const [, head = "", range = "", tail = ""] = parts;
  const sequence = expandRange(range);
  const rest = expandRanges(tail, ranges + 1);
  if (sequence === null || rest === null || sequence.length * rest.length > maxHostsPerPattern) return null;
  return sequence.flatMap((one) => rest.map((more) => `${head}${one}${more}`));
}

/** Expands a range such as `1:10`, `01:10:2`, `a:f` or `:5`. Letter ranges continue from lower case into upper case. */
function expandRange(range: string): readonly string[] | null {
  const [first = "", last = "", step = "1", ...more] = range.split(":");
  const start = first === "" ? "0" : first;
  if (!range.includes(":") || more.length > 0 || last === "" || !/^\d+$/.test(step) || Number(step) === 0) return null;
  const isPadded = start.length > 1 && start.startsWith("0");
  if (isPadded && start.length !== last.length) return null;
  const from = letters.indexOf(start);
  const to = letters.indexOf(last);
  if (start.length === 1 && last.length === 1 && from >= 0 && to >= 0)
    return from > to ? null : buildSequence(from, to, Number(step), (at) => letters[at] ?? "");
  if (!/^\d+$/.test(start) || !/^\d+$/.test(last)) return null;
  return buildSequence(Number(start), Number(last), Number(step), (at) =>
    isPadded ? String(at).padStart(start.length, "0") : String(at),
  );
}

function buildSequence(from: number, to: number, step: number, name: (at: number) => string): readonly string[] | null {
  const count = to < from ? 0 : Math.floor((to - from) / step) + 1;
  if (count > maxHostsPerPattern) return null;
  return Array.from({ length: count }, (_, at) => name(from + at * step));
}
