import type { Assessment } from "../../contract/model/assessment";
import { decideIfHostCanStop } from "../../contract/logic/host-stop";
import type { Cluster } from "../../contract/model/inventory";
import { listMemberRoleChanges, type HostMaintenancePlan, type Maintenance } from "../../contract/model/maintenance";
import type { Plan, RunRecord } from "../../contract/model/recovery";
import { createMessage, type Message } from "../../contract/i18n/message";
import type { Clock } from "../clock";
import { findNewRunBlocker } from "../recovery/plan/guards";
import type { RecoveryRunner } from "../recovery/runner";
import { RecoveryError } from "../recovery/recovery-error";
import type { HostShutdownImpact } from "../../contract/model/readiness";

export interface HostMaintenancePlannerDeps {
  readonly clock: Clock;
  readonly runner: RecoveryRunner;
  readonly pause: (ms: number) => Promise<void>;
  readonly newId: () => string;
  /** Polls the given clusters immediately. Throws if any of them produces no assessment. */
  readonly readNow: (clusters: readonly Cluster[]) => Promise<readonly Assessment[]>;
  /** Polls the clusters that could notice, and predicts what stopping the host would do to them. */
  readonly predictStop: (node: string) => Promise<readonly HostShutdownImpact[]>;
}

interface HostAction {
  readonly clusterId: string;
  readonly action: string;
  readonly target: string;
}

const pollIntervalMs = 1_000;
/**
 * The maximum number of polls to wait, after moving leader roles off a host, until the host can be stopped safely. A
 * cluster needs several polls to stabilize after a leader change.
 */
const maxStabilizePolls = 30;

/**
 * Lists the actions that move roles off a host. The least disruptive action comes first, so that clients are unaffected
 * if it fails.
 */
export function listDrainActions(stops: readonly HostShutdownImpact[]): readonly HostAction[] {
  return stops
    .flatMap(({ clusterId, first }) => first.map((operation) => ({ clusterId, ...operation })))
    .toSorted((one, other) => one.risk.localeCompare(other.risk));
}

/**
 * Lists the clusters that depend on a host and cannot move its leader roles elsewhere. If there is such a cluster, no
 * roles are moved for any cluster, because the host could not be stopped anyway.
 */
export function listDrainBlockers(
  stops: readonly HostShutdownImpact[],
  node: string,
): HostMaintenancePlan["objections"] {
  return stops
    .filter(({ isClearedByHandover }) => !isClearedByHandover)
    .map(({ name }) => ({ name, reason: createMessage("recovery/host-needed", { node }) }));
}

/**
 * Lists the actions that restore a host after maintenance. Stopped servers are started before any role is moved back,
 * because a role may depend on them.
 */
export function listPostMaintenanceActions(
  assessments: readonly Assessment[],
  maintenance: Maintenance,
): readonly HostAction[] {
  const changed = listMemberRoleChanges(maintenance, assessments) ?? [];
  const down = changed.filter(({ now, isStopped }) => now === null || isStopped);
  // Start at most one stopped server per cluster. All plans are made up front, so a plan for a second server would be
  // based on the first server still being down.
  const next =
    down.length > 0
      ? [...new Map(down.filter(({ act }) => act !== null).map((one) => [one.clusterId, one])).values()]
      : changed;
  return next.flatMap(({ clusterId, act }) => (act === null ? [] : [{ clusterId, ...act }]));
}

/**
 * Plans the actions that move leader roles off a host or restore them, and combines the plans for a single approval. If
 * an action requires the operator to type more than the cluster name, the combined plan is refused, and that action
 * must be approved separately.
 */
export async function planHostMaintenanceActions(
  { runner, clock, newId }: HostMaintenancePlannerDeps,
  clusters: readonly Cluster[],
  actions: readonly HostAction[],
): Promise<HostMaintenancePlan> {
  const all: HostMaintenancePlan = { hostPlanId: newId(), parts: [], objections: [] };
  for (const { clusterId, action, target } of actions) {
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    if (cluster === undefined) continue;
    const { name } = cluster;
    const result = await runner.plan(cluster, action, target);
    if (result.state === "planned") all.parts.push({ name, plan: result.plan });
    const reasons =
      result.state === "refused"
        ? result.objections
        : [
            findNewRunBlocker(runner.runs(clusterId), clock.nowMs()),
            runner.explainManualApproval(result.plan) === null
              ? null
              : createMessage("recovery/on-its-own", { action }),
          ];
    all.objections.push(...reasons.flatMap((reason) => (reason === null ? [] : [{ name, reason }])));
  }
  return all;
}

/**
 * Runs the approved recoveries that drain or restore a host, one at a time. Returns null if all succeed, or the reason
 * for stopping early. Throws RecoveryError if a recovery is refused.
 */
export async function runHostMaintenancePlan(
  deps: HostMaintenancePlannerDeps,
  { parts: plans }: HostMaintenancePlan,
  reason: string,
): Promise<Message | null> {
  // A cluster that has become read-only since the review would end the plan halfway.
  const [readOnly] = plans.flatMap(({ plan }) => deps.runner.explainReadOnly(plan.clusterId) ?? []);
  if (readOnly !== undefined) throw new RecoveryError("refused", readOnly);
  for (const { name, plan } of plans) {
    const run = await runToEnd(deps, plan, reason);
    const isStopRequested = run.acts.some(({ kind }) => kind === "stop-asked");
    if (run.state !== "done" || isStopRequested)
      return createMessage("recovery/host-plan-ended", { name, action: plan.action });
    // Acknowledge the finished recovery. Without that, the one-hour cooldown between recoveries would block the
    // remaining approved actions, and also restoring the host after the maintenance.
    deps.runner.acknowledge(run.runId, reason);
  }
  return null;
}

async function runToEnd({ runner }: HostMaintenancePlannerDeps, plan: Plan, reason: string): Promise<RunRecord> {
  const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
  const { runId } = await runner.approve(plan.planId, plan.fingerprint, typed, reason);
  return runner.ended(runId);
}

/**
 * Polls the clusters until the host can be stopped safely, then returns null. Returns a message if a cluster still
 * depends on the host after the last poll.
 */
export async function waitForHostDrained(deps: HostMaintenancePlannerDeps, node: string): Promise<Message | null> {
  for (let polls = 0; polls < maxStabilizePolls; polls += 1) {
    if (decideIfHostCanStop(await deps.predictStop(node)) === "ok") return null;
    await deps.pause(pollIntervalMs);
  }
  return createMessage("recovery/host-still-needed", { node });
}
