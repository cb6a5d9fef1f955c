import type { Cluster } from "../../contract/model/inventory";
import type { Plan, PlanAnswer, RunRecord } from "../../contract/model/recovery";
import { sentence, type Sentence } from "../../contract/i18n/message";
import { freshDraft, refuseUnconfirmed, refuseUnrecorded, type Confirmed, type Kept } from "./plan/approval";
import { executeRun, takeBackLeft } from "./execute/execute-run";
import { leftMidway, recentOn, restingOf } from "./plan/guards";
import { clusterOfRun, createDoubts, type DoubtParts } from "./execute/in-doubt";
import type { LiveRun, Work } from "./execute/live-run";
import { draftPlan, draftUndo, restOf, runsADay, type Draft, type PlanningParts, type Wish } from "./plan/planning";
import type { Lease, LeaseHolder, Leases } from "./ports";
import { RecoveryError } from "./recovery-error";
import { openRunBook, type RunBookParts } from "./journal/run-book";
import { act, recordOf, withUndo, type Approval, type Signer } from "./journal/run-record";
import { stillAtWork, unsentSkipped, wasSent } from "./journal/run-state";

export interface RunnerParts extends PlanningParts, RunBookParts, DoubtParts, Signer {
  /** The host name of this computer, shown to operators on other computers. */
  readonly desktop: string;
  readonly leases: Leases;
  readonly isReadOnly: () => boolean;
}

export interface Runner {
  /** Plans a recovery. `command` is an optional custom command that runs on each host while its server is stopped. */
  plan(cluster: Cluster, action: string, target: string, command?: string): Promise<PlanAnswer>;
  /** Plans from a given snapshot of the cluster's engine, for the preflight check. The plan is not saved, so it cannot be approved. */
  rehearse(cluster: Cluster, action: string, target: string, snapshot: unknown): Promise<PlanAnswer>;
  /** Plans the rest of a rolling operation, for the members that a run did not reach. */
  planRest(runId: string): Promise<PlanAnswer>;
  /** Plans the undo of a run's changes. */
  planUndo(runId: string): Promise<PlanAnswer>;
  /**
   * Approves a plan and resolves once its run has started. Progress is emitted as events. Throws RecoveryError if the
   * run does not start.
   */
  approve(planId: string, fingerprint: string, typed: string, reason: string): Promise<RunRecord>;
  /**
   * Like `approve`, for an automatic recovery. A plan that may lose data (R3) or has run too often recently is refused,
   * because only an operator may approve it.
   */
  approveByItself(plan: Plan, reason: string, mayStillBegin: () => boolean): Promise<RunRecord>;
  /** Returns the reason that a plan needs an operator's approval, or null if it may start automatically. */
  whyNotByItself(plan: Plan): Sentence | null;
  /** Resolves with the run once it has finished and released its lease. */
  ended(runId: string): Promise<RunRecord>;
  /**
   * Waits a few seconds at most for finished runs to release their leases. Otherwise other Evenkeel instances would be
   * blocked for a minute.
   */
  givenBack(): Promise<void>;
  /** Requests that no further steps are sent. The step in progress is still verified as usual. */
  stop(runId: string): RunRecord;
  /** Resolves an in-doubt run, based only on fresh evidence from the cluster. */
  resolve(runId: string): Promise<RunRecord>;
  /**
   * Like `resolve`, but triggered when a host of the cluster reconnects. Does nothing if the cluster has no in-doubt
   * run.
   */
  hostIsBack(clusterId: string): Promise<void>;
  acknowledge(runId: string, note: string): RunRecord;
  /** Returns the latest record of each run of a cluster, oldest first. */
  runs(clusterId: string): readonly RunRecord[];
  openRun(clusterId: string): RunRecord | null;
  /**
   * Returns true from the approval of a plan, even before its run is in the journal, until the run is resolved. Logins
   * must not be changed during that time.
   */
  isUnderWay(clusterId: string): boolean;
  /** Returns the reason that this process cannot start, resolve or acknowledge runs, or null if it can. */
  barred(): Sentence | null;
  /** Returns the digest of the journal's last line, which covers the whole journal. */
  journalHead(): string;
  /** Returns the reason that some runs cannot be read from the journal, or null if all can. */
  journalProblem(): Sentence | null;
  /**
   * Rolls back the runs that were interrupted between two steps when the app exited, if their plans approved a rollback
   * and their leases are still held.
   */
  takeUpLeft(): Promise<void>;
  /** Discards all pending plans, because their assumptions may no longer be true. */
  dropPlans(): void;
}

const keptPlans = 50;
const giveBackMs = 4_000;

export function createRunner(parts: RunnerParts): Runner {
  const plans = new Map<string, Kept>();
  const underWay = new Map<string, { stopAsked: boolean }>();
  const carried = new Map<string, Promise<void>>();
  const beginning = new Set<string>();
  /** The IDs of the runs that hold a lease or are acquiring one. */
  const holding = new Set<string>();
  const book = openRunBook(parts);
  const { left, barred, allRuns, rawRunsOf, presented, runsOf, write, runNamed, openRun } = book;
  const { resolve, told, hostIsBack } = createDoubts(parts, book);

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
    // Report another instance's run first, because it probably explains the cluster's current state.
    return rival === null ? answer : { state: "refused", objections: [rival] };
  }

  async function rehearse(cluster: Cluster, action: string, target: string, snapshot: unknown): Promise<PlanAnswer> {
    const observer = { observe: () => Promise.resolve({ snapshot: snapshot as never, takenAt: parts.clock.nowMs() }) };
    const drafted = await draftPlan(
      { ...parts, observer },
      cluster,
      { action, target, command: "", leftOut: [] },
      [],
      [],
    );
    return "objections" in drafted
      ? { state: "refused", objections: [...drafted.objections] }
      : { state: "planned", plan: drafted.draft.plan };
  }

  async function approve(
    planId: string,
    confirmed: Confirmed,
    by: Approval,
    mayStillBegin = (): boolean => true,
  ): Promise<RunRecord> {
    const kept = plans.get(planId);
    if (kept === undefined) throw new RecoveryError("not-found", sentence("recovery/plan-gone"));
    const { plan, cluster } = kept.draft;
    const { clusterId } = cluster;
    mayAct(clusterId);
    refuseUnconfirmed(kept.draft, confirmed, parts.clock.nowMs());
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
      // Take the lease first, so that no other Evenkeel instance can change the cluster between the checks below and
      // the first step.
      lease = await leaseFor(kept.draft, runId, by);
      const [fresh] = await Promise.all([freshDraft(kept), refuseUnrecorded(parts.performer, kept.draft)]);
      mayAct(clusterId);
      // Check this last, because the preceding checks took several seconds.
      if (!mayStillBegin()) throw new RecoveryError("refused", sentence("recovery/no-longer-wanted"));
      const run = write(
        plan.undoes === null
          ? { ...recordOf(parts, fresh, runId, by), lease: lease.reach, leaseId: lease.id }
          : withUndo(parts, runNamed(runId), fresh, lease, by.reason),
      );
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

  /**
   * Returns true if a run is in this journal and is not executing here. No other process can be executing it, because
   * the journal has only one writer.
   */
  function isOver(runId: string): boolean {
    return !holding.has(runId) && allRuns().some((run) => run.runId === runId);
  }

  /**
   * Acquires the lease for a run. If that is refused, records the refused run in the journal and throws RecoveryError.
   */
  async function leaseFor({ plan, cluster }: Draft, runId: string, by: Approval): Promise<Lease> {
    const needed = plan.steps.map(({ node }) => node);
    // A lease left by a run must not block the undo of that same run.
    const isLeft = (other: string): boolean => other === runId || isOver(other);
    const taken = await parts.leases.take(cluster, needed, holderOf(cluster, runId, plan.action), isLeft);
    if (!("refused" in taken)) return taken;
    const verdict = taken.refused;
    if (plan.undoes === null) {
      const run = recordOf(parts, { plan, cluster }, runId, by);
      write({ ...run, state: "refused", steps: unsentSkipped(run.steps), endedAt: parts.clock.nowMs(), verdict });
    }
    throw new RecoveryError("refused", verdict);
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

  /** Executes `work` for a run, then releases the lease. `work` must not throw. */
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

  /**
   * Returns the cluster's current configuration. If its logins changed after a plan was reviewed, replanning gives a
   * different plan, which is refused.
   */
  function clusterNow({ clusterId, name }: Cluster): Cluster {
    const now = parts.clusterOf(clusterId);
    if (now === null) throw new RecoveryError("not-found", sentence("recovery/cluster-gone", { name }));
    return now;
  }

  return {
    plan: (cluster, action, target, command = "") => plan(cluster, { action, target, command, leftOut: [] }),
    rehearse,
    planRest: async (runId) => {
      const run = runNamed(runId);
      const rest = restOf(run, rawRunsOf(run.clusterId));
      return "code" in rest ? { state: "refused", objections: [rest] } : plan(clusterOfRun(parts, run), rest);
    },
    planUndo: async (runId) => {
      const { clusterId } = clusterOfRun(parts, runNamed(runId));
      mayAct(clusterId);
      return keep((restsOn) =>
        draftUndo(parts, clusterOfRun(parts, runNamed(runId)), runNamed(runId), rawRunsOf(clusterId), restsOn),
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
      // Set the flag before writing, so that an unwritable journal cannot prevent the operator from stopping the run.
      asked.stopAsked = true;
      return write({ ...run, acts: [...run.acts, act(parts, "stop-asked", "")] });
    },
    resolve: (runId) => resolve(runId, [act(parts, "settle-asked", "")]),
    hostIsBack,
    acknowledge: (runId, note) => {
      const run = runNamed(runId);
      if (barred !== null) throw new RecoveryError("refused", barred);
      if (run.endedAt === null) throw new RecoveryError("refused", sentence("recovery/not-ended"));
      const acts = [...run.acts, act(parts, "acknowledged", note)];
      return write({ ...run, needsAcknowledgement: false, acknowledgement: note, acts });
    },
    runs: runsOf,
    openRun,
    isUnderWay: (clusterId) => beginning.has(clusterId) || openRun(clusterId) !== null,
    barred: () => barred,
    journalHead: () => parts.journal.head(),
    journalProblem: () => parts.journal.problem(),
    takeUpLeft: async () => {
      if (barred === null)
        await Promise.all(left.filter(({ steps }) => steps.some(({ step }) => step.takesBack)).map(takeUp));
    },
    dropPlans: () => plans.clear(),
  };
}
