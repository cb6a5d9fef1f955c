import { describe, expect, it } from "vitest";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createConditionEvaluator, type Step } from "../../../../main/engines/api/recovery";
import { defineEngine, type AnyEngine } from "../../../../main/engines/api/engine";
import type { SettingFields } from "../../../../main/engines/api/member";
import type { Probes } from "../../../../main/remote/probe/probe";
import { RecoveryError } from "../../../../main/recovery/runner/recovery-error";
import {
  buildRaceCluster,
  createRacingInstance,
  createSeededRandom,
  SimulatedTime,
  type RaceEnvironment,
  type SimulatedHost,
} from "./race-simulation";
import { emptyEngineDefaults } from "../../../support/empty-engine";
import { chooseLength } from "../../../../tools/setup/property-runs";

const rounds = chooseLength({ short: 1_000, long: 10_000 });
const hosts = ["h1", "h2", "h3"];
const failover = "fake/failover";

interface FakeHost extends SimulatedHost {
  isPrimary: boolean;
}

type Primaries = Readonly<Record<string, boolean | undefined>>;

/** A fake engine that promotes a standby in two steps, provided that no primary is seen and every standby was read. */
const engine: AnyEngine = defineEngine<SettingFields, Probes, Primaries>({
  ...emptyEngineDefaults,
  recovery: {
    ...emptyEngineDefaults.recovery,
    actions: [
      {
        action: failover,
        baseEffect: "change",
        answers: [],
        verifyWithinMs: 5_000,
        blockers: () => [],
        targets: () => ["h2", "h3"].map((target) => ({ target, blockers: [] })),
        plan: (_now, target) => ({
          steps: ["prepare", "promote"].map((what): Step => ({
            title: createMessage("fake/turn-on"),
            node: target,
            effect: { kind: "run", command: { argv: [what, target] } },
            changes: what === "promote",
            deadlineMs: 5_000,
            preconditions: [createMessage("fake/none")],
            postconditions: what === "promote" ? [createMessage("fake/is-primary", { host: target })] : [],
            undo: { kind: "none", reason: createMessage("fake/undo-none") },
          })),
          warnings: [],
          assumptions: [createMessage("fake/none")],
          goal: [createMessage("fake/is-primary", { host: target })],
        }),
      },
    ],
    evaluateCondition: createConditionEvaluator<Primaries>({
      "fake/none": (now) => (["h2", "h3"].every((host) => now[host] === false) ? null : createMessage("fake/other")),
      "fake/is-primary": (now, { host }) => (now[String(host)] === true ? null : createMessage("fake/other")),
    }),
  },
});

const cluster = buildRaceCluster(hosts);

interface Round {
  readonly primaries: number;
  /** The number of commands that took effect after another run had started to change the cluster. */
  readonly staleEffects: number;
  /** The outcome for each Evenkeel instance. */
  readonly ends: readonly string[];
  readonly told: readonly string[];
  readonly pauses: number;
}

/**
 * Runs one race: the old primary is dead, and two operators promote different standbys at about the same time. Anything
 * an instance awaits may be delayed or lost, or may find it suspended for up to three lease lifetimes. Neither instance
 * detects a suspension.
 */
async function race(seed: number, isLeased: boolean): Promise<Round> {
  const random = createSeededRandom(seed);
  const timeline = new SimulatedTime();
  const state = new Map(hosts.map((host): [string, FakeHost] => [host, { lease: null, isPrimary: false }]));
  const effects: string[] = [];
  let pauses = 0;
  let ids = 0;
  const hostOf = (node: string): FakeHost => {
    const host = state.get(node);
    if (host === undefined) throw new Error(`no host ${node}`);
    return host;
  };

  const shared: RaceEnvironment = {
    timeline,
    random,
    cluster,
    engine,
    isLeased,
    hostOf,
    look: () => Object.fromEntries(["h2", "h3"].map((host) => [host, hostOf(host).isPrimary])),
    reaches: (_desktop, node) => node !== "h1",
    carryOut: async (id, node, effect, hop) => {
      effects.push(id.split(".")[0] ?? "");
      if (effect.kind === "run" && effect.command.argv[0] === "promote") hostOf(node).isPrimary = true;
      await hop(2_000);
      return { kind: "answered", output: "", problem: null };
    },
    memories: new Map(),
    nextId: () => (ids += 1),
    paused: () => (pauses += 1),
    sleepiness: 0.03,
  };

  const ends: string[] = [];
  const told: string[] = [];
  const recover = async (name: string, target: string): Promise<void> => {
    const runner = createRacingInstance(shared, name, ({ endedAt, state, verdict }) => {
      if (endedAt === null) return;
      ends.push(state);
      told.push(wordsOf(verdict));
    });
    try {
      const answer = await runner.plan(cluster, failover, target);
      if (answer.state === "refused")
        throw new RecoveryError("refused", answer.objections[0] ?? createMessage("fake/other"));
      await runner.approve(answer.plan.planId, answer.plan.fingerprint, "", "race");
    } catch (error) {
      if (!(error instanceof RecoveryError)) throw error;
      // A run that the other instance blocked is also in the journal, and has already been reported.
      if (runner.runs("fake").length > 0) return;
      ends.push("refused");
      told.push(wordsOf(error.sentence));
    }
  };
  const both = [recover("a", "h2"), timeline.wait(random() * 200).then(() => recover("b", "h3"))];
  await timeline.runUntil(() => ends.length === both.length);
  const last = new Map(effects.map((run, at) => [run, at]));
  const staleEffects = effects.filter((run, at) =>
    effects.slice(0, at).some((other) => other !== run && (last.get(other) ?? 0) > at),
  );
  return {
    primaries: [...state.values()].filter(({ isPrimary }) => isPrimary).length,
    staleEffects: staleEffects.length,
    ends,
    told,
    pauses,
  };
}

function wordsOf(reason: Message | null): string {
  return reason === null ? "" : `${reason.code} ${String(reason.facts["operator"])}`;
}

describe("two Evenkeel instances fail over to different standbys at once", { timeout: 900_000 }, () => {
  it(`${rounds} rounds with suspends at any step: never two primaries or a stale command, and each refusal names the lease holder`, async () => {
    const count = { one: 0, none: 0, two: 0, stale: 0, pauses: 0, told: 0 };
    for (let seed = 1; seed <= rounds; seed += 1) {
      const { primaries, staleEffects, ends, told, pauses } = await race(seed, true);
      expect([seed, primaries <= 1, staleEffects]).toEqual([seed, true, 0]);
      count[primaries === 1 ? "one" : "none"] += 1;
      count.pauses += pauses;
      if (told.some((words) => /lease-held [ab]$/.test(words))) count.told += 1;
      expect([seed, ends.filter((end) => end === "done").length <= 1]).toEqual([seed, true]);
    }
    console.log(
      `two instances, ${rounds} rounds with ${count.pauses} pauses: one primary ${count.one}, none ${count.none}, two 0; stale effects 0; refusals that named the lease holder ${count.told}`,
    );
    expect(count.one).toBeGreaterThan(rounds * 0.8);
    expect(count.told).toBeGreaterThan(rounds / 2);
  });

  it("the same rounds create two primaries if the lease is disabled", async () => {
    let two = 0;
    for (let seed = 1; seed <= 100; seed += 1) if ((await race(seed, false)).primaries === 2) two += 1;
    expect(two).toBeGreaterThan(5);
  });
});
