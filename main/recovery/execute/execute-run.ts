import { isDeepStrictEqual } from "node:util";
import { redact } from "../../../contract/logic/redact";
import type { RunRecord, RunStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Effect } from "../../engine/engine";
import { atOnceOf, endOfWayBack, mustStayDown, stepsTakenBack } from "../plan/guards";
import { judged, judgedAlone, reasonOf } from "./judged-look";
import { abandon, change, cleaned, end, halt, moved, stepAt, stop, tellProgress, withStep } from "./live-run";
import type { ExecutionParts, LiveRun, WayBack, Work } from "./live-run";
import type { Look } from "./look";
import { isOwnCommand } from "../plan/own-command";
import { unsentSkipped, waiting, wasSent } from "../journal/run-state";
import { followed, perform } from "./send-step";
import { verify } from "./verify-run";
import { watchStart } from "./watch-start";

/** Executes a run's steps in order, sending each exactly once and verifying it with fresh readings. Never throws. */
export async function executeRun(parts: ExecutionParts, live: LiveRun, work: Work): Promise<void> {
  const trustedAt = parts.trust.count();
  try {
    if (!work.isUndo) live.record(moved(live.run(), "running"));
    for (const [offset, effect] of work.effects.entries()) {
      const index = work.from + offset;
      if (isStopAsked(live, index)) return stop(parts, live, sentence("recovery/stopped"));
      if (parts.trust.wasAwaySince(trustedAt)) {
        const away = sentence("recovery/stopped-away");
        const isLeft = stepsTakenBack(live.run(), index).length === 0;
        return isLeft ? stop(parts, live, away) : void (await giveUp(parts, live, work, index, "skipped", away));
      }
      if (!(await executeStep(parts, live, work, index, effect))) return;
    }
    if (!work.isUndo) live.record(moved(live.run(), "verifying"));
    await verify(parts, live, work);
  } catch (error) {
    abandon(parts, live, reasonOf(error));
  }
}

/** Executes one step. Returns true if it took effect and the next step may start. */
async function executeStep(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  effect: Effect,
): Promise<boolean> {
  const { step, undoes } = stepAt(live.run(), index);
  change(live, index, { state: "checking", startedAt: parts.clock.nowMs() });
  const { before, lost } = await judgedAlone(parts, work, step, {
    isWayBack: work.wayBack !== null,
    isOver: (look) => isWayBackOver(live, look),
    isStopAsked: () => isStopAsked(live, index),
  });
  if (before.kind === "elsewhere")
    return halt(parts, live, work, index, "skipped", sentence("recovery/way-changed", before.way));
  // Roll back even if the cluster cannot be read, so that it is not left halfway. Each rollback step polls the cluster
  // again.
  if (before.kind === "unread") return giveUp(parts, live, work, index, "skipped", before.reason);
  const missing = before.look.missing(step.postconditions);
  const ended = mustStayDown(live.run()) ? sentence("recovery/way-back-ended") : null;
  const unsafe = before.look.missing([...step.preconditions, ...step.awaited]) ?? ended;
  if (work.isUndo && missing === null && step.postconditions.length > 0) {
    const taken = live.run().steps[undoes ?? -1];
    // A server that was sent a stop command and is still running may yet stop, so the run fails instead of being
    // reported as rolled back.
    const running = before.look.missing(step.awaited);
    if (work.wayBack !== null && taken?.state === "broken" && running !== null)
      return halt(parts, live, work, index, "skipped", taken.reason ?? running, "failed");
    change(live, index, { state: "already", endedAt: parts.clock.nowMs() });
    return true;
  }
  if (unsafe !== null) return giveUp(parts, live, work, index, "skipped", unsafe);
  // The user may have requested a stop during the poll. This is the last chance to stop before the command is sent.
  if (isStopAsked(live, index)) {
    const ending = live.run().steps.some(wasSent) ? "stopped" : "refused";
    return halt(parts, live, work, index, "skipped", sentence("recovery/stopped"), ending);
  }
  // After a stop request, skip the user's custom command and restart the server without running it.
  if (live.isStopAsked() && isOwnCommand(step))
    return giveUp(parts, live, work, index, "skipped", sentence("recovery/stopped"));
  // Stop if the lease was lost on the cluster as a whole. The step's own node also checks its lease when it receives
  // the command.
  if (lost !== null) return halt(parts, live, work, index, "skipped", lost);
  change(live, index, { state: "sent", startedAt: parts.clock.nowMs(), wasSo: missing === null });
  const performed = await followed(parts, live, work, index, perform(parts, live.run(), index, effect, work.lease.id));
  switch (performed.kind) {
    case "not-sent":
      if (performed.isRefused === true && isRefusedAgain(live.run(), work, index))
        return halt(parts, live, work, index, "skipped", performed.reason);
      return work.wayBack === null
        ? giveUp(parts, live, work, index, "skipped", performed.reason)
        : takeBackAnew(parts, live, work, work.wayBack, index, performed.reason);
    case "unknown":
      return judge(parts, live, work, index, effect, null, performed.reason, false);
    case "answered":
      if (step.reboots && performed.problem === null) work.lease.forget(step.node);
      return judge(
        parts,
        live,
        work,
        index,
        effect,
        redact(performed.output),
        performed.problem,
        performed.problem !== null,
      );
  }
}

/**
 * Returns true if a stop request applies at this step. A server that was stopped for a rolling restart or a custom
 * command is always started again first, so the request affects only the remaining servers.
 */
function isStopAsked(live: LiveRun, index: number): boolean {
  if (!live.isStopAsked()) return false;
  const { steps } = live.run();
  const [before, next, undone] = [index - 1, index, steps[index]?.undoes ?? -1].map((at) => steps[at]?.step);
  const isMidTurn =
    undone?.turnOf !== undefined || (next?.turnOf !== undefined && next.turnOf === before?.turnOf && before.takesBack);
  return !isMidTurn && !isOwnCommand(before);
}

/**
 * Returns true if the refused command is part of the rollback or is the command that the rollback would start with. The
 * node would refuse it again.
 */
function isRefusedAgain(run: RunRecord, { wayBack }: Work, index: number): boolean {
  const [first] = stepsTakenBack({ ...run, ...withStep(run, index, { state: "skipped" }) }, index);
  return wayBack !== null || first?.undo.shown === stepAt(run, index).step.shown;
}

const undoneWithinMs = 60_000;
/** How long to keep retrying rollback commands that are known not to have been sent. */
const unsentForMs = 60_000;

/**
 * Handles a step that is known to have had no effect. If the cluster must not be left halfway, the earlier steps are
 * rolled back in reverse order, using the commands approved with the plan. Otherwise the run ends here.
 */
async function giveUp(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  state: "skipped" | "broken",
  problem: Sentence,
  output: string | null = null,
): Promise<false> {
  const reason = cleaned(problem);
  const { steps } = withStep(live.run(), index, { state, endedAt: parts.clock.nowMs(), reason, output });
  if (stepsTakenBack({ ...live.run(), steps }, index).length === 0)
    return halt(parts, live, work, index, state, problem, null, output);
  await takeBack(parts, live, work, steps, { from: index, pausedMs: 0 });
  return false;
}

/**
 * Retries a rollback whose command was never sent, so no command can run twice. The remaining rollback is added as new
 * steps, with increasing delays.
 */
async function takeBackAnew(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  { from, pausedMs }: WayBack,
  index: number,
  problem: Sentence,
): Promise<false> {
  if (pausedMs > unsentForMs) return halt(parts, live, work, index, "skipped", problem);
  change(live, index, { state: "skipped", endedAt: parts.clock.nowMs(), reason: cleaned(problem) });
  const pauseMs = Math.max(parts.lookEveryMs, pausedMs);
  await parts.pause(pauseMs);
  await takeBack(parts, live, work, live.run().steps, { from, pausedMs: pausedMs + pauseMs });
  return false;
}

/**
 * Rolls back a run that was interrupted between two steps when Evenkeel exited, and whose lease is still held. Never
 * throws.
 */
export async function takeBackLeft(
  parts: ExecutionParts,
  live: LiveRun,
  work: Pick<Work, "cluster" | "lease">,
  from: number,
): Promise<void> {
  try {
    await takeBack(parts, live, work, live.run().steps, { from, pausedMs: 0 });
  } catch (error) {
    abandon(parts, live, reasonOf(error));
  }
}

/**
 * Rolls back the completed steps, verifying each like any undo step. If one cannot be rolled back, the run ends there.
 */
async function takeBack(
  parts: ExecutionParts,
  live: LiveRun,
  { cluster, lease }: Pick<Work, "cluster" | "lease">,
  steps: readonly RunStep[],
  wayBack: WayBack,
): Promise<void> {
  const run = { ...live.run(), steps: [...steps] };
  const taken = stepsTakenBack(run, wayBack.from);
  const undo = { kind: "none", reason: sentence("recovery/undo-of-undo"), unlessSaid: null } as const;
  const added = taken.map(({ index: undoes, undo: operation }) => ({
    ...waiting,
    step: {
      ...operation,
      preconditions: atOnceOf(operation),
      changes: operation.postconditions.length > 0,
      undo,
      takesBack: false,
      withinMs: null,
    },
    undoes,
  }));
  const open = { endedAt: null, verdict: null, needsAcknowledgement: false };
  const { state } = run.state === "undoing" ? run : moved(run, "undoing");
  live.record({ state, ...open, steps: [...unsentSkipped(steps), ...added] });
  const back: Work = {
    cluster,
    lease,
    from: steps.length,
    effects: taken.map((one) => one.undo.effect as Effect),
    isUndo: true,
    goal: taken.flatMap(({ undo: operation }) => operation.postconditions),
    verifyWithinMs: undoneWithinMs,
    watchMs: 0,
    wayBack,
  };
  for (const [offset, effect] of back.effects.entries())
    if (!(await executeStep(parts, live, back, back.from + offset, effect))) return;
  await verify(parts, live, back);
}

/**
 * Returns true if rollback is no longer safe. The reason is written to the journal as soon as it is seen, so that it
 * survives a later poll that misses it and a restart of the app.
 */
function isWayBackOver(live: LiveRun, look: Look): boolean {
  const run = live.run();
  const wayBackEndedBy = run.wayBackEndedBy ?? endOfWayBack(run, look);
  if (wayBackEndedBy !== run.wayBackEndedBy) live.record({ wayBackEndedBy });
  return mustStayDown(live.run());
}

/**
 * The longest wait for a command's effect after the command exits. A server that it started can take this long to
 * accept requests.
 */
const shownWithinMs = 15 * 60_000;

/**
 * Polls until fresh readings show the effect of a step that was sent. If the node reported an error, the step fails
 * without waiting for the timeout.
 */
async function judge(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  effect: Effect,
  output: string | null,
  problem: Sentence | null,
  isRefusal: boolean,
): Promise<boolean> {
  const { step, startedAt } = stepAt(live.run(), index);
  const findFailedStart = watchStart(parts, step, effect, startedAt, output);
  // A step that changes nothing has no observable effect, so only the node's response shows whether it succeeded.
  if (!step.changes && problem !== null)
    return isRefusal
      ? giveUp(parts, live, work, index, "broken", problem, output)
      : halt(parts, live, work, index, "unknown", problem, null, output);
  // After an API call the service may keep working in the background, so wait for the step's full timeout.
  const showsMs = step.changes && step.isRemembered ? Math.min(step.deadlineMs, shownWithinMs) : step.deadlineMs;
  const until = parts.clock.monotonicMs() + showsMs;
  let missing: Sentence | null = null;
  do {
    const seen = await judged(parts, work.cluster, [step]);
    if (seen.kind === "elsewhere") {
      const unjudged = problem ?? sentence("recovery/judged-elsewhere", seen.way);
      return halt(parts, live, work, index, "unknown", unjudged, null, output);
    }
    if (seen.kind === "read") isWayBackOver(live, seen.look);
    const reason = seen.kind === "unread" ? seen.reason : seen.look.missing(step.postconditions);
    if (reason === null) {
      change(live, index, { state: "kept", endedAt: parts.clock.nowMs(), output, reason: cleaned(problem) });
      return true;
    }
    const failed = seen.kind === "read" ? await findFailedStart(isRefusal) : null;
    if (failed !== null) return giveUp(parts, live, work, index, "broken", failed.reason, failed.output);
    if (isRefusal && seen.kind === "read") return giveUp(parts, live, work, index, "broken", problem ?? reason, output);
    // A step that only waits has no effect to verify, so a stop request ends it immediately.
    if (!step.changes && isStopAsked(live, index))
      return halt(parts, live, work, index, "skipped", sentence("recovery/stopped"), "stopped", output);
    if (missing === null || !isDeepStrictEqual(reason, missing)) tellProgress(live, index, reason);
    missing = reason;
    await parts.pause(parts.lookEveryMs);
  } while (parts.clock.monotonicMs() < until);
  // The node reported that the command exited, so it cannot take effect later and rolling back is safe.
  if (output !== null && stepsTakenBack(live.run(), index).length > 0)
    return giveUp(parts, live, work, index, "broken", problem ?? missing, output);
  if (problem !== null || showsMs === step.deadlineMs)
    return halt(parts, live, work, index, "unknown", problem ?? missing, null, output);
  // The step records the unmet condition, and the run's verdict tells the user what to check.
  const doubt = { state: "unknown", endedAt: parts.clock.nowMs(), reason: cleaned(missing), output } as const;
  const verdict = sentence("recovery/effect-not-shown", { node: step.node, forMs: showsMs });
  end(parts, live, "in-doubt", verdict, withStep(live.run(), index, doubt).steps);
  return false;
}
