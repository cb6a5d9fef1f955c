import type { Message } from "../../contract/i18n/message";
import type { RequestOutput } from "../../contract/ipc/channels";
import type { RunRecord, RunStep } from "../../contract/model/recovery";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { getGalleryTimeMs } from "./clock";
import type { GalleryOptions } from "./options";
import { buildCaseAssessment, buildCaseCluster, getCaseName } from "./recorded-fleet";
import { buildSuggestedPlan } from "./recorded-plans";

export async function listExampleRuns(
  clusterId: string,
  { run, clusterIds, isAutomatic, isUnverified, hasNotes }: GalleryOptions,
): Promise<RunRecord[]> {
  if (run === null || clusterId !== clusterIds[0]) return [];
  if (hasNotes) return [addRunNotes(await buildFakeRun(clusterId, "done"), run)];
  const verdict = isUnverified ? buildStillCriticalVerdict(clusterId) : null;
  return [{ ...(await buildFakeRun(clusterId, run)), verdict, ...(isAutomatic && { isAutomatic }) }];
}

function addRunNotes(run: RunRecord, state: RunRecord["state"]): RunRecord {
  const message = { code: "postgresql/warning.passes-over", facts: { member: "pg-2", other: "pg-3", bytes: 81_920 } };
  const lossy: RunRecord = {
    ...run,
    effects: [{ kind: "known-loss", message }],
    verdict: { code: "recovery/verified", facts: {} },
  };
  if (state === "done") return lossy;
  const steps = run.steps.map((one, at): RunStep =>
    at < run.steps.length - 1
      ? one
      : {
          ...one,
          state: "broken",
          isLeftUndone: true,
          reason: { code: "recovery/member-exited", facts: { member: one.step.node } },
        },
  );
  return { ...lossy, state, steps, verdict: { code: "recovery/done-partly", facts: {} } };
}

function buildStillCriticalVerdict(clusterId: string): Message {
  const finding = buildCaseAssessment(clusterId, getGalleryTimeMs()).findings.find(({ level }) => level === "critical");
  if (finding === undefined) throw new Error(`${clusterId} is not critical`);
  return { code: "recovery/done-still-critical", facts: { ...finding.facts, finding: finding.code } };
}

/** Builds a fake run of the suggested recovery in the given state. */
async function buildFakeRun(clusterId: string, state: RunRecord["state"]): Promise<RunRecord> {
  const plan = await buildSuggestedPlan(clusterId);
  const approvedAt = getGalleryTimeMs() - 20_000;
  const isOver = !["running", "approved", "undoing"].includes(state);
  const done = ["done", "undone", "verifying"].includes(state) ? plan.steps.length : plan.rolling === undefined ? 1 : 2;
  const steps = plan.steps.map((step, at): RunStep => {
    const isLast = at === done - 1 && done < plan.steps.length;
    const reached = at < done;
    const own = !reached
      ? isOver
        ? "skipped"
        : "waiting"
      : isLast && state === "in-doubt"
        ? "unknown"
        : isLast && !isOver
          ? "sent"
          : "kept";
    return {
      step,
      undoes: null,
      state: own,
      wasSo: false,
      startedAt: reached ? approvedAt + 400 + at * 1_300 : null,
      endedAt: reached && own !== "sent" ? approvedAt + 1_500 + at * 1_300 : null,
      output: null,
      reason: null,
    };
  });
  return {
    runId: "gallery",
    clusterId,
    clusterName: buildCaseCluster(clusterId).name,
    action: plan.action,
    target: plan.target,
    risk: plan.risk,
    state,
    fingerprint: plan.fingerprint,
    operator: "ops",
    reason: "INC-4417",
    approvedAt,
    endedAt: isOver && state !== "verifying" ? approvedAt + 1_700 + plan.steps.length * 1_300 : null,
    origin: plan.assumptions,
    goal: plan.goal,
    ...(plan.rolling !== undefined && { rolling: plan.rolling }),
    steps,
    acts: [
      {
        kind: "approved",
        operator: "ops",
        at: approvedAt,
        monotonicMs: 0,
        fingerprint: plan.fingerprint,
        note: "INC-4417",
      },
    ],
    verdict: null,
    lease: null,
    leaseId: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: isOver && state !== "verifying",
    wayBackEndedBy: null,
    acknowledgement: null,
  };
}

export function buildUpcomingRecovery(clusterId: string): RequestOutput<"automatic:upcoming">[string] {
  const { act } = buildClusterSummary(
    buildCaseCluster(clusterId),
    buildCaseAssessment(clusterId, getGalleryTimeMs()),
    null,
  );
  if (act === null) throw new Error(`nothing can be done on ${clusterId}`);
  return { ...act, mode: "on", startsAt: getGalleryTimeMs() + 22_000, heldBy: null };
}

export function buildFakeRecords(clusterId: string): RequestOutput<"automatic:read">["records"] {
  const record = { ...buildUpcomingRecovery(clusterId), clusterId, cluster: getCaseName(clusterId), reason: null };
  const of = ({ action, target }: typeof record) => ({ clusterId, cluster: record.cluster, action, target });
  return [
    { ...of(record), at: getGalleryTimeMs() - 8_000, what: "announced", reason: null },
    { ...of(record), at: getGalleryTimeMs() - 90_000_000, what: "would", reason: null },
    { ...of(record), at: getGalleryTimeMs() - 90_030_000, what: "announced", reason: null },
  ];
}
