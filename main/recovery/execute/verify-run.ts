import { createMessage, type Message } from "../../../contract/i18n/message";
import { getStateAfterRollback } from "../plan/guards";
import { pollClusterBeforeSteps } from "./check-step";
import { endRun, type ExecutionDeps, type ActiveRecoveryRunHandle, type RunExecutionContext } from "./live-run";
import { wasStepSent } from "../journal/run-state";

/**
 * Verifies that the cluster has reached the recovery's intended end state, in two consecutive polls. If the plan sets a
 * watch period, the state must also hold in every poll during that period.
 */
export async function verifyRecoveryGoalReached(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
): Promise<void> {
  const until = deps.clock.monotonicMs() + work.verifyWithinMs + work.watchMs;
  let consecutivePasses = 0;
  let passingSince = 0;
  let missing: Message = createMessage("recovery/not-verified");
  const sent = live.run().steps.filter(wasStepSent);
  do {
    const seen = await pollClusterBeforeSteps(
      deps,
      work.cluster,
      sent.map(({ step }) => step),
    );
    if (seen.kind === "elsewhere")
      return endRun(deps, live, "in-doubt", createMessage("recovery/judged-elsewhere", seen.way));
    const reason = seen.kind === "unread" ? seen.reason : seen.look.missing(work.goal);
    consecutivePasses = reason === null ? consecutivePasses + 1 : 0;
    if (consecutivePasses === 1) passingSince = deps.clock.monotonicMs();
    missing = reason ?? missing;
    if (consecutivePasses >= 2 && deps.clock.monotonicMs() - passingSince >= work.watchMs)
      return endRun(deps, live, work.isUndo ? getStateAfterRollback(live.run()) : "done", describeVerifiedRun(work));
    await deps.pause(deps.pollEveryMs);
  } while (deps.clock.monotonicMs() < until);
  endRun(deps, live, "in-doubt", missing);
}

function describeVerifiedRun({ isUndo, wayBack }: RunExecutionContext): Message {
  if (wayBack !== null) return createMessage("recovery/taken-back", { step: wayBack.from + 1 });
  return createMessage(isUndo ? "recovery/verified-undone" : "recovery/verified");
}
