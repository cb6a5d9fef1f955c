// What the window, the command line and the reports say about a rehearsal.
import { createMessage, type Message } from "../i18n/message";
import type { Interruption, LeaderChange, RehearsalHalf } from "../model/leader-change";
import type { RunRecord } from "../model/recovery";
import type { RehearsalPlan } from "../model/rehearsal";

export function describeRehearsalRoute({ from, to, back }: RehearsalPlan): Message {
  if (to !== null) return createMessage("rehearsal/route.named", { from, to });
  return createMessage(back.isCertain ? "rehearsal/route.steered" : "rehearsal/route.elected", { from });
}

export function describeMeasurement({ clientAddress: address, hasCanary }: RehearsalPlan): Message {
  if (hasCanary) return createMessage("rehearsal/measures.canary");
  return address === null
    ? createMessage("rehearsal/measures.servers")
    : createMessage("rehearsal/measures.address", { address });
}

export function describeRehearsalOutcome({ outcome }: LeaderChange): Message {
  return createMessage(`rehearsal/outcome.${outcome}`);
}

export function describeInterruptionLength(interruption: Interruption): Message {
  if (interruption.state === "not-measured") return createMessage("rehearsal/length.unknown");
  const { durationMs, isBelowResolution } = interruption;
  return createMessage(isBelowResolution ? "rehearsal/length.under" : "rehearsal/length.measured", { durationMs });
}

/** Says where the interruption was measured, or why it was not. */
export function describeInterruptionSource(interruption: Interruption): Message {
  if (interruption.state === "not-measured") return interruption.reason;
  const { clientAddress: address, isByCanary } = interruption;
  if (address === null && isByCanary) return createMessage("rehearsal/source.canary");
  return address === null
    ? createMessage("rehearsal/source.servers")
    : createMessage("rehearsal/source.address", { address });
}

export function describeHalf({ rehearsal, handover }: RunRecord): Message {
  const half = `rehearsal/half.${rehearsal?.half ?? "out"}` as const;
  const { from = null, to = null } = handover ?? {};
  return from === null || to === null
    ? createMessage(half)
    : createMessage("rehearsal/half-between", { half, from, to });
}

/** Says that a run was part of a rehearsal, what it measured and, for the last run, how the rehearsal ended. */
export function listRehearsalStatements(run: RunRecord): readonly (readonly [Message, ...Message[]])[] {
  const { rehearsal: { result } = {}, handover: { interruption } = {} } = run;
  if (run.rehearsal === undefined) return [];
  const measured = interruption && [
    describeInterruptionSentence(interruption),
    describeInterruptionSource(interruption),
  ];
  return [
    [createMessage("rehearsal/part", { half: `rehearsal/half.${run.rehearsal.half}` }), ...(measured ?? [])],
    ...(result === undefined ? [] : [[createMessage(`rehearsal/outcome.${result.outcome}`), ...result.notes] as const]),
  ];
}

export function describeInterruptionSentence(interruption: Interruption): Message {
  const { code, facts } = describeInterruptionLength(interruption);
  return createMessage("rehearsal/interruption", { ...facts, length: code });
}

/** Returns the last run of each rehearsal that has no result, with the result of an interrupted one. */
export function closeInterruptedRehearsals(runs: readonly RunRecord[], nowMs: number): readonly RunRecord[] {
  const lastRuns = new Map(runs.flatMap((run) => (run.rehearsal ? [[run.rehearsal.rehearsalId, run] as const] : [])));
  return [...lastRuns.values()].flatMap((run) => {
    if (run.rehearsal === undefined || run.rehearsal.result !== undefined) return [];
    if (run.rehearsal.half === "out" && run.state === "refused") return [];
    const { waitsFor: _ended, ...half } = run.rehearsal;
    const notes = describeInterruptedHalf(run, half.half);
    return { ...run, rehearsal: { ...half, result: { outcome: "interrupted", notes, endedAt: run.endedAt ?? nowMs } } };
  });
}

function describeInterruptedHalf({ state, handover }: RunRecord, half: RehearsalHalf["half"]): Message[] {
  if (state !== "done") return [createMessage("rehearsal/exited.during", { half: `rehearsal/half.${half}` })];
  if (half === "back") return [createMessage("rehearsal/exited.before-comparison")];
  const { from = null, to = null } = handover ?? {};
  return [
    createMessage("rehearsal/exited.between"),
    ...(from === null || to === null ? [] : [createMessage("rehearsal/left-with", { from, to })]),
  ];
}

/** For showing a run below its rehearsal's result, which its notes would repeat. */
export function omitRehearsal({ rehearsal: _shown, ...run }: RunRecord): RunRecord {
  return run;
}
