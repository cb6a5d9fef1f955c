import type { Message } from "../../contract/i18n/message";
import { listRootCauseFindings } from "../../contract/logic/findings";
import { listSuggestedActions } from "../../contract/logic/suggested-actions";
import type { RecoveryOptionValues, Plan } from "../../contract/model/recovery";
import { systemClock } from "../../main/base/clock";
import { createRecoveryStepExecutor } from "../../main/recovery/runner/execute/perform";
import { draftRecoveryPlan, type PlanningDeps } from "../../main/recovery/runner/plan/planning";
import type { SshConnectionPool } from "../../main/remote/ssh/access";
import { buildCommandLine } from "../../main/remote/ssh/shell/launch";
import { replayCase } from "../record/case";
import { knownPrograms } from "../setup/all-engines";
import { getGalleryTimeMs } from "./clock";
import { buildCaseAssessment, buildCaseCluster, getCaseEngine, getCaseName } from "./recorded-fleet";

/** Builds a plan from the recording with the same code that the core uses. Only the SSH access is faked. */
export async function buildRecordedPlan(
  clusterId: string,
  action: string,
  target: string,
  options: RecoveryOptionValues = {},
): Promise<{ readonly plan: Plan } | { readonly objections: readonly Message[] }> {
  const login = { account: "root", isRoot: true };
  const access = {
    node: () => ({
      shown: (command: Parameters<typeof buildCommandLine>[0]) => buildCommandLine(command, login),
      state: () => ({ state: "ready", ...login }),
    }),
  } as unknown as SshConnectionPool;
  const clock = { ...systemClock, nowMs: getGalleryTimeMs };
  const planningDeps: PlanningDeps = {
    performer: {
      ...createRecoveryStepExecutor({
        loadPrograms: () => Promise.resolve(knownPrograms),
        access,
        wire: { call: () => Promise.reject(new Error("a gallery sends nothing")) } as never,
        clock,
      }),
      // A recording has no hosts on which to check a stop or a start.
      verify: () => Promise.resolve([]),
    },
    newId: () => "gallery",
    reachedAs: (_cluster, node) => Promise.resolve({ way: `ops@${node}:22`, isOpen: true }),
    observer: {
      observe: (engine) =>
        Promise.resolve({
          snapshot: engine.reading.snapshot(replayCase(engine, getCaseName(clusterId))),
          takenAt: clock.nowMs(),
        }),
    },
    getEngineForCluster: () => getCaseEngine(clusterId),
    clock,
    trust: { explainStaleness: () => null, count: () => 0, wasSuspendedSince: () => false },
  };
  const drafted = await draftRecoveryPlan(
    planningDeps,
    buildCaseCluster(clusterId),
    { action, target, command: "", options, leftOut: [] },
    [],
    [],
  );
  return "draft" in drafted ? { plan: drafted.draft.plan } : drafted;
}

/**
 * Returns the plan of the first suggested recovery that can be planned from the recording. Falls back to a rolling
 * restart, for example for a healthy cluster.
 */
export async function buildSuggestedPlan(clusterId: string): Promise<Plan> {
  const { findings, recoveries } = buildCaseAssessment(clusterId, getGalleryTimeMs());
  const acts = listRootCauseFindings(findings).flatMap((one) => listSuggestedActions(one, findings, recoveries));
  const rolling = { action: `${getCaseEngine(clusterId).id}/rolling-restart`, target: "all", objections: [] };
  for (const { action, target, objections } of [...acts, rolling]) {
    if (target === null || objections.length > 0) continue;
    const drafted = await buildRecordedPlan(clusterId, action, target);
    if ("plan" in drafted) return drafted.plan;
  }
  throw new Error(`nothing can be done on ${clusterId}`);
}
