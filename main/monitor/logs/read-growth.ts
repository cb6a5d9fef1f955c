// Reads what one server has added to its log, at the least cost to its host.
import { isStartOrEndLine } from "../../../contract/logic/log-entries";
import { groupLogEntries } from "../../../contract/logic/log-patterns";
import type { Member } from "../../../contract/model/inventory";
import type { LogMemory } from "../../../contract/model/log-patterns";
import type { LogCursor, LogLine } from "../../../contract/model/logs";
import type { AnyEngine } from "../../engines/api/engine";
import type { EngineLogs, LogSource } from "../../engines/api/logs";
import type { SettingFields } from "../../engines/api/member";
import type { Command, HostSshClient } from "../../remote/ssh/access";
import { SshError } from "../../remote/ssh/ssh-error";
import { learnPatterns } from "./learn";
import { readLogs, type ReadLogsDeps } from "./read-logs";

export interface FollowedServer {
  readonly engine: Pick<AnyEngine, "open">;
  readonly member: Member;
  readonly role: string | null;
}

export interface Growth {
  readonly memory: LogMemory;
  /** The times at which the new lines show the server to start or shut down. */
  readonly restartsAtMs: readonly number[];
}

interface Excerpt {
  readonly lines: readonly LogLine[];
  readonly cursor: LogCursor;
  readonly source: string;
}

/** A read of a file also ends at 1 MiB. A journal entry has about 1 KiB of fields besides its message. */
export const readLimits = { fileLineCount: 5_000, journalLineCount: 1_000 };
/** A restart or a setting may move a log, and the host's offset from UTC changes. */
const locateIntervalMs = 3_600_000;
const locateLineCount = 50;
const statLimits = { deadlineMs: 5_000, maxBytes: 1_024, isRepeated: true };

/** Returns null if the log cannot be read. */
export async function readGrowth(
  deps: ReadLogsDeps,
  server: FollowedServer,
  memory: LogMemory | undefined,
): Promise<Growth | null> {
  if (memory?.cursor == null || describeSource(deps, server, memory.cursor) !== memory.source)
    return lookAtLog(deps, server, memory);
  if (Math.abs(deps.nowMs() - memory.locatedAtMs) < locateIntervalMs)
    return readAppended(deps, server, memory, memory.cursor);

  const located = await readExcerpt(deps, server, { mostLines: locateLineCount });
  if (located === null) return null;
  if (located.source !== memory.source) return lookAtLog(deps, server, memory);
  return readAppended(deps, server, { ...memory, locatedAtMs: deps.nowMs() }, renew(memory.cursor, located.cursor));
}

/** Keeps the positions, and takes how to read from a log that has just been located. */
function renew({ additional, ...cursor }: LogCursor, located: LogCursor): LogCursor {
  const renewed = { ...cursor, zone: located.zone, isRoot: located.isRoot };
  return additional && located.additional ? { ...renewed, additional: renew(additional, located.additional) } : renewed;
}

async function lookAtLog(
  deps: ReadLogsDeps,
  server: FollowedServer,
  memory: LogMemory | undefined,
): Promise<Growth | null> {
  const excerpt = await readExcerpt(deps, server, { mostLines: readLimits.fileLineCount });
  if (excerpt === null) return null;
  const nowMs = deps.nowMs();
  const { source } = excerpt;
  const known = memory ?? {
    member: server.member.member,
    firstRole: server.role,
    firstReadAtMs: nowMs,
    patterns: [],
    errors: [],
  };
  // The server may have written to another log for as long as the last one was believed to be its own.
  const readAtMs = (memory?.source === source ? memory.readAtMs : memory?.locatedAtMs) ?? nowMs;
  return addExcerpt({ ...known, readAtMs, source, locatedAtMs: nowMs, cursor: null }, excerpt, nowMs);
}

async function readAppended(
  deps: ReadLogsDeps,
  server: FollowedServer,
  memory: LogMemory,
  cursor: LogCursor,
): Promise<Growth | null> {
  const source = findSource(deps, server, cursor);
  const startedAtMs = deps.nowMs();
  const isOneFile = source?.kind === "file" && cursor.additional === undefined;
  if (isOneFile && (await readPosition(deps.access.node(server.member.node), source)) === cursor.position)
    return { memory: { ...memory, cursor, readAtMs: startedAtMs }, restartsAtMs: [] };

  // The shell that stays open spares the host a login, but it drops standard error, which is a part of a container's log.
  const access = source?.kind === "container" ? deps.access : { node: (name: string) => share(deps.access.node(name)) };
  const excerpt = await readExcerpt({ ...deps, access }, server, {
    mostLines: readLimits.fileLineCount,
    after: [cursor],
  });
  return excerpt && addExcerpt({ ...memory, cursor, source: excerpt.source }, excerpt, deps.nowMs());
}

function share(access: HostSshClient): HostSshClient {
  return { ...access, run: (command, options) => access.run(command, { ...options, isRepeated: true }) };
}

/** A login can often see the size of a log that only sudo lets it read. Returns null if it cannot. */
async function readPosition(access: HostSshClient, { path }: { readonly path: string }): Promise<string | null> {
  const command: Command = { argv: ["stat", "-L", "-c", "%i:%s", "--", path] };
  try {
    return (await access.run(command, statLimits)).stdout.trim();
  } catch (error) {
    // The read that follows fails in the same way, and reports it.
    if (error instanceof SshError) return null;
    throw error;
  }
}

async function readExcerpt(
  deps: ReadLogsDeps,
  server: FollowedServer,
  request: { readonly mostLines: number; readonly after?: LogCursor[] },
): Promise<Excerpt | null> {
  const options = { maxJournalLineCount: readLimits.journalLineCount, needsServerLines: true };
  const { lines, sources } = await readLogs({ ...deps, ...options }, server.engine, [server.member], request);
  const cursor = sources[0]?.reason === null ? sources[0].cursor : null;
  return cursor === null ? null : { lines, cursor, source: describeSource(deps, server, cursor) };
}

function addExcerpt(memory: LogMemory, { lines, cursor }: Excerpt, readAtMs: number): Growth {
  const sinceMs = memory.readAtMs;
  const isAppended = memory.cursor !== null;
  const groups = groupLogEntries(lines);
  const learnt = learnPatterns(memory, { groups, readAtMs, sinceMs, isAppended });
  const restartsAtMs = lines
    .filter((line) => (isAppended || (line.at ?? 0) > sinceMs) && isStartOrEndLine(line))
    .map(({ at }) => Math.max(sinceMs, Math.min(at ?? readAtMs, readAtMs)));
  return { memory: { ...memory, ...learnt, cursor, readAtMs }, restartsAtMs };
}

function findSource(deps: ReadLogsDeps, { engine, member }: FollowedServer, cursor: LogCursor): LogSource | undefined {
  return engine.open((opened) => {
    const logs: EngineLogs<SettingFields> | null = opened.health.logs;
    return logs?.sources(deps.resolveMemberConfig(opened, member))[cursor.source];
  });
}

function describeSource(deps: ReadLogsDeps, server: FollowedServer, cursor: LogCursor): string {
  const cursors = cursor.additional === undefined ? [cursor] : [cursor, cursor.additional];
  return JSON.stringify([server.member.node, ...cursors.map((one) => findSource(deps, server, one))]);
}
