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
  /** Reads these clusters now. Throws where one of them yields no assessment. */
  readonly readNow: (clusters: readonly Cluster[]) => Promise<readonly Assessment[]>;
}

interface Act {
  readonly clusterId: string;
  readonly action: string;
  readonly target: string;
}

const lookEveryMs = 1_000;
/** A cluster that has just changed its leader takes some looks to settle. */
const settlesWithinLooks = 30;

/** Pure. What disturbs least comes first: where that fails, no client has noticed anything. */
export function actsAway(assessments: readonly Assessment[], node: string, nowMs: number): readonly Act[] {
  return ifHostStops(assessments, node, nowMs)
    .flatMap(({ clusterId, first }) => first.map((act) => ({ clusterId, ...act })))
    .toSorted((one, other) => one.risk.localeCompare(other.risk));
}

/** Pure. Clusters for which the host has to stay: nothing is handed over for a maintenance that could not begin. */
export function neededBy(assessments: readonly Assessment[], node: string, nowMs: number): HostPlan["objections"] {
  return ifHostStops(assessments, node, nowMs)
    .filter(({ level, first }) => level !== "ok" && first.length === 0)
    .map(({ name }) => ({ name, reason: sentence("recovery/host-needed", { node }) }));
}

/** Pure. No role goes back to a host while a server there is still to be started: it may need that one. */
export function actsBack(assessments: readonly Assessment[], maintenance: Maintenance): readonly Act[] {
  const changed = changedSince(maintenance, assessments) ?? [];
  const down = changed.filter(({ now }) => now === null || isDown(now));
  // The plan of a second start rests on the first server being down.
  const next =
    down.length > 0
      ? [...new Map(down.filter(({ act }) => act !== null).map((one) => [one.clusterId, one])).values()]
      : changed;
  return next.flatMap(({ clusterId, act }) => (act === null ? [] : [{ clusterId, ...act }]));
}

/** Each act as its own page would plan it. What would need more there than its cluster's name is not approved along with others. */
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

/** One run after the other, each through the runner's own checks; why it ended early, or null. Throws RecoveryError where one is refused. */
export async function runAll(
  parts: HostPlanParts,
  { parts: plans }: HostPlan,
  reason: string,
): Promise<Sentence | null> {
  for (const { name, plan } of plans) {
    const run = await runToEnd(parts, plan, reason);
    const isStopAsked = run.acts.some(({ kind }) => kind === "stop-asked");
    if (run.state !== "done" || isStopAsked) return sentence("recovery/host-plan-ended", { name, action: plan.action });
    // The person approved what follows it, and the way back is not to wait for an hour.
    parts.runner.acknowledge(run.runId, reason);
  }
  return null;
}

async function runToEnd({ runner }: HostPlanParts, plan: Plan, reason: string): Promise<RunRecord> {
  const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
  const { runId } = await runner.approve(plan.planId, plan.fingerprint, typed, reason);
  return runner.ended(runId);
}

/** Null once fresh readings show that no cluster needs the host. */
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
