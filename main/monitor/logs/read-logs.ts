import type { RequestInput } from "../../../contract/ipc/channels";
import {
  maxFollowedLines,
  type HostTimeZone,
  type LogCursor,
  type LogLine,
  type Logs,
  type ProcessExit,
} from "../../../contract/model/logs";
import { isServiceManagerLine, isStartOrEndLine } from "../../../contract/logic/log-entries";
import type { Member } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { UnreadLogFacts } from "../../../contract/model/message-facts";
import type { AnyEngine } from "../../engines/api/engine";
import type { EngineLogs, LogSource } from "../../engines/api/logs";
import type { SettingFields, MemberConfig } from "../../engines/api/member";
import { ValueUnavailableError } from "../../remote/probe/probe";
import type { SshConnectionPool, HostSshClient } from "../../remote/ssh/access";
import { getErrorText, SshError } from "../../remote/ssh/ssh-error";
import { dateCommandOutput, parseLogLines, mergeLogLines } from "./explain-lines";
import { parseHostTimeZone, buildTimeZoneCommand } from "./host-zone";
import { buildLogQueries, elevateLogQueryToRoot, type LogQuery } from "./log-queries";
import { readLogAroundTime } from "./read-earlier";

export interface ReadLogsDeps {
  readonly access: Pick<SshConnectionPool, "node">;
  readonly resolveMemberConfig: (
    engine: { readonly settings: SettingFields },
    member: Member,
  ) => MemberConfig<SettingFields>;
  /** Returns how far a host's clock is ahead of this computer's, or null if unknown. */
  readonly clockOffsetMs: (node: string) => number | null;
  readonly nowMs: () => number;
  /** Needed for requests with `withExit`. */
  readonly readProcessExit?: (access: HostSshClient, control: string) => Promise<ProcessExit | null>;
  /** A lower limit for a journal, whose entries cost far more than the lines of a file. */
  readonly maxJournalLineCount?: number;
  /** Set if a journal with only the service manager's lines counts as unread. An empty log, as after a rotation, comes before it. */
  readonly needsServerLines?: boolean;
  /** Set if an administrator has asked for the lines with their values. Such lines must not be kept. */
  readonly isWhole?: boolean;
}

const deadlineMs = 20_000;
/** A shorter timeout for following logs, so that one hung host does not delay the other hosts' lines for long. */
const followDeadlineMs = 5_000;
/** A journal entry has about 1 KiB of fields besides its message, and a read may ask for 5,000. */
const maxOutputBytes = 16 << 20;

interface LogReadContext extends ReadLogsDeps {
  /**
   * Returns the time zone of the host named `node`. Each host is queried only once, even if it runs several of the
   * cluster's servers.
   */
  readonly getTimeZone: (node: string) => Promise<HostTimeZone>;
  /** The number of lines to read per member. */
  readonly lineCount: number;
  readonly deadlineMs: number;
}

type Source = Logs["sources"][number];
interface LogReadResult {
  readonly source: Source;
  readonly lines: readonly LogLine[];
  /** True if the read reached its limit, so there may be more lines before these. */
  readonly isFull: boolean;
}

/**
 * Reads the tail of every member's log, or the lines after the given cursors. This starts processes on the hosts, so it
 * never runs as a part of a poll.
 */
export async function readLogs(
  deps: ReadLogsDeps,
  engine: Pick<AnyEngine, "open">,
  members: readonly Member[],
  { mostLines, after, atMs, withExit }: Omit<RequestInput<"logs:read">, "clusterId">,
): Promise<Logs> {
  const context: LogReadContext = {
    ...deps,
    getTimeZone: createTimeZoneCache(deps),
    // The first read divides the line limit among the cluster's members. Later reads, which fetch only new lines, give
    // each member the full limit so that no lines are lost in a large cluster.
    lineCount: after === undefined ? Math.ceil(mostLines / Math.max(1, members.length)) : mostLines,
    deadlineMs: after === undefined ? deadlineMs : followDeadlineMs,
  };
  const reads = await engine.open((opened) =>
    Promise.all(
      members.map(async (member) => {
        const memberConfig = context.resolveMemberConfig(opened, member);
        if (after === undefined) {
          const [end, exit] = await Promise.all([
            readEnds(context, opened.health.logs, memberConfig, atMs),
            withExit ? readExit(deps, memberConfig) : null,
          ]);
          return exit === null ? end : { ...end, source: { ...end.source, exit } };
        }
        const cursor = after.find((one) => one.member === memberConfig.member);
        return cursor === undefined ? null : readContinuations(context, opened.health.logs, memberConfig, cursor);
      }),
    ),
  );
  const completedReads = reads.filter((read) => read !== null);
  return {
    takenAt: context.nowMs(),
    sources: completedReads.map(({ source }) => source),
    lines: [
      ...mergeLogLines(
        completedReads.map(({ lines }) => lines),
        after === undefined && atMs === undefined ? mostLines : maxFollowedLines,
      ),
    ],
  };
}

async function readExit(
  { access, readProcessExit }: ReadLogsDeps,
  { node, settings: { control } }: MemberConfig<SettingFields>,
): Promise<ProcessExit | null> {
  if (readProcessExit === undefined || typeof control !== "string") return null;
  return readProcessExit(access.node(node), control).catch((error: unknown) => {
    // The read of the log reports a host that cannot be reached.
    if (error instanceof SshError || error instanceof ValueUnavailableError) return null;
    throw error;
  });
}

function createTimeZoneCache({ access, nowMs }: ReadLogsDeps): LogReadContext["getTimeZone"] {
  const zones = new Map<string, Promise<HostTimeZone>>();
  const read = async (node: string): Promise<HostTimeZone> => {
    const response = await access
      .node(node)
      .run(buildTimeZoneCommand(nowMs()), { deadlineMs: followDeadlineMs, maxBytes: 1 << 16 });
    return parseHostTimeZone(response.stdout);
  };
  return (node) => {
    // If the host's time zone cannot be read, continue without it. Log lines that do not state their own zone then get
    // no timestamp, and the log view tells the user.
    const zone = zones.get(node) ?? read(node).catch(() => []);
    zones.set(node, zone);
    return zone;
  };
}

type EngineLogConfig = EngineLogs<SettingFields> | null;

/** The log source to read and the state left by the previous read. */
type ReadPosition = Omit<LogCursor, "member" | "isRoot" | "readAt">;

function getLineCount({ lineCount, maxJournalLineCount = Infinity }: LogReadContext, { kind }: LogSource): number {
  return kind === "journal" || kind === "container" ? Math.min(lineCount, maxJournalLineCount) : lineCount;
}

/** A member's own log, or that of a second process. */
type LogPart = "own" | "additional";

function getPart(source: { readonly kind: string; readonly isAdditional?: true } | undefined): LogPart {
  return source?.isAdditional === true ? "additional" : "own";
}

/** Reads the end of a member's logs, and the lines around `atMs`. */
async function readEnds(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  atMs: number | undefined,
): Promise<LogReadResult> {
  const read = async (part: LogPart): Promise<LogReadResult> => {
    const end = await readTail(context, logs, memberConfig, part);
    return atMs === undefined ? end : addEarlierLines(context, logs, memberConfig, end, atMs);
  };
  const own = await read("own");
  return hasHostFailed(own) ? own : joinReads(logs, own, await read("additional"));
}

/** Reads what was appended to a member's logs. An additional one is looked for again when the server turns to it. */
async function readContinuations(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  { additional, ...cursor }: LogCursor,
): Promise<LogReadResult | null> {
  const own = await readAfterCursor(context, logs, memberConfig, cursor);
  if (own === null) return null;
  if (additional === undefined) {
    const isDue = own.source.reason === null && (cursor.position === null || isRedirected(logs, own));
    if (!isDue) return own;
    const found = await readTail(context, logs, memberConfig, "additional");
    return joinReads(logs, own, { ...found, lines: selectLater(found.lines, own) });
  }
  const added = hasHostFailed(own) ? null : await readAfterCursor(context, logs, memberConfig, additional);
  const joined = added === null ? own : joinReads(logs, own, added);
  return addCursor(joined, added?.source.cursor ?? additional);
}

/** A failed read has a cursor only if the host timed out or is unreachable. Its other logs would fail in the same way. */
function hasHostFailed({ source }: LogReadResult): boolean {
  return source.reason !== null && source.cursor !== null;
}

function isRedirected(logs: EngineLogConfig, { lines }: LogReadResult): boolean {
  return logs?.isRedirected?.(lines.map(({ text }) => text)) === true;
}

/** An additional log that cannot be read is no failure, because most servers have none. */
function joinReads(logs: EngineLogConfig, own: LogReadResult, additional: LogReadResult): LogReadResult {
  if (additional.source.reason !== null || logs === null) return own;
  if (own.source.reason !== null && own.source.cursor === null) return additional;
  // Lines without a time sort first, and are the first to be cut off.
  const isMerged = additional.lines.length === 0 || additional.lines.some(({ at }) => at !== null);
  const added = additional.source.isListed ? dateCommandOutput(additional.lines, logs) : additional.lines;
  const ask = `${own.source.ask}\n${additional.source.ask}`;
  const joined: LogReadResult = {
    source: { ...own.source, ask, ...(additional.source.isListed && isMerged && { isListed: true }) },
    lines: mergeLogLines([own.lines, added], Infinity),
    isFull: own.isFull || additional.isFull,
  };
  return addCursor(joined, additional.source.cursor);
}

function addCursor(read: LogReadResult, additional: LogCursor | null): LogReadResult {
  const { cursor } = read.source;
  return cursor === null || additional === null
    ? read
    : { ...read, source: { ...read.source, cursor: { ...cursor, additional } } };
}

async function readTail(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  part: LogPart,
): Promise<LogReadResult> {
  const { member, node } = memberConfig;
  let last: LogReadResult = {
    source: { member, node, ask: "", reason: createMessage("logs/no-source", { member }), cursor: null },
    lines: [],
    isFull: false,
  };
  let empty: LogReadResult | null = null;
  let abandoned: LogReadResult | null = null;
  let silent: LogReadResult | null = null;
  const sources = logs?.sources(memberConfig) ?? [];
  for (const [at, source] of [...sources.entries()].filter(([, one]) => getPart(one) === part))
    for (const query of buildLogQueries(source, getLineCount(context, source), null)) {
      const from: ReadPosition = { source: at, lastAt: null, position: null, zone: [], hungSince: null };
      const read = await readLogSource(context, logs, memberConfig, source, query, from);
      if (isAbandoned(logs, memberConfig, read)) {
        abandoned = markUnwritten(read, "logs/not-written");
        break;
      }
      // The file that a server lists is its log even while it is empty.
      if (read.source.isListed) return read;
      const needsServerLines = context.needsServerLines === true || abandoned !== null;
      if (read.lines.some((line) => !needsServerLines || !isServiceManagerLine(line))) return read;
      if (isSilent(read)) silent = markUnwritten(read, "logs/only-manager");
      else if (read.source.reason === null) empty ??= read;
      else if (hasHostFailed(read)) return abandoned ?? empty ?? silent ?? read;
      else last = read;
    }
  return abandoned ?? empty ?? silent ?? last;
}

/** A log that is no longer written proves nothing. Output that a second process has left is still that of the first. */
function isAbandoned(logs: EngineLogConfig, memberConfig: MemberConfig<SettingFields>, read: LogReadResult): boolean {
  const isShared = logs?.sources(memberConfig).some((one) => getPart(one) === "additional") === true;
  return !isShared && read.source.isListed !== true && isRedirected(logs, read);
}

/** Every server logs its start. If a journal has only the service manager's lines about that, the server's log is elsewhere. */
function isSilent({ lines }: LogReadResult): boolean {
  return lines.some(isStartOrEndLine) && lines.every(isServiceManagerLine);
}

function markUnwritten(read: LogReadResult, code: "logs/not-written" | "logs/only-manager"): LogReadResult {
  const reason = createMessage(code, { member: read.source.member });
  return { ...read, source: { ...read.source, reason, cursor: null } };
}

/**
 * Prepends the log lines around `atMs` to the lines already read, if that time is older than they are. Uses the same
 * log source and account as the first read.
 */
async function addEarlierLines(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  end: LogReadResult,
  atMs: number,
): Promise<LogReadResult> {
  const { member, node, cursor, reason } = end.source;
  const source = cursor === null || reason !== null ? undefined : logs?.sources(memberConfig)[cursor.source];
  const firstAt = end.lines.length === 0 ? Infinity : (end.lines.find(({ at }) => at !== null)?.at ?? -Infinity);
  if (logs === null || cursor === null || source === undefined || firstAt <= atMs) return end;
  const origin = {
    member,
    node,
    kind: findLineFormat(source),
    clockOffsetMs: context.clockOffsetMs(node),
    zone: cursor.zone,
    isWhole: context.isWhole,
  };
  const around = await readLogAroundTime(
    {
      runQuery: async (query) => {
        const response = await runLogQuery(
          context.access.node(node),
          cursor.isRoot ? elevateLogQueryToRoot(query) : query,
          deadlineMs,
          true,
        );
        return "failure" in response ? null : response.value;
      },
      parseLogText: (text) => parseLogLines(text, logs, origin),
      lineCount: context.lineCount,
      clockOffsetMs: origin.clockOffsetMs ?? 0,
    },
    source,
    atMs,
  );
  const earlier = around.filter(({ at }) => at !== null && at < firstAt);
  const isJoined = earlier.length === 0 || around.some(({ at }) => at !== null && at >= firstAt);
  return { ...end, lines: [...earlier, ...(isJoined ? end.lines : prependGapMarker(end.lines))] };
}

/** The minimum interval between reads through sudo, because each one adds a line to the host's system log. */
const sudoIntervalMs = 15_000;
const retryIntervalMs = 30_000;

/**
 * Reads a member's new log lines since the cursor. Returns null if the log is skipped this time. A read that hung is
 * not retried until the host reconnects, because each hung command occupies an SSH session that a recovery may need.
 */
async function readAfterCursor(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  cursor: LogCursor,
): Promise<LogReadResult | null> {
  const link = context.access.node(memberConfig.node).state();
  const ageMs = context.nowMs() - cursor.readAt;
  if (link.state === "ready" && link.since === cursor.hungSince) return null;
  const source = logs?.sources(memberConfig)[cursor.source];
  if (cursor.position === null) {
    const isDue = link.state === "ready" && ageMs >= retryIntervalMs;
    return isDue ? readTail(context, logs, memberConfig, getPart(source)) : null;
  }
  if (cursor.isRoot && !(link.state === "ready" && link.isRoot) && ageMs < sudoIntervalMs) return null;
  if (source === undefined) return null;
  const read = async (position: string | null): Promise<LogReadResult | null> => {
    const query = buildLogQueries(source, getLineCount(context, source), position).find(
      ({ isRoot }) => isRoot === cursor.isRoot,
    );
    return query === undefined ? null : readLogSource(context, logs, memberConfig, source, query, cursor);
  };
  const next = await read(cursor.position);
  if (next !== null && isAbandoned(logs, memberConfig, next)) return readSuccessor(context, logs, memberConfig, next);
  // If the journal has more new messages than the limit, drop the cursor and read the newest messages. After a cursor,
  // journalctl returns the oldest messages first, so the reader would never catch up with a busy journal.
  return source.kind === "journal" && next?.isFull === true ? read(null) : next;
}

/** Follows a server that has turned to another log. Of that log, only the lines since then are new. */
async function readSuccessor(
  context: LogReadContext,
  logs: EngineLogConfig,
  memberConfig: MemberConfig<SettingFields>,
  last: LogReadResult,
): Promise<LogReadResult> {
  const successor = await readTail(context, logs, memberConfig, "own");
  if (successor.source.reason !== null) return markUnwritten(last, "logs/not-written");
  return { ...successor, lines: [...last.lines, ...selectLater(successor.lines, last)] };
}

function selectLater(lines: readonly LogLine[], earlier: LogReadResult): readonly LogLine[] {
  const sinceMs = earlier.lines[0]?.at ?? -Infinity;
  return lines.filter(({ at }) => at === null || at >= sinceMs);
}

async function readLogSource(
  context: LogReadContext,
  logs: EngineLogConfig,
  { member, node }: MemberConfig<SettingFields>,
  source: LogSource,
  query: LogQuery,
  from: ReadPosition,
): Promise<LogReadResult> {
  const access = context.access.node(node);
  const isFollowed = from.position !== null;
  const response = await runLogQuery(access, query, context.deadlineMs, isFollowed);
  const link = access.state();
  const sourceInfo = {
    member,
    node,
    ask: link.state === "ready" ? access.shown(query.command) : query.command.argv.join(" "),
  };
  const cursor = { ...from, member, isRoot: query.isRoot, readAt: context.nowMs(), hungSince: null };
  if ("failure" in response || logs === null) {
    const { failure, why } = "failure" in response ? response : { failure: "refused", why: { failure: "" } };
    const hungSince = failure === "hangs" && link.state === "ready" ? link.since : null;
    const reason: Message =
      hungSince === null ? createMessage("logs/not-read", { ...why, member }) : createMessage("logs/hangs", { member });
    const shouldRetry = isFollowed || failure !== "refused";
    return {
      source: { ...sourceInfo, reason, cursor: shouldRetry ? { ...cursor, hungSince } : null },
      lines: [],
      isFull: false,
    };
  }
  const kind = findLineFormat(source);
  const { text, isFull } = response.value;
  const zone = kind === "journal" || isFollowed ? from.zone : await context.getTimeZone(node);
  const origin = { member, node, kind, clockOffsetMs: context.clockOffsetMs(node), zone, lastAt: from.lastAt };
  const lines = parseLogLines(text, logs, { ...origin, isWhole: context.isWhole });
  const position = response.value.position ?? from.position;
  const lastAt = lines.at(-1)?.at ?? from.lastAt;
  return {
    source: {
      ...sourceInfo,
      reason: null,
      cursor: position === null ? null : { ...cursor, position, lastAt, zone },
      ...(source.kind === "listed" && { isListed: true }),
    },
    lines: isFollowed && isFull ? prependGapMarker(lines) : lines,
    isFull,
  };
}

/**
 * Returns the line format of a log source. Container logs use the journal format, because their lines are converted to
 * it when read.
 */
function findLineFormat({ kind }: LogSource): Exclude<LogSource["kind"], "container" | "command" | "numbered"> {
  return kind === "container" ? "journal" : kind === "command" || kind === "numbered" ? "file" : kind;
}

/** Prepends a marker line stating that lines may be missing here. */
function prependGapMarker(lines: readonly LogLine[]): readonly LogLine[] {
  const [first] = lines;
  if (first === undefined) return lines;
  return [{ ...first, text: "", explanation: { code: "logs/gap", level: "unknown" } }, ...lines];
}

interface Failure {
  /**
   * Why a log read failed. `refused`: the command returned an error. `hangs`: it timed out and may still be running.
   * `unreachable`: the SSH connection failed.
   */
  readonly failure: "refused" | "hangs" | "unreachable";
  /**
   * The parameters of the error message for the user. Among them, `failure` holds the host's error text or the code of
   * a nested message.
   */
  readonly why: Message["facts"];
}

/** Runs a log query. If `isFollowed` is true, only new lines are being requested, so empty output counts as success. */
async function runLogQuery<T>(
  access: HostSshClient,
  query: LogQuery<T>,
  deadlineMs: number,
  isFollowed: boolean,
): Promise<{ readonly value: T } | Failure> {
  try {
    const { stdout, stderr, ending } = await access.run(query.command, { deadlineMs, maxBytes: maxOutputBytes });
    const errorText = stderr.trim().split("\n").at(-1) ?? "";
    if (ending.kind === "exited" && ending.code === 0 && (isFollowed || stdout !== "" || /^\d{4}-/.test(stderr)))
      return { value: query.read(stdout, stderr) };
    const failure = ending.kind === "timed-out" ? "hangs" : ending.kind === "lost" ? "unreachable" : "refused";
    return { failure, why: { failure: errorText === "" ? "logs/nothing-said" : errorText } };
  } catch (error) {
    // An investigation declines a command that sudo would refuse.
    if (error instanceof ValueUnavailableError)
      return {
        failure: "refused",
        why: { ...error.sentence.facts, failure: error.sentence.code } satisfies UnreadLogFacts,
      };
    const why =
      error instanceof SshError
        ? ({ ...error.sentence.facts, failure: error.sentence.code } satisfies UnreadLogFacts)
        : { failure: getErrorText(error) };
    return { failure: "unreachable", why };
  }
}
