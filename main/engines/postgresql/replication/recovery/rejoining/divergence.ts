import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import type { HostPrerequisite, PlanLookup } from "../../../../api/recovery";
import {
  findSolePrimary,
  hasStandbySignalFile,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../../snapshot";
import type { TimelineSwitch } from "../../model/history/timeline-switches";
import { findTimeline } from "../../model/history/timelines";
import { buildCommandAsPostgresUser, isInContainer } from "../../reading/tools";
import { getSegmentName } from "../../../server/model/wal/wal-files";
import { lookUpWal } from "../../model/history/stored-wal";

/**
 * Blocks making a server follow the primary if the server has applied WAL beyond the point at which the primary left its
 * timeline, because it could never stream. No blocker is no proof of the opposite: after a crash, pg_control does not
 * show where the WAL ends. `listDivergencePrerequisites` covers that case.
 */
export function listDivergenceBlockers(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly Message[] {
  const fork = findFork(snapshot, server);
  if (fork !== null && hasAppliedWalBeyond(server, fork.endBytes)) return [fork.blocker];
  const primary = findSolePrimary(snapshot);
  const timeline = primary && findForeignTimeline(primary, server);
  if (primary === null || timeline === null) return [];
  return [createMessage("postgresql/has-diverged", { member: server.member, primary: primary.member, timeline })];
}

/**
 * Returns the server's timeline if it is no part of the primary's history, as after a promotion beside that primary.
 * Two promotions can choose the same number, so the points at which the timelines began must match too.
 */
function findForeignTimeline(
  primary: NonNullable<ReturnType<typeof findSolePrimary>>,
  { walTimeline, latestTimeline, timelineSwitches }: PostgresServerSnapshot,
): number | null {
  const current = primary.memberState.state.timeline;
  if (current === null || walTimeline.kind !== "value") return null;
  const timeline = walTimeline.value;
  if (timeline > current) return timeline;
  // Only a recovery reads the histories.
  if (primary.timelineSwitches.kind !== "value") return null;
  const history = primary.timelineSwitches.value;
  if (timeline !== current && history.every((left) => left.timeline !== timeline)) return timeline;
  // The newest history file describes the server's own timeline only if it has that number.
  const hasOwnHistory = latestTimeline.kind === "value" && latestTimeline.value === timeline;
  const start = hasOwnHistory && timelineSwitches.kind === "value" ? timelineSwitches.value.at(-1) : undefined;
  if (start === undefined) return null;
  return history.some((left) => left.timeline === start.timeline && left.endBytes === start.endBytes) ? null : timeline;
}

/**
 * Lists the test that a stopped server has no WAL record beyond the point at which the primary left its timeline. At its
 * start the server would replay such a record, unless it already has the history of a later timeline.
 */
export function listDivergencePrerequisites(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): readonly HostPrerequisite[] {
  const fork = findFork(snapshot, server);
  const { memberConfig, latestTimeline } = server;
  // A stopped container cannot run pg_waldump without starting another container.
  if (fork === null || isInContainer(memberConfig)) return [];
  if (latestTimeline.kind !== "value" || latestTimeline.value > fork.timeline) return [];
  const { binDirectory, dataDirectory } = memberConfig.settings;
  const start = [Math.floor(fork.endBytes / 2 ** 32), fork.endBytes % 2 ** 32].map((half) => half.toString(16));
  const options = ["-p", `${dataDirectory}/pg_wal`, "-t", String(fork.timeline), "-s", start.join("/"), "-n", "1"];
  // Without a named segment, pg_waldump fails if the first file that it finds is still unused.
  const wal = lookUpWal(server, fork.endBytes, lookUp);
  const segment = wal?.kind === "value" ? [getSegmentName(fork.timeline, fork.endBytes, wal.value.segmentBytes)] : [];
  const command = buildCommandAsPostgresUser(
    memberConfig,
    [`${binDirectory}/pg_waldump`, ...options, ...segment],
    "stopped",
  );
  return [{ kind: "finds-nothing", command, blocker: fork.blocker }];
}

/** Warns that the server may fail to stream from the primary, unless its WAL is known to be part of the primary's. */
export function listDivergenceWarnings(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): readonly Warning[] {
  const primary = findSolePrimary(snapshot);
  if (primary === null || isWalPartOfPrimary(snapshot, server, lookUp)) return [];
  return [
    createWarning("postgresql/warning.may-have-diverged", ["replication-stops unchecked"], {
      member: server.member,
      primary: primary.member,
    }),
  ];
}

/** Returns true only if the primary is known to have all of the server's WAL. */
export function isWalPartOfPrimary(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): boolean {
  const primary = findSolePrimary(snapshot);
  if (primary === null || findForeignTimeline(primary, server) !== null) return false;
  const { timeline, writeBytes } = primary.memberState.state;
  const isStandbyOnTimeline = hasStandbySignalFile(server) && findTimeline(server) === timeline;
  // A primary that was restored from a disk snapshot keeps its timeline, and can be behind its standbys.
  if (isStandbyOnTimeline && !hasAppliedWalBeyond(server, writeBytes ?? 0)) return true;
  const fork = findFork(snapshot, server);
  return fork !== null && isWalKnownToEndBy(server, fork.endBytes, lookUp);
}

function isWalKnownToEndBy(server: PostgresServerSnapshot, bytes: number, lookUp?: PlanLookup): boolean {
  const { memberState, controlFile, memberConfig } = server;
  if (memberState.kind === "standby") return (memberState.state.receiveBytes ?? Infinity) <= bytes;
  if (controlFile.kind === "value" && controlFile.value.isShutDown) return controlFile.value.checkpointBytes < bytes;
  const wal = isInContainer(memberConfig) ? null : lookUpWal(server, bytes, lookUp);
  return wal?.kind === "value" && (wal.value.isEmpty || (wal.value.endBytes ?? Infinity) <= bytes);
}

/** Finds where the primary left the server's timeline, with the blocker to a server that went beyond that point. */
function findFork(
  snapshot: PostgresClusterSnapshot,
  { member, walTimeline }: PostgresServerSnapshot,
): (TimelineSwitch & { readonly blocker: Message }) | null {
  const primary = findSolePrimary(snapshot);
  if (primary?.timelineSwitches.kind !== "value" || walTimeline.kind !== "value") return null;
  const left = primary.timelineSwitches.value.find(({ timeline }) => timeline === walTimeline.value);
  if (left === undefined) return null;
  const params = { member, primary: primary.member, timeline: left.timeline };
  return { ...left, blocker: createMessage("postgresql/has-diverged", params) };
}

function hasAppliedWalBeyond({ memberState, controlFile }: PostgresServerSnapshot, bytes: number): boolean {
  if (memberState.kind === "standby") return (memberState.state.replayBytes ?? 0) > bytes;
  // `checkpointBytes` is where the checkpoint record starts.
  return controlFile.kind === "value" && controlFile.value.checkpointBytes >= bytes;
}
