import type { Cluster } from "../../../contract/model/inventory";
import { redact } from "../../../contract/logic/redact";
import type { RunRecord, RunStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { endOfWayBack, stateTakenBack, stepsToUndo } from "../plan/guards";
import { lookAt, type Look } from "./look";
import { cleaned, moved, type ExecutionParts } from "./live-run";
import { isOwnCommand } from "../plan/own-command";
import type { Performed } from "../ports";
import { abandonedState, isOpen, isUndoing, unsentSkipped, wasSent } from "../journal/run-state";

/**
 * Returns updated records for the runs that were open when the app exited. A run with a sent but unverified step
 * becomes in doubt; a run that was between steps is stopped.
 */
export function interrupted(runs: readonly RunRecord[], nowMs: number): readonly RunRecord[] {
  return runs
    .filter(({ state }) => isOpen(state) && state !== "in-doubt")
    .map((run) => {
      const hasSent = run.steps.some(wasSent);
      const state = abandonedState(run);
      return {
        ...run,
        state,
        steps: unsentSkipped(run.steps),
        endedAt: nowMs,
        verdict: sentence(state === "in-doubt" ? "recovery/interrupted" : "recovery/interrupted-between"),
        needsAcknowledgement: hasSent,
      };
    });
}

/** How long to wait for a node to report the outcome of a recorded command. After that, the outcome stays unknown. */
const recallWithinMs = 20_000;

/**
 * Tries to resolve an in-doubt run from the node's record of the uncertain step and two consecutive polls. If the goal
 * is reached, the whole run is resolved. Otherwise the step is resolved if its effect is visible, or if the node proves
 * that it never ran or reports that it failed. In all other cases the run stays in doubt, and the verdict names the
 * unmet condition.
 */
export async function settled(parts: ExecutionParts, cluster: Cluster, run: RunRecord): Promise<Partial<RunRecord>> {
  const steps = await Promise.all(run.steps.map((step, index) => recalled(parts, cluster, run, step, index)));
  const first = await lookAt(parts, cluster);
  await parts.pause(parts.lookEveryMs);
  const second = await lookAt(parts, cluster);
  const change = settledBy(run, steps, judgedBy(run, steps, first), judgedBy(run, steps, second));
  const now = { ...run, ...change };
  return { ...change, wayBackEndedBy: run.wayBackEndedBy ?? endOfWayBack(now, first) ?? endOfWayBack(now, second) };
}

function settledBy(run: RunRecord, steps: readonly Recalled[], first: Judged, second: Judged): Partial<RunRecord> {
  if (first.isGoalSeen !== second.isGoalSeen || first.isEffectSeen !== second.isEffectSeen)
    return { steps: steps.map(({ asTold }) => asTold), verdict: second.missing };
  const ended = kept(steps);
  if (second.isGoalSeen && isWhole({ ...run, steps: ended })) {
    const [state, verdict] = isUndoing(run)
      ? ([stateTakenBack(run), "recovery/verified-undone"] as const)
      : (["done", "recovery/verified"] as const);
    return { ...moved(run, state), steps: ended, verdict: sentence(verdict) };
  }
  if (!second.isEffectSeen) return settledByMemory(run, steps, second.missing);
  const isUnsent = steps.every(({ told }) => told === null || told.kind === "not-sent") && steps.some(isUnsentNow);
  const verdict = sentence(isUnsent ? "recovery/settled-by-others" : "recovery/settled-here");
  return { ...moved(run, "stopped"), steps: ended, verdict };
}

/**
 * Returns true if all steps of the run have completed. The goal alone does not prove that, because it may already have
 * been true before the run, as with a restart.
 */
function isWhole(run: RunRecord): boolean {
  return isUndoing(run)
    ? stepsToUndo(run).length === 0
    : run.steps.every(({ state, step }) => state === "kept" || !step.changes);
}

/** A step with the outcome that its node just reported. `told` is null if the node was not queried. */
interface Recalled {
  readonly asTold: RunStep;
  readonly told: Performed | null;
}

async function recalled(
  parts: ExecutionParts,
  cluster: Cluster,
  run: RunRecord,
  step: RunStep,
  index: number,
): Promise<Recalled> {
  const { node, isRemembered, reachedAs } = step.step;
  if (!isInDoubt(step) || !isRemembered) return { asTold: step, told: null };
  // Command records are stored per account, so over a different SSH route the node would wrongly report that the
  // command never ran.
  if ((await parts.reachedAs(cluster, node)).way !== reachedAs) return { asTold: step, told: null };
  const told = await parts.performer.recall(`${run.runId}.${index}`, step.step, recallWithinMs);
  const output = told.kind === "answered" ? redact(told.output) : step.output;
  const reason = cleaned(told.kind === "answered" ? (told.problem ?? step.reason) : told.reason);
  return { asTold: { ...step, output, reason }, told };
}

/** Resolves a run from the nodes' command records, when no poll shows the goal or the step's effect. */
function settledByMemory(run: RunRecord, steps: readonly Recalled[], missing: Sentence): Partial<RunRecord> {
  const broken = steps.find(
    // A stop command can succeed while the server is still shutting down. The step counts as failed, and the rollback
    // waits for the server to stop.
    ({ told, asTold: { step } }) =>
      told?.kind === "answered" && (told.problem !== null || (step.takesBack && step.undo.kind === "by")),
  );
  const isUnsent = steps.every((step) => !isInDoubt(step.asTold) || isUnsentNow(step));
  const state =
    broken !== undefined ? "broken" : isUnsent && steps.some(({ told }) => told !== null) ? "skipped" : null;
  const as = (to: RunStep["state"]): RunStep[] =>
    steps.map(({ asTold }) => (isInDoubt(asTold) ? { ...asTold, state: to } : asTold));
  if (state === null) return { steps: steps.map(({ asTold }) => asTold), verdict: missing };
  return state === "broken"
    ? { ...moved(run, "failed"), steps: as("broken"), verdict: broken?.asTold.reason ?? missing }
    : { ...moved(run, "stopped"), steps: as("skipped"), verdict: sentence("recovery/settled-never-ran") };
}

/**
 * Marks the in-doubt steps as succeeded, because their effect is visible. A step that its node proves never ran is
 * marked as skipped instead, so that it is not rolled back.
 */
function kept(steps: readonly Recalled[]): RunStep[] {
  return steps.map((step) =>
    isInDoubt(step.asTold) ? { ...step.asTold, state: isUnsentNow(step) ? "skipped" : "kept" } : step.asTold,
  );
}

function isUnsentNow({ told }: Recalled): boolean {
  return told?.kind === "not-sent";
}

interface Judged {
  readonly isGoalSeen: boolean;
  /** True if the effect of the in-doubt step is visible. */
  readonly isEffectSeen: boolean;
  readonly missing: Sentence;
}

function judgedBy(run: RunRecord, steps: readonly Recalled[], look: Look): Judged {
  const missing = look.missing(isUndoing(run) ? run.origin : run.goal);
  const open = steps.filter(({ asTold }) => isInDoubt(asTold));
  const unseen =
    open
      .map(({ asTold: { step }, told }) => {
        if (!isOwnCommand(step)) return look.missing(step.postconditions);
        // Polling cannot show what a custom command did, so only the node's report counts.
        return told?.kind === "answered" ? told.problem : sentence("recovery/not-verified");
      })
      .find((reason) => reason !== null) ?? null;
  return {
    isGoalSeen: missing === null,
    isEffectSeen: open.length > 0 && unseen === null,
    missing: unseen ?? missing ?? sentence("recovery/not-verified"),
  };
}

function isInDoubt({ state }: RunRecord["steps"][number]): boolean {
  return state === "sent" || state === "unknown";
}
