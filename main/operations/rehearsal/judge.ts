// The decisions of a rehearsal in progress.
import { isDeepStrictEqual } from "node:util";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findSuccessCaveat } from "../../../contract/logic/run-caveat";
import type { Cluster } from "../../../contract/model/inventory";
import type { LeaderChangeOutcome } from "../../../contract/model/leader-change";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { isStepInFlight } from "../../recovery/runner/journal/run-state";
import type { ServiceSample } from "../../recovery/client-check/interruption/measure";
import { describeRiskToData } from "./harm";
import type { RehearsalDraft } from "./plan";

export interface EndedHalf {
  readonly run: RunRecord;
  /** Taken after the run. */
  readonly service: ServiceSample;
}

export interface Verdict {
  readonly outcome: LeaderChangeOutcome;
  readonly notes: readonly Message[];
}

export function hasPassed({ run }: EndedHalf): boolean {
  return run.state === "done" && findSuccessCaveat(run) === null;
}

/**
 * After a problem, the rehearsal normally stops where it is. That is no working state if the new leader is of no use to
 * clients, as when their address has not followed it. The way back is then the repair.
 */
export function shouldGoBack(out: EndedHalf, from: string): boolean {
  const { run, service } = out;
  if (run.acts.some(({ kind }) => kind === "stop-asked")) return false;
  if (hasPassed(out)) return true;
  const hasNewLeader = service.leader !== null && service.leader !== from;
  return hasNewLeader && service.clients === "refused" && !run.steps.some(isStepInFlight);
}

/** Returns why the approval does not cover the way back as it has now been planned. */
export function listUnapprovedChanges(draft: RehearsalDraft, now: Cluster, back: Plan): readonly Message[] {
  const { cluster, plan } = draft;
  if (back.risk === "R3") return describeRiskToData(back);
  const hasSameSettings = isDeepStrictEqual([cluster.nodes, cluster.members], [now.nodes, now.members]);
  const hasSameRoutes = back.steps.every((step) =>
    plan.out.steps.every(({ node, reachedAs }) => node !== step.node || reachedAs === step.reachedAs),
  );
  return hasSameSettings && hasSameRoutes ? [] : [createMessage("rehearsal/settings-changed")];
}

export function describeFailedHalf({ run }: EndedHalf): readonly Message[] {
  const half = `rehearsal/half.${run.rehearsal?.half ?? "out"}`;
  return [createMessage("rehearsal/half-failed", { half }), ...(run.verdict === null ? [] : [run.verdict])];
}

export function judgeFailedHalf(half: EndedHalf, from: string): Verdict {
  const { state, acts } = half.run;
  const wasStopped = state === "stopped" && acts.some(({ kind }) => kind === "stop-asked");
  const outcome = state === "in-doubt" ? "in-doubt" : "failed";
  return wasStopped
    ? { outcome: "stopped", notes: [createMessage("rehearsal/stop-asked"), ...describeService(half.service, from)] }
    : { outcome, notes: [...describeFailedHalf(half), ...describeService(half.service, from)] };
}

/** Says in what state a rehearsal that did not pass has left the cluster. */
export function describeService({ leader, fault }: ServiceSample, from: string): readonly Message[] {
  if (fault !== null || leader === null) return [createMessage("rehearsal/not-serving"), ...(fault ? [fault] : [])];
  return leader === from
    ? [createMessage("rehearsal/serves-as-before", { from })]
    : [createMessage("rehearsal/serves"), createMessage("rehearsal/left-with", { from, to: leader })];
}
