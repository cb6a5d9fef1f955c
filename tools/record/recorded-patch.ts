// Plans a patch of recorded clusters. The engines and the planner are the real ones; no host is there to check a command.
import { defaultMaxParallel, defaultRebootTimeoutMs, type PatchWork } from "../../contract/model/patch";
import { assessPoll } from "../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../main/monitor/problems/build";
import { systemClock as clock } from "../../main/base/clock";
import type { AnyEngine } from "../../main/engines/api/engine";
import { findEngine } from "../../main/engines/find-engine";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { tryHosts } from "../../main/operations/patch/collect";
import type { PatchChoices, PatchDraft } from "../../main/operations/patch/plan";
import { draftWithRetries } from "../../main/operations/patch/retry-hosts";
import type { ClusterView } from "../../main/operations/patch/read";
import type { TrialDeps } from "../../main/operations/patch/trials";
import type { ObservedCluster } from "../../main/operations/readiness/facts";
import { isHostScope } from "../../main/recovery/runner/host-scope";
import type { RecoveryStepExecutor } from "../../main/recovery/runner/ports";
import { rehearse } from "../../main/recovery/runner/runner";
import { replayCase } from "./case";
import "../setup/all-engines";

export type RecordedCluster = ObservedCluster & ClusterView;

/** `poll` is the name of a case, or its readings. `suffix` is added to the names of the cluster and its hosts. */
export function observeRecording(anyEngine: AnyEngine, poll: string | readonly object[], suffix = ""): RecordedCluster {
  return anyEngine.open((engine) => {
    const recorded =
      typeof poll === "string" ? replayCase(engine, poll) : (poll as Parameters<typeof engine.reading.snapshot>[0]);
    const members = recorded.map((one) => ({
      ...one,
      memberConfig: { ...one.memberConfig, node: one.memberConfig.node + suffix },
    }));
    const saved = members.map(({ memberConfig: { member, node } }) => ({ member, node, settings: {} }));
    const nodes = [...new Set(saved.map(({ node }) => node))].map((node) => ({ node, login: { host: node } }));
    const name = engine.id + suffix;
    const cluster = { clusterId: name, name, engine: engine.id, nodes, members: saved, addedAt: 0 };
    const snapshot = engine.reading.snapshot(members);
    const assessment = hostMonitoringEngine.open((host) =>
      buildProblemsAlone(
        assessPoll({
          ...{ cluster, engine, members, host, hosts: [], transports: new Map(), evidence: [], previous: null },
          ...{ cycle: 1, takenAt: clock.nowMs(), tookMs: 0, staleAfter: () => clock.nowMs() + 600_000 },
        }),
      ),
    );
    return {
      cluster,
      assessment,
      snapshot,
      engine,
      dependencies: [],
      unmonitored: [],
      predictImpacts: (ended) => engine.model.failureImpact(snapshot, ended),
      survivesWithout: (service, ended) => engine.platform?.survivesWithout?.(snapshot, service, ended) ?? false,
      inspectBoots: () => Promise.resolve([]),
    };
  });
}

const unsent = (): never => {
  throw new Error("a trial sends nothing");
};

const performer: RecoveryStepExecutor = {
  show: (_node, effect) => (effect.kind === "run" ? effect.command.argv.slice(0, 2).join(" ") : effect.kind),
  account: () => "root",
  verify: () => Promise.resolve([]),
  ...{ readStartFailure: unsent, whyNoRecord: unsent, perform: unsent, recall: unsent },
};

const planning: Parameters<typeof rehearse>[0] = {
  clock,
  performer,
  newId: () => "",
  reachedAs: (_cluster, node) => Promise.resolve({ way: node, isOpen: true }),
  getEngineForCluster: (cluster) => (isHostScope(cluster.clusterId) ? hostMonitoringEngine : findEngine(cluster)),
  trust: { count: () => 0, explainStaleness: () => null, wasSuspendedSince: () => false },
};

const work: PatchWork = {
  command: "true",
  reboots: true,
  rebootTimeoutMs: defaultRebootTimeoutMs,
  returnsRoles: true,
  lastStartAt: null,
  outForMs: null,
};

export async function planRecordedPatch(
  views: readonly RecordedCluster[],
  choices: Partial<PatchChoices> = {},
  overrides: Partial<TrialDeps["runner"]> = {},
): Promise<PatchDraft> {
  const inventory = views.map(({ cluster }) => cluster);
  const nodes = [...new Set(inventory.flatMap((one) => one.nodes.map(({ node }) => node)))];
  const scene = { observed: new Map(views.map((one) => [one.cluster.clusterId, one])), failoverBlockers: new Map() };
  const runner: TrialDeps["runner"] = {
    rehearse: (...request) => rehearse(planning, ...request),
    explainReadOnly: () => null,
    runs: () => [],
    ...overrides,
  };
  const readings = { inventory, scene, views, labels: [], machines: null };
  const collect = (tried: readonly string[]) => tryHosts({ clock, runner }, readings, tried, work);
  return (await draftWithRetries(collect, nodes, { work, includes: [], maxParallel: defaultMaxParallel, ...choices }))
    .draft;
}
