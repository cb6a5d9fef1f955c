import { arch, platform, release } from "node:os";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { redactAll } from "../../../contract/logic/redact";
import type { Preferences } from "../../../contract/model/preferences";
import type { Clock } from "../../clock";
import type { Monitor } from "../../monitor/monitor";
import type { Runner } from "../../recovery/runner";
import type { DamageLog } from "../../store/damage-log";
import type { DebugLog } from "../../store/debug-log";
import type { Document } from "../../store/durable-file";
import type { CoreParts } from "../ipc/port";

interface DiagnosticsParts {
  readonly core: CoreParts;
  readonly clock: Clock;
  readonly preferences: Document<Preferences>;
  readonly damage: DamageLog;
  readonly inventory: Document<Cluster[]>;
  readonly monitor: Monitor;
  readonly runner: Runner;
  readonly debugLog: DebugLog;
}

/**
 * Returns JSON diagnostics for debugging Evenkeel itself. The output includes host names, but no command output from
 * hosts and no secrets.
 */
export function diagnostics(parts: DiagnosticsParts): string {
  const { core, clock, preferences, damage, inventory, monitor, runner, debugLog } = parts;
  const told = {
    savedAt: new Date(clock.nowMs()).toISOString(),
    evenkeel: core.version,
    electron: core.electron,
    node: process.versions.node,
    system: `${platform()} ${release()} ${arch()}`,
    preferences: preferences.read(),
    damage: damage.unseen(),
    journal: { barred: runner.barred(), problem: runner.journalProblem() },
    clusters: inventory.read().map((cluster) => clusterFacts(cluster, monitor.latest(cluster.clusterId))),
    debugLog: debugLog.read(),
  };
  return `${JSON.stringify(redactAll(told), null, 2)}\n`;
}

function clusterFacts({ name, engine, members }: Cluster, latest: Assessment | null): object {
  const shown = latest && {
    takenAt: latest.takenAt,
    tookMs: latest.tookMs,
    level: latest.level,
    nodes: latest.nodes,
    findings: latest.findings.map(({ code, level, subject, facts }) => ({ code, level, subject, facts })),
  };
  return { name, engine, members: members.map(({ member }) => member), latest: shown };
}
