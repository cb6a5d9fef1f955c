import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { StepOutcome } from "../../../../main/recovery/runner/ports";
import { canTransition, wasStepSent } from "../../../../main/recovery/runner/journal/run-state";
import { SimulatedCrashError } from "../../../support/fake-journal";
import { type SendFault, type FakeStep } from "../../../support/fake-service";
import { chooseLength } from "../../../../tools/setup/property-runs";
import { createRunnerHarness, type HarnessState, type RunnerHarness } from "./runner-harness";

/** An event that may happen next. `answer` completes a pending send. */
type Event =
  | { readonly kind: "approve" | "undo" | "stop" | "kill" | "resolve" | "acknowledge" | "land" }
  | { readonly kind: "answer"; readonly fault: SendFault };

const others: readonly Event[] = (["approve", "undo", "stop", "kill", "resolve", "acknowledge", "land"] as const).map(
  (kind) => ({ kind }),
);
/** One example of each kind of outcome. faults.test.ts covers every fault in every phase. */
const answers: readonly Event[] = (
  ["none", "not-sent", "lost-with-effect", "lost-without-effect", "problem-without-effect"] as const
).map((fault) => ({ kind: "answer", fault }));

/** A test harness whose sends wait for an `answer` event. All invariants are checked after every event. */
interface Simulation {
  readonly here: RunnerHarness;
  pending: { readonly line: string; readonly settle: (fault: SendFault) => void } | null;
  /** A command that was sent and lost, and may still take effect. */
  lost: string | null;
  readonly breaches: string[];
}

function createSimulation(steps: readonly FakeStep[]): Simulation {
  const here = createRunnerHarness(steps);
  const { service } = here;
  const table: Simulation = { here, pending: null, lost: null, breaches: [] };
  service.onSend = (line) => {
    const last = here.journal.lines.at(-1);
    if (last?.steps.filter(({ state, step }) => state === "sent" && step.shown === line).length !== 1)
      table.breaches.push(`${line} was sent without its line in the journal`);
  };
  const { perform } = service.performer;
  Object.assign(service.performer, {
    perform: (...sent: Parameters<typeof perform>): Promise<StepOutcome> =>
      new Promise((resolve, reject) => {
        table.pending = {
          line: sent[1].shown,
          settle: (fault) => {
            table.pending = null;
            service.faults.set(sent[1].shown, fault);
            if (fault === "lost-without-effect" || fault === "zero-without-effect") table.lost = sent[1].shown;
            perform(...sent).then(resolve, reject);
          },
        };
      }),
  });
  return table;
}

async function happen(table: Simulation, event: Event): Promise<void> {
  const { here } = table;
  const run = here.runner.runs("fake").at(-1);
  switch (event.kind) {
    case "approve":
      await attempt(async () => here.approve(await here.plan()));
      break;
    case "undo":
      await attempt(async () => here.approve(await here.planUndo(run?.runId ?? "")));
      break;
    case "stop":
      await attempt(() => Promise.resolve(here.runner.stop(run?.runId ?? "")));
      break;
    case "resolve":
      await attempt(() => here.runner.resolve(run?.runId ?? ""));
      break;
    case "acknowledge":
      await attempt(() => Promise.resolve(here.runner.acknowledge(run?.runId ?? "", "seen")));
      break;
    case "answer":
      table.pending?.settle(event.fault);
      break;
    case "land":
      if (table.lost !== null) here.service.switches[table.lost.split(" ")[2] ?? ""] = table.lost.includes(" on ");
      table.lost = null;
      break;
    case "kill":
      // The pending command was already sent. Whether it takes effect is decided later.
      if (table.pending !== null) {
        here.service.sends.push(table.pending.line);
        table.lost = table.pending.line;
      }
      table.pending = null;
      here.journal.killAt = { write: here.journal.lines.length + 1_000_000, when: "before" };
      here.journal.write = () => {
        throw new SimulatedCrashError();
      };
      here.restart();
      break;
  }
  await here.idle();
}

/** Ignores refusals, which are valid outcomes. */
async function attempt(act: () => Promise<unknown>): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
  }
}

/** Checks the whole journal and lists the violated invariants. */
function breaches({ here, breaches: seen }: Simulation): readonly string[] {
  const found = [...seen];
  const before = new Map<string, RunRecord>();
  const sentOnce = new Map<string, number>();
  for (const run of here.journal.lines) {
    const last = before.get(run.runId);
    if (last !== undefined && last.state !== run.state && !canTransition(last.state, run.state))
      found.push(`${last.state} -> ${run.state}`);
    for (const [at, step] of run.steps.entries()) {
      const was = last?.steps[at]?.state ?? "waiting";
      if (step.state === "sent" && was !== "sent") {
        const key = `${run.runId} ${at}`;
        sentOnce.set(key, (sentOnce.get(key) ?? 0) + 1);
        if ((sentOnce.get(key) ?? 0) > 1) found.push(`step ${at} sent twice`);
      }
      if (
        last !== undefined &&
        wasStepSent(last.steps[at] ?? step) &&
        was !== "sent" &&
        was !== "unknown" &&
        step.state !== was
      )
        found.push(`step ${at} was ${was} and became ${step.state}`);
    }
    before.set(run.runId, run);
  }
  const approvals = here.journal.runs().flatMap(({ acts }) => acts.map(({ kind }) => kind));
  for (const [line, kind] of [
    ["turn on", "approved"],
    ["turn off", "undo-approved"],
  ] as const)
    for (const name of ["a", "b"]) {
      const sends = here.service.sends.filter((one) => one === `${line} ${name}`).length;
      if (sends > approvals.filter((one) => one === kind).length) found.push(`${line} ${name} left ${sends} times`);
    }
  return found;
}

/**
 * Lists newly reported states that are false. Earlier states are not checked, because a lost command may have changed
 * things since.
 */
function listFalseStates({ here, pending }: Simulation, reported: ReadonlyMap<string, string>): readonly string[] {
  const run = here.runner.runs("fake").at(-1);
  if (run === undefined || pending !== null) return [];
  const { switches } = here.service;
  const isSo = (claims: RunRecord["goal"]): boolean =>
    claims.every(({ facts }) => switches[String(facts.name)] === facts.value);
  const isNew = (key: string, state: string): boolean => reported.get(key) !== state;
  const found: string[] = [];
  if (run.state === "done" && isNew(run.runId, "done") && !isSo(run.goal))
    found.push("done, and the goal is not there");
  if (run.state === "undone" && isNew(run.runId, "undone") && !isSo(run.origin))
    found.push("undone, and it is not as before");
  for (const [at, { state, step }] of run.steps.entries()) {
    const isLater = run.steps.some((one) => one.undoes === at && (wasStepSent(one) || one.state === "already"));
    if (state === "kept" && isNew(`${run.runId} ${at}`, state) && !isLater && !isSo(step.postconditions))
      found.push(`${step.shown} kept, and not so`);
  }
  return found;
}

/** Returns the state of every run and step, keyed by run or step. */
function collectStates({ here }: Simulation): ReadonlyMap<string, string> {
  return new Map(
    here.journal
      .runs()
      .flatMap(({ runId, state, steps }) => [
        [runId, state] as const,
        ...steps.map((step, at) => [`${runId} ${at}`, step.state] as const),
      ]),
  );
}

function keyOf({ here, pending, lost }: Simulation): string {
  const runs = here.journal
    .runs()
    .map(({ state, steps, acts, acknowledgement, needsAcknowledgement }) => [
      state,
      steps.map((step) => [step.state, step.undoes, step.wasSo]),
      acts.at(-1)?.kind === "stop-asked",
      acknowledgement !== null,
      needsAcknowledgement,
    ]);
  return JSON.stringify([runs, here.service.switches, pending?.line ?? null, lost]);
}

/** A path consists of a saved state with nothing pending, and the events since then. */
interface Path {
  readonly from: { readonly memberState: HarnessState; readonly lost: string | null } | null;
  readonly since: readonly Event[];
  readonly whole: readonly Event[];
}

async function replayPath(steps: readonly FakeStep[], { from, since }: Path): Promise<Simulation> {
  const table = createSimulation(steps);
  if (from !== null) {
    table.here.resume(from.memberState);
    table.lost = from.lost;
  }
  for (const event of since) await happen(table, event);
  return table;
}

function pathOn({ here, pending, lost }: Simulation, before: Path, event: Event): Path {
  const whole = [...before.whole, event];
  const isUnderWay = pending !== null || here.journal.runs().some(({ endedAt }) => endedAt === null);
  if (isUnderWay) return { from: before.from, since: [...before.since, event], whole };
  const memberState: HarnessState = {
    lines: [...here.journal.lines],
    switches: { ...here.service.switches },
    sends: [...here.service.sends],
    monotonicMs: here.clock.monotonicMs(),
  };
  return { from: { memberState, lost }, since: [], whole };
}

/** Limits on the search depth and on how often the operator may approve a plan or an undo. */
interface Limits {
  readonly depth: number;
  readonly approvals: number;
  readonly undos: number;
}

function isPossible({ here, pending, lost }: Simulation, event: Event, { approvals, undos }: Limits): boolean {
  const acts = here.journal.runs().flatMap((run) => run.acts.map(({ kind }) => kind));
  switch (event.kind) {
    case "answer":
      return pending !== null;
    case "land":
      return lost !== null;
    case "approve":
      return acts.filter((kind) => kind === "approved").length < approvals;
    case "undo":
      return acts.filter((kind) => kind === "undo-approved").length < undos;
    default:
      return true;
  }
}

/**
 * Explores every order of events up to the depth limit. A path stops when it reaches a state that was already visited.
 */
async function walk(
  steps: readonly FakeStep[],
  limits: Limits,
): Promise<{ orders: number; states: number; found: readonly string[] }> {
  const known = new Set<string>();
  let level: readonly Path[] = [{ from: null, since: [], whole: [] }];
  let orders = 0;
  for (let at = 0; at < limits.depth && level.length > 0; at += 1) {
    const next: Path[] = [];
    for (const path of level) {
      // Replaying a path is the main cost, so it is replayed only for the events that can follow it.
      const first = await replayPath(steps, path);
      const events = [...others, ...answers].filter((event) => isPossible(first, event, limits));
      for (const event of events) {
        const table = event === events[0] ? first : await replayPath(steps, path);
        const reported = collectStates(table);
        await happen(table, event);
        orders += 1;
        const found = [...breaches(table), ...listFalseStates(table, reported)];
        if (found.length > 0)
          return { orders, states: known.size, found: [...found, JSON.stringify([...path.whole, event])] };
        const key = keyOf(table);
        if (known.has(key)) continue;
        known.add(key);
        next.push(pathOn(table, path, event));
      }
    }
    level = next;
  }
  return { orders, states: known.size, found: [] };
}

const both: readonly FakeStep[] = [
  { name: "a", undo: "by" },
  { name: "b", undo: "by", needs: { a: true } },
];

describe("every order of approve, respond, stop, kill, resolve, acknowledge and undo", () => {
  it.each([
    { depth: 12, approvals: 1, undos: 2 },
    { depth: chooseLength({ short: 7, long: 12 }), approvals: 2, undos: 2 },
  ])(
    "depth $depth, $approvals approvals, $undos undos: no step is sent twice, only evidence resolves doubt, and all reported states are true",
    { timeout: 900_000 },
    async (limits) => {
      const { orders, states, found } = await walk(both, limits);
      console.log(`${orders} orders, ${states} different states`);
      expect(found).toEqual([]);
      expect(orders).toBeGreaterThan(1_000);
    },
  );
});

describe("an undo", () => {
  it("is refused if a step that took effect cannot be rolled back", async () => {
    const here = createRunnerHarness([
      { name: "a", undo: "by" },
      { name: "b", undo: "none" },
    ]);
    const run = await here.run();
    expect([run.state, run.undoObstacle]).toEqual(["done", createMessage("fake/undo-none")]);
    await expect(here.planUndo(run.runId)).rejects.toThrow("fake/undo-none");
  });

  it("is refused after a day, because the earlier state is out of date", async () => {
    const here = createRunnerHarness([{ name: "a", undo: "by" }]);
    const { runId, undoObstacle } = await here.run();
    expect(undoObstacle).toBeNull();
    here.clock.pass(25 * 3_600_000);
    here.restart();
    expect(here.last().undoObstacle).toEqual(createMessage("recovery/undo-too-late"));
    await expect(here.planUndo(runId)).rejects.toThrow("recovery/undo-too-late");
  });
});
