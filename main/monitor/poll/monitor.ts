import type { Assessment } from "../../../contract/model/assessment";
import type { EvidenceDetail, EvidenceId } from "../../../contract/model/metric";
import { shouldRepollToConfirmFindings } from "../../../contract/logic/findings";
import type { HealthLevel } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { ProbeResultWithRawResponse } from "../../remote/probe/probe";
import type { ClusterObserver } from "./observer";
import { wasHostBusy } from "./busy-hosts";
import { pollClusterMembers, type ClusterPollResults } from "../../fleet/inventory/gather";
import { startLivenessMonitor } from "./liveness";
import { prepareLivenessChecks } from "./liveness-checks";
import { createPeerReachabilityCheck, findSshPort } from "./peer-check";
import { createPollCycle, isHealthyLevel, type PollCycleDeps } from "./poll-cycle";
import { choosePollTicket, createPollQueue, slowPollMs, type PollTicket } from "./poll-queue";
import {
  createMemberCounter,
  createPollScheduler,
  createPollSpreader,
  withLastKnownFallback,
  createPollCpuTimeMeter,
  computePollIntervalsMs,
  type NumberPerPollPriority,
  type PollScheduler,
} from "./poll-scheduler";
import { sampleUntilSettled } from "./sampling";
import { createSteadiness, type Steadiness } from "./steadiness";
import { followService, type ServiceFollower } from "../service/follow";

/**
 * Polls each monitored cluster and keeps its assessment up to date. It also provides fresh readings to running
 * recoveries.
 */
export interface Monitor extends ClusterObserver {
  /**
   * Starts polling a cluster. If the monitor was created with the option `watch: false`, the cluster is polled only on
   * request.
   */
  add(cluster: Cluster): void;
  remove(clusterId: string): void;
  /** Polls the cluster now. Resolves when a poll that started after this call has finished. */
  refresh(clusterId: string): Promise<void>;
  /** Like `refresh`, but takes as many samples as the health rules need. For commands that report once. */
  sample(clusterId: string, purpose?: "status" | "rates"): Promise<void>;
  /**
   * Polls the cluster before those that are merely due, without waiting for the result. The new assessment is published
   * as usual, and errors are only logged.
   */
  refreshSoon(clusterId: string): void;
  /**
   * Brings the cluster's next poll forward, by using the shorter interval of unhealthy clusters. If the reason is a
   * lost connection, pass the host's name as `node`. The servers on that host then get a quick check first, and the
   * early poll happens only if the check fails.
   */
  expeditePoll(clusterId: string, node?: string): void;
  /** Schedules one extra poll of the cluster at the time `atMs`, replacing any earlier extra poll. Null cancels it. */
  pollAt(clusterId: string, atMs: number | null): void;
  /** Ends the outage of clients that have not followed a change of leader. */
  confirmClientsMoved(clusterId: string): void;
  latest(clusterId: string): Assessment | null;
  findLastReadings(clusterId: string): ClusterPollResults<never, never>["members"] | undefined;
  evidence(clusterId: string, evidenceId: EvidenceId): EvidenceDetail | null;
  /** Returns the interval between polls of a healthy cluster. */
  pauseMs(): number;
  /**
   * Marks every cluster's health assessment as stale, for example after this computer was asleep. Polling resumes once
   * `ready` resolves, so the caller can check the SSH connections first.
   */
  distrust(ready?: Promise<void>): void;
  close(): void;
}

export interface MonitorDeps extends PollCycleDeps {
  /** Returns the longest interval between polls of a cluster. It overrides both `pauseMs` and the CPU budget. */
  readonly getMaxPauseMs?: (clusterId: string) => number;
  /** Returns the CPU time that the core process has used. */
  readonly usedMs: () => number;
  /** Returns a number from 0 to 1, which spreads the polls of different clusters over a long interval. */
  readonly random: () => number;
  /** Returns true while a recovery of the cluster is under way. */
  readonly isRecovering?: (clusterId: string) => boolean;
  /** Until this resolves, clusters are polled only on request. */
  readonly startsAfter?: Promise<void> | undefined;
  /**
   * Publishes an assessment. `startedAt` is the monotonic time at which its poll started, or null if nothing new was
   * read.
   */
  readonly announce: (assessment: Assessment, startedAt: number | null) => void;
}

interface MonitoredCluster {
  readonly cluster: Cluster;
  readonly pace: PollScheduler;
  readonly steadiness: Steadiness;
  readonly service: ServiceFollower;
  assessment: Assessment | null;
  isPollExpedited: boolean;
  /** The number of slow polls in a row. */
  slowPollCount: number;
  isOneShot?: true;
  mayOscillate: boolean;
  /** The monotonic time since which the other hosts have confirmed that a host is lost; null if none is. */
  hostLostAtMs: number | null;
  /**
   * The hosts that lost a connection during the current poll. Their servers get a quick check after the poll, because
   * the poll may have read them before they failed.
   */
  readonly uncheckedNodes: Set<string>;
  addedPoll?: NodeJS.Timeout;
  taken: ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>;
}

/** The polling interval used until the preferences have been read successfully. */
const initialPauseMs = 5_000;
/** The delay before polling again to confirm a new critical finding or a timeout. */
const confirmPollDelayMs = 1_000;
/**
 * The maximum number of back-to-back polls: one to see a timeout, one to diagnose it and one to confirm the diagnosis.
 */
const maxConsecutivePolls = 3;
/**
 * After a leader's host is lost, its cluster is polled `lostHostSpeedUp` times as often for this long. A failover
 * becomes possible once the replicas have heard nothing for 10 to 35 seconds, and only a poll can show that.
 */
const lostHostWatchMs = 40_000;
const lostHostSpeedUp = 5;
/** Shortens the interval to one that is no round number of seconds. See `Engine.mayOscillate`. */
const offBeatShare = 0.62;

/** A poll that starts later than this shows that Evenkeel cannot keep up. */
const maxPollDelayMs = 10_000;

export function createMonitor(options: MonitorDeps): Monitor {
  const queue = createPollQueue();
  const watched = new Map<string, MonitoredCluster>();
  const deps = {
    ...options,
    pauseMs: withLastKnownFallback(options.pauseMs, initialPauseMs, (error) => logMonitorError("the pause", error)),
  };
  const cost = createPollCpuTimeMeter(deps.usedMs);
  const memberCounts = createMemberCounter();
  const recount = (entry: MonitoredCluster): void =>
    memberCounts.set(entry.cluster.clusterId, getUrgency(entry), entry.cluster.members.length);
  const pauses = (): NumberPerPollPriority =>
    computePollIntervalsMs(deps.pauseMs(), memberCounts.totals, cost.costMs());
  const pauseAfter = (level: HealthLevel): number => pauses()[isHealthyLevel(level) ? "normal" : "urgent"];
  /**
   * Returns the age in milliseconds at which a cluster's health assessment counts as stale. This is normally about
   * three poll intervals, so that two polls can be missed. The allowance is smaller if polls are minutes apart.
   */
  const staleAfter = (level: HealthLevel): number => {
    const pauseMs = pauseAfter(level);
    return pauseMs + Math.min(2 * pauseMs, Math.max(60_000, pauseMs / 2)) + 10_000;
  };
  /**
   * Pending while SSH connections are being checked after this computer wakes up; otherwise null. Polls wait for this
   * promise, so that a dead connection does not make a reachable host look unreachable.
   */
  let connectionCheck: Promise<void> | null = null;
  /**
   * The monotonic time at which all assessments were last marked stale. A poll that started earlier is stale even if it
   * finishes later.
   */
  let invalidatedAt = -Infinity;
  /**
   * The latest probe results of each cluster, from regular polling or from a recovery. A recovery compares its new
   * results with these, because a server is confirmed hung only after two observations.
   */
  const lastObservations = new Map<string, ClusterPollResults<never, never>>();
  /** When a recovery last polled each cluster. A cached reading that a recovery can change is outdated by then. */
  const recoveryPollTimes = new Map<string, number>();

  const liveness = startLivenessMonitor({
    // During a recovery, only bring the next poll forward. A recovery stops servers on purpose, and an immediate poll
    // would report that as a failure.
    pollNow: (clusterId) =>
      deps.isRecovering?.(clusterId) === true ? expeditePoll(clusterId) : refreshSoon(clusterId),
    pollSoon: expeditePoll,
  });

  function getPauseMs(entry: MonitoredCluster): number {
    const { assessment, cluster, hostLostAtMs } = entry;
    // Use the configured poll interval until the cluster has been assessed and its SSH logins have finished. After
    // that, use the computed interval, which is longer when many clusters are monitored.
    const pauseMs = assessment === null || isConnecting(assessment) ? deps.pauseMs() : pauses()[getUrgency(entry)];
    const isHostJustLost = hostLostAtMs !== null && deps.clock.monotonicMs() - hostLostAtMs < lostHostWatchMs;
    return Math.min(
      isHostJustLost ? Math.max(confirmPollDelayMs, pauseMs / lostHostSpeedUp) : pauseMs,
      entry.mayOscillate ? pauseMs * offBeatShare : pauseMs,
      deps.getMaxPauseMs?.(cluster.clusterId) ?? Infinity,
    );
  }

  function chooseTicket(entry: MonitoredCluster, isRequested: boolean): PollTicket {
    return choosePollTicket({
      hasReadings: (entry.assessment?.staleAfterMs ?? 0) > 0,
      slowPollCount: entry.slowPollCount,
      needsAttention: isRequested || getUrgency(entry) === "urgent",
      isRecovering: deps.isRecovering?.(entry.cluster.clusterId) === true,
    });
  }

  function queuePoll(entry: MonitoredCluster, poll: () => Promise<void>, isRequested: boolean): Promise<void> {
    const ticket = chooseTicket(entry, isRequested);
    if (deps.startsAfter === undefined || ticket.lane !== "first" || isRequested) return queue.run(ticket, poll);
    return deps.startsAfter.then(() => queue.run(ticket, poll));
  }

  function refreshSoon(clusterId: string): void {
    if (connectionCheck === null) watched.get(clusterId)?.pace.soon();
    else void connectionCheck.then(() => watched.get(clusterId)?.pace.soon());
  }

  function expeditePoll(clusterId: string, node?: string): void {
    const entry = watched.get(clusterId);
    if (entry === undefined || (node !== undefined && liveness.checkNow(clusterId, node))) return;
    if (node !== undefined) entry.uncheckedNodes.add(node);
    if (entry.isPollExpedited) return;
    entry.isPollExpedited = true;
    recount(entry);
    entry.pace.shorten();
  }

  function add(cluster: Cluster): void {
    // A change of settings adds the cluster again, and must not end an outage.
    const service = watched.get(cluster.clusterId)?.service ?? followService();
    remove(cluster.clusterId);
    const peers = createPeerReachabilityCheck({
      ...deps,
      getSshPort: (node) => findSshPort(cluster, node),
      measureSilenceMs: (peer, node) => deps.clientCheck?.measureSilenceMs(cluster.clusterId, peer, node) ?? 0,
      isRecovering: () => deps.isRecovering?.(cluster.clusterId) === true,
    });
    let listChecks: ReturnType<typeof prepareLivenessChecks> | undefined;
    const cycle = createPollCycle(
      { ...deps, staleAfter, peers, service, getPauseMs: () => getPauseMs(entry) },
      cluster,
      (seen) => void (isWatched() && lastObservations.set(cluster.clusterId, seen)),
      () => recoveryPollTimes.get(cluster.clusterId),
    );
    const spread = createPollSpreader(deps.random());
    const isWatched = (): boolean => watched.get(cluster.clusterId) === entry;
    const poll = async (isDue: boolean): Promise<void> => {
      const isRoutine = isDue && !entry.isPollExpedited && entry.steadiness.isSteady(deps.clock.monotonicMs());
      entry.isPollExpedited = false;
      if (isWatched()) recount(entry);
      entry.uncheckedNodes.clear();
      liveness.disarm(cluster.clusterId);
      const { assessment, taken, startedAt, mayOscillate } = await cycle(
        entry.isOneShot === true,
        isRoutine ? "routine" : "cycle",
      );
      entry.steadiness.note(assessment, deps.clock.monotonicMs());
      const pollDelayMs = Math.round(entry.pace.getDelayMs());
      const marks = {
        ...(startedAt <= invalidatedAt && { staleAfterMs: 0 }),
        ...(deps.watch && pollDelayMs > maxPollDelayMs && { pollDelayMs }),
      };
      // A copy would compute the assessment's recovery offers.
      entry.assessment = Object.keys(marks).length === 0 ? assessment : { ...assessment, ...marks };
      entry.taken = taken;
      entry.mayOscillate = mayOscillate;
      entry.slowPollCount = assessment.tookMs < slowPollMs ? 0 : entry.slowPollCount + 1;
      entry.hostLostAtMs = peers.verdict() === "confirmed" ? (entry.hostLostAtMs ?? deps.clock.monotonicMs()) : null;
      cost.read(cluster.members.length);
      if (!isWatched()) return;
      recount(entry);
      deps.announce(entry.assessment, startedAt);
      if (!deps.watch) return;
      listChecks ??= prepareLivenessChecks(deps, deps.getEngineForCluster(cluster), cluster.members);
      liveness.arm(cluster.clusterId, listChecks(taken));
      for (const node of entry.uncheckedNodes) liveness.checkNow(cluster.clusterId, node);
    };
    const entry: MonitoredCluster = {
      cluster,
      service,
      steadiness: createSteadiness(),
      assessment: null,
      isPollExpedited: false,
      slowPollCount: 0,
      mayOscillate: false,
      hostLostAtMs: null,
      uncheckedNodes: new Set(),
      taken: new Map(),
      pace: createPollScheduler({
        // A second poll also reads logs and takes fingerprints, so bringing it forward would delay the first polls.
        pauseMs: () =>
          queue.hasFirstPollsWaiting() ? getPauseMs(entry) : spread(getPauseMs(entry), entry.assessment?.cycle ?? 0),
        runLimited: (task, isRequested) => queuePoll(entry, task, isRequested),
        // Log a polling error instead of letting it crash the process. Errors from a cluster that has been removed are
        // not logged, because closing its connections causes them.
        failed: (error) => void (isWatched() && logMonitorError(cluster.name, error)),
        turn: async (isDue) => {
          for (let pollCount = 1; ; pollCount += 1) {
            const before = entry.assessment?.findings ?? [];
            await poll(isDue && pollCount === 1);
            const isUnconfirmed =
              peers.verdict() === "suspected" ||
              shouldRepollToConfirmFindings(entry.assessment?.findings ?? [], before);
            if (pollCount === maxConsecutivePolls || !isWatched() || !isUnconfirmed) return;
            // While others wait, a slow cluster's next poll takes its turn. A command that polls once has no next poll.
            if (deps.watch && entry.slowPollCount > 0 && queue.isCongested()) return;
            // A poll that waited for a timeout has already let that much time pass.
            if (entry.slowPollCount === 0) await new Promise((resolve) => setTimeout(resolve, confirmPollDelayMs));
          }
        },
      }),
    };
    watched.set(cluster.clusterId, entry);
    recount(entry);
    if (deps.watch) entry.pace.start();
  }

  function remove(clusterId: string): void {
    watched.get(clusterId)?.pace.stop();
    clearTimeout(watched.get(clusterId)?.addedPoll);
    liveness.disarm(clusterId);
    watched.delete(clusterId);
    memberCounts.delete(clusterId);
    lastObservations.delete(clusterId);
    recoveryPollTimes.delete(clusterId);
  }

  /** A cluster whose settings change is added again, without a result. A caller that waits for a poll then needs another. */
  async function pollCurrent(clusterId: string, poll: (entry: MonitoredCluster) => Promise<void>): Promise<void> {
    const entry = watched.get(clusterId);
    if (entry === undefined) return;
    await poll(entry);
    if (watched.get(clusterId) !== entry) await pollCurrent(clusterId, poll);
  }

  return {
    add,
    remove: (clusterId) => {
      remove(clusterId);
      deps.clientCheck?.remove(clusterId);
    },
    refresh: async (clusterId) => {
      if (connectionCheck !== null) await connectionCheck;
      await pollCurrent(clusterId, ({ pace }) => pace.now());
    },
    sample: (clusterId, purpose = "rates") =>
      pollCurrent(clusterId, (entry) =>
        sampleCluster(deps, entry, purpose === "rates", () => lastObservations.get(clusterId)),
      ),
    refreshSoon,
    expeditePoll,
    pollAt: (clusterId, atMs) => {
      const entry = watched.get(clusterId);
      if (entry === undefined) return;
      clearTimeout(entry.addedPoll);
      if (atMs !== null) entry.addedPoll = setTimeout(refreshSoon, Math.max(0, atMs - deps.clock.nowMs()), clusterId);
    },
    confirmClientsMoved: (clusterId) => {
      watched.get(clusterId)?.service.confirmMoved(deps.clock.nowMs());
      if (deps.watch) refreshSoon(clusterId);
    },
    latest: (clusterId) => watched.get(clusterId)?.assessment ?? null,
    findLastReadings: (clusterId) => lastObservations.get(clusterId)?.members,
    pauseMs: () => pauses().normal,
    evidence: (clusterId, evidenceId) => toEvidenceDetail(watched.get(clusterId)?.taken.get(evidenceId)),
    observe: async (engine, cluster) => {
      const last = lastObservations.get(cluster.clusterId) ?? null;
      const poll = async () => ({
        startedAt: deps.clock.nowMs(),
        seen: await pollClusterMembers(deps, engine, cluster.members, last as never, "recovery"),
      });
      const first = await poll();
      // One missing reading is enough to refuse a plan or to fail a step.
      const { startedAt, seen } = wasHostBusy(first.seen.taken, last?.taken) ? await poll() : first;
      lastObservations.set(cluster.clusterId, seen as never);
      recoveryPollTimes.set(cluster.clusterId, startedAt);
      watched.get(cluster.clusterId)?.steadiness.disturb(deps.clock.monotonicMs());
      const snapshot = engine.reading.snapshot(seen.members);
      if (engine.reading.remember) deps.remember?.(cluster.clusterId, engine.reading.remember(snapshot));
      deps.clientCheck?.noteSnapshot(cluster, engine, snapshot);
      return { snapshot, takenAt: startedAt };
    },
    distrust: (ready) => {
      invalidatedAt = deps.clock.monotonicMs();
      if (ready !== undefined) {
        const own = ready.finally(() => {
          if (connectionCheck === own) connectionCheck = null;
        });
        connectionCheck = own;
      }
      lastObservations.clear();
      for (const entry of watched.values()) {
        liveness.disarm(entry.cluster.clusterId);
        entry.steadiness.disturb(invalidatedAt);
        if (entry.assessment !== null) {
          entry.assessment = { ...entry.assessment, staleAfterMs: 0 };
          deps.announce(entry.assessment, null);
        }
        if (!deps.watch) continue;
        // Time asleep is no sign of overload, unlike a process that stood still.
        if (ready !== undefined) entry.pace.forgetDelay();
        if (ready === undefined) entry.pace.start();
        else void ready.then(() => entry.pace.start());
      }
    },
    close: () => {
      liveness.close();
      [...watched.keys()].forEach(remove);
    },
  };
}

function sampleCluster(
  deps: MonitorDeps,
  entry: MonitoredCluster,
  needsRates: boolean,
  findLastPoll: () => ClusterPollResults<never, never> | undefined,
): Promise<void> {
  if (!deps.watch) entry.isOneShot = true;
  return deps.getEngineForCluster(entry.cluster).open((engine) =>
    sampleUntilSettled(engine, {
      clock: deps.clock,
      needsRates,
      pause: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
      refresh: async () => {
        await entry.pace.now();
        const [{ assessment }, seen] = [entry, findLastPoll()];
        return assessment === null || seen === undefined ? null : { assessment, seen };
      },
      peek: (previous) => pollClusterMembers(deps, engine, entry.cluster.members, previous),
    }),
  );
}

function getUrgency({ assessment, isPollExpedited }: MonitoredCluster): keyof NumberPerPollPriority {
  return isPollExpedited || (assessment !== null && !isHealthyLevel(assessment.level)) ? "urgent" : "normal";
}

function isConnecting({ nodes }: Assessment): boolean {
  return nodes.some(({ reachability }) => reachability.state === "connecting");
}

function logMonitorError(what: string, error: unknown): void {
  console.error(`${what}: ${error instanceof Error ? (error.stack ?? "") : String(error)}`);
}

function toEvidenceDetail(taken: ProbeResultWithRawResponse | undefined): EvidenceDetail | null {
  if (taken === undefined) return null;
  const { reading, raw } = taken;
  return { ...reading.evidence, raw, problem: reading.kind === "value" ? null : reading.reason };
}
