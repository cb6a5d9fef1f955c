import { createMessage } from "../../../../../contract/i18n/message";
import type { FailureCount } from "../../../../../contract/model/activity";
import type { Reading } from "../../../../remote/probe/probe";
import {
  convertReading,
  type OperationCounters,
  type RequestCounters,
  type ServerActivity,
} from "../../../api/activity";
import { hasStrayWriter } from "../../../shared/load/offered-writes";
import { getServerInfo, type RedisEngine, type RedisServer } from "../model/server";
import { countUnknownCommands, isClientCommand, minInvalidCount, sumTotals, type CommandTotals } from "./commands";
import { getClientHost, isFromScript } from "./slow-log";
import { describeRedisAccess } from "./access";
import { omitCalls } from "../clients/canary/footprint";
import { countOwnCommands, listRecentCommands } from "../clients/canary/own-commands";

/** Redirects are part of the protocol, and a client that has not logged in has a rule of its own. */
const ignoredErrors = ["MOVED", "ASK", "REDIRECT", "TRYAGAIN", "NOAUTH"];
const deliberateErrors = ["NOSCRIPT", "BUSYGROUP", "BUSYKEY", "UNBLOCKED"];
/** A script can invent a prefix, which may be a value. So any other counts as ERR. */
const namedErrors =
  "OOM READONLY MISCONF NOREPLICAS MASTERDOWN CLUSTERDOWN CROSSSLOT LOADING BUSY WRONGTYPE NOGROUP EXECABORT NOPERM".split(
    " ",
  );

export function describeRedisActivity(engine: RedisEngine, servers: readonly RedisServer[]): readonly ServerActivity[] {
  return servers.flatMap((server): readonly ServerActivity[] => {
    const { commands } = server.work;
    if (commands === undefined) return [];
    const info = getServerInfo(server);
    // Each sentinel announces itself with PUBLISH.
    const isCounted = (one: CommandTotals): boolean =>
      isClientCommand(one) && (engine !== "redis-sentinel" || one.name !== "PUBLISH");
    const totals = convertReading(commands, (all) => all.filter(isCounted));
    const own = countOwnCommands(server, servers);
    const recent = omitCalls(listRecentCommands(server).filter(isCounted), own);
    // A client that seeks the master is refused by the replicas all the time.
    const isSeeking = !hasStrayCommand(server, servers);
    const failures =
      divideByError(server, recent)
        ?.filter(({ kind }) => !ignoredErrors.includes(kind))
        .map((one) => (one.kind === "READONLY" && isSeeking ? { ...one, mayBeDeliberate: true as const } : one)) ??
      null;
    const unknownCount = countRecentUnknown(server);
    const counters = convertReading(totals, (): RequestCounters => ({
      ...(info !== null && { epoch: info.runId }),
      isRecent: true,
      ...(!areTotalsComparable(server) && { hasGap: true }),
      requests: sumTotals(recent, "requests") + unknownCount,
      busyMs: sumTotals(recent, "busyMs"),
      failures: failures && [...failures, { kind: "ERR unknown command", count: unknownCount }],
    }));
    // The canary's share is known only for the time since the previous poll.
    const isRecent = Object.values(own).some((count) => count > 0);
    const byCommand = convertReading(totals, (all): OperationCounters => ({
      rows: (isRecent ? recent : all).map(({ name, requests, busyMs, failed }) => ({
        kind: "command",
        name,
        requests,
        busyMs,
        failed,
      })),
      isComplete: true,
      ...(isRecent && { isRecent }),
    }));
    return [
      {
        member: server.member,
        unit: "command",
        isSerial: true,
        connectionCount: info?.statistics.acceptedConnections ?? undefined,
        deniedLoginCount: info?.statistics.errors ? (info.statistics.errors["WRONGPASS"] ?? 0) : undefined,
        access: describeRedisAccess(server, recent),
        programs: ["redis-server", "valkey-server"],
        rateFigure: `${engine}/figure.commandRate`,
        counters,
        operations: [byCommand, ...listSlowWork(server)],
        blindSpot: info?.statistics.errors === null ? createMessage(`${engine}/blind.no-errors`) : undefined,
        notes: [
          createMessage(`${engine}/activity.scope`),
          ...(info?.statistics.errors === null ? [createMessage(`${engine}/activity.no-errors`)] : []),
        ],
      },
    ];
  });
}

/** CONFIG RESETSTAT also forgets Evenkeel's own commands, so it shows on an idle server too. */
function areTotalsComparable({ work: { commands: now }, workBefore: { commands: before } }: RedisServer): boolean {
  if (now?.kind !== "value" || before?.kind !== "value") return false;
  return sumTotals(now.value, "requests") >= sumTotals(before.value, "requests");
}

function hasStrayCommand(server: RedisServer, servers: readonly RedisServer[]): boolean {
  const refused = listRecentCommands(server).filter((one) => one.failed > 0 && isClientCommand(one));
  if (refused.length === 0) return false;
  const masters = servers.filter((one) => getServerInfo(one)?.replication?.role === "master");
  return hasStrayWriter(
    refused.map(({ name, failed }) => ({ name, count: failed })),
    masters.map((master) => listRecentCommands(master).map(({ name, requests }) => ({ name, count: requests }))),
  );
}

function countRecentUnknown(server: RedisServer): number {
  const now = getServerInfo(server)?.statistics;
  const before = server.before?.info.statistics;
  if (now?.acceptedConnections == null || before?.acceptedConnections == null) return 0;
  return countUnknownCommands(listRecentCommands(server), {
    errors: (now.errors?.["ERR"] ?? 0) - (before.errors?.["ERR"] ?? 0),
    connections: now.acceptedConnections - before.acceptedConnections,
  });
}

/**
 * The counts by error include those of administrative commands, such as a library's CLIENT SETINFO on an older server. So they
 * only divide the failures of the clients' commands.
 */
function divideByError(server: RedisServer, recent: readonly CommandTotals[]): readonly FailureCount[] | null {
  const now = getServerInfo(server)?.statistics.errors;
  const before = server.before?.info.statistics.errors;
  if (now == null || before == null) return null;
  const failures: FailureCount[] = [];
  let left = sumTotals(recent, "failed");
  for (const kind of [...ignoredErrors, ...deliberateErrors, ...namedErrors]) {
    const count = Math.min(left, (now[kind] ?? 0) - (before[kind] ?? 0));
    if (count <= 0) continue;
    left -= count;
    failures.push({ kind, count, ...(deliberateErrors.includes(kind) && { mayBeDeliberate: true }) });
  }
  // Any other refusal is for the number of arguments, as of `GET /health HTTP/1.0` from a check that was set up for HTTP.
  const count = Math.min(left, sumTotals(recent, "rejected"));
  const invalid: FailureCount =
    count < minInvalidCount
      ? { kind: "ERR invalid command", count, mayBeDeliberate: true }
      : { kind: "ERR wrong number of arguments", count };
  return [...failures, invalid, { kind: "ERR", count: left - count }].filter((one) => one.count > 0);
}

/** Only the slow log shows keys and clients. Its latest entries stand for all that were added since the previous reading. */
function listSlowWork({ slowCalls, workBefore }: RedisServer): readonly Reading<OperationCounters>[] {
  if (slowCalls?.kind !== "value" || workBefore.slowCalls?.kind !== "value") return [];
  const lastId = workBefore.slowCalls.value[0]?.id;
  const added = slowCalls.value.filter(({ id }) => id > (lastId ?? -1));
  const factor = lastId === undefined || added[0] === undefined ? 1 : (added[0].id - lastId) / added.length;
  // One thread cannot have worked for longer than the time between the readings.
  const elapsedMs = slowCalls.evidence.takenAt - workBefore.slowCalls.evidence.takenAt;
  const loggedMs = added.reduce((sum, { microseconds }) => sum + microseconds / 1_000, 0);
  const weight = Math.max(1, Math.min(factor, elapsedMs / Math.max(1, loggedMs)));
  const rows = added
    .filter((entry) => isClientCommand({ name: entry.command }) && !isFromScript(entry))
    .flatMap((entry): OperationCounters["rows"] => {
      const work = { requests: weight, busyMs: (weight * entry.microseconds) / 1_000 };
      return [
        { kind: "statement", name: entry.shape, ...work },
        { kind: "client", name: getClientHost(entry), ...work },
      ];
    });
  return [{ ...slowCalls, value: { rows, isComplete: false, isRecent: true } }];
}
