// Makes each step of a recovery fail in turn on real servers, and checks that clients can write afterwards.
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, expect, vi } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { listAdvice, listProblems, type Advice } from "../../../tools/drill/operator";
import { listAvailableTargets, openLabConsole, type LabConsole } from "../../../tools/lab/console";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { listSettingValues, planSetting, undoSetting } from "../change-setting";
import type { WritingClient } from "./clients";
import { getRunStateKey } from "../../../contract/logic/run-caveat";
import * as performing from "../../../main/recovery/runner/execute/perform";
import { findOffer, hasRoleTrait } from "../../../contract/logic/traits";
import { chooseLength } from "../../../tools/setup/property-runs";

const fault = { indexes: [] as readonly number[], injected: [] as number[], isStart: false };
/** The runs of a rehearsal that have sent a command, and the position of the one that gets the fault. */
const halves = { runIds: new Set<string>(), failing: null as number | null };

// No server fails an arbitrary command on demand. The chosen step ends with an error before it has changed anything, and
// says so if its command can. Every other step, rollback and poll is real.
// `vi.mock` would miss the core if a test file imported it before this module.
const { createRecoveryStepExecutor } = performing;
vi.spyOn(performing, "createRecoveryStepExecutor").mockImplementation((deps) => {
  const real = createRecoveryStepExecutor(deps);
  const perform = async (id, step, effect, leaseId, latestAt) => {
    const index = fault.indexes.find((one) => id.endsWith(`.${one}`));
    const half = halves.runIds.add(id.split(".")[0]).size - 1;
    if (index === undefined || half !== (halves.failing ?? half))
      return real.perform(id, step, effect, leaseId, latestAt);
    fault.injected.push(index);
    fault.isStart = effect.controls?.act === "start";
    const problem = { code: "probe/exit-code", facts: { node: step.node, code: 1, said: "injected" } };
    return { kind: "answered", output: step.undo.unlessSaid ?? "", problem };
  };
  return { ...real, perform };
});

export interface Site {
  readonly lab: Lab;
  readonly app: LabConsole;
  readonly client: WritingClient;
}

export interface Recovery {
  readonly action: string;
  /** The role of the member to act on. The default is the first target on offer. */
  readonly role?: RegExp;
  /** Set if the target is the only server that can take writes, so that nothing can make up for its failed start. */
  readonly isSoleLeader?: true;
  /** Causes the outage that the recovery answers, and returns the repair of what Evenkeel cannot repair. */
  readonly causeOutage?: (site: Site, leaderHost: string) => Promise<() => Promise<unknown>>;
}

/** Starts a cluster and its client for the enclosing suite. */
export function useSite(
  recipe: string,
  engine: string,
  host: string,
  startClient: (lab: Lab) => WritingClient | Promise<WritingClient>,
): Site {
  const site: { -readonly [K in keyof Site]?: Site[K] } = {};
  beforeAll(async () => {
    site.lab = await startLab(recipe);
    site.client = await startClient(site.lab);
    site.app = openLabConsole(site.lab.sshConfigPath, "postgres");
    await site.app.findAndKeep(host, engine);
  });
  afterAll(async () => {
    await site.client?.stop?.();
    await site.app?.close();
    await site.lab?.stop();
  });
  return site as Site;
}

export function killLeader(unit: string): NonNullable<Recovery["causeOutage"]> {
  return async ({ lab }, host) => {
    await lab.faults.kill(host, unit);
    return () => lab.attempt(host, `systemctl reset-failed ${unit}`);
  };
}

/**
 * After a failed step of planned work, clients must write again with no operator's help, and lose nothing. In an outage,
 * the run must have continued to a new leader, or else be possible again. Evenkeel's own advice must then heal the cluster.
 */
export async function failEveryStep(site: Site, recovery: Recovery): Promise<void> {
  const tried = new Set<string>();
  for (let isComplete = false; !isComplete;) {
    await followAdvice(site);
    const leaderHost = await site.client.waitForWrite();
    const listLostWrites = site.client.trackWrites?.();
    const repair = await recovery.causeOutage?.(site, leaderHost);
    try {
      const plan = await waitForPlan(site, recovery);
      let run = await failNextStep(site, plan, tried, repair !== undefined);
      while (repair !== undefined && !hasPromoted(run))
        run = await failNextStep(site, await waitForPlan(site, recovery), tried, true);
      isComplete = listStepNames(plan).every((name) => tried.has(name));
      if (recovery.isSoleLeader && fault.isStart) await followAdvice(site);
      await expect.soft(site.client.waitForWrite(), describeRun(run)).resolves.toBeTypeOf("string");
      if (repair === undefined && listLostWrites) expect.soft(await listLostWrites(), describeRun(run)).toEqual([]);
    } finally {
      await repair?.();
    }
  }
}

/**
 * Fails each step of a change that needs a restart, up to the second server's write. Clients must write on and lose nothing.
 * What a failed run leaves is in the table, and an undo removes it.
 */
export async function failEverySettingStep(site: Site, choice: { setting: string; value: string }): Promise<void> {
  const { app, client } = site;
  await followAdvice(site);
  await client.waitForWrite();
  const listLostWrites = client.trackWrites();
  const [old] = await listSettingValues(app, choice);
  const { steps } = (await planSetting(app, choice)).plan;
  const start = steps.findIndex(({ title }) => title.code.endsWith("/step.start"));
  for (let index = 0; index <= start + 2; index += 1) {
    const answer = await planSetting(app, choice);
    Object.assign(fault, { indexes: [index], injected: [] });
    const run = await app.ended(await app.approve(answer)).finally(() => (fault.indexes = []));
    const description = describeRun(run);
    console.info(description);
    expect(fault.injected, description).toEqual([index]);
    // A checkpoint only shortens the stop, so the run goes on without it.
    if (steps[index].title.code.endsWith("checkpoint")) {
      expect.soft(run.state, description).toBe("done");
      expect((await undoSetting(app, run)).state).toBe("done");
      continue;
    }
    // A server whose stop has failed may yet go down, so the runner sends it nothing more.
    const left = index > start ? [choice.value] : index === start - 1 ? [`${old}>${choice.value}`] : [];
    expect.soft(run.state, description).toBe(left.length > 0 ? "failed" : "undone");
    expect.soft((await listSettingValues(app, choice)).sort(), description).toEqual([old, ...left].sort());
    await client.waitForWrite();
    // After a restart of the primary, a plan is refused until the standbys have connected again.
    await app.until((seen) => listAvailableTargets(seen, `${seen.engine}/rolling-restart`).length > 0);
    if (left.length > 0) expect((await undoSetting(app, run)).state).toBe("done");
  }
  expect(await listSettingValues(app, choice)).toEqual([old]);
  expect(await listLostWrites()).toEqual([]);
}

/**
 * Rehearses once without a fault, and then with each step of either half failing in turn. Clients must always write again
 * without an operator's help and lose nothing, and the result must name the server that they write to.
 */
export async function failEveryRehearsalStep(site: Site): Promise<void> {
  const passed = await rehearse(site);
  expect(passed.change, JSON.stringify(passed.change.notes)).toMatchObject({
    outcome: "done",
    interruptions: [{ state: "measured" }, { state: "measured" }],
  });
  expect(passed.runs.filter(({ needsAcknowledgement }) => needsAcknowledgement)).toEqual([]);
  if (passed.plan.back.isCertain) expect(passed.change.notes[0].code).toBe("rehearsal/leads-again");
  const tried = new Set<string>();
  for (let isComplete = false; !isComplete;) {
    // The steps depend on what earlier failures have left, so they are identified by name.
    const { plan } = await failRehearsalStep(site, 0, ({ out }) => chooseSteps(out, tried, false));
    tried.add(listStepNames(plan.out)[fault.injected[0]]);
    isComplete = listStepNames(plan.out).every((name) => tried.has(name));
  }
  // The way back repeats the steps of the first half, so a short run fails only its first two and its last.
  const indexes = [...passed.runs[1].steps.keys()];
  const ends = indexes.filter((at) => at < 2 || at === indexes.length - 1);
  for (const index of chooseLength({ short: ends, long: indexes })) await failRehearsalStep(site, 1, () => [index]);
}

async function failRehearsalStep(site: Site, half: number, chooseIndexes: (plan) => readonly number[]) {
  const rehearsal = await rehearse(site, half, chooseIndexes);
  const { change, runs } = rehearsal;
  const description = JSON.stringify(change.notes);
  const indexes = chooseIndexes(rehearsal.plan).filter((at) => at < (runs[half]?.steps.length ?? Infinity));
  expect(fault.injected, `the fault was not injected: ${description}`).toEqual(indexes);
  // A step whose result is in place already succeeds despite its error.
  const hasFailed = runs.some(({ state }) => state !== "done");
  expect.soft(runs, description).toHaveLength(hasFailed ? half + 1 : 2);
  expect.soft(change.outcome, description).toBe(hasFailed ? "failed" : "done");
  expect.soft(runs.at(-1).needsAcknowledgement).toBe(hasFailed);
  return rehearsal;
}

export async function rehearse(site: Site, half = 0, chooseIndexes = (_plan): readonly number[] => []) {
  const { app, client } = site;
  await followAdvice(site);
  const leaderHost = await client.waitForWrite();
  const listLostWrites = client.trackWrites?.();
  const plan = await waitForRehearsalPlan(site, leaderHost);
  Object.assign(fault, { indexes: chooseIndexes(plan), injected: [] });
  Object.assign(halves, { runIds: new Set(), failing: half });
  try {
    const { change, runs } = await app.rehearse(plan);
    const description = [
      change.outcome,
      ...runs.map(describeRun),
      JSON.stringify([change.interruptions, change.notes]),
    ].join("\n  ");
    console.info(`rehearsal: ${description}\n  the client's gaps: ${client.listGapsMs?.(change.startedAt).join(", ")}`);
    await expect.soft(client.waitForWrite(), description).resolves.toBeTypeOf("string");
    if (listLostWrites) expect.soft(await listLostWrites(), description).toEqual([]);
    for (const { runId } of runs) await app.ended(runId);
    const leaders = (await app.read()).members.filter((one) => hasRoleTrait(one, "leads")).map(({ member }) => member);
    const stated = change.notes.flatMap(({ code, facts }) => facts[leaderFacts[code]] ?? []);
    expect.soft(stated, description).toHaveLength(1);
    expect.soft(leaders, description).toContain(stated[0]);
    return { plan, change, runs };
  } finally {
    fault.indexes = [];
    halves.failing = null;
  }
}

/** The parameter in which each statement of a result names the leader. */
const leaderFacts = {
  "rehearsal/leads-again": "from",
  "rehearsal/serves-as-before": "from",
  "rehearsal/other-leader": "leader",
  "rehearsal/left-with": "to",
};

/** In a cluster of shards, it takes the one that the client writes to. */
async function waitForRehearsalPlan({ app }: Site, leaderHost: string) {
  for (const until = Date.now() + 150_000; ; await pause(500)) {
    const seen = await app.read();
    const leaders = seen.members.filter((one) => hasRoleTrait(one, "leads"));
    const leader = leaders.length > 1 ? leaders.find(({ node }) => node === leaderHost)?.member : "";
    const target = findOffer(seen, "switchover").targets.find(({ relieves }) => relieves === leader)?.target;
    const answer = await app.ask("rehearsal:plan", { clusterId: seen.clusterId, ...(target && { target }) });
    if (answer.state === "planned") return answer.plan;
    if (Date.now() > until) throw new Error(`no plan: ${JSON.stringify(answer)}`);
  }
}

/** Names the steps without their members, which change with every new leader. */
function listStepNames({ steps }: Plan): readonly string[] {
  const codes = steps.map(({ title }) => title.code);
  return codes.map((code, at) => `${code} ${codes.slice(0, at).filter((one) => one === code).length}`);
}

function hasPromoted({ state, steps }: RunRecord): boolean {
  return (
    state === "done" ||
    steps.some((one) => one.state === "kept" && /\/step\.(promote|handOver)$/.test(one.step.title.code)) ||
    steps.every((one) => one.state === "kept" || one.isLeftUndone)
  );
}

/**
 * Chooses the first step that has not failed yet. An outage takes long to repeat, so there one step of every later independent
 * part fails in the same run.
 */
function chooseSteps(plan: Plan, tried: ReadonlySet<string>, isOutage: boolean): readonly number[] {
  const untried = listStepNames(plan).flatMap((name, at) => (tried.has(name) ? [] : [at]));
  const parts = untried.map((at) => plan.steps[at].independentPart);
  return untried.filter(
    (_index, at) => at === 0 || (isOutage && parts[at] !== undefined && parts.indexOf(parts[at]) === at),
  );
}

async function failNextStep({ app }: Site, plan: Plan, tried: Set<string>, isOutage: boolean): Promise<RunRecord> {
  const indexes = chooseSteps(plan, tried, isOutage);
  Object.assign(fault, { indexes, injected: [], isStart: false });
  try {
    const run = await app.ended(await app.approve({ state: "planned", plan }));
    const description = describeRun(run);
    console.info(description);
    // A step whose work is already done sends nothing that could fail.
    const reached = run.steps[indexes[0]]?.state === "already" ? [indexes[0]] : fault.injected;
    expect(reached[0], `the fault was not injected: ${description}`).toBe(indexes[0]);
    for (const at of reached) tried.add(listStepNames(plan)[at]);
    if (indexes.length === 0) expect(run.state, description).toBe("done");
    expect.soft(run.state, description).not.toBe("in-doubt");
    // A run that ends between its promotion and its last step would not move the clients.
    if (hasPromoted(run)) expect.soft(getRunStateKey(run), description).toMatch(/^done/);
    return run;
  } finally {
    fault.indexes = [];
  }
}

async function waitForPlan({ app }: Site, { action, role }: Recovery): Promise<Plan> {
  for (const until = Date.now() + 150_000; ; await pause(500)) {
    const seen = await app.read();
    const target = listAvailableTargets(seen, action).find((one) => role?.test(getRole(seen, one)) ?? true);
    const answer = target === undefined ? undefined : await app.plan(action, target);
    if (answer?.state === "planned") return answer.plan;
    if (Date.now() > until)
      throw new Error(`no plan: ${JSON.stringify(answer ?? seen.recoveries.find((one) => one.action === action))}`);
  }
}

function getRole({ members }: Assessment, name: string): string {
  const role = members.find(({ member }) => member === name)?.role;
  return role?.state === "known" ? String(role.value) : "";
}

/** Runs the recoveries that Evenkeel suggests until the cluster is healthy. */
async function followAdvice({ app }: Site): Promise<void> {
  await app.until(async (seen) => {
    if (listProblems(seen).length === 0) return true;
    const advice = listAdvice(seen, 1_000);
    if (advice.length === 0 || (await runFirstPossible(app, advice))) return false;
    // As in the app, a proved cause may name another recovery, such as the rewind of a standby that has diverged.
    const findings = await app.ask("findings:investigate", { clusterId: seen.clusterId, maxAgeMs: 5_000 });
    await runFirstPossible(app, listAdvice({ ...seen, findings }, 1_000));
    return false;
  });
}

async function runFirstPossible(app: LabConsole, advice: readonly Advice[]): Promise<boolean> {
  for (const { action, target } of advice) {
    const answer = await app.plan(action, target);
    if (answer.state === "refused") continue;
    const runId = await approveIfStillNeeded(app, answer);
    console.info(`  advice: ${runId === null ? `${target} needed no ${action}` : describeRun(await app.ended(runId))}`);
    return true;
  }
  return false;
}

/** A standby retries its connection every few seconds. If it succeeds after the plan was made, the approval is refused. */
function approveIfStillNeeded(app: LabConsole, answer): Promise<string | null> {
  return app.approve(answer).catch((error: unknown) => {
    if (!String(error).includes("recovery/target-unknown")) throw error;
    return null;
  });
}

function describeRun({ action, target, state, verdict, steps, approvedAt, endedAt }: RunRecord): string {
  const outcomes = steps.map((one) =>
    `${one.step.title.code.split("step.").at(-1)} ${one.state} ${one.reason?.code ?? ""}`.trim(),
  );
  return `${action} ${target}: ${state} in ${endedAt - approvedAt} ms (${verdict?.code}): ${outcomes.join(", ")}`;
}
