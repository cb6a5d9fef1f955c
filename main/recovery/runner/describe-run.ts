import { type Message, createMessage } from "../../../contract/i18n/message";
import { restrictRun } from "../../../contract/logic/restrict-runs";
import { findSuccessCaveat, listRunNotes } from "../../../contract/logic/run-caveat";
import type { RunRecord } from "../../../contract/model/recovery";
import { removeDuplicates } from "../../engines/api/plan-parts";

/** Says why a run did not succeed, and how far it got. The text goes to alerts, so it quotes no custom command. */
export function describeRunFailure(record: RunRecord): readonly Message[] {
  const run = restrictRun(record);
  const planned = run.steps.filter(({ undoes }) => undoes === null);
  const open = planned.find(({ state }) => state !== "kept" && state !== "already");
  const promoted = planned.find(({ state, promotes }) => state === "kept" && promotes !== undefined)?.promotes;
  const progress = open && {
    ...open.step.title.facts,
    stepTitle: open.step.title.code,
    step: planned.indexOf(open) + 1,
    stepCount: planned.length,
  };
  return [
    ...(progress === undefined ? [] : [createMessage("team/run.stopped-at", progress)]),
    ...removeDuplicates([open?.reason ?? [], run.verdict ?? []].flat()),
    ...(promoted === undefined ? [] : [createMessage("team/run.promoted", { member: promoted })]),
  ];
}

export function describeAutomaticRun(run: RunRecord): readonly Message[] {
  const isDone = run.state === "done";
  return [
    createMessage(isDone ? "request/by-itself-done" : "request/by-itself-not-done", getActionAndTargetLabels(run)),
    ...(isDone ? [findSuccessCaveat(run) ?? []].flat() : describeRunFailure(run)),
    ...listRunNotes(restrictRun(run)).flat(),
  ];
}

/** Returns the message parameters that describe a recovery action and its target. */
export function getActionAndTargetLabels({
  action,
  target,
}: Pick<RunRecord, "action" | "target">): Readonly<Record<string, string>> {
  return { act: `${action}.on`, target };
}
