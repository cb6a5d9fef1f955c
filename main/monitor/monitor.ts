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

/** Keeps one assessment of each watched cluster fresh, and takes observations for the recovery runner. */
export interface Monitor extends Observer {
  /** Begins cycles for a cluster; with `watch` false it is read only when asked. */
  add(cluster: Cluster): void;
  remove(clusterId: string): void;
  /** Reads the cluster now; resolves when an assessment begun after the call is there. */
  refresh(clusterId: string): Promise<void>;
  /** As `refresh`, where nobody waits for it: what it gives is announced, and what goes wrong ends nothing. */
  refreshSoon(clusterId: string): void;
  /** Its next reading comes as soon as that of a cluster that is not well; in a large fleet the others wait for minutes. */
  hasten(clusterId: string): void;
  latest(clusterId: string): Assessment | null;
  evidence(clusterId: string, evidenceId: EvidenceId): EvidenceDetail | null;
  /** Between two readings of a cluster that is well. */
  pauseMs(): number;
  /**
   * Makes every assessment stale at once: the desktop was away, and nothing it knows is of now. Each is read again once `ready`, such as links
   * that have to prove themselves first.
   */
  distrust(ready?: Promise<void>): void;
  close(): void;
}

export interface MonitorParts {
  readonly clock: Clock;
  readonly access: Access;
  readonly take: TakeReadings;
  readonly engineOf: (cluster: Cluster) => AnyEngine;
  /** The engine that reads the hosts themselves, for every cluster. */
  readonly host: AnyEngine;
  /** What is kept of these figures of a cluster. Never rejects. */
  readonly pastFigures: (clusterId: string, shown: () => ShownFigures) => Promise<PastFigures>;
  /** Hosts that somebody works on now. */
  readonly inMaintenance: () => InMaintenance;
  readonly pauseMs: () => number;
  /** Processor time that the core has used. */
  readonly usedMs: () => number;
  readonly watch: boolean;
  /** Until then only what is asked for is read. */
  readonly beginsAfter?: Promise<void> | undefined;
  /** `begunAt`: when its readings began, by the monotonic clock; null when nothing new was read. */
  readonly announce: (assessment: Assessment, begunAt: number | null) => void;
}

interface Watched {
  readonly cluster: Cluster;
  readonly pace: Pace;
  assessment: Assessment | null;
  isHastened: boolean;
  taken: ReadonlyMap<EvidenceId, Taken>;
}

/** Until the preferences could be read for the first time. */
const firstPauseMs = 5_000;
/** What one look leaves in doubt is looked at again this soon: what turned critical, and who did not answer. */
const nextLookMs = 1_000;
/** A silence, then what it proved to be, then that confirmed. */
const mostLooks = 3;

/** Clusters that are begun to be read at once: at the start all are due. One that takes longer waits for its hosts. */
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
  /** Two readings may be missed, but not where they are minutes apart. */
  const staleAfter = (level: Level): number => {
    const pauseMs = pauseAfter(level);
    return pauseMs + Math.min(2 * pauseMs, Math.max(60_000, pauseMs / 2)) + 10_000;
  };
  /** Links that have to show that they are alive: until then a host that sleeps no more would look out of reach. */
  let proving: Promise<void> | null = null;
  /** By the monotonic clock: what was begun before is not of now, however late it comes. */
  let distrustedAt = -Infinity;
  /** Of each cluster the last look, a cycle's or a recovery's: one silence proves nothing, so the next look is held against it. */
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
          // Whose hosts are still logging in is read as soon as they may be there.
          return assessment === null || isConnecting(assessment) ? parts.pauseMs() : pauses()[urgencyOf(entry)];
        },
        inLine,
        // One cluster that cannot be judged must not take the core, and with it all others, down. What was forgotten lost its hosts under it.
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

/** A function that reads and judges a cluster once, and remembers what the next reading is compared with. */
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
