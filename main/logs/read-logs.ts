import type { Takes } from "../../contract/ipc/channels";
import { mostFollowedLines, type HostZone, type LogCursor, type LogLine, type Logs } from "../../contract/model/logs";
import type { Member } from "../../contract/model/inventory";
import { sentence, type Sentence } from "../../contract/i18n/message";
import type { AnyEngine, EngineLogs, LogSource, SettingFields, Site } from "../engine/engine";
import type { Access, NodeAccess } from "../ssh/access";
import { problemOf, SshError } from "../ssh/ssh-error";
import { explainLines, mergeLines } from "./explain-lines";
import { readZone, zoneAsk } from "./host-zone";
import { asksFor, asRoot, type LogAsk } from "./log-asks";
import { readEarlier } from "./read-earlier";

export interface ReadLogsParts {
  readonly access: Access;
  readonly siteOf: (engine: { readonly settings: SettingFields }, member: Member) => Site<SettingFields>;
  /** How far a node's clock is ahead of the desktop's, or null where it was not read. */
  readonly clockOffsetMs: (node: string) => number | null;
  readonly nowMs: () => number;
}

const deadlineMs = 20_000;
/** Of a log that is followed: a host that hangs must not keep the lines of the others back for long. */
const followDeadlineMs = 5_000;
const mostBytes = 8 << 20;

interface Reading extends ReadLogsParts {
  /** Asked of a host once, however many members it has. */
  readonly zoneOf: (node: string) => Promise<HostZone>;
  /** Of each member. */
  readonly lineCount: number;
  readonly deadlineMs: number;
}

type Source = Logs["sources"][number];
interface Read {
  readonly source: Source;
  readonly lines: readonly LogLine[];
  /** There may be more before these lines. */
  readonly isFull: boolean;
}

/** Reads the end of every member's log, or what came after, because a person asks; it starts processes on the nodes and is never part of a cycle. */
export async function readLogs(
  asking: ReadLogsParts,
  engine: AnyEngine,
  members: readonly Member[],
  { mostLines, after, atMs }: Omit<Takes<"logs:read">, "clusterId">,
): Promise<Logs> {
  const parts: Reading = {
    ...asking,
    zoneOf: zonesBy(asking),
    // Who follows must not lose a line because there are many members.
    lineCount: after === undefined ? Math.ceil(mostLines / Math.max(1, members.length)) : mostLines,
    deadlineMs: after === undefined ? deadlineMs : followDeadlineMs,
  };
  const reads = await engine.open((opened) =>
    Promise.all(
      members.map(async (member) => {
        const site = parts.siteOf(opened, member);
        if (after === undefined) {
          const end = await readEnd(parts, opened.logs, site);
          return atMs === undefined ? end : withEarlier(parts, opened.logs, site, end, atMs);
        }
        const cursor = after.find((one) => one.member === site.member);
        return cursor === undefined ? null : readOn(parts, opened.logs, site, cursor);
      }),
    ),
  );
  const given = reads.filter((read) => read !== null);
  return {
    takenAt: parts.nowMs(),
    sources: given.map(({ source }) => source),
    lines: [
      ...mergeLines(
        given.map(({ lines }) => lines),
        after === undefined && atMs === undefined ? mostLines : mostFollowedLines,
      ),
    ],
  };
}

function zonesBy({ access, nowMs }: ReadLogsParts): Reading["zoneOf"] {
  const zones = new Map<string, Promise<HostZone>>();
  const read = async (node: string): Promise<HostZone> => {
    const answer = await access.node(node).run(zoneAsk(nowMs()), { deadlineMs: followDeadlineMs, maxBytes: 1 << 16 });
    return readZone(answer.stdout);
  };
  return (node) => {
    // Where it cannot be asked, lines without a zone tell no time, which is said where they are shown.
    const zone = zones.get(node) ?? read(node).catch(() => []);
    zones.set(node, zone);
    return zone;
  };
}

type Logged = EngineLogs<SettingFields> | null;

/** Where a log is read from, and what is known of it. */
type From = Omit<LogCursor, "member" | "isRoot" | "readAt">;

async function readEnd(parts: Reading, logs: Logged, site: Site<SettingFields>): Promise<Read> {
  const { member, node } = site;
  let last: Read = {
    source: { member, node, ask: "", reason: sentence("logs/no-source", { member }), cursor: null },
    lines: [],
    isFull: false,
  };
  let empty: Read | null = null;
  for (const [at, source] of (logs?.sources(site) ?? []).entries())
    for (const ask of asksFor(source, parts.lineCount, null)) {
      const from: From = { source: at, lastAt: null, position: null, zone: [], hungSince: null };
      const read = await attempt(parts, logs, site, source, ask, from);
      if (read.lines.length > 0) return read;
      if (read.source.reason === null) empty ??= read;
      // Without an answer another command would only hang beside this one.
      else if (read.source.cursor !== null) return empty ?? read;
      else last = read;
    }
  return empty ?? last;
}

/** With the lines around a moment that the end does not reach back to, from the same place and as the same account. */
async function withEarlier(
  parts: Reading,
  logs: Logged,
  site: Site<SettingFields>,
  end: Read,
  atMs: number,
): Promise<Read> {
  const { member, node, cursor, reason } = end.source;
  const source = cursor === null || reason !== null ? undefined : logs?.sources(site)[cursor.source];
  const firstAt = end.lines.length === 0 ? Infinity : (end.lines.find(({ at }) => at !== null)?.at ?? -Infinity);
  if (logs === null || cursor === null || source === undefined || firstAt <= atMs) return end;
  const origin = {
    member,
    node,
    kind: findLineFormat(source),
    clockOffsetMs: parts.clockOffsetMs(node),
    zone: cursor.zone,
  };
  const around = await readEarlier(
    {
      answerOf: async (ask) => {
        const answer = await answerOf(parts.access.node(node), cursor.isRoot ? asRoot(ask) : ask, deadlineMs, true);
        return "failure" in answer ? null : answer.value;
      },
      linesOf: (text) => explainLines(text, logs, origin),
      lineCount: parts.lineCount,
      clockOffsetMs: origin.clockOffsetMs ?? 0,
    },
    source,
    atMs,
  );
  const earlier = around.filter(({ at }) => at !== null && at < firstAt);
  const isJoined = earlier.length === 0 || around.some(({ at }) => at !== null && at >= firstAt);
  return { ...end, lines: [...earlier, ...(isJoined ? end.lines : afterGap(end.lines))] };
}

/** sudo leaves a line in the host's own log each time. */
const rootEveryMs = 15_000;
const anewEveryMs = 30_000;

/**
 * What came after the cursor, from the same place and as the same account. A log that cannot be read now is asked again from there, but for
 * one that hangs: its commands do not end, and each takes a session that a recovery may need. Null where it is not asked this time.
 */
async function readOn(
  parts: Reading,
  logs: Logged,
  site: Site<SettingFields>,
  cursor: LogCursor,
): Promise<Read | null> {
  const link = parts.access.node(site.node).state();
  const ageMs = parts.nowMs() - cursor.readAt;
  if (link.state === "ready" && link.since === cursor.hungSince) return null;
  if (cursor.position === null)
    return link.state === "ready" && ageMs >= anewEveryMs ? readEnd(parts, logs, site) : null;
  if (cursor.isRoot && !(link.state === "ready" && link.isRoot) && ageMs < rootEveryMs) return null;
  const source = logs?.sources(site)[cursor.source];
  if (source === undefined) return null;
  const read = async (position: string | null): Promise<Read | null> => {
    const ask = asksFor(source, parts.lineCount, position).find(({ isRoot }) => isRoot === cursor.isRoot);
    return ask === undefined ? null : attempt(parts, logs, site, source, ask, cursor);
  };
  const next = await read(cursor.position);
  // journalctl gives the first messages after a cursor: who follows a busy journal by them falls ever further behind.
  return source.kind === "journal" && next?.isFull === true ? read(null) : next;
}

async function attempt(
  parts: Reading,
  logs: Logged,
  { member, node }: Site<SettingFields>,
  source: LogSource,
  ask: LogAsk,
  from: From,
): Promise<Read> {
  const access = parts.access.node(node);
  const isFollowed = from.position !== null;
  const answer = await answerOf(access, ask, parts.deadlineMs, isFollowed);
  const link = access.state();
  const told = { member, node, ask: link.state === "ready" ? access.shown(ask.command) : ask.command.argv.join(" ") };
  const cursor = { ...from, member, isRoot: ask.isRoot, readAt: parts.nowMs(), hungSince: null };
  if ("failure" in answer || logs === null) {
    const { failure, why } = "failure" in answer ? answer : { failure: "refused", why: { failure: "" } };
    const hungSince = failure === "hangs" && link.state === "ready" ? link.since : null;
    const reason: Sentence =
      hungSince === null ? sentence("logs/not-read", { ...why, member }) : sentence("logs/hangs", { member });
    const isAskedAgain = isFollowed || failure !== "refused";
    return {
      source: { ...told, reason, cursor: isAskedAgain ? { ...cursor, hungSince } : null },
      lines: [],
      isFull: false,
    };
  }
  const kind = findLineFormat(source);
  const { text, isFull } = answer.value;
  const zone = kind === "journal" || isFollowed ? from.zone : await parts.zoneOf(node);
  const origin = { member, node, kind, clockOffsetMs: parts.clockOffsetMs(node), zone, lastAt: from.lastAt };
  const lines = explainLines(text, logs, origin);
  const position = answer.value.position ?? from.position;
  const lastAt = lines.at(-1)?.at ?? from.lastAt;
  return {
    source: { ...told, reason: null, cursor: position === null ? null : { ...cursor, position, lastAt, zone } },
    lines: isFollowed && isFull ? afterGap(lines) : lines,
    isFull,
  };
}

/** A container's lines are converted to the journal's format, because the runtime stamps them as the journal does. */
function findLineFormat({ kind }: LogSource): Exclude<LogSource["kind"], "container"> {
  return kind === "container" ? "journal" : kind;
}

/** With a line of our own that says so, because some may be missing before these. */
function afterGap(lines: readonly LogLine[]): readonly LogLine[] {
  const [first] = lines;
  if (first === undefined) return lines;
  return [{ ...first, text: "", explanation: { code: "logs/gap", level: "unknown" } }, ...lines];
}

interface Failure {
  /** `refused` is an answer; what hangs may still run on the node. */
  readonly failure: "refused" | "hangs" | "unreachable";
  /** `failure` is the host's own word, or a code that the other facts fill. */
  readonly why: Sentence["facts"];
}

/** Of a log that is followed nothing new is an answer. */
async function answerOf<T>(
  access: NodeAccess,
  ask: LogAsk<T>,
  deadlineMs: number,
  isFollowed: boolean,
): Promise<{ readonly value: T } | Failure> {
  try {
    const { stdout, stderr, ending } = await access.run(ask.command, { deadlineMs, maxBytes: mostBytes });
    const said = stderr.trim().split("\n").at(-1) ?? "";
    if (ending.kind === "exited" && ending.code === 0 && (isFollowed || stdout !== "" || /^\d{4}-/.test(stderr)))
      return { value: ask.read(stdout, stderr) };
    const failure = ending.kind === "timed-out" ? "hangs" : ending.kind === "lost" ? "unreachable" : "refused";
    return { failure, why: { failure: said === "" ? "logs/nothing-said" : said } };
  } catch (error) {
    const why =
      error instanceof SshError
        ? { ...error.sentence.facts, failure: error.sentence.code }
        : { failure: problemOf(error) };
    return { failure: "unreachable", why };
  }
}
