import { mostFollowedLines, type LogLine, type Logs } from "../../../contract/model/logs";

export interface LogFilter {
  /** Null: every member. */
  readonly member: string | null;
  readonly text: string;
  readonly onlyExplained: boolean;
}

/** Pure. A daemon that misses another writes forty such lines a second, which would bury what all others say. */
export function isHiddenFrame({ text, explanation }: LogLine, filter: LogFilter): boolean {
  if (filter.member !== null || filter.text !== "" || filter.onlyExplained || explanation !== null) return false;
  return /^\s+(?:at [^\s(]+\(.*\)|\.\.\. \d+ more$)/.test(text);
}

/** Pure. The lines a person wants to see, newest first. */
export function linesFor(lines: readonly LogLine[], filter: LogFilter): readonly LogLine[] {
  const wanted = filter.text.toLowerCase();
  return lines
    .filter(
      (line) =>
        !isHiddenFrame(line, filter) &&
        (filter.member === null || line.member === filter.member) &&
        (!filter.onlyExplained || line.explanation !== null) &&
        (wanted === "" || line.text.toLowerCase().includes(wanted)),
    )
    .toReversed();
}

/** Pure. What was known of the logs with what came after. */
export function followed(known: Logs, news: Logs): Logs {
  const lines = [...known.lines, ...news.lines];
  // Members answer at different times, so that a line may be older than one that is there; the order of one log is kept.
  if (news.lines.length > 0) lines.sort((one, other) => (one.at ?? 0) - (other.at ?? 0));
  return {
    takenAt: news.takenAt,
    lines: news.lines.length === 0 ? known.lines : lines.slice(-mostFollowedLines),
    sources: known.sources.map((one) => news.sources.find(({ member }) => member === one.member) ?? one),
  };
}

/** Pure. Members without a line of before a moment, because they were read less far back. */
export function notReadBackTo(atMs: number, { sources, lines }: Logs): readonly string[] {
  const others = new Set(lines.filter(({ at }) => at !== null && at <= atMs).map(({ member }) => member));
  for (const member of withoutTime(lines)) others.add(member);
  return sources.map(({ member }) => member).filter((member) => !others.has(member));
}

/** Pure. Members none of whose lines tells a time. */
export function withoutTime(lines: readonly LogLine[]): readonly string[] {
  const timed = new Set(lines.filter(({ at }) => at !== null).map(({ member }) => member));
  return [...new Set(lines.map(({ member }) => member))].filter((member) => !timed.has(member));
}

/** Pure. Members that were read, and whose new lines cannot be asked for. */
export function notFollowed({ sources }: Logs): readonly string[] {
  return sources.filter(({ reason, cursor }) => reason === null && cursor === null).map(({ member }) => member);
}

/** Pure. How many lines came since `newest` was that; null where it is gone, because too many came. */
export function newSince(newest: LogLine | undefined, lines: readonly LogLine[]): number | null {
  if (newest === undefined) return 0;
  const place = lines.indexOf(newest);
  return place < 0 ? null : place;
}

/** Pure. The place of the newest line that was written until a moment, of lines that begin with the newest; -1 where all are younger. */
export function placeOf(lines: readonly LogLine[], atMs: number): number {
  return lines.findIndex(({ at }) => at !== null && at <= atMs);
}
