import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import { createConditionEvaluator, type Step } from "../../../../main/engines/api/recovery";
import { defineEngine, type AnyEngine } from "../../../../main/engines/api/engine";
import type { SettingFields } from "../../../../main/engines/api/member";
import type { Probes } from "../../../../main/remote/probe/probe";
import { RecoveryError } from "../../../../main/recovery/runner/recovery-error";
import {
  buildRaceCluster,
  createRacingInstance,
  createMemoryJournal,
  createSeededRandom,
  SimulatedTime,
  type RaceEnvironment,
  type SimulatedHost,
} from "./race-simulation";
import { emptyEngineDefaults } from "../../../support/empty-engine";
import { chooseLength } from "../../../../tools/setup/property-runs";

const rounds = chooseLength({
  short: { rough: 250, "taken-over": 250, "target-only": 100 },
  long: { rough: 10_000, "taken-over": 10_000, "target-only": 2_000 },
});
const hosts = ["h1", "h2", "h3"];
const cluster = buildRaceCluster(hosts);
/** How long a host must be unreachable to count as lost. */
const hostLostMs = 15_000;
const linkLost = createMessage("fake/link-lost");

type Server = "primary" | "standby" | "stopped";
/** A host that has been unreachable for a while is absent. A host that did not respond in this poll is null. */
type ObservedServers = Readonly<Record<string, Server | null | undefined>>;

const is = (host: string, state: Server) => createMessage("fake/is", { host, state });
const noPrimary = createMessage("fake/no-primary");
const noOther = createMessage("fake/no-other");
const noOtherInReach = createMessage("fake/no-other-in-reach");
const command = (what: string, node: string) => ({ kind: "run", command: { argv: [what, node] } }) as const;

function promote(target: string, more: Partial<Step>): Step {
  return {
    title: createMessage("fake/turn-on"),
    node: target,
    effect: command("promote", target),
    changes: true,
    deadlineMs: 5_000,
    preconditions: [is("h1", "stopped"), is(target, "standby"), noPrimary, noOther],
    postconditions: [is(target, "primary")],
    undo: { kind: "none", reason: createMessage("fake/undo-none") },
    ...more,
  };
}

/** Modelled on PostgreSQL's switchover: stops the old primary and promotes a standby that has received everything. */
const switchover: Step = {
  title: createMessage("fake/turn-on"),
  node: "h1",
  effect: command("stop", "h1"),
  changes: true,
  rollsBackOnFailure: true,
  deadlineMs: 5_000,
  preconditions: [is("h1", "primary")],
  postconditions: [is("h1", "stopped")],
  undo: {
    kind: "by",
    title: createMessage("fake/turn-off"),
    node: "h1",
    effect: command("start", "h1"),
    deadlineMs: 5_000,
    awaited: [is("h1", "stopped")],
    endedBy: [createMessage("fake/another")],
    preconditions: [is("h1", "stopped"), noOtherInReach],
    postconditions: [is("h1", "primary")],
  },
};

function recovery(action: string, stepsTo: (target: string) => readonly Step[]) {
  return {
    action,
    baseEffect: "change",
    answers: [],
    verifyWithinMs: 5_000,
    blockers: () => [],
    targets: () => ["h2", "h3"].map((target) => ({ target, blockers: [] })),
    plan: (_now: ObservedServers, target: string) => ({
      steps: stepsTo(target),
      warnings: [],
      assumptions: [...(stepsTo(target)[0]?.preconditions ?? [])],
      goal: [is(target, "primary")],
    }),
  } as const;
}

const engine: AnyEngine = defineEngine<SettingFields, Probes, ObservedServers>({
  ...emptyEngineDefaults,
  recovery: {
    ...emptyEngineDefaults.recovery,
    actions: [
      recovery("fake/switchover", (target) => [switchover, promote(target, { rollsBackOnFailure: true })]),
      recovery("fake/failover", (target) => [promote(target, { preconditions: [is("h1", "stopped"), noOther] })]),
    ],
    evaluateCondition: createConditionEvaluator<ObservedServers>({
      "fake/is": (now, { host, state }) => (now[String(host)] === state ? null : createMessage("fake/other")),
      // As in PostgreSQL, a promotion must read all servers, but a rollback needs only those whose hosts are not lost.
      "fake/no-other": (now) =>
        hosts.every((host) => now[host] === "standby" || now[host] === "stopped") ? null : createMessage("fake/other"),
      "fake/no-other-in-reach": (now) =>
        hosts.some((host) => now[host] === "primary" || now[host] === null) ? createMessage("fake/other") : null,
      "fake/another": (now) =>
        now["h2"] === "primary" || now["h3"] === "primary" ? null : createMessage("fake/other"),
      "fake/no-primary": (now) => (Object.values(now).includes("primary") ? createMessage("fake/other") : null),
    }),
  },
});

interface Host extends SimulatedHost {
  server: Server;
}

interface Round {
  readonly mostPrimaries: number;
  readonly primaries: number;
  readonly end: string;
  readonly isPromotionSent: boolean;
  readonly pauses: number;
}

/**
 * Selects whether faults can hit everything or only the target, its host and the Evenkeel process. In `taken-over`,
 * faults can hit everything, an external tool ignores the lease and promotes a standby as soon as the primary stops,
 * and every third host response is missing.
 */
type FaultProfile = keyof typeof rounds;

/**
 * Runs one race. One Evenkeel instance switches the primary to h2, while another sees no primary and promotes h3.
 * Either instance may permanently lose a host, and the first may crash and restart. Each command may be delayed, lost
 * or never sent.
 */
async function race(seed: number, luck: FaultProfile, isLeased = true): Promise<Round> {
  const random = createSeededRandom(seed);
  const timeline = new SimulatedTime();
  const isRough = luck !== "target-only";
  const isTakenOver = luck === "taken-over";
  const state = new Map(
    hosts.map((host): [string, Host] => [host, { lease: null, server: host === "h1" ? "primary" : "standby" }]),
  );
  const hostOf = (node: string): Host => {
    const host = state.get(node);
    if (host === undefined) throw new Error(`no host ${node}`);
    return host;
  };
  const primaries = (): number => [...state.values()].filter(({ server }) => server === "primary").length;
  const lost = ["a", "b"].map((desktop) => ({
    desktop,
    node: isRough ? hosts[Math.floor(random() * 3)] : "h2",
    at: random() < 0.5 ? random() * 20_000 : Infinity,
  }));
  const reaches = (desktop: string, node: string): boolean =>
    !lost.some((one) => one.desktop === desktop && one.node === node && one.at <= timeline.now);
  const isLost = (desktop: string, node: string): boolean =>
    lost.some((one) => one.desktop === desktop && one.node === node && one.at + hostLostMs <= timeline.now);
  const diesAt = random() < 0.3 ? random() * 30_000 : Infinity;
  /**
   * No rule can protect against promoting a server that this instance can never reach, so such servers are excluded.
   */
  const promoteAnother = (): void => {
    const seen = ["h2", "h3"].filter(
      (node) => !lost.some((one) => one.desktop === "a" && one.node === node && one.at < Infinity),
    );
    const chosen = seen[Math.floor(random() * seen.length)];
    if (chosen !== undefined) hostOf(chosen).server = "primary";
  };
  let mostPrimaries = 1;
  let pauses = 0;
  let ids = 0;
  let isPromotionSent = false;
  const shared: RaceEnvironment = {
    timeline,
    random,
    cluster,
    engine,
    isLeased,
    hostOf,
    reaches,
    sleepiness: isRough ? 0.03 : 0,
    memories: new Map(),
    look: async (desktop, hop) => {
      const seen: Record<string, Server | null> = {};
      for (const host of hosts) {
        await hop();
        const isMissed = !reaches(desktop, host) || (isTakenOver && random() < 0.33);
        if (!isLost(desktop, host)) seen[host] = isMissed ? null : hostOf(host).server;
      }
      return seen;
    },
    carryOut: async (id, node, effect, hop) => {
      const host = hostOf(node);
      const what = effect.kind === "run" ? effect.command.argv[0] : "";
      const mayFail = isRough || what === "promote";
      if (!reaches(id.slice(0, 1), node) || (mayFail && random() < 0.2)) return { kind: "not-sent", reason: linkLost };
      if (what === "promote" && id.startsWith("a")) isPromotionSent = true;
      const isDone = !mayFail || random() < 0.9;
      // The command keeps running on the node without Evenkeel, and it holds the host's lease.
      host.isWorking = true;
      shared.memories.set(id, { kind: "unknown", reason: linkLost });
      const answer = { kind: "answered", output: "", problem: isDone ? null : createMessage("fake/exit-1") } as const;
      const work = timeline.wait(random() * 10_000).then(() => {
        host.isWorking = false;
        if (isDone) host.server = what === "stop" ? "stopped" : "primary";
        if (isDone && what === "stop" && isTakenOver) promoteAnother();
        mostPrimaries = Math.max(mostPrimaries, primaries());
        shared.memories.set(id, answer);
      });
      if (mayFail && random() < 0.05) return { kind: "unknown", reason: linkLost };
      await work;
      await hop();
      return answer;
    },
    nextId: () => (ids += 1),
    paused: () => (pauses += 1),
  };

  const over = new Set<string>();
  const journal = createMemoryJournal();
  const recover = async (name: string, action: string, target: string): Promise<void> => {
    const isFirst = name === "a";
    const ended = ({ endedAt }: RunRecord): void => void (endedAt !== null && over.add(name));
    const runner = createRacingInstance(
      shared,
      name,
      ended,
      isFirst ? journal : createMemoryJournal(),
      isFirst ? diesAt : Infinity,
    );
    for (let tries = 0; tries < 20 && !over.has(name); tries += 1)
      try {
        const answer = await runner.plan(cluster, action, target);
        if (answer.state === "refused") throw new RecoveryError("refused", answer.objections[0] ?? linkLost);
        await runner.approve(answer.plan.planId, answer.plan.fingerprint, "", "race");
        return;
      } catch (error) {
        if (!(error instanceof RecoveryError)) throw error;
        await timeline.wait(random() * 5_000);
      }
    over.add(name);
  };
  void recover("a", "fake/switchover", "h2");
  void timeline.wait(random() * 20_000).then(() => recover("b", "fake/failover", "h3"));
  if (diesAt < Infinity)
    void timeline.wait(diesAt + random() * (isRough ? 90_000 : 20_000)).then(async () => {
      await createRacingInstance(shared, "a", () => undefined, journal).rollBackInterruptedRuns();
      over.add("a").add("a again");
    });
  await timeline.runUntil(() => over.size === (diesAt < Infinity ? 3 : 2));
  // Lets commands that are still in flight arrive.
  const settledAt = timeline.now + 20_000;
  void timeline.wait(20_000);
  await timeline.runUntil(() => timeline.now >= settledAt);
  const end = journal.runs().at(-1)?.state ?? "none";
  return { mostPrimaries, primaries: primaries(), end, isPromotionSent, pauses };
}

/** Counts the switchovers by outcome. */
async function count(
  luck: FaultProfile,
  evaluate: (seed: number, round: Round) => void,
): Promise<Readonly<Record<string, number>>> {
  const ends: Record<string, number> = {};
  for (let seed = 1; seed <= rounds[luck]; seed += 1) {
    const round = await race(seed, luck);
    evaluate(seed, round);
    const end = `${round.end}, promotion ${round.isPromotionSent ? "" : "not "}sent, ${round.primaries} primary`;
    ends[end] = (ends[end] ?? 0) + 1;
  }
  console.log(`switchovers concurrent with a failover, ${rounds[luck]} rounds, ${luck}`, ends);
  return ends;
}

// Each long run needs about a minute of CPU time, and the machine may be busy.
describe("an interrupted switchover that races with another Evenkeel instance's failover", { timeout: 900_000 }, () => {
  it(`never creates a second primary in ${rounds.rough} rounds with sleeps, crashes and lost hosts`, async () => {
    const ends = await count("rough", (seed, { mostPrimaries }) => expect([seed, mostPrimaries]).toEqual([seed, 1]));
    expect(ends["undone, promotion not sent, 1 primary"]).toBeGreaterThan(rounds.rough / 50);
  });

  it(`never creates a second primary in ${rounds["taken-over"]} rounds with an external promotion and missing responses`, async () => {
    const ends = await count("taken-over", (seed, { mostPrimaries }) =>
      expect([seed, mostPrimaries]).toEqual([seed, 1]),
    );
    expect(ends["failed, promotion not sent, 1 primary"]).toBeGreaterThan(rounds["taken-over"] / 50);
  });

  it(`leaves a primary in all ${rounds["target-only"]} rounds in which the target, its host or Evenkeel fails before the promotion is sent`, async () => {
    await count("target-only", (seed, { mostPrimaries, primaries, isPromotionSent }) =>
      expect([seed, mostPrimaries, isPromotionSent || primaries === 1]).toEqual([seed, 1, true]),
    );
  });

  it("creates two primaries in the same rounds if the lease is disabled", async () => {
    let two = 0;
    for (let seed = 1; seed <= 200; seed += 1) if ((await race(seed, "rough", false)).mostPrimaries > 1) two += 1;
    expect(two).toBeGreaterThan(5);
  });
});
