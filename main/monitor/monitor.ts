import type { Assessment } from "../../contract/model/assessment";
import type { EvidenceDetail, EvidenceId } from "../../contract/model/figure";
import { wantsAnotherLook } from "../../contract/logic/findings";
import type { Level } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { assess } from "../assess/assess";
import type { InMaintenance } from "../assess/maintenance";
import { withReadings, type LastReadings, type ShownFigures } from "../assess/watched-figures";
import type { Clock } from "../clock";
import type { AnyEngine } from "../engine/engine";
import { createLine } from "../line";
import type { Taken } from "../probe/probe";
import type { TakeReadings } from "../probe/run-probes";
import type { Observer } from "../recovery/ports";
import type { Access } from "../ssh/access";
import { gather, type Gathered } from "./gather";
import { keepPace, lastKnown, measureCost, pausesMs, type ByUrgency, type Pace } from "./pace";
import type { PastFigures } from "./past-figures";

/** Keeps the assessment of each monitored cluster up to date, and takes observations for the recovery runner. */
export interface Monitor extends Observer {
  /** Starts polling a cluster. If `watch` is false, the cluster is polled only on request. */
  add(cluster: Cluster): void;
  remove(clusterId: string): void;
  /** Polls the cluster now. Resolves when a poll that started after this call has finished. */
  refresh(clusterId: string): Promise<void>;
  /** Like `refresh`, but without waiting. The result is announced as usual, and errors are only logged. */
  refreshSoon(clusterId: string): void;
  /**
   * Schedules the cluster's next poll as if it were unhealthy. In a large fleet, healthy clusters are polled minutes
   * apart.
   */
  hasten(clusterId: string): void;
  latest(clusterId: string): Assessment | null;
  evidence(clusterId: string, evidenceId: EvidenceId): EvidenceDetail | null;
  /** Returns the interval between polls of a healthy cluster. */
  pauseMs(): number;
  /**
   * Marks every assessment as stale, for example after this computer was asleep. Clusters are polled again once `ready`
   * resolves, which lets connections be checked first.
   */
  distrust(ready?: Promise<void>): void;
  close(): void;
}

export interface MonitorParts {
  readonly clock: Clock;
  readonly access: Access;
  readonly take: TakeReadings;
  readonly engineOf: (cluster: Cluster) => AnyEngine;
  /** The engine that monitors the hosts of every cluster. */
  readonly host: AnyEngine;
  /** Loads the stored history of a cluster's metrics. Never rejects. */
  readonly pastFigures: (clusterId: string, shown: () => ShownFigures) => Promise<PastFigures>;
  /** Returns the hosts that are currently in maintenance. */
  readonly inMaintenance: () => InMaintenance;
  readonly pauseMs: () => number;
  /** Returns the CPU time that the core process has used. */
  readonly usedMs: () => number;
  readonly watch: boolean;
  /** Until this resolves, clusters are polled only on request. */
  readonly beginsAfter?: Promise<void> | undefined;
  /**
   * Publishes an assessment. `begunAt` is the monotonic time at which its poll started, or null if nothing new was
   * read.
   */
  readonly announce: (assessment: Assessment, begunAt: number | null) => void;
}

interface Watched {
  readonly cluster: Cluster;
  readonly pace: Pace;
  assessment: Assessment | null;
  isHastened: boolean;
  taken: ReadonlyMap<EvidenceId, Taken>;
}

/** The polling interval used until the preferences have been read successfully. */
const firstPauseMs = 5_000;
/** The delay before polling again to confirm a new critical finding or a timeout. */
const nextLookMs = 1_000;
/** Three polls are enough to see a timeout, diagnose it and confirm the diagnosis. */
const mostLooks = 3;

/**
 * Limits how many clusters are polled concurrently, because all are due at startup. A slow poll releases its slot,
 * since it is only waiting for its hosts.
 */
const readAtOnce = 16;
const readingWorkMs = 5_000;

export function createMonitor(given: MonitorParts): Monitor {
  const line = createLine(readAtOnce, readingWorkMs);
  const inLine: typeof line = (turn) => given.beginsAfter?.then(() => line(turn)) ?? line(turn);
  const watched = new Map<string, Watched>();
  const parts = { ...given, pauseMs: lastKnown(given.pauseMs, firstPauseMs, (error) => report("the pause", error)) };
  const cost = measureCost(parts.usedMs);
  const pauses = (): ByUrgency => pausesMs(parts.pauseMs(), membersOf(watched.values()), cost.costMs());
  const pauseAfter = (level: Level): number => pauses()[isCalm(level) ? "calm" : "close"];
  /** An assessment tolerates two missed polls, or fewer if polls are minutes apart. */
  const staleAfter = (level: Level): number => {
    const pauseMs = pauseAfter(level);
    return pauseMs + Math.min(2 * pauseMs, Math.max(60_000, pauseMs / 2)) + 10_000;
  };
  /**
   * Pending while connections are being checked after a resume. Polling before that would report reachable hosts as
   * unreachable.
   */
  let proving: Promise<void> | null = null;
  /** A monotonic time. Polls that started before it are stale, even if they finish later. */
  let distrustedAt = -Infinity;
  /**
   * The last observation of each cluster, from polling or from a recovery. A single timeout is inconclusive, so the
   * next observation is compared with it.
   */
  const lastLooks = new Map<string, Gathered<never, never>>();

  function add(cluster: Cluster): void {
    remove(cluster.clusterId);
    const cycle = cycleOf(
      { ...parts, staleAfter },
      cluster,
      (seen) => void (isWatched() && lastLooks.set(cluster.clusterId, seen)),
    );
    const isWatched = (): boolean => watched.get(cluster.clusterId) === entry;
    const look = async (): Promise<void> => {
      entry.isHastened = false;
      const { assessment, taken, begunAt } = await cycle();
      entry.assessment = begunAt > distrustedAt ? assessment : { ...assessment, staleAfterMs: 0 };
      entry.taken = taken;
      cost.read(cluster.members.length);
      if (isWatched()) parts.announce(entry.assessment, begunAt);
    };
    const entry: Watched = {
      cluster,
      assessment: null,
      isHastened: false,
      taken: new Map(),
      pace: keepPace({
        pauseMs: () => {
          const { assessment } = entry;
          // While logins to its hosts are in progress, poll the cluster at the configured interval, without slowing
          // down for fleet size.
          return assessment === null || isConnecting(assessment) ? parts.pauseMs() : pauses()[urgencyOf(entry)];
        },
        inLine,
        // An error in one cluster must not crash the core. Errors from a removed cluster are expected, because its
        // connections were closed.
        failed: (error) => void (isWatched() && report(cluster.name, error)),
        turn: async () => {
          for (let looks = 1; ; looks += 1) {
            const before = entry.assessment?.findings ?? [];
            await look();
            if (looks === mostLooks || !isWatched() || !wantsAnotherLook(entry.assessment?.findings ?? [], before))
              return;
            await new Promise((resolve) => setTimeout(resolve, nextLookMs));
          }
        },
      }),
    };
    watched.set(cluster.clusterId, entry);
    if (parts.watch) entry.pace.start();
  }

  function remove(clusterId: string): void {
    watched.get(clusterId)?.pace.stop();
    watched.delete(clusterId);
    lastLooks.delete(clusterId);
  }

  return {
    add,
    remove,
    refresh: async (clusterId) => {
      if (proving !== null) await proving;
      await watched.get(clusterId)?.pace.now();
    },
    refreshSoon: (clusterId) => {
      if (proving === null) watched.get(clusterId)?.pace.soon();
      else void proving.then(() => watched.get(clusterId)?.pace.soon());
    },
    hasten: (clusterId) => {
      const entry = watched.get(clusterId);
      if (entry === undefined || entry.isHastened) return;
      entry.isHastened = true;
      entry.pace.shorten();
    },
    latest: (clusterId) => watched.get(clusterId)?.assessment ?? null,
    pauseMs: () => pauses().calm,
    evidence: (clusterId, evidenceId) => detailOf(watched.get(clusterId)?.taken.get(evidenceId)),
    observe: async (engine, cluster) => {
      const startedAt = parts.clock.nowMs();
      const last = lastLooks.get(cluster.clusterId) ?? null;
      const seen = await gather(parts, engine, cluster.members, last as never, "recovery");
      lastLooks.set(cluster.clusterId, seen as never);
      return { snapshot: engine.snapshot(seen.members), takenAt: startedAt };
    },
    distrust: (ready) => {
      distrustedAt = parts.clock.monotonicMs();
      if (ready !== undefined) {
        const own = ready.finally(() => {
          if (proving === own) proving = null;
        });
        proving = own;
      }
      lastLooks.clear();
      for (const entry of watched.values()) {
        if (entry.assessment !== null) {
          entry.assessment = { ...entry.assessment, staleAfterMs: 0 };
          parts.announce(entry.assessment, null);
        }
        if (!parts.watch) continue;
        if (ready === undefined) entry.pace.start();
        else void ready.then(() => entry.pace.start());
      }
    },
    close: () => [...watched.keys()].forEach(remove),
  };
}

function isCalm(level: Level): boolean {
  return level === "ok" || level === "watch";
}

function urgencyOf({ assessment, isHastened }: Watched): keyof ByUrgency {
  return isHastened || (assessment !== null && !isCalm(assessment.level)) ? "close" : "calm";
}

function membersOf(all: Iterable<Watched>): ByUrgency {
  const members = { close: 0, calm: 0 };
  for (const one of all) members[urgencyOf(one)] += one.cluster.members.length;
  return members;
}

function isConnecting({ nodes }: Assessment): boolean {
  return nodes.some(({ reachability }) => reachability.state === "connecting");
}

function report(what: string, error: unknown): void {
  console.error(`${what}: ${error instanceof Error ? (error.stack ?? "") : String(error)}`);
}

interface Round {
  readonly assessment: Assessment;
  readonly taken: ReadonlyMap<EvidenceId, Taken>;
  readonly begunAt: number;
}

/** Returns a function that polls and assesses a cluster once, keeping the state that the next poll is compared with. */
function cycleOf(
  parts: MonitorParts & { readonly staleAfter: (level: Level) => number },
  cluster: Cluster,
  looked: (seen: Gathered<never, never>) => void,
): () => Promise<Round> {
  const hosts = cluster.nodes.map((node) => ({ member: "host", node: node.node, settings: {} }));
  return parts.engineOf(cluster).open((engine) =>
    parts.host.open((host) => {
      let previous: {
        engine: Gathered<never, never>;
        host: Gathered<never, never>;
        assessment: Assessment;
        last: LastReadings;
      } | null = null;
      let count = 0;
      return async (): Promise<Round> => {
        const startedAt = parts.clock.monotonicMs();
        const [seen, hostsSeen] = await Promise.all([
          gather(parts, engine, cluster.members, previous?.engine ?? null),
          gather(parts, host, hosts, previous?.host ?? null),
        ]);
        looked(seen as never);
        const kept = await parts.pastFigures(cluster.clusterId, () => ({
          members: engine.members(engine.snapshot(seen.members)),
          nodes: host.members(host.snapshot(hostsSeen.members)),
        }));
        count += 1;
        const last: LastReadings = previous?.last ?? new Map();
        const taken = new Map([...seen.taken, ...hostsSeen.taken]);
        const assessment = assess({
          cluster,
          engine,
          members: seen.members,
          host,
          hosts: hostsSeen.members,
          inMaintenance: parts.inMaintenance(),
          past: { ...kept, last },
          transports: new Map(cluster.nodes.map(({ node }) => [node, parts.access.node(node).transport()])),
          evidence: [...taken.values()].map((one) => one.reading.evidence),
          previous: previous?.assessment ?? null,
          looksTwice: true,
          cycle: count,
          takenAt: parts.clock.nowMs(),
          tookMs: parts.clock.monotonicMs() - startedAt,
          staleAfter: parts.staleAfter,
        });
        previous = {
          engine: seen as never,
          host: hostsSeen as never,
          assessment,
          last: withReadings(last, assessment),
        };
        return { assessment, taken, begunAt: startedAt };
      };
    }),
  );
}

function detailOf(taken: Taken | undefined): EvidenceDetail | null {
  if (taken === undefined) return null;
  const { reading, raw } = taken;
  return { ...reading.evidence, raw, problem: reading.kind === "value" ? null : reading.reason };
}
