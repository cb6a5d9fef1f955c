import { arch, platform, release } from "node:os";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster } from "../../../../contract/model/inventory";
import { redactAll } from "../../../../contract/logic/redact";
import type { Preferences } from "../../../../contract/model/preferences";
import type { Clock } from "../../../base/clock";
import type { Monitor } from "../../../monitor/poll/monitor";
import type { RecoveryRunner } from "../../../recovery/runner/runner";
import type { OwnFaultList } from "../own-faults";
import type { DebugLog } from "../../../base/store/debug-log";
import type { StoredDocument } from "../../../base/store/state";
import { currentBuild } from "../../../base/ipc/build";
import type { CoreDeps } from "../../../base/ipc/port";

interface DiagnosticsDeps {
  readonly core: CoreDeps;
  readonly clock: Clock;
  readonly preferences: StoredDocument<Preferences>;
  readonly ownFaults: OwnFaultList;
  readonly inventory: StoredDocument<Cluster[]>;
  readonly monitor: Monitor;
  readonly runner: RecoveryRunner;
  readonly debugLog: DebugLog;
}

/**
 * Returns JSON diagnostics for debugging Evenkeel itself. The output includes host names, but no command output from
 * hosts and no secrets.
 */
export function buildDiagnostics(deps: DiagnosticsDeps): string {
  const { core, clock, preferences, ownFaults, inventory, monitor, runner, debugLog } = deps;
  const report = {
    savedAt: new Date(clock.nowMs()).toISOString(),
    evenkeel: core.version,
    commit: currentBuild.commit ?? null,
    electron: core.electron,
    node: process.versions.node,
    system: `${platform()} ${release()} ${arch()}`,
    preferences: preferences.read(),
    damage: ownFaults.list(),
    journal: { barred: runner.barred(), problem: runner.journalProblem() },
    clusters: inventory.read().map((cluster) => summarizeCluster(cluster, monitor.latest(cluster.clusterId))),
    debugLog: debugLog.read(),
  };
  return `${JSON.stringify(redactAll(report), null, 2)}\n`;
}

function summarizeCluster({ name, engine, members }: Cluster, latest: Assessment | null): object {
  const shown = latest && {
    takenAt: latest.takenAt,
    tookMs: latest.tookMs,
    level: latest.level,
    nodes: latest.nodes,
    findings: latest.findings.map(({ code, level, subject, facts }) => ({ code, level, subject, facts })),
  };
  return { name, engine, members: members.map(({ member }) => member), latest: shown };
}
