import type { Cluster } from "../../contract/inventory";
import type { Act, Plan, PlanAnswer, RunRecord, RunStep } from "../../contract/recovery";
import { sentence, type Sentence, type Code } from "../../contract/sentence";
import type { Condition } from "../engine/engine";
import { executeRun, moved, takeBackLeft, type ExecutionParts, type LiveRun, type Work } from "./execute-run";
import type { Journal } from "./journal";
import {
  differenceOf,
  draftPlan,
  draftUndo,
  restOf,
  runsADay,
  type Draft,
  type Drafted,
  type PlanningParts,
  type Wish,
} from "./planning";
import type { Lease, LeaseHolder, Leases } from "./ports";
import { byHandOf, leftMidway, recentOn, restingOf, stepsToUndo, undoObstacle } from "./guards";
import { RecoveryError } from "./recovery-error";
import { isUnsettled, unsentSkipped, waiting, wasSent } from "./run-state";
import { interrupted, settled } from "./settle";

export interface RunnerParts extends PlanningParts, ExecutionParts {
  readonly journal: Journal;
  /** The desktop account that acts. */
  readonly operator: string;
  /** The name of its machine, for people at others. */
  readonly desktop: string;
  readonly leases: Leases;
  readonly isReadOnly: () => boolean;
  /** Null when the cluster is no longer in the inventory. */
  readonly clusterOf: (clusterId: string) => Cluster | null;
  readonly announce: (run: RunRecord) => void;
  /** Why this process may not recover, such as a journal that another one writes; null where it may. */
  readonly barred: Sentence | null;
  /** No other process can be carrying out a run: what is open in the journal was left by one that is gone. */
  readonly isAlone: boolean;
}

export interface Runner {
  /** `command`: a person's own, run on each host while its server is stopped. */
  plan(cluster: Cluster, action: string, target: string, command?: string): Promise<PlanAnswer>;
  /** A plan for the members that a run left without their turn. */
  planRest(runId: string): Promise<PlanAnswer>;
  /** A plan that takes back what a run left. */
  planUndo(runId: string): Promise<PlanAnswer>;
  /** Resolves once the run has begun; how it goes on is announced. Throws RecoveryError when it was not begun. */
  approve(planId: string, fingerprint: string, typed: string, reason: string): Promise<RunRecord>;
  /** The same for a plan that a person allowed to start by itself. One that is R3, or that ran too often lately, only a person may approve. */
  approveByItself(plan: Plan, reason: string, mayStillBegin: () => boolean): Promise<RunRecord>;
  /** Why only a person may approve a plan; null where it may begin by itself. */
  whyNotByItself(plan: Plan): Sentence | null;
  /** The run once nothing more is sent of it, and its hosts are given back. */
  ended(runId: string): Promise<RunRecord>;
  /** Until the runs that have ended have given their hosts back, seconds at most: else other desktops are kept out for a minute. */
  givenBack(): Promise<void>;
  /** Nothing further is sent; the step under way is judged as usual. */
  stop(runId: string): RunRecord;
  /** Settles a run in doubt by what fresh readings show, and by nothing else. */
  resolve(runId: string): Promise<RunRecord>;
  /** As `resolve`, where no person asked: a host of the cluster answers again. Nothing happens where no run of it is in doubt. */
  hostIsBack(clusterId: string): Promise<void>;
  acknowledge(runId: string, note: string): RunRecord;
  /** The last word on each run of a cluster, oldest first. */
  runs(clusterId: string): readonly RunRecord[];
  openRun(clusterId: string): RunRecord | null;
  /** From the moment a plan is approved, before its run is in the journal, until nothing of it is open: nobody's login may change its way. */
  isUnderWay(clusterId: string): boolean;
  /** Why this process may not recover, nor settle or acknowledge what was left; null where it may. */
  barred(): Sentence | null;
  /** Stands for the whole journal. */
  journalHead(): string;
  /** Why the journal does not tell all runs; null when it does. */
  journalProblem(): Sentence | null;
  /** What the app left between two steps when it died is taken back where that was approved, as long as the hosts are still kept for it. */
  takeUpLeft(): Promise<void>;
  /** Every plan is gone: what they rest on may no longer be so. */
  dropPlans(): void;
}

const keptPlans = 50;
const giveBackMs = 4_000;
/** A host is back before its services are. */
const settleAfterMs = [0, 5_000, 15_000, 60_000];

/** What the person, or who stands in for one, read and typed. */
interface Confirmed {
  readonly fingerprint: string;
  readonly typed: string;
}

type Approval = Pick<RunRecord, "reason" | "isAutomatic">;

interface Kept {
  readonly draft: Draft;
  /** Plans again from fresh readings, which must still show what the plan that was read rests on. */
  readonly again: (restsOn: readonly Condition[]) => Promise<Drafted>;
}

export function createRunner(parts: RunnerParts): Runner {
  const plans = new Map<string, Kept>();
  const underWay = new Map<string, { stopAsked: boolean }>();
  const carried = new Map<string, Promise<void>>();
  const beginning = new Set<string>();
  const settling = new Set<string>();
  /** Runs that have their hosts, or are about to. */
  const holding = new Set<string>();
  const { journal } = parts;
  const left = parts.isAlone ? interrupted(journal.runs(), parts.clock.nowMs()) : [];
  const barred = parts.barred ?? problemOf(() => left.forEach((run) => journal.write(run)));
  /** Where the journal cannot be written, what became of the runs that were left open is told all the same. */
  const unwritten = new Map(barred === null ? [] : left.map((run) => [run.runId, run]));

  const allRuns = (): readonly RunRecord[] => journal.runs().map((run) => unwritten.get(run.runId) ?? run);
  const rawRunsOf = (clusterId: string): readonly RunRecord[] => allRuns().filter((run) => run.clusterId === clusterId);
  const presented = (run: RunRecord): RunRecord => ({
    ...run,
    undoObstacle: barred ?? undoObstacle(run, rawRunsOf(run.clusterId), parts.clock.nowMs()),
    byHand: byHandOf(run),
  });
  const runsOf = (clusterId: string): readonly RunRecord[] => rawRunsOf(clusterId).map(presented);
  const write = (run: RunRecord): RunRecord => {
    const told = presented(run);
    journal.write(told);
    parts.announce(told);
    return told;
  };

  function act(kind: Act["kind"], note: string, fingerprint: string | null = null): Act {
    const { clock, operator } = parts;
    return { kind, operator, at: clock.nowMs(), monotonicMs: Math.round(clock.monotonicMs()), fingerprint, note };
  }

  function mayAct(clusterId: string): void {
    const reason = barred ?? (parts.isReadOnly() ? sentence("recovery/read-only") : parts.trust.doubt(clusterId));
    if (reason !== null) throw new RecoveryError("refused", reason);
  }

  async function keep(again: Kept["again"]): Promise<PlanAnswer> {
    const count = parts.trust.count();
    const drafted = await again([]);
    if ("objections" in drafted) return { state: "refused", objections: [...drafted.objections] };
    if (parts.trust.count() !== count) return { state: "refused", objections: [sentence("recovery/readings-old")] };
    plans.set(drafted.draft.plan.planId, { draft: drafted.draft, again });
    for (const oldest of [...plans.keys()].slice(0, -keptPlans)) plans.delete(oldest);
    return { state: "planned", plan: drafted.draft.plan };
  }

  async function plan(cluster: Cluster, wish: Wish): Promise<PlanAnswer> {
    const { clusterId } = cluster;
    mayAct(clusterId);
    const [rival, answer] = await Promise.all([
      parts.leases.rival(cluster, holderOf(cluster, "", wish.action), isOver),
      keep((restsOn) => draftPlan(parts, clusterNow(cluster), wish, rawRunsOf(clusterId), restsOn)),
    ]);
    // Whoever is at work now is why the cluster looks as it does.
    return rival === null ? answer : { state: "refused", objections: [rival] };
  }

  async function approve(
    planId: string,
    { fingerprint, typed }: Confirmed,
    by: Approval,
    mayStillBegin = (): boolean => true,
  ): Promise<RunRecord> {
    const kept = plans.get(planId);
    if (kept === undefined) throw new RecoveryError("not-found", sentence("recovery/plan-gone"));
    const { plan, cluster } = kept.draft;
    const { clusterId } = cluster;
    mayAct(clusterId);
    refuseUnconfirmed(parts, kept.draft, fingerprint, typed);
    if (beginning.has(clusterId)) throw new RecoveryError("refused", sentence("recovery/another-run"));
    const others = rawRunsOf(clusterId).filter(({ runId }) => runId !== plan.undoes);
    const resting = restingOf(others, parts.clock.nowMs());
    if (resting !== null) throw new RecoveryError("refused", resting);
    plans.delete(planId);
    beginning.add(clusterId);
    const runId = plan.undoes ?? parts.newId();
    let lease: Lease | null = null;
    holding.add(runId);
    try {
      // First of all, so that what is read and judged now cannot be changed by another desktop before the first step.
      lease = await leaseFor(kept.draft, runId, by);
      const [fresh] = await Promise.all([freshDraft(kept), refuseUnrecorded(parts, kept.draft)]);
      mayAct(clusterId);
      // Asked last of all: what came before took seconds.
      if (!mayStillBegin()) throw new RecoveryError("refused", sentence("recovery/no-longer-wanted"));
      const run =
        plan.undoes === null ? begun(fresh, runId, lease, by) : beginUndo(fresh, plan.undoes, lease, by.reason);
      start(fresh, run, lease, plan.undoes !== null);
      return run;
    } catch (error) {
      beginning.delete(clusterId);
      holding.delete(runId);
      await lease?.release([]);
      throw error;
    }
  }

  function whyNotByItself({ clusterId, action, target, risk }: Plan): Sentence | null {
    const often = recentOn(rawRunsOf(clusterId), action, target, parts.clock.nowMs()).length;
    return risk === "R3" || often >= runsADay ? sentence("recovery/for-a-person", { action, target }) : null;
  }

  function holderOf({ name }: Cluster, runId: string, action: string): LeaseHolder {
    return { runId, operator: parts.operator, desktop: parts.desktop, action, cluster: name };
  }

  /** This journal has no other writer: a run in it that is not under way here is carried out by nobody. */
  function isOver(runId: string): boolean {
    return !holding.has(runId) && allRuns().some((run) => run.runId === runId);
  }

  /** Throws RecoveryError where another desktop has the cluster; that a run was asked for and refused for it stays in the journal. */
  async function leaseFor({ plan, cluster }: Draft, runId: string, by: Approval): Promise<Lease> {
    const needed = plan.steps.map(({ node }) => node);
    // What a run left behind is no rival of its own undo.
    const isLeft = (other: string): boolean => other === runId || isOver(other);
    const taken = await parts.leases.take(cluster, needed, holderOf(cluster, runId, plan.action), isLeft);
    if (!("refused" in taken)) return taken;
    const verdict = taken.refused;
    if (plan.undoes === null) {
      const run = recordOf({ plan, cluster }, runId, by);
      write({ ...run, state: "refused", steps: unsentSkipped(run.steps), endedAt: parts.clock.nowMs(), verdict });
    }
    throw new RecoveryError("refused", verdict);
  }

  function begun(draft: Draft, runId: string, { reach, id }: Lease, by: Approval): RunRecord {
    return write({ ...recordOf(draft, runId, by), lease: reach, leaseId: id });
  }

  function recordOf({ plan, cluster }: Pick<Draft, "plan" | "cluster">, runId: string, by: Approval): RunRecord {
    return {
      runId,
      clusterId: cluster.clusterId,
      clusterName: cluster.name,
      action: plan.action,
      target: plan.target,
      risk: plan.risk,
      state: "approved",
      fingerprint: plan.fingerprint,
      // Who acted, and on whose word.
      operator: by.isAutomatic === true ? `Evenkeel (${parts.operator})` : parts.operator,
      ...by,
      approvedAt: parts.clock.nowMs(),
      endedAt: null,
      lease: null,
      leaseId: null,
      origin: plan.assumptions,
      goal: plan.goal,
      ...(plan.rolling !== undefined && { rolling: plan.rolling }),
      steps: plan.steps.map((step) => ({ ...waiting, step, undoes: null })),
      acts: [act("approved", by.reason, plan.fingerprint)],
      verdict: null,
      wayBackEndedBy: null,
      undoObstacle: null,
      byHand: null,
      needsAcknowledgement: false,
      acknowledgement: null,
    };
  }

  function beginUndo({ plan }: Draft, runId: string, { reach, id }: Lease, reason: string): RunRecord {
    const run = runNamed(runId);
    const taken = stepsToUndo(run);
    const steps = plan.steps.map((step, at) => ({ ...waiting, step, undoes: taken[at]?.index ?? null }));
    return write({
      ...run,
      ...moved(run, "undoing"),
      steps: [...run.steps, ...steps],
      acts: [...run.acts, act("undo-approved", reason, plan.fingerprint)],
      lease: reach,
      leaseId: id,
      endedAt: null,
      verdict: null,
      needsAcknowledgement: false,
      acknowledgement: null,
    });
  }

  function start(draft: Draft, run: RunRecord, lease: Lease, isUndo: boolean): void {
    const { cluster, effects, plan, verifyWithinMs } = draft;
    const from = run.steps.length - effects.length;
    const work: Work = {
      cluster,
      lease,
      from,
      effects,
      isUndo,
      goal: plan.goal,
      watchMs: plan.watchMs,
      verifyWithinMs,
      wayBack: null,
    };
    const carrying = carryOut(run, lease, (live) => executeRun(parts, live, work));
    carried.set(
      run.runId,
      carrying.finally(() => carried.delete(run.runId)),
    );
  }

  /** `work` never throws. */
  async function carryOut(
    { runId, clusterId }: RunRecord,
    lease: Lease,
    work: (live: LiveRun) => Promise<void>,
  ): Promise<void> {
    const asked = { stopAsked: false };
    underWay.set(runId, asked);
    await work({
      run: () => runNamed(runId),
      record: (change) => void write({ ...runNamed(runId), ...change }),
      tell: (told) => parts.announce(presented(told)),
      isStopAsked: () => asked.stopAsked,
    });
    underWay.delete(runId);
    beginning.delete(clusterId);
    holding.delete(runId);
    const { steps } = runNamed(runId);
    await lease.release(stillAtWork(steps));
  }

  async function takeUp({ runId, clusterId, leaseId, action, steps }: RunRecord): Promise<void> {
    const cluster = parts.clusterOf(clusterId);
    if (cluster === null || leaseId === null || parts.isReadOnly()) return;
    const needed = steps.filter(wasSent).map(({ step }) => step.node);
    const lease = await parts.leases.resume(cluster, needed, holderOf(cluster, runId, action), leaseId);
    if (lease === null) return;
    const run = await told(runId);
    const at = leftMidway(run);
    if (at === null || beginning.has(clusterId)) return lease.release(stillAtWork(run.steps));
    beginning.add(clusterId);
    holding.add(runId);
    await carryOut(run, lease, (live) => takeBackLeft(parts, live, { cluster, lease }, at));
  }

  function runNamed(runId: string): RunRecord {
    const run = allRuns().find((one) => one.runId === runId);
    if (run === undefined) throw new RecoveryError("not-found", sentence("recovery/run-unknown"));
    return run;
  }

  function openRun(clusterId: string): RunRecord | null {
    return runsOf(clusterId).find(isUnsettled) ?? null;
  }

  async function resolve(runId: string, acts: readonly Act[]): Promise<RunRecord> {
    const run = runNamed(runId);
    if (run.state !== "in-doubt") return presented(run);
    if (barred !== null) throw new RecoveryError("refused", barred);
    const change = await settled(parts, clusterOfRun(run), run);
    const now = runNamed(runId);
    // Settled twice at once: the second has nothing left to say.
    if (now.state !== "in-doubt") return presented(now);
    return write({ ...now, ...change, acts: [...now.acts, ...acts] });
  }

  /** What was on its way when the app died its node tells, once it has ended; one that never came is withdrawn there. */
  async function told(runId: string): Promise<RunRecord> {
    const atWork = runNamed(runId).steps.filter(isAtWork);
    const until = parts.clock.monotonicMs() + Math.max(0, ...atWork.map(({ step }) => step.deadlineMs));
    for (;;) {
      const run = await resolve(runId, []).catch(() => runNamed(runId));
      if (run.state !== "in-doubt" || parts.clock.monotonicMs() > until) return run;
      await parts.pause(parts.lookEveryMs);
    }
  }

  /** Its hosts may have got other logins since a plan was read; planned with these, the plan comes out different and is refused. */
  function clusterNow({ clusterId, name }: Cluster): Cluster {
    const now = parts.clusterOf(clusterId);
    if (now === null) throw new RecoveryError("not-found", sentence("recovery/cluster-gone", { name }));
    return now;
  }

  function clusterOfRun(run: RunRecord): Cluster {
    const cluster = parts.clusterOf(run.clusterId);
    if (cluster === null)
      throw new RecoveryError("not-found", sentence("recovery/cluster-gone", { name: run.clusterName }));
    return cluster;
  }

  return {
    plan: (cluster, action, target, command = "") => plan(cluster, { action, target, command, leftOut: [] }),
    planRest: async (runId) => {
      const run = runNamed(runId);
      const rest = restOf(run, rawRunsOf(run.clusterId));
      return "code" in rest ? { state: "refused", objections: [rest] } : plan(clusterOfRun(run), rest);
    },
    planUndo: async (runId) => {
      const { clusterId } = clusterOfRun(runNamed(runId));
      mayAct(clusterId);
      return keep((restsOn) =>
        draftUndo(parts, clusterOfRun(runNamed(runId)), runNamed(runId), rawRunsOf(clusterId), restsOn),
      );
    },
    approve: (planId, fingerprint, typed, reason) => approve(planId, { fingerprint, typed }, { reason }),
    whyNotByItself,
    approveByItself: (plan, reason, mayStillBegin) => {
      const why = whyNotByItself(plan);
      if (why !== null) return Promise.reject(new RecoveryError("refused", why));
      const { planId, fingerprint, confirmation } = plan;
      const typed = confirmation.kind === "type" ? confirmation.text : "";
      return approve(planId, { fingerprint, typed }, { reason, isAutomatic: true }, mayStillBegin);
    },
    ended: async (runId) => {
      await carried.get(runId);
      return presented(runNamed(runId));
    },
    givenBack: async () => {
      const ending = [...carried].filter(([runId]) => runNamed(runId).endedAt !== null).map(([, one]) => one);
      if (ending.length > 0) await Promise.race([Promise.all(ending), parts.pause(giveBackMs)]);
    },
    stop: (runId) => {
      const run = runNamed(runId);
      const asked = underWay.get(runId);
      if (asked === undefined || run.state === "verifying")
        throw new RecoveryError("refused", sentence("recovery/nothing-to-stop"));
      if (asked.stopAsked) return presented(run);
      // Before the disk: a journal that cannot be written must not keep a person from stopping.
      asked.stopAsked = true;
      return write({ ...run, acts: [...run.acts, act("stop-asked", "")] });
    },
    resolve: (runId) => resolve(runId, [act("settle-asked", "")]),
    hostIsBack: async (clusterId) => {
      if (barred !== null || settling.has(clusterId)) return;
      settling.add(clusterId);
      try {
        for (const pauseMs of settleAfterMs) {
          if (pauseMs > 0) await parts.pause(pauseMs);
          const run = openRun(clusterId);
          if (run === null || !isUnsettled(await resolve(run.runId, []))) return;
        }
      } finally {
        settling.delete(clusterId);
      }
    },
    acknowledge: (runId, note) => {
      const run = runNamed(runId);
      if (barred !== null) throw new RecoveryError("refused", barred);
      if (run.endedAt === null) throw new RecoveryError("refused", sentence("recovery/not-ended"));
      const acts = [...run.acts, act("acknowledged", note)];
      return write({ ...run, needsAcknowledgement: false, acknowledgement: note, acts });
    },
    runs: runsOf,
    openRun,
    isUnderWay: (clusterId) => beginning.has(clusterId) || openRun(clusterId) !== null,
    barred: () => barred,
    journalHead: () => journal.head(),
    journalProblem: () => journal.problem(),
    takeUpLeft: async () => {
      if (barred === null)
        await Promise.all(left.filter(({ steps }) => steps.some(({ step }) => step.takesBack)).map(takeUp));
    },
    dropPlans: () => plans.clear(),
  };
}

function isAtWork({ state }: RunStep): boolean {
  return state === "sent" || state === "unknown";
}

/** Hosts where something of a run may still go on. */
function stillAtWork(steps: readonly RunStep[]): readonly string[] {
  return steps.filter(isAtWork).map(({ step }) => step.node);
}

/** Why the journal could not be written; null when it was. */
function problemOf(write: () => void): Sentence | null {
  try {
    write();
    return null;
  } catch (error) {
    if (error instanceof RecoveryError) return error.sentence;
    throw error;
  }
}

function refuseUnconfirmed(parts: RunnerParts, { plan }: Draft, fingerprint: string, typed: string): void {
  const refuse = (code: Code): never => {
    throw new RecoveryError("refused", sentence(code));
  };
  if (plan.fingerprint !== fingerprint) refuse("recovery/not-this-plan");
  if (parts.clock.nowMs() > plan.expiresAt || parts.clock.nowMs() < plan.madeAt) refuse("recovery/plan-expired");
  if (plan.confirmation.kind === "type" && typed !== plan.confirmation.text) refuse("recovery/not-confirmed");
}

/** A node that cannot record a command refuses it: known before the first step, or the cluster would be left between two. */
async function refuseUnrecorded({ performer }: RunnerParts, { plan }: Draft): Promise<void> {
  const remembered = new Map(plan.steps.filter(({ isRemembered }) => isRemembered).map((step) => [step.node, step]));
  const reasons = await Promise.all([...remembered.values()].map((step) => performer.whyNoRecord(step)));
  const reason = reasons.find((one) => one !== null);
  if (reason !== undefined) throw new RecoveryError("refused", reason);
}

/** The same plan from fresh readings, or what has changed since it was read. */
async function freshDraft(kept: Kept): Promise<Draft> {
  const { plan } = kept.draft;
  const fresh = await kept.again(plan.assumptions);
  if ("objections" in fresh)
    throw new RecoveryError("refused", fresh.objections[0] ?? sentence("recovery/nothing-to-do"));
  const difference = differenceOf(plan, fresh.draft.plan);
  if (difference !== null) throw new RecoveryError("refused", difference);
  return fresh.draft;
}
