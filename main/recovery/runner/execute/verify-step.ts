import { isDeepStrictEqual } from "node:util";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlanStep } from "../../../../contract/model/recovery";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import { listAutomaticRollbackSteps } from "../plan/guards";
import { pollClusterBeforeSteps } from "./check-step";
import {
  checkRollbackUnsafe,
  getRunStep,
  redactMessage,
  reportStepProgress,
  saveRunStepChange,
  shouldStopAt,
} from "./live-run";
import type { ActiveRecoveryRunHandle, ExecutionDeps, RunExecutionContext, StepFailure } from "./live-run";
import type { SnapshotConditionChecker } from "./observe";
import { createCutOffCheck } from "./watch-cut-off";
import { createReturnedLeaderCheck } from "./watch-returns";
import { createStartFailureCheck } from "./watch-start";

/**
 * The maximum time to wait, after a command exits, for its effect to become visible. A server can take this long to
 * accept requests after it is started.
 */
const maxEffectWaitMs = 15 * 60_000;

interface SentCommand {
  readonly effect: RecoveryStepCommand;
  /** Null if the command was not seen to end. */
  readonly output: string | null;
  readonly problem: Message | null;
}

/**
 * Polls the cluster until the effect of a sent step is visible. The step fails before its timeout if the host reported an
 * error, or if the server has exited or come up in the wrong role.
 */
export async function verifyStep(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  index: number,
  { effect, output, problem }: SentCommand,
): Promise<StepFailure | null> {
  const { step, startedAt } = getRunStep(live.run(), index);
  const findFailedStart = createStartFailureCheck(deps, work.cluster, step, effect, startedAt, output);
  const hasCommandFailed = output !== null && problem !== null;
  const state = output === null ? "unknown" : "broken";
  // A step that changes nothing cannot be verified by polling. If its command reported a problem, end the step now.
  if (!step.changes && problem !== null) return { state, reason: problem, output };
  // Limit the wait after a shell command, which has already exited. After an API call, wait for the step's full
  // timeout, because the service may still be working in the background. So may a server that was only signalled to stop.
  const isStop = effect.kind === "run" && effect.controls?.act === "stop";
  const effectWaitMs =
    step.changes && step.isRemembered && !isStop ? Math.min(step.deadlineMs, maxEffectWaitMs) : step.deadlineMs;
  const until = deps.clock.monotonicMs() + effectWaitMs;
  const hasLeaderReturned = createReturnedLeaderCheck(deps.clock, live.run());
  const findCutOff = createCutOffCheck(deps, live.run());
  let missing: Message | null = null;
  do {
    const seen = await pollClusterBeforeSteps(deps, work.cluster, [step]);
    if (seen.kind === "elsewhere")
      return {
        state: "unknown",
        reason: problem ?? createMessage("recovery/judged-elsewhere", seen.way),
        output,
        endsRun: true,
      };
    if (seen.kind === "read") {
      checkRollbackUnsafe(live, seen.observation);
      work.exits.excuseIntendedStops(seen.observation, step, effect);
      const wrongRole = describeWrongRole(step, seen.observation);
      if (wrongRole !== null) return { state: "broken", reason: wrongRole, output, observed: "wrong-role" };
    }
    const reason = seen.kind === "unread" ? seen.reason : seen.observation.missing(step.postconditions);
    if (reason === null) {
      saveRunStepChange(live, index, {
        state: "kept",
        endedAt: deps.clock.nowMs(),
        output,
        reason: redactMessage(problem),
      });
      return null;
    }
    if (seen.kind === "read") {
      const failedStart = await findFailedStart(hasCommandFailed);
      if (failedStart !== null) return { state: "broken", ...failedStart };
      if (hasCommandFailed) {
        const hadNoEffect = await proveNoEffect(deps, work, step, seen.observation);
        return { state, reason: problem, output, ...(hadNoEffect && { observed: "no-effect" }) };
      }
      const exit = work.exits.findExit(seen.observation, step.postconditions, Object.values(step.title.facts));
      if (exit !== null) return { state, reason: exit, output };
      const lost = isStop ? work.exits.findLostSuccessor(seen.observation, step.postconditions) : null;
      if (lost !== null) return { state, reason: lost, output };
      const cutOff = step.independentPart === undefined ? null : await findCutOff(seen.observation, step.node);
      if (cutOff !== null) return { state, reason: cutOff, output };
    }
    // A step that only waits has no effect to verify, so a stop request ends it immediately.
    if (!step.changes && shouldStopAt(live, index))
      return { state: "skipped", reason: createMessage("recovery/stopped"), output, endsRun: true, ending: "stopped" };
    if (missing === null || !isDeepStrictEqual(reason, missing)) reportStepProgress(live, index, reason);
    missing = reason;
    if (seen.kind === "read" && hasLeaderReturned(seen.observation)) break;
    await deps.pause(deps.pollEveryMs);
  } while (deps.clock.monotonicMs() < until);
  const reason = problem ?? missing;
  // The step's effect did not appear in time. If its command has ended, it is safe to roll back or to continue without it.
  if (step.independentPart !== undefined || listAutomaticRollbackSteps(live.run(), index).length > 0)
    return { state, reason, output };
  if (problem !== null || effectWaitMs === step.deadlineMs || deps.clock.monotonicMs() < until)
    return { state: "unknown", reason, output };
  const verdict = createMessage("recovery/effect-not-shown", { node: step.node, forMs: effectWaitMs });
  return { state: "unknown", reason, output, verdict };
}

function describeWrongRole({ wrongRole, node }: PlanStep, observation: SnapshotConditionChecker): Message | null {
  const seen = wrongRole?.when.find((condition) => observation.missing([condition]) === null);
  return seen === undefined
    ? null
    : createMessage("recovery/wrong-role", { ...seen.facts, node, condition: seen.code });
}

/** Returns true if two polls in a row show that an irreversible command that ended with an error changed nothing. */
async function proveNoEffect(
  deps: ExecutionDeps,
  { cluster }: RunExecutionContext,
  step: PlanStep,
  first: SnapshotConditionChecker,
): Promise<boolean> {
  const proof = step.undo.kind === "none" ? step.undo.unlessSeen : undefined;
  if (proof === undefined || first.missing(proof) !== null) return false;
  await deps.pause(deps.pollEveryMs);
  const second = await pollClusterBeforeSteps(deps, cluster, [step]);
  return (
    second.kind === "read" &&
    second.observation.missing(proof) === null &&
    second.observation.missing(step.postconditions) !== null
  );
}
