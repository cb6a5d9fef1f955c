import { isDeepStrictEqual } from "node:util";
import type { Cluster } from "../../contract/inventory";
import { redact } from "../../contract/redact";
import type { RunRecord, RunState, RunStep } from "../../contract/recovery";
import { sentence, type Sentence } from "../../contract/sentence";
import type { Condition, Effect } from "../engine/engine";
import { atOnceOf, endOfWayBack, mustStayDown, stateTakenBack, stepsTakenBack } from "./guards";
import { fault, judged, judgedAlone, reasonOf, type JudgingParts } from "./judged-look";
import type { Look } from "./look";
import type { Lease, Performed, Performer } from "./ports";
import { isOwnCommand } from "./own-command";
import { RecoveryError } from "./recovery-error";
import { abandonedState, canMove, unsentSkipped, waiting, wasSent } from "./run-state";

export interface ExecutionParts extends JudgingParts {
  readonly performer: Performer;
}

/** A run under way. Its record is changed here and nowhere else while it lives, so that no change overwrites another. */
export interface LiveRun {
  readonly run: () => RunRecord;
  /** On disk first, then told. Throws RecoveryError `journal`, and then nothing may be sent. */
  readonly record: (change: Partial<RunRecord>) => void;
  /** Told without the disk, when that is all that is left. */
  readonly tell: (run: RunRecord) => void;
  readonly isStopAsked: () => boolean;
}

/** What is to be sent of a run: its steps from `from` on. */
export interface Work {
  readonly cluster: Cluster;
  readonly lease: Lease;
  readonly from: number;
  readonly effects: readonly Effect[];
  readonly isUndo: boolean;
  readonly goal: readonly Condition[];
  readonly verifyWithinMs: number;
  /** The goal must hold for so long. */
  readonly watchMs: number;
  /** Steps are taken back at once, because one after them came to nothing; null where it goes ahead, or a person undoes it. */
  readonly wayBack: WayBack | null;
}

interface WayBack {
  /** The step that came to nothing. */
  readonly from: number;
  /** For so long it was paused because commands did not leave this desktop. */
  readonly pausedMs: number;
}

/** Sends the steps in turn, each once, and judges each by fresh readings; never throws. */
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

/** True when the step took effect and the next may follow. */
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
  // What cannot be read is no reason to leave the cluster between two steps; each step back looks anew.
  if (before.kind === "unread") return giveUp(parts, live, work, index, "skipped", before.reason);
  const missing = before.look.missing(step.postconditions);
  const ended = mustStayDown(live.run()) ? sentence("recovery/way-back-ended") : null;
  const unsafe = before.look.missing([...step.preconditions, ...step.awaited]) ?? ended;
  if (work.isUndo && missing === null && step.postconditions.length > 0) {
    const taken = live.run().steps[undoes ?? -1];
    // What was told to stop, and runs, may stop yet: nothing is taken back of that, nor is it called undone.
    const running = before.look.missing(step.awaited);
    if (work.wayBack !== null && taken?.state === "broken" && running !== null)
      return halt(parts, live, work, index, "skipped", taken.reason ?? running, "failed");
    change(live, index, { state: "already", endedAt: parts.clock.nowMs() });
    return true;
  }
  if (unsafe !== null) return giveUp(parts, live, work, index, "skipped", unsafe);
  // Asked while the readings were taken: the last moment at which nothing was sent.
  if (isStopAsked(live, index)) {
    const ending = live.run().steps.some(wasSent) ? "stopped" : "refused";
    return halt(parts, live, work, index, "skipped", sentence("recovery/stopped"), ending);
  }
  // Their own command they may no longer want: the server is started without it.
  if (live.isStopAsked() && isOwnCommand(step))
    return giveUp(parts, live, work, index, "skipped", sentence("recovery/stopped"));
  // The step's own node refuses too, whatever this desktop believes; this is what all of them say.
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
      return judge(parts, live, work, index, null, performed.reason, false);
    case "answered":
      if (step.reboots && performed.problem === null) work.lease.forget(step.node);
      return judge(parts, live, work, index, redact(performed.output), performed.problem, performed.problem !== null);
  }
}

/** A server that was stopped in its turn, or for a person's own command, is started all the same: what they want no more is the rest. */
function isStopAsked(live: LiveRun, index: number): boolean {
  if (!live.isStopAsked()) return false;
  const { steps } = live.run();
  const [before, next, undone] = [index - 1, index, steps[index]?.undoes ?? -1].map((at) => steps[at]?.step);
  const isMidTurn =
    undone?.turnOf !== undefined || (next?.turnOf !== undefined && next.turnOf === before?.turnOf && before.takesBack);
  return !isMidTurn && !isOwnCommand(before);
}

/** What would take the run back is the very command that its node refused, or one of those that do. */
function isRefusedAgain(run: RunRecord, { wayBack }: Work, index: number): boolean {
  const [first] = stepsTakenBack({ ...run, ...withStep(run, index, { state: "skipped" }) }, index);
  return wayBack !== null || first?.undo.shown === stepAt(run, index).step.shown;
}

/** Nothing is unknown, and what took effect stays. */
function stop(parts: ExecutionParts, live: LiveRun, verdict: Sentence): void {
  end(parts, live, live.run().steps.some(wasSent) ? "stopped" : "refused", verdict);
}

const undoneWithinMs = 60_000;
/** For so long commands of the way back are sent anew that certainly did not leave. */
const unsentForMs = 60_000;

/**
 * A step certainly came to nothing. Where the cluster must not be left between two steps, those before it are taken back, the last first, by
 * what was approved with the plan; else the run ends where it stands.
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

/** Nothing has left this desktop, so nothing is repeated: what is still to be taken back is sent as new steps, after ever longer pauses. */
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

/** Goes on for a desktop that died between two steps of a run, whose hosts are still kept for it; never throws. */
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

/** Each is judged like any undo; where one cannot be taken back the run stands where it is. */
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

/** On disk as soon as it is seen: neither a later reading that misses it nor a new start of the app may forget it. */
function isWayBackOver(live: LiveRun, look: Look): boolean {
  const run = live.run();
  const wayBackEndedBy = run.wayBackEndedBy ?? endOfWayBack(run, look);
  if (wayBackEndedBy !== run.wayBackEndedBy) live.record({ wayBackEndedBy });
  return mustStayDown(live.run());
}

/** A performer that throws has said nothing of what became of the bytes. */
async function perform(
  { performer }: ExecutionParts,
  run: RunRecord,
  index: number,
  effect: Effect,
  leaseId: string,
): Promise<Performed> {
  const { step } = stepAt(run, index);
  const latestAt = (run.steps[index - 1]?.startedAt ?? 0) + (step.withinMs ?? Infinity);
  try {
    return await performer.perform(`${run.runId}.${index}`, step, effect, leaseId, latestAt);
  } catch (error) {
    return { kind: "unknown", reason: fault(error) };
  }
}

/** A command that may take longer is looked at while it runs, */
const longMs = 10 * 60_000;
/** so often. */
const followEveryMs = 10_000;
/** For a host that is away for longer a person need not wait: the run keeps every other recovery from its cluster. */
const usualRebootMs = 5 * 60_000;

/** How far a long command has come is told from fresh readings; they decide nothing before its node has told of its end. */
async function followed(
  parts: ExecutionParts,
  live: LiveRun,
  { cluster }: Work,
  index: number,
  performing: Promise<Performed>,
): Promise<Performed> {
  const { step } = stepAt(live.run(), index);
  if (!(step.changes || step.reboots) || step.deadlineMs <= longMs) return performing;
  const [ended, begunMs] = [performing.then(() => true), parts.clock.monotonicMs()];
  while (!(await Promise.race([ended, parts.pause(followEveryMs).then(() => false)]))) {
    if (step.reboots && live.isStopAsked() && parts.clock.monotonicMs() - begunMs > usualRebootMs)
      return { kind: "unknown", reason: sentence("recovery/not-rebooted", { node: step.node }) };
    const seen = await judged(parts, cluster, [step]);
    const waitsFor = seen.kind === "read" ? seen.look.missing(step.postconditions) : null;
    if (waitsFor !== null) tellProgress(live, index, waitsFor);
  }
  return performing;
}

/** What a command works at is done when it ends, but a server that it started may take so long to serve. */
const shownWithinMs = 15 * 60_000;

/** What fresh readings say of a step that was sent. They may take a while to show it; a problem the node told of is not waited out. */
async function judge(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  output: string | null,
  problem: Sentence | null,
  isRefusal: boolean,
): Promise<boolean> {
  const { step } = stepAt(live.run(), index);
  // A step that changes nothing leaves nothing to see: whether it was done only its node tells.
  if (!step.changes && problem !== null)
    return isRefusal
      ? giveUp(parts, live, work, index, "broken", problem, output)
      : halt(parts, live, work, index, "unknown", problem, null, output);
  // A call leaves its work to a service, which may go on for as long as the step may take.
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
    if (isRefusal && seen.kind === "read") return giveUp(parts, live, work, index, "broken", problem ?? reason, output);
    // Of a step that only waits there is nothing to judge: a person need not wait for it.
    if (!step.changes && isStopAsked(live, index))
      return halt(parts, live, work, index, "skipped", sentence("recovery/stopped"), "stopped", output);
    if (missing === null || !isDeepStrictEqual(reason, missing)) tellProgress(live, index, reason);
    missing = reason;
    await parts.pause(parts.lookEveryMs);
  } while (parts.clock.monotonicMs() < until);
  // Its node told that it has ended: nothing of it can arrive any more.
  if (output !== null && stepsTakenBack(live.run(), index).length > 0)
    return giveUp(parts, live, work, index, "broken", problem ?? missing, output);
  if (problem !== null || showsMs === step.deadlineMs)
    return halt(parts, live, work, index, "unknown", problem ?? missing, null, output);
  // The step tells what is missing, and the run where to look.
  const doubt = { state: "unknown", endedAt: parts.clock.nowMs(), reason: cleaned(missing), output } as const;
  const verdict = sentence("recovery/effect-not-shown", { node: step.node, forMs: showsMs });
  end(parts, live, "in-doubt", verdict, withStep(live.run(), index, doubt).steps);
  return false;
}

/** What a step that was sent still waits for. Only told: the journal keeps what became of it, not each look. */
function tellProgress(live: LiveRun, index: number, waitsFor: Sentence): void {
  const run = live.run();
  live.tell({ ...run, ...withStep(run, index, { reason: cleaned(waitsFor) }) });
}

/** Ends the run where it stands; the steps after it say that they were not sent. */
function halt(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  state: "skipped" | "broken" | "unknown",
  problem: Sentence,
  ending: RunState | null = null,
  output: string | null = null,
): false {
  const reason = cleaned(problem);
  const { steps } = withStep(live.run(), index, { state, endedAt: parts.clock.nowMs(), reason, output });
  const isOver = state !== "unknown" && mustStayDown({ ...live.run(), steps });
  const verdict = isOver ? sentence("recovery/way-back-ended") : (reason ?? problem);
  end(parts, live, ending ?? endingOf(work, state, steps), verdict, steps);
  return false;
}

function endingOf(work: Work, state: "skipped" | "broken" | "unknown", steps: readonly RunStep[]): RunState {
  if (state === "unknown") return "in-doubt";
  if (state === "broken") return "failed";
  if (!steps.some(wasSent)) return "refused";
  return work.isUndo ? "stopped" : "failed";
}

function end(
  parts: ExecutionParts,
  live: LiveRun,
  state: RunState,
  verdict: Sentence,
  steps: readonly RunStep[] = live.run().steps,
): void {
  live.record({
    ...moved(live.run(), state),
    steps: unsentSkipped(steps),
    endedAt: parts.clock.nowMs(),
    verdict,
    needsAcknowledgement: steps.some(wasSent),
  });
}

/** Success is what two looks in a row agree on, and every look between them where it is watched for longer. */
async function verify(parts: ExecutionParts, live: LiveRun, work: Work): Promise<void> {
  const until = parts.clock.monotonicMs() + work.verifyWithinMs + work.watchMs;
  let held = 0;
  let heldSince = 0;
  let missing: Sentence = sentence("recovery/not-verified");
  const sent = live.run().steps.filter(wasSent);
  do {
    const seen = await judged(
      parts,
      work.cluster,
      sent.map(({ step }) => step),
    );
    if (seen.kind === "elsewhere") return end(parts, live, "in-doubt", sentence("recovery/judged-elsewhere", seen.way));
    const reason = seen.kind === "unread" ? seen.reason : seen.look.missing(work.goal);
    held = reason === null ? held + 1 : 0;
    if (held === 1) heldSince = parts.clock.monotonicMs();
    missing = reason ?? missing;
    if (held >= 2 && parts.clock.monotonicMs() - heldSince >= work.watchMs)
      return end(parts, live, work.isUndo ? stateTakenBack(live.run()) : "done", verified(work));
    await parts.pause(parts.lookEveryMs);
  } while (parts.clock.monotonicMs() < until);
  end(parts, live, "in-doubt", missing);
}

function verified({ isUndo, wayBack }: Work): Sentence {
  if (wayBack !== null) return sentence("recovery/taken-back", { step: wayBack.from + 1 });
  return sentence(isUndo ? "recovery/verified-undone" : "recovery/verified");
}

/** The journal is gone, or a fault of this code: what is on disk last is what the next start settles, and this tells the same now. */
function abandon(parts: ExecutionParts, live: LiveRun, problem: Sentence): void {
  const run = live.run();
  const state = abandonedState(run);
  const abandoned = { ...run, state, steps: unsentSkipped(run.steps), endedAt: parts.clock.nowMs(), verdict: problem };
  try {
    live.record({ ...abandoned, needsAcknowledgement: run.steps.some(wasSent) });
  } catch (error) {
    live.tell({ ...abandoned, verdict: error instanceof RecoveryError ? error.sentence : problem });
  }
}

export function moved(run: RunRecord, state: RunState): Pick<RunRecord, "state"> {
  if (!canMove(run.state, state))
    throw new RecoveryError("refused", sentence("recovery/move-refused", { from: run.state, to: state }));
  return { state };
}

function change(live: LiveRun, index: number, step: Partial<RunStep>): void {
  live.record(withStep(live.run(), index, step));
}

export function withStep(run: RunRecord, index: number, change: Partial<RunStep>): Pick<RunRecord, "steps"> {
  return { steps: run.steps.map((step, at) => (at === index ? { ...step, ...change } : step)) };
}

function stepAt(run: RunRecord, index: number): RunStep {
  const step = run.steps[index];
  if (step === undefined) throw new Error(`the run has no step ${index}`);
  return step;
}

/** What a node said may stand in the facts of a sentence. */
export function cleaned(reason: Sentence | null): Sentence | null {
  if (reason === null) return null;
  const facts = Object.entries(reason.facts).map(([name, fact]) => [
    name,
    typeof fact === "string" ? redact(fact) : fact,
  ]);
  return { code: reason.code, facts: Object.fromEntries(facts) as Sentence["facts"] };
}
