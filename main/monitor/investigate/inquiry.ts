// Gives an engine's checks the cluster's servers, and the means to read from them.
import { exitLogLineCount, listExitedMembers } from "../../../contract/logic/exit-cause";
import { getHostMetric } from "../../../contract/logic/host-metrics";
import { hasRoleTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { Engine } from "../../engines/api/engine";
import type { Inquiry, InvestigatedServer, LogExcerpt } from "../../engines/api/investigation";
import type { LogSource } from "../../engines/api/logs";
import type { SettingFields } from "../../engines/api/member";
import { readProcessExit } from "../../engines/shared/process/read-exit";
import { createOnDemandReader } from "../activity/server-load";
import { readLogs } from "../logs/read-logs";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import { findPid } from "../../remote/probe/server-pid";
import type { Probe, Probes, Reading } from "../../remote/probe/probe";
import type { Services } from "../../services";
import type { HostSshClient } from "../../remote/ssh/access";

export interface InquiryDeps extends Pick<Services, "wire" | "clock" | "logMemory"> {
  readonly access: { node(name: string): HostSshClient };
}

export interface LastPoll<S> {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  readonly snapshot: S;
  readonly members: readonly { readonly memberConfig: { readonly member: string }; readonly readings: unknown }[];
}

/** Returns a function that opens the inquiry into one finding. All inquiries share the logs that they read. */
export function prepareInquiries<F extends SettingFields, P extends Probes, S>(
  deps: InquiryDeps,
  engine: Engine<F, P, S>,
  poll: LastPoll<S>,
): (finding: Finding) => Inquiry<S> {
  const { cluster, assessment, snapshot } = poll;
  const servers = listServers(engine, poll);
  const read = shareConnectionTests(createOnDemandReader(deps));
  const exited = listExitedMembers(assessment.findings);
  const logs = new Map<string, Promise<LogExcerpt>>();

  async function readLog({ member }: InvestigatedServer, source?: LogSource): Promise<LogExcerpt> {
    const logConfig =
      source === undefined
        ? engine.health.logs
        : engine.health.logs && { ...engine.health.logs, sources: () => [source] };
    const { lines, sources } = await readLogs(
      {
        access: deps.access,
        resolveMemberConfig: buildMemberConfig,
        clockOffsetMs: (node) => getHostMetric(assessment, node, "clockOffset"),
        nowMs: () => deps.clock.nowMs(),
        readProcessExit,
        needsServerLines: source === undefined && !exited.includes(member),
      },
      { open: (use) => use({ ...engine, health: { ...engine.health, logs: logConfig } }) },
      cluster.members.filter((one) => one.member === member),
      { mostLines: exitLogLineCount, withExit: source === undefined && exited.includes(member) },
    );
    const exit = sources[0]?.exit;
    const memories = source === undefined ? await deps.logMemory.list(cluster.clusterId) : [];
    const memory = memories.find((one) => one.member === member);
    return { lines, problem: sources[0]?.reason ?? null, memory, ...(exit && { exit }) };
  }

  return (finding) => {
    const inquiry: Inquiry<S> = {
      finding,
      snapshot,
      servers,
      nowMs: deps.clock.nowMs(),
      read,
      readLog: (server, source) => {
        const key = JSON.stringify([server.member, source]);
        const log = logs.get(key) ?? readLog(server, source);
        logs.set(key, log);
        return log;
      },
      explainContent: (content) =>
        engine.health.diagnostics?.explainContent?.(inquiry, content) ?? Promise.resolve(null),
    };
    return inquiry;
  };
}

/** Several findings and checks may need the same connection, and a server may log each attempt. */
function shareConnectionTests(read: Inquiry<unknown>["read"]): Inquiry<unknown>["read"] {
  const tests = new Map<string, Promise<Reading<unknown>>>();
  return <T>(node: string, probe: Probe<T>) => {
    if (probe.ask.kind !== "connect") return read(node, probe);
    const key = JSON.stringify([node, probe.ask]);
    const test = tests.get(key) ?? read(node, probe);
    tests.set(key, test);
    // The cast is safe because tests of the same address have the same parser.
    return test as Promise<Reading<T>>;
  };
}

export function listServers<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  { cluster, assessment, snapshot, members }: LastPoll<S>,
): readonly InvestigatedServer[] {
  // Maintenance sets a stopped server's finding aside, and its closed port would then pass for a wrong setting.
  const findings = [...assessment.findings, ...assessment.setAside];
  const stopped = listExitedMembers(findings.filter(({ kind }) => kind === "stopped"));
  return cluster.members.map((one) => {
    const memberConfig = buildMemberConfig(engine, one);
    const { member, node, settings } = memberConfig;
    const assessed = assessment.members.find((other) => other.member === member);
    const uptimeMs = getHostMetric(assessment, node, "uptime");
    return {
      member,
      node,
      leads: assessed !== undefined && hasRoleTrait(assessed, "leads"),
      isStopped: stopped.includes(member),
      isUnread: assessed?.role.state !== "known",
      isReachable: assessment.nodes.some((host) => host.node === node && host.reachability.state === "reachable"),
      control: String(settings["control"] ?? ""),
      account: String(settings["account"] ?? ""),
      bootedAtMs: uptimeMs === null ? null : assessment.takenAt - uptimeMs,
      files: engine.health.diagnostics?.listFiles(memberConfig, snapshot) ?? { directories: [], configuration: [] },
      pid: findPid(members.find((polled) => polled.memberConfig.member === member)?.readings),
      clockOffsetMs: getHostMetric(assessment, node, "clockOffset"),
      port: Number(settings["port"]) || null,
    };
  });
}
