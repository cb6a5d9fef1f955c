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
  /** Returns how far a host's clock is ahead of this computer's, or null if unknown. */
  readonly clockOffsetMs: (node: string) => number | null;
  readonly nowMs: () => number;
}

const deadlineMs = 20_000;
/** A shorter timeout for following logs, so that one hung host does not delay the other hosts' lines for long. */
const followDeadlineMs = 5_000;
const mostBytes = 8 << 20;

interface Reading extends ReadLogsParts {
  /** Returns a host's time zone. Each host is queried once, however many members it runs. */
  readonly zoneOf: (node: string) => Promise<HostZone>;
  /** The number of lines to read per member. */
  readonly lineCount: number;
  readonly deadlineMs: number;
}

type Source = Logs["sources"][number];
interface Read {
  readonly source: Source;
  readonly lines: readonly LogLine[];
  /** True if the read reached its limit, so there may be more lines before these. */
  readonly isFull: boolean;
}

/**
 * Reads the tail of every member's log, or the lines after the given cursors. This starts processes on the hosts, so it
 * runs only at the user's request and never during polling.
 */
export async function readLogs(
  asking: ReadLogsParts,
  engine: AnyEngine,
  members: readonly Member[],
  { mostLines, after, atMs }: Omit<Takes<"logs:read">, "clusterId">,
): Promise<Logs> {
  const parts: Reading = {
    ...asking,
    zoneOf: zonesBy(asking),
    // When following, each member gets the full limit, so that no lines are lost in a large cluster.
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
    // If the time zone cannot be read, lines without an explicit zone have no timestamp, and the log view says so.
    const zone = zones.get(node) ?? read(node).catch(() => []);
    zones.set(node, zone);
    return zone;
  };
}

type Logged = EngineLogs<SettingFields> | null;

/** The log source to read and the state left by the previous read. */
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
      // If the host did not respond, stop here, because another command would also hang.
      else if (read.source.cursor !== null) return empty ?? read;
      else last = read;
    }
  return empty ?? last;
}

/**
 * Adds the lines around `atMs` if that time is older than the tail. Uses the same log source and account as the tail.
 */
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

/** The minimum interval between reads through sudo, because each one adds a line to the host's system log. */
const rootEveryMs = 15_000;
const anewEveryMs = 30_000;

/**
 * Reads the lines after the cursor, using the same source and account. A failed read is retried from the same position
 * unless it hung, because each hung command occupies an SSH session that a recovery may need. Returns null if the log
 * is skipped this time.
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
  // journalctl returns the oldest messages after a cursor, so following a busy journal would fall further and further
  // behind. Skip to the end instead.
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

/**
 * Container log lines are converted to the journal's format, because the runtime timestamps them as the journal does.
 */
function findLineFormat({ kind }: LogSource): Exclude<LogSource["kind"], "container"> {
  return kind === "container" ? "journal" : kind;
}

/** Prepends a marker line stating that lines may be missing here. */
function afterGap(lines: readonly LogLine[]): readonly LogLine[] {
  const [first] = lines;
  if (first === undefined) return lines;
  return [{ ...first, text: "", explanation: { code: "logs/gap", level: "unknown" } }, ...lines];
}

interface Failure {
  /** `refused` means that the host responded with an error. A command that `hangs` may still be running on the host. */
  readonly failure: "refused" | "hangs" | "unreachable";
  /** Message parameters. `failure` is the host's error text, or a message code that uses the other parameters. */
  readonly why: Sentence["facts"];
}

/** Runs a log query. Empty output counts as success if the log is being followed. */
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
