// Connects the following of logs and the request for their patterns to the running core.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RequestInput } from "../../../contract/ipc/channels";
import { listRootCauseFindings } from "../../../contract/logic/findings";
import { getHostMetric } from "../../../contract/logic/host-metrics";
import { listRecordedFindings, quoteProblem } from "../../../contract/logic/problems";
import { redactAll } from "../../../contract/logic/redact";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { LogPatternReport } from "../../../contract/model/log-patterns";
import { catalogues } from "../../catalogue";
import { limitToAllowedCommands } from "../../engines/shared/control/host-access";
import { RequestError } from "../../base/ipc/request-error";
import { createConcurrencyLimiter } from "../../base/limiter";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import { ValueUnavailableError } from "../../remote/probe/probe";
import type { LocalServices, Services } from "../../services";
import type { HostSshClient } from "../../remote/ssh/access";
import { createLogFollower, type LogFollower } from "./follower";
import { cutLog, buildPatternReport, type ServerLog } from "./pattern-report";
import { readGrowth, readLimits } from "./read-growth";
import { readLogs, type ReadLogsDeps } from "./read-logs";

interface FollowingDeps extends LocalServices, Pick<Services, "access"> {
  readonly findAssessment: (clusterId: string) => Assessment | null;
  readonly isRecovering: (clusterId: string) => boolean;
  readonly listRelatedIds: (clusterId: string) => readonly string[];
}

/** The servers of a large cluster share this many lines, down to a minimum for each. */
const reportLineCounts = { total: 30_000, least: 500 };
const maxConcurrentReads = 4;

export function startLogFollowing(deps: FollowingDeps): LogFollower {
  const { clock, logMemory } = deps;
  const access = { node: (name: string) => withoutPrompts(deps.access.node(name)) };
  return createLogFollower({
    isWatching: deps.core.watch,
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs(),
    load: (clusterId) => logMemory.list(clusterId),
    // A read may end after its cluster was removed.
    save: async (clusterId, memories) => {
      if (deps.findCluster(clusterId) !== null) await logMemory.save(clusterId, memories);
    },
    readGrowth: (cluster, server, memory) =>
      readGrowth(
        describeReader({ access, clock }, deps.findAssessment(cluster.clusterId)),
        { ...server, engine: deps.getEngineForCluster(cluster) },
        memory,
      ),
    readActivity: (query) => deps.activity.readTotals(query),
    isConnected: (node) => deps.access.node(node).state().state === "ready",
    isRecovering: deps.isRecovering,
    listRelatedIds: deps.listRelatedIds,
    failed: (error) => console.error(`logs: ${String(error)}`),
  });
}

/** Nobody has asked for these reads, so they neither ask for sudo's password nor try a command that sudo forbids. */
export function withoutPrompts(access: HostSshClient): HostSshClient {
  const decline = (): Error => new ValueUnavailableError(createMessage("investigate/no-sudo", { node: access.node }));
  return limitToAllowedCommands(access, { mayPrompt: false, decline });
}

function describeReader(
  { access, clock }: Pick<ReadLogsDeps, "access"> & Pick<Services, "clock">,
  assessment: Assessment | null,
): ReadLogsDeps {
  return {
    access,
    resolveMemberConfig: buildMemberConfig,
    clockOffsetMs: (node) => getHostMetric(assessment, node, "clockOffset"),
    nowMs: () => clock.nowMs(),
  };
}

export async function readPatternReport(
  deps: Services,
  cluster: Cluster,
  { member, periodMs, untilMs = Infinity }: RequestInput<"log-patterns:read">,
): Promise<LogPatternReport> {
  const members = cluster.members.filter((one) => member === undefined || one.member === member);
  if (members.length === 0)
    throw new RequestError(
      "not-found",
      createMessage("request/member-unknown", { name: cluster.name, member: member ?? "" }),
    );
  const memories = await deps.logMemory.list(cluster.clusterId);
  const reader = { ...describeReader(deps, deps.monitor.latest(cluster.clusterId)), needsServerLines: true };
  const share = Math.max(reportLineCounts.least, Math.floor(reportLineCounts.total / members.length));
  const request = { mostLines: Math.min(share, readLimits.fileLineCount) };

  async function readServer(one: Member): Promise<ServerLog> {
    const engine = deps.getEngineForCluster(cluster);
    const { lines, sources } = await readLogs(reader, engine, [one], request);
    return {
      member: one.member,
      lines,
      problem: sources[0]?.reason ?? null,
      declared: engine.open(({ health: { logs } }) => logs && { crashes: logs.crashes, patterns: logs.patterns }),
      memory: memories.find((memory) => memory.member === one.member),
    };
  }

  const limiter = createConcurrencyLimiter(maxConcurrentReads);
  const logs = await Promise.all(members.map((one) => limiter.run(() => readServer(one))));
  const endMs = Math.min(untilMs, deps.clock.nowMs());
  const report = buildPatternReport(
    logs.map((log) => cutLog(log, untilMs)),
    endMs - periodMs,
    endMs,
  );
  const open = listRecordedFindings(await deps.past.read(cluster.clusterId, endMs - periodMs, endMs));
  return { ...report, notes: [...quoteWorstProblem(open), ...report.notes] };
}

/** A log without a new error must not pass for a sound cluster. */
function quoteWorstProblem(findings: readonly Finding[]): readonly Message[] {
  const worst = listRootCauseFindings(findings).find(({ level }) => level === "critical" || level === "degraded");
  return worst === undefined ? [] : redactAll(quoteProblem(worst, findings, (code) => code in catalogues.en));
}
