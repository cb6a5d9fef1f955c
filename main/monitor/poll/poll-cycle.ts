// One poll of a cluster, from the probes to the assessment. The monitor decides when it runs.
import type { Assessment } from "../../../contract/model/assessment";
import type { Evidence, EvidenceId } from "../../../contract/model/metric";
import type { BackupStatus } from "../../../contract/model/backups";
import type { HealthLevel, Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { ThresholdSetting } from "../../../contract/model/thresholds";
import { assessPoll, type Poll } from "../assess/assess";
import { appendMetricSamples, type RecentMetricSamples } from "../assess/watched-metrics";
import type { Clock } from "../../base/clock";
import type { BackupReference } from "../../engines/api/backups";
import type { JobSource, PolledJobs } from "../../engines/api/jobs";
import type { RecoveryAction } from "../../engines/api/recovery";
import type { AnyEngine } from "../../engines/api/engine";
import type { EngineMemory } from "../../engines/api/parts/reading";
import type { ProbeResultWithRawResponse } from "../../remote/probe/probe";
import type { ProbePurpose, ProbeRunner } from "../../remote/probe/run-probes";
import { buildProblemsAlone } from "../problems/build";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { followActivity, type ActivityDeps } from "../activity/follow";
import type { ClientCheckPort } from "./client-check-port";
import { listPolledMembers, pollClusterMembers, type ClusterPollResults } from "../../fleet/inventory/gather";
import type { PeerReachabilityCheck } from "./peer-check";
import type { MetricBaselines, MetricsWithLimits } from "./metric-history-cache";
import { listProcessReadings, type ServerReadings } from "./server-readings";
import type { ServiceFollower } from "../service/follow";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { addRoleTraits } from "../../engines/api/traits";

export interface PollCycleDeps {
  readonly clock: Clock;
  readonly access: SshConnectionPool;
  readonly take: ProbeRunner;
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
  /** The engine that monitors the machines themselves, as opposed to the services on them. All clusters share it. */
  readonly host: AnyEngine;
  /** Loads the stored history of a cluster's metrics. Never rejects. */
  readonly loadPastMetrics: (clusterId: string, shown: () => MetricsWithLimits) => Promise<MetricBaselines>;
  readonly activity?: ActivityDeps;
  readonly clientCheck?: ClientCheckPort;
  /** Returns the findings that follow from what installations have recorded on the hosts. */
  readonly readSharedFindings?: (cluster: Cluster, isHealthy: boolean) => Promise<readonly Finding[]>;
  /** Called only if the start check could be installed. */
  readonly listStartCheckFindings?: (cluster: Cluster) => Promise<readonly Finding[]>;
  readonly listThresholds?: () => readonly ThresholdSetting[] | undefined;
  readonly pauseMs: () => number;
  readonly watch: boolean;
  /** Stores what an engine remembers after each poll, including the polls of a recovery. */
  readonly remember?: (clusterId: string, memory: EngineMemory) => void;
  /** Returns what was last read of a cluster's backups. Only a one-shot poll waits for a reading that is due. */
  readonly listBackups?: (
    clusterId: string,
    poll: { readonly polledAt: number; readonly isOneShot: boolean; readonly describe: () => BackupReference },
  ) => Promise<{ readonly sources: readonly BackupStatus[]; readonly evidence: readonly Evidence[] }>;
  readonly listJobs?: (cluster: Cluster, source: JobSource | null, isOneShot: boolean) => Promise<PolledJobs>;
  /** Builds the problems of a poll with what else is known. Without it, each poll stands alone. */
  readonly explain?: (cluster: Cluster, poll: Poll, readings: ServerReadings) => Promise<Assessment>;
}

interface PollResult {
  readonly assessment: Assessment;
  readonly taken: ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>;
  readonly startedAt: number;
  readonly mayOscillate: boolean;
}

/** Returns a function that polls and assesses a cluster once, keeping the state that the next poll is compared with. */
export function createPollCycle(
  deps: PollCycleDeps & {
    readonly staleAfter: (level: HealthLevel) => number;
    readonly peers: PeerReachabilityCheck;
    readonly service: ServiceFollower;
    readonly getPauseMs: () => number;
  },
  cluster: Cluster,
  onObserved: (seen: ClusterPollResults<never, never>) => void,
  findRecoveryPollTime: () => number | undefined,
): (isOneShot: boolean, purpose: ProbePurpose) => Promise<PollResult> {
  const hosts = cluster.nodes.map((node) => ({ member: "host", node: node.node, settings: {} }));
  return deps.getEngineForCluster(cluster).open((engine) =>
    deps.host.open((host) => {
      let previous: {
        engine: ClusterPollResults<never, never>;
        host: ClusterPollResults<never, never>;
        /** As the rules found it, before anything was joined or set aside. */
        assessment: Assessment;
        explained: Assessment;
        last: RecentMetricSamples;
      } | null = null;
      let count = 0;
      const follower =
        deps.activity && engine.activity?.describeServers && followActivity(deps.activity, cluster.clusterId);
      return async (isOneShot: boolean, usualPurpose: ProbePurpose): Promise<PollResult> => {
        const purpose = follower?.isUnsettled() ? "cycle" : usualPurpose;
        const startedAt = deps.clock.monotonicMs();
        const pauseMs = deps.watch ? deps.getPauseMs() : 0;
        const polling = { access: deps.access, take: deps.take, nextPollInMs: pauseMs > deps.pauseMs() ? pauseMs : 0 };
        const gathering = Promise.all([
          pollClusterMembers(
            polling,
            engine,
            listPolledMembers(cluster),
            previous?.engine ?? null,
            purpose,
            findRecoveryPollTime(),
          ),
          pollClusterMembers(polling, host, hosts, previous?.host ?? null, purpose),
        ]);
        const [[seen, hostsSeen]] = await Promise.all([gathering, deps.peers.run(gathering)]);
        onObserved(seen as never);
        const snapshot = engine.reading.snapshot(seen.members);
        if (engine.reading.remember) deps.remember?.(cluster.clusterId, engine.reading.remember(snapshot));
        deps.clientCheck?.noteSnapshot(cluster, engine, snapshot);
        if (deps.watch || isOneShot) deps.peers.note(engine.model.peerLinks?.(snapshot) ?? []);
        if (isOneShot) await deps.peers.runForNewLinks();
        const storedHistory = await deps.loadPastMetrics(cluster.clusterId, () => ({
          members: engine.views.members(snapshot),
          limits: engine.activity?.limits?.(snapshot) ?? [],
          nodes: host.views.members(host.reading.snapshot(hostsSeen.members)),
        }));
        const backups = await deps.listBackups?.(cluster.clusterId, {
          polledAt: deps.clock.nowMs() - (deps.clock.monotonicMs() - startedAt),
          isOneShot,
          describe: () => engine.backups?.describe?.(engine.reading.snapshot(seen.members)) ?? {},
        });
        const jobs = engine.jobs && (await deps.listJobs?.(cluster, engine.jobs.findSource(snapshot), isOneShot));
        const sharedFindings = await deps.readSharedFindings?.(
          cluster,
          isHealthyLevel(previous?.explained.level ?? "ok"),
        );
        const setupFindings = canInstallStartCheck(engine.recovery.actions, snapshot)
          ? await deps.listStartCheckFindings?.(cluster)
          : [];
        const entries = engine.views.members(snapshot);
        const hostSnapshot = host.reading.snapshot(hostsSeen.members);
        const servers = engine.activity?.describeServers?.(snapshot) ?? [];
        const activity = await follower?.note({
          servers: deps.clientCheck?.subtractOwnRequests(cluster, servers) ?? servers,
          members: entries,
          hosts: host.activity?.describeHosts?.(hostSnapshot) ?? [],
          pauseMs,
        });
        const processes = listProcessReadings(seen.members, servers);
        const leaders = entries
          .filter((one) => hasRoleTrait(addRoleTraits(engine.traits, one), "leads"))
          .map(({ member }) => member);
        const checked = await deps.clientCheck?.notePoll(cluster, {
          servers: activity ?? [],
          leaders,
          processes,
          previous: previous?.assessment ?? null,
        });
        const served = { servers: activity ?? [], leaders, previous: previous?.explained ?? null };
        const lostWork = deps.watch ? deps.service.note({ ...served, nowMs: deps.clock.nowMs() }) : undefined;
        count += 1;
        const last: RecentMetricSamples = previous?.last ?? new Map();
        const taken = new Map([...seen.taken, ...hostsSeen.taken]);
        const poll = assessPoll({
          cluster,
          engine,
          members: seen.members,
          snapshot,
          entries,
          activity,
          host,
          hostSnapshot,
          hosts: hostsSeen.members,
          sharedFindings: [...(sharedFindings ?? []), ...(checked?.findings ?? [])],
          setupFindings,
          clientCheck: checked?.status,
          lostWork,
          thresholds: deps.listThresholds?.(),
          past: { ...storedHistory, last },
          transports: new Map(cluster.nodes.map(({ node }) => [node, deps.access.node(node).transport()])),
          evidence: [...taken.values()].map((one) => one.reading.evidence).concat(backups?.evidence ?? []),
          backups: backups?.sources,
          jobs,
          previous: previous?.assessment ?? null,
          confirmsCriticalFindings: true,
          isUpstreamLost: deps.peers.verdict() === "confirmed",
          reachedByPeers: deps.peers.listReachedByPeers(),
          isOneShot,
          cycle: count,
          takenAt: deps.clock.nowMs(),
          tookMs: deps.clock.monotonicMs() - startedAt,
          staleAfter: deps.staleAfter,
        });
        const readings = {
          processes,
          positions: engine.model.listPositions?.(snapshot) ?? [],
          unread: engine.model.listUnreadData?.(snapshot) ?? [],
          lostWrites: checked?.losses ?? [],
        };
        const assessment = (await deps.explain?.(cluster, poll, readings)) ?? buildProblemsAlone(poll);
        previous = {
          engine: seen as never,
          host: hostsSeen as never,
          assessment: poll.assessment,
          explained: assessment,
          last: appendMetricSamples(last, poll.assessment),
        };
        return { assessment, taken, startedAt, mayOscillate: engine.reading.mayOscillate?.(snapshot) === true };
      };
    }),
  );
}

function canInstallStartCheck<S>(recoveries: readonly RecoveryAction<S>[], snapshot: S): boolean {
  const install = recoveries.find(({ traits }) => traits?.includes("start-check"));
  return install !== undefined && install.blockers(snapshot).length === 0 && install.targets(snapshot).length > 0;
}

export function isHealthyLevel(level: HealthLevel): boolean {
  return level === "ok" || level === "watch";
}
