import { setImmediate as turn } from "node:timers/promises";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { createMessage } from "../../../contract/i18n/message";
import type { Clock } from "../../../main/clock";
import type { AnyEngine, StepEffect } from "../../../main/engine/engine";
import type { Journal } from "../../../main/recovery/journal/journal";
import { createLeases, leaseTtlMs, type LeaseResponse } from "../../../main/recovery/lease/lease";
import type { LeaseHolder, LeaseManager, StepOutcome } from "../../../main/recovery/ports";
import { createRunner, type Runner } from "../../../main/recovery/runner";
import { fakeLeases } from "../../support/fake-leases";

/** mulberry32: the same rounds every time. */
export function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** Time that passes only when everybody waits. What a desktop waits for reaches it once it is awake. */
export class Timeline {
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

/** A host as the constant script makes it: what `test/integration/ssh/lease.test.ts` shows of the real one. */
export interface RacingHost {
  lease: { id: string; since: number; until: number; holder: LeaseHolder } | null;
  /** A command of the lease's run is at work, and keeps it. */
  isWorking?: boolean;
}

export function isHeld({ lease, isWorking = false }: RacingHost, id: string, now: number): boolean {
  return lease !== null && lease.id === id && (isWorking || lease.until > now);
}

function answerOf(
  host: RacingHost,
  act: "take" | "keep" | "end",
  id: string,
  holder: LeaseHolder,
  now: number,
): LeaseResponse {
  const { lease } = host;
  if (lease !== null && lease.id !== id && isHeld(host, lease.id, now))
    return { kind: "other", id: lease.id, ageMs: now - lease.since, holder: lease.holder, stuck: null };
  const isMine = isHeld(host, id, now);
  if (!isMine && act !== "take") return { kind: "ended" };
  const since = isMine && lease !== null ? lease.since : now;
  host.lease = { id, since, until: act === "end" ? 0 : now + leaseTtlMs, holder };
  return { kind: "held" };
}

export function journalInMemory(): Journal {
  const runs = new Map<string, RunRecord>();
  return {
    write: (run) => void runs.set(run.runId, run),
    runs: () => [...runs.values()],
    head: () => "",
    problem: () => null,
    close: () => undefined,
  };
}

/** What two desktops have in common, and what befalls them. */
export interface Race {
  readonly timeline: Timeline;
  readonly random: () => number;
  readonly cluster: Cluster;
  readonly engine: AnyEngine;
  readonly isLeased: boolean;
  readonly hostOf: (node: string) => RacingHost;
  /** What a look of a desktop shows; host after host, as time goes on. */
  readonly look: (desktop: string, hop: (ms?: number) => Promise<void>) => unknown;
  readonly reaches: (desktop: string, node: string) => boolean;
  /** A command is at its node, which still has the run's lease. */
  readonly carryOut: (
    id: string,
    node: string,
    effect: StepEffect,
    hop: (ms?: number) => Promise<void>,
  ) => Promise<StepOutcome>;
  /** What the nodes remember of the commands they got. */
  readonly memories: Map<string, StepOutcome>;
  readonly nextId: () => number;
  readonly paused: () => void;
  /** How likely a desktop falls asleep where it waits for something. */
  readonly sleepiness: number;
}

/**
 * One desktop of a race. Whatever it awaits may take a moment, be lost on its way, or find it asleep for up to three times the life of a lease;
 * it never notices that it slept.
 */
export function desktopIn(
  race: Race,
  name: string,
  announce: (run: RunRecord) => void,
  journal: Journal = journalInMemory(),
  diesAt = Infinity,
): Runner {
  const { timeline, random, hostOf, reaches } = race;
  let asleepUntil = 0;
  const clock: Clock = { nowMs: () => 1_790_000_000_000 + timeline.now, monotonicMs: () => timeline.now };
  /** One await of the desktop: what comes back is dealt with when it is awake. */
  const hop = async (ms = 0): Promise<void> => {
    if (random() < race.sleepiness) {
      race.paused();
      asleepUntil = Math.max(asleepUntil, timeline.now + random() * 3 * leaseTtlMs);
    }
    await timeline.wait(ms + random() * 50);
    while (timeline.now < asleepUntil) await timeline.wait(asleepUntil - timeline.now);
    // Nothing comes back to a process that has ended.
    if (timeline.now >= diesAt) await new Promise(() => undefined);
  };
  const unseen = { kind: "unseen", reason: createMessage("fake/link-lost") } as const;
  const leases: LeaseManager = createLeases({
    clock,
    ask: async (node, act, id, holder) => {
      await hop();
      if (!reaches(name, node) || random() < 0.02) return unseen;
      const answer = answerOf(hostOf(node), act, id, holder, timeline.now);
      await hop();
      return random() < 0.02 ? unseen : answer;
    },
    awaySince: (node) => (reaches(name, node) ? null : 0),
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
  return createRunner({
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
        // One that it never heard of is withdrawn.
        const told = race.memories.get(id) ?? { kind: "not-sent", reason: createMessage("fake/not-sent") };
        race.memories.set(id, told);
        return told;
      },
      perform: async (id, { node }, effect, leaseId) => {
        // On its way to the node for as long as it likes: only what the node itself knows can refuse it.
        await hop();
        if (race.isLeased && !isHeld(hostOf(node), leaseId, timeline.now))
          return { kind: "not-sent", reason: createMessage("fake/not-sent") };
        if (race.memories.has(id)) return { kind: "not-sent", reason: createMessage("fake/not-sent") };
        return race.carryOut(id, node, effect, hop);
      },
    },
    newId: () => `${name}${race.nextId()}`,
    clock,
    // It never notices that it slept: the lease alone has to hold.
    trust: { doubt: () => null, count: () => 0, wasAwaySince: () => false },
    pause: hop,
    operator: name,
    desktop: `laptop-${name}`,
    leases: race.isLeased ? leases : fakeLeases,
    isReadOnly: () => false,
    engineOf: () => race.engine,
    serversOn: () => [],
    clusterOf: () => race.cluster,
    reachedAs: () => Promise.resolve({ way: "w", isOpen: true }),
    announce,
    lookEveryMs: 500,
    barred: null,
    isAlone: true,
  });
}

/** Three hosts without members: a fake engine looks at what the race has of them. */
export function clusterOf(hosts: readonly string[]): Cluster {
  return {
    clusterId: "fake",
    name: "fake",
    engine: "fake",
    nodes: hosts.map((node) => ({ node, login: { host: node } })),
    members: [],
    addedAt: 0,
  };
}
