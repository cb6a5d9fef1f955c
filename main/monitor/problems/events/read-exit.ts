// Reads what a server's log and its service manager say about an exit. It runs once for each, and never asks for a password.
import { getHostMetric } from "../../../../contract/logic/host-metrics";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster, Member } from "../../../../contract/model/inventory";
import type { Logs } from "../../../../contract/model/logs";
import type { LogSource } from "../../../engines/api/logs";
import { listServiceLogSources } from "../../../engines/shared/control/logs";
import { readProcessExit, readUnitExit } from "../../../engines/shared/process/read-exit";
import { readLogs } from "../../logs/read-logs";
import { withoutPrompts } from "../../logs/start";
import { buildMemberConfig } from "../../../fleet/inventory/gather";
import type { Services } from "../../../services";
import type { ExitEvidence } from "./judge-exit";
import type { ServerExit } from "./record";

export type ExitReaderDeps = Pick<Services, "access" | "clock" | "getEngineForCluster">;

interface EndedServer {
  readonly cluster: Cluster;
  readonly member: Member;
  readonly assessment: Assessment;
  /** The process that runs in its place. */
  readonly pid: number | null;
}

/** Enough for the start of a JVM, which follows the lines that matter. */
const lineCounts = { log: 1_000, journal: 300 };

export async function readExitEvidence(
  deps: ExitReaderDeps,
  server: EndedServer,
  exit: ServerExit,
): Promise<ExitEvidence> {
  const { cluster, member, assessment, pid } = server;
  const engine = deps.getEngineForCluster(cluster);
  const { logs, control } = engine.open((opened) => ({
    logs: opened.health.logs && { crashes: opened.health.logs.crashes, marks: opened.health.logs.marks },
    control: String(buildMemberConfig(opened, member).settings["control"] ?? ""),
  }));
  const journal = listServiceLogSources(control).find(({ kind }) => kind === "journal");
  const [log, unitLog, unit] = await Promise.all([
    readLog(deps, server, null),
    journal === undefined ? null : readLog(deps, server, journal),
    readUnitExit(withoutPrompts(deps.access.node(member.node)), control, pid),
  ]);
  const uptimeMs = getHostMetric(assessment, member.node, "uptime") ?? Infinity;
  return {
    lines: [...log.lines, ...(unitLog?.lines ?? [])],
    unitLines: unitLog?.lines ?? [],
    crashPattern: logs?.crashes,
    logsStopRequests: logs?.marks.some(({ mark }) => mark === "stop-request") === true,
    processExit: log.sources[0]?.exit,
    unit,
    hasHostRebooted: assessment.takenAt - uptimeMs > (exit.runningAtMs ?? Infinity),
  };
}

/** Reads the engine's own log with the process's exit, or else the given source. */
function readLog(
  deps: ExitReaderDeps,
  { cluster, member, assessment }: EndedServer,
  source: LogSource | null,
): Promise<Logs> {
  const reader = {
    access: { node: (name: string) => withoutPrompts(deps.access.node(name)) },
    resolveMemberConfig: buildMemberConfig,
    clockOffsetMs: (node: string) => getHostMetric(assessment, node, "clockOffset"),
    nowMs: () => deps.clock.nowMs(),
    readProcessExit,
  };
  return deps.getEngineForCluster(cluster).open((engine) => {
    const logs =
      source === null ? engine.health.logs : engine.health.logs && { ...engine.health.logs, sources: () => [source] };
    const request = { mostLines: source === null ? lineCounts.log : lineCounts.journal, withExit: source === null };
    return readLogs(
      reader,
      { open: (use) => use({ ...engine, health: { ...engine.health, logs } }) },
      [member],
      request,
    );
  });
}
