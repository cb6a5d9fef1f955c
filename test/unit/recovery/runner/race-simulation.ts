import { setImmediate as turn } from "node:timers/promises";
import type { Cluster } from "../../../../contract/model/inventory";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { Clock } from "../../../../main/base/clock";
import type { AnyEngine } from "../../../../main/engines/api/engine";
import type { RecoveryStepCommand } from "../../../../main/engines/api/recovery";
import type { Journal } from "../../../../main/recovery/runner/journal/journal";
import { createLeaseManager, leaseTtlMs, type LeaseResponse } from "../../../../main/recovery/runner/lease/lease";
import type { LeaseHolder, LeaseManager, StepOutcome } from "../../../../main/recovery/runner/ports";
import { createRecoveryRunner, type RecoveryRunner } from "../../../../main/recovery/runner/runner";
import { fakeLeases } from "../../../support/fake-leases";

/** A seeded generator (mulberry32), so that the rounds are reproducible. */
export function createSeededRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/**
 * Simulated time that advances only when all participants are waiting. A sleeping instance receives its results after
 * it wakes.
 */
export class SimulatedTime {
  now = 0;
  readonly #waiting: { readonly at: number; readonly wake: () => void }[] = [];

  wait(ms: number): Promise<void> {
    return new Promise((wake) => this.#waiting.push({ at: this.now + ms, wake }));
  }

  async runUntil(isOver: () => boolean): Promise<void> {
    await turn();
    while (!isOver()) {
      const next = this.#waiting.reduce((one, other) => (other.at < one.at ? other : one), {
        at: Infinity,
        wake: () => undefined,
      });
      if (next.at === Infinity) throw new Error("everybody waits for ever");
      this.#waiting.splice(this.#waiting.indexOf(next), 1);
      this.now = next.at;
      next.wake();
      await turn();
    }
  }
}

/** Models a host's lease handling. `test/ssh/lease.test.ts` tests the same behaviour in the real script. */
export interface SimulatedHost {
  lease: { id: string; since: number; until: number; holder: LeaseHolder } | null;
  /** Whether a command of the lease's run is executing, which keeps the lease alive. */
  isWorking?: boolean;
}

export function isLeaseHeld({ lease, isWorking = false }: SimulatedHost, id: string, now: number): boolean {
  return lease !== null && lease.id === id && (isWorking || lease.until > now);
}

function answerOf(
  host: SimulatedHost,
  act: "take" | "keep" | "end",
  id: string,
  holder: LeaseHolder,
  now: number,
): LeaseResponse {
  const { lease } = host;
  if (lease !== null && lease.id !== id && isLeaseHeld(host, lease.id, now))
    return { kind: "other", id: lease.id, ageMs: now - lease.since, holder: lease.holder, stuck: null };
  const isMine = isLeaseHeld(host, id, now);
  if (!isMine && act !== "take") return { kind: "ended" };
  const since = isMine && lease !== null ? lease.since : now;
  host.lease = { id, since, until: act === "end" ? 0 : now + leaseTtlMs, holder };
  return { kind: "held" };
}

export function createMemoryJournal(): Journal {
  const runs = new Map<string, RunRecord>();
  return {
    write: (run) => void runs.set(run.runId, run),
    runs: () => [...runs.values()],
    head: () => "",
    problem: () => null,
    close: () => undefined,
  };
}

/** The state that two racing Evenkeel instances share, and the faults that affect them. */
export interface RaceEnvironment {
  readonly timeline: SimulatedTime;
  readonly random: () => number;
  readonly cluster: Cluster;
  readonly engine: AnyEngine;
  readonly isLeased: boolean;
  readonly hostOf: (node: string) => SimulatedHost;
  /** Polls the cluster for one instance, one host at a time while time advances. */
  readonly look: (desktop: string, hop: (ms?: number) => Promise<void>) => unknown;
  readonly reaches: (desktop: string, node: string) => boolean;
  /** Executes a command that has reached a node on which the run still holds the lease. */
  readonly carryOut: (
    id: string,
    node: string,
    effect: RecoveryStepCommand,
    hop: (ms?: number) => Promise<void>,
  ) => Promise<StepOutcome>;
  /** The nodes' records of the commands that they received. */
  readonly memories: Map<string, StepOutcome>;
  readonly nextId: () => number;
  readonly paused: () => void;
  /** The probability that an instance is suspended at each await. */
  readonly sleepiness: number;
}

/**
 * Creates one Evenkeel instance in a race. Anything it awaits may be delayed or lost, or may find it suspended for up
 * to three lease lifetimes. The instance never detects a suspension.
 */
export function createRacingInstance(
  race: RaceEnvironment,
  name: string,
  announce: (run: RunRecord) => void,
  journal: Journal = createMemoryJournal(),
  diesAt = Infinity,
): RecoveryRunner {
  const { timeline, random, hostOf, reaches } = race;
  let asleepUntil = 0;
  const clock: Clock = { nowMs: () => 1_790_000_000_000 + timeline.now, monotonicMs: () => timeline.now };
  /** Simulates one await. The instance handles the result only once it is awake. */
  const hop = async (ms = 0): Promise<void> => {
    if (random() < race.sleepiness) {
      race.paused();
      asleepUntil = Math.max(asleepUntil, timeline.now + random() * 3 * leaseTtlMs);
    }
    await timeline.wait(ms + random() * 50);
    while (timeline.now < asleepUntil) await timeline.wait(asleepUntil - timeline.now);
    // A process that has died never receives the result.
    if (timeline.now >= diesAt) await new Promise(() => undefined);
  };
  const unreachable = { kind: "unseen", reason: createMessage("fake/link-lost") } as const;
  const leases: LeaseManager = createLeaseManager({
    clock,
    ask: async (node, act, id, holder) => {
      await hop();
      if (!reaches(name, node) || random() < 0.02) return unreachable;
      const answer = answerOf(hostOf(node), act, id, holder, timeline.now);
      await hop();
      return random() < 0.02 ? unreachable : answer;
    },
    getUnreachableSince: (node) => (reaches(name, node) ? null : 0),
    newId: () => `${String(Math.floor(random() * 1e9))}-${race.nextId()}`,
    pause: hop,
    every: (ms, work) => {
      const beating = new Set([work]);
      void (async () => {
        while (beating.size > 0) {
          await hop(ms);
          for (const beat of beating) beat();
        }
      })();
      return () => beating.clear();
    },
  });
  return createRecoveryRunner({
    journal,
    observer: {
      observe: async () => {
        await hop();
        const takenAt = clock.nowMs();
        return { snapshot: (await race.look(name, hop)) as never, takenAt };
      },
    },
    performer: {
      show: (_node, effect) => JSON.stringify(effect),
      account: () => "root",
      verify: () => Promise.resolve([]),
      readStartFailure: () => Promise.resolve(null),
      whyNoRecord: () => Promise.resolve(null),
      recall: async (id, { node }, withinMs) => {
        const until = timeline.now + withinMs;
        do await hop(500);
        while (race.memories.get(id)?.kind === "unknown" && timeline.now < until);
        if (!reaches(name, node)) return { kind: "unknown", reason: createMessage("fake/link-lost") };
        // A command that the node never received is withdrawn.
        const reported = race.memories.get(id) ?? { kind: "not-sent", reason: createMessage("fake/not-sent") };
        race.memories.set(id, reported);
        return reported;
      },
      perform: async (id, { node }, effect, leaseId) => {
        // A command may be in transit for any length of time, so only the node's own lease check can reject it.
        await hop();
        if (race.isLeased && !isLeaseHeld(hostOf(node), leaseId, timeline.now))
          return { kind: "not-sent", reason: createMessage("fake/not-sent") };
        if (race.memories.has(id)) return { kind: "not-sent", reason: createMessage("fake/not-sent") };
        return race.carryOut(id, node, effect, hop);
      },
    },
    newId: () => `${name}${race.nextId()}`,
    clock,
    // The instance never detects a suspension, so the lease alone must guarantee safety.
    trust: { explainStaleness: () => null, count: () => 0, wasSuspendedSince: () => false },
    pause: hop,
    operator: name,
    desktop: `laptop-${name}`,
    leases: race.isLeased ? leases : fakeLeases,
    explainReadOnly: () => null,
    getEngineForCluster: () => race.engine,
    getCluster: () => race.cluster,
    reachedAs: () => Promise.resolve({ way: "w", isOpen: true }),
    announce,
    pollEveryMs: 500,
    barred: null,
    isAlone: true,
  });
}

/** Builds a cluster of hosts without members. The fake engine reads their state from the race. */
export function buildRaceCluster(hosts: readonly string[]): Cluster {
  return {
    clusterId: "fake",
    name: "fake",
    engine: "fake",
    nodes: hosts.map((node) => ({ node, login: { host: node } })),
    members: [],
    addedAt: 0,
  };
}
