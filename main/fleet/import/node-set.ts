// The maximum number of host names that one node set may expand to. A node set is a host range in the notation of pdsh,
// ClusterShell and Slurm, such as `db[01-03,07]` or `node[0-10/2]`.

export const maxNames = 10_000;
const maxSetLength = 1_000;

/** Splits text at whitespace, commas and semicolons, except inside brackets. */
export function splitNodeSets(text: string): readonly string[] {
  return text.match(/(?:\[[^[\]]*\]|[^\s,;，；])+/g) ?? [];
}

/** Expands a node set into host names. Returns null if a range is malformed or too large. */
export function expandNodeSet(set: string): readonly string[] | null {
  if (set.length > maxSetLength) return null;
  const [, head, ranges, tail] = /^([^[]*)\[([\d,/-]+)\](.*)$/.exec(set) ?? [];
  if (head === undefined || ranges === undefined || tail === undefined) return [set];
  const numbers = ranges.split(",").map(expandRange);
  const tails = expandNodeSet(tail);
  if (tails === null || !numbers.every((one) => one !== null)) return null;
  const all = numbers.flat();
  return all.length * tails.length > maxNames
    ? null
    : all.flatMap((number) => tails.map((rest) => head + number + rest));
}

/** Tells a node set that is too large from one that is malformed. */
export function exceedsRangeLimit(set: string): boolean {
  const countNames = (ranges: string): number =>
    ranges.split(",").reduce((sum, range) => sum + (parseRange(range)?.count ?? Number.NaN), 0);
  const brackets = [...set.slice(0, maxSetLength).matchAll(/\[([\d,/-]+)\]/g)];
  return brackets.reduce((product, [, ranges = ""]) => product * countNames(ranges), 1) > maxNames;
}

/** Parses `7`, `01-03` or `0-10/2`. */
function parseRange(range: string): { readonly first: string; readonly step: number; readonly count: number } | null {
  const [, first, last = first, step = "1"] = /^(\d+)(?:-(\d+)(?:\/([1-9]\d*))?)?$/.exec(range) ?? [];
  const count = Math.floor((Number(last) - Number(first)) / Number(step)) + 1;
  return first === undefined || count < 1 ? null : { first, step: Number(step), count };
}

function expandRange(range: string): readonly string[] | null {
  const parsed = parseRange(range);
  if (parsed === null || parsed.count > maxNames) return null;
  const { first, step, count } = parsed;
  return Array.from({ length: count }, (_, at) => String(Number(first) + at * step).padStart(first.length, "0"));
}
