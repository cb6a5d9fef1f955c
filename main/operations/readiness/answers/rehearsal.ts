import { createMessage, type Message } from "../../../../contract/i18n/message";
import { assessRunLoss, describeLoss } from "../../../../contract/logic/data-loss";
import { listJournalledLeaderChanges } from "../../../../contract/logic/leader-changes";
import { findOffer } from "../../../../contract/logic/traits";
import type { LeaderChange } from "../../../../contract/model/leader-change";
import type { ReadinessFacts } from "../facts";
import { createRehearsalFix, markNotApplicable, maxProofAgeMs, type FoundRisk, type Verdict } from "./parts";

/** When did the leader last change under Evenkeel, and how long did it take? Real switchovers and failovers count if they lost nothing. */
export function answerRehearsal({ cluster, assessment, runs, nowMs }: ReadinessFacts): Verdict {
  const [last] = listJournalledLeaderChanges(runs);
  const createRisk = (problem: Message, reasons: readonly Message[] = []): readonly FoundRisk[] => [
    { identity: problem.code, level: "watch", problem, reasons, fix: createRehearsalFix(cluster) },
  ];
  if (last === undefined) {
    const offer = findOffer(assessment, "switchover");
    if (offer === undefined) return markNotApplicable(createMessage("readiness/rehearsal.no-leader-change"));
    const isRead = assessment.members.every(({ role }) => role.state === "known");
    if ((isRead && offer.targets.every(({ objections }) => objections.length > 0)) || assessment.members.length === 1)
      return markNotApplicable(createMessage("readiness/rehearsal.no-candidate"));
    const risks = createRisk(createMessage("readiness/risk.never-rehearsed"));
    return { answer: "no", summary: createMessage("readiness/short.never"), atMs: null, risks };
  }
  if (last.outcome === "running") {
    // Until a process opens the journal for writing, it shows an interrupted change as running.
    const risks = createRisk(createMessage("readiness/risk.rehearsal-unfinished", { kind: last.kind }));
    return { answer: "unknown", summary: createMessage("readiness/short.unfinished"), atMs: last.startedAt, risks };
  }
  const found = { details: describeChange(last), atMs: last.startedAt };
  // The note of a switchover or failover that is done says what it left undone.
  if (last.outcome !== "done" || (last.kind !== "rehearsal" && last.notes.length > 0)) {
    const risks = createRisk(createMessage("readiness/risk.rehearsal-failed", { kind: last.kind }), last.notes);
    return { ...found, answer: "no", summary: createMessage("readiness/short.failed"), risks };
  }
  const loss = runs
    .filter(({ runId }) => last.runIds.includes(runId))
    .map((run) => assessRunLoss(run))
    .find(({ answer }) => answer !== "none");
  if (loss !== undefined) {
    const risks = createRisk(createMessage("readiness/risk.change-lost-data"), describeLoss(loss));
    const summary = createMessage("readiness/short.lost-data", { loss: loss.answer });
    return { ...found, answer: loss.answer === "lost" ? "no" : "unknown", summary, risks };
  }
  if (nowMs - last.startedAt <= maxProofAgeMs) return { ...found, answer: "yes", summary: null };
  return {
    ...found,
    answer: "no",
    summary: null,
    risks: createRisk(createMessage("readiness/risk.rehearsed-long-ago")),
  };
}

function describeChange({ kind, startedAt, endedAt, operator, interruptions }: LeaderChange): readonly Message[] {
  const tookMs = (endedAt ?? startedAt) - startedAt;
  const pauses = interruptions.flatMap((one, half) => {
    if (one.state !== "measured") return [];
    const facts = { durationMs: one.durationMs, half: kind !== "rehearsal" ? "only" : half === 0 ? "out" : "back" };
    return one.clientAddress === null
      ? createMessage("readiness/rehearsal.pause", facts)
      : createMessage("readiness/rehearsal.pause-at", { ...facts, address: one.clientAddress });
  });
  return [createMessage("readiness/rehearsal.last", { kind, at: startedAt, operator, tookMs }), ...pauses];
}
