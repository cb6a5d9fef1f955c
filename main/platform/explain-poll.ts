import { setTimeout as pause } from "node:timers/promises";
import { isStale } from "../../contract/logic/level";
import type { Assessment } from "../../contract/model/assessment";
import type { PlatformRun } from "../../contract/model/platform";
import { addOutageCause, addPlannedWork, findServiceFault, measureAbsence } from "./outage";
import type { Monitor } from "../monitor/monitor";
import type { LocalServices } from "../services";
import type { PlatformStore } from "./store";
import { findPlatformGraph } from "./graph";
import { hasStopEnded } from "./planned-stops";

interface ExplainDeps extends Pick<LocalServices, "inventory" | "core"> {
  readonly platforms: PlatformStore;
  readonly monitor: Pick<Monitor, "latest" | "refresh">;
  readonly isRecovering: (clusterId: string) => boolean;
}

const maxDependencyWaitMs = 5_000;

/** Adds to an assessment what one cluster's poll cannot show: a cause in another cluster, and planned work. */
export async function addPlatformFindings(deps: ExplainDeps, polled: Assessment): Promise<Assessment> {
  const { platforms, isRecovering, core } = deps;
  const { clusterId } = polled;
  const assessment = await explainOutage(deps, polled);
  const run = platforms.findRun(clusterId);
  if (run !== null && isBeingChanged(run, clusterId))
    return addPlannedWork(assessment, "platform/InProgress", { operator: run.operator, at: run.approvedAt });
  const stop = platforms.findStop(clusterId);
  if (stop === undefined) return assessment;
  if (isRecovering(clusterId) || polled.takenAt - polled.tookMs < stop.at || !hasStopEnded(stop, polled))
    return addPlannedWork(assessment, "platform/PlannedStop", stop);
  // A process that only reads cannot tell whether another one has just begun the stop.
  if (core.mayRecover) platforms.setStop(clusterId, undefined);
  return assessment;
}

/** A cluster that the plan does not touch, or has started already, keeps its alerts and its automatic recovery. */
function isBeingChanged({ state, direction, stages }: PlatformRun, clusterId: string): boolean {
  const stage = stages.find((one) => one.clusterId === clusterId);
  return (
    state === "running" &&
    stage?.hasPlans === true &&
    (direction === "stop" || ["waiting", "running", "gate"].includes(stage.state))
  );
}

async function explainOutage({ inventory, monitor, core }: ExplainDeps, assessment: Assessment): Promise<Assessment> {
  const fault = assessment.level === "ok" ? undefined : findServiceFault(assessment);
  if (fault === undefined) return assessment;
  const graph = findPlatformGraph(inventory.read(), assessment.clusterId);
  const requiredIds = graph.listRequired(assessment.clusterId).map(({ clusterId }) => clusterId);
  const dependentNames = graph.listDependents(assessment.clusterId).map(({ name }) => name);
  if (requiredIds.length + dependentNames.length === 0) return assessment;
  // Whichever cluster is polled first after a power cut would otherwise raise an alarm of its own. The alarm for a single
  // lost server does not wait.
  const outdated = requiredIds.filter((id) => (monitor.latest(id)?.takenAt ?? 0) < fault.firstSeenAt);
  if (outdated.length > 0 && (!core.watch || measureAbsence(assessment) > 0.5))
    await Promise.race([
      Promise.allSettled(outdated.map((id) => monitor.refresh(id))),
      pause(maxDependencyWaitMs, undefined, { ref: false }),
    ]);
  const required = requiredIds
    .flatMap((id) => monitor.latest(id) ?? [])
    .filter((one) => !isStale(one, Math.max(one.takenAt, assessment.takenAt)));
  return addOutageCause(assessment, { required, dependentNames });
}
