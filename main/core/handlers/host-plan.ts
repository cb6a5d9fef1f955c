import type { Assessment } from "../../../contract/model/assessment";
import { ifHostStops, verdictOf } from "../../../contract/logic/host-stop";
import type { Cluster } from "../../../contract/model/inventory";
import { changedSince, isDown, type HostPlan, type Maintenance } from "../../../contract/model/maintenance";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import { restingOf } from "../../recovery/plan/guards";
import type { Runner } from "../../recovery/runner";

export interface HostPlanParts {
  readonly clock: Clock;
  readonly runner: Runner;
  readonly pause: (ms: number) => Promise<void>;
  readonly newId: () => string;
  /** Polls the given clusters immediately. Throws if any of them produces no assessment. */
  readonly readNow: (clusters: readonly Cluster[]) => Promise<readonly Assessment[]>;
}

interface Act {
  readonly clusterId: string;
  readonly action: string;
  readonly target: string;
}

const lookEveryMs = 1_000;
/** A cluster that has just changed its leader needs several polls to stabilize. */
const settlesWithinLooks = 30;

/**
 * Lists the actions that move roles off a host. The least disruptive action comes first, so that clients are unaffected
 * if it fails.
 */
export function actsAway(assessments: readonly Assessment[], node: string, nowMs: number): readonly Act[] {
  return ifHostStops(assessments, node, nowMs)
    .flatMap(({ clusterId, first }) => first.map((act) => ({ clusterId, ...act })))
    .toSorted((one, other) => one.risk.localeCompare(other.risk));
}

/**
 * Lists the clusters that cannot do without the host. They block the plan, so that no role is moved for a maintenance
 * that could not start.
 */
export function neededBy(assessments: readonly Assessment[], node: string, nowMs: number): HostPlan["objections"] {
  return ifHostStops(assessments, node, nowMs)
    .filter(({ level, first }) => level !== "ok" && first.length === 0)
    .map(({ name }) => ({ name, reason: sentence("recovery/host-needed", { node }) }));
}

/**
 * Lists the actions that restore a host after maintenance. Stopped servers are started before any role is moved back,
 * because a role may depend on them.
 */
export function actsBack(assessments: readonly Assessment[], maintenance: Maintenance): readonly Act[] {
  const changed = changedSince(maintenance, assessments) ?? [];
  const down = changed.filter(({ now }) => now === null || isDown(now));
  // Plan only one start per cluster, because the plan for a second start would assume that the first server is still
  // down.
  const next =
    down.length > 0
      ? [...new Map(down.filter(({ act }) => act !== null).map((one) => [one.clusterId, one])).values()]
      : changed;
  return next.flatMap(({ clusterId, act }) => (act === null ? [] : [{ clusterId, ...act }]));
}

/**
 * Plans each action in the same way as if it were requested individually. An action that needs more confirmation than
 * the cluster name is blocked, because it cannot be approved in a batch.
 */
export async function planAll(
  { runner, clock, newId }: HostPlanParts,
  clusters: readonly Cluster[],
  acts: readonly Act[],
): Promise<HostPlan> {
  const all: HostPlan = { hostPlanId: newId(), parts: [], objections: [] };
  for (const { clusterId, action, target } of acts) {
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    if (cluster === undefined) continue;
    const { name } = cluster;
    const answer = await runner.plan(cluster, action, target);
    if (answer.state === "planned") all.parts.push({ name, plan: answer.plan });
    const reasons =
      answer.state === "refused"
        ? answer.objections
        : [
            restingOf(runner.runs(clusterId), clock.nowMs()),
            runner.whyNotByItself(answer.plan) === null ? null : sentence("recovery/on-its-own", { action }),
          ];
    all.objections.push(...reasons.flatMap((reason) => (reason === null ? [] : [{ name, reason }])));
  }
  return all;
}

/**
 * Runs the plans in sequence, each with the runner's usual checks. Returns the reason for stopping early, or null.
 * Throws RecoveryError if a plan is refused.
 */
export async function runAll(
  parts: HostPlanParts,
  { parts: plans }: HostPlan,
  reason: string,
): Promise<Sentence | null> {
  for (const { name, plan } of plans) {
    const run = await runToEnd(parts, plan, reason);
    const isStopAsked = run.acts.some(({ kind }) => kind === "stop-asked");
    if (run.state !== "done" || isStopAsked) return sentence("recovery/host-plan-ended", { name, action: plan.action });
    // Acknowledge the run, because the user has already approved the next one and moving the role back must not wait
    // for the one-hour cooldown.
    parts.runner.acknowledge(run.runId, reason);
  }
  return null;
}

async function runToEnd({ runner }: HostPlanParts, plan: Plan, reason: string): Promise<RunRecord> {
  const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
  const { runId } = await runner.approve(plan.planId, plan.fingerprint, typed, reason);
  return runner.ended(runId);
}

/**
 * Polls until no cluster needs the host, then returns null. Returns a reason if the host is still needed after the last
 * poll.
 */
export async function whyStillNeeded(
  parts: HostPlanParts,
  clusters: readonly Cluster[],
  node: string,
): Promise<Sentence | null> {
  for (let looks = 0; looks < settlesWithinLooks; looks += 1) {
    if (verdictOf(ifHostStops(await parts.readNow(clusters), node, parts.clock.nowMs())) === "ok") return null;
    await parts.pause(lookEveryMs);
  }
  return sentence("recovery/host-still-needed", { node });
}
