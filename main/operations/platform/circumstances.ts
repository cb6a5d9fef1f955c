// Gathers what one cluster's poll cannot show: the state of the clusters that it relies on, and a planned stop or start.
import { setTimeout as pause } from "node:timers/promises";
import { isStale } from "../../../contract/logic/level";
import type { Assessment } from "../../../contract/model/assessment";
import type { PlannedStop, PlatformRun } from "../../../contract/model/platform";
import type { Monitor } from "../../monitor/poll/monitor";
import type { PlatformCircumstances } from "../../monitor/problems/circumstances";
import { findServiceFault, measureAbsence } from "../../monitor/problems/service-fault";
import type { LocalServices } from "../../services";
import type { PlannedStops } from "./stop-store";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import { applyPollToStop } from "./planned-stops";

interface PlatformDeps extends Pick<LocalServices, "inventory" | "core"> {
  readonly plannedStops: PlannedStops;
  readonly findPlatformRun: (clusterId: string) => PlatformRun | null;
  readonly monitor: Pick<Monitor, "latest" | "refresh">;
  readonly isRecovering: (clusterId: string) => boolean;
}

const maxDependencyWaitMs = 5_000;

export async function readPlatformCircumstances(
  deps: PlatformDeps,
  polled: Assessment,
): Promise<PlatformCircumstances> {
  const { clusterId } = polled;
  const related = await readRelatedClusters(deps, polled);
  const run = deps.findPlatformRun(clusterId);
  const isChanging = run !== null && isBeingChanged(run, clusterId);
  const stop = updateStop(deps, polled, isChanging);
  return {
    ...related,
    ...(stop && { stop, startsWithPlatform: isAnyRequiredStopped(deps, clusterId) }),
    ...(isChanging && { run }),
  };
}

function isAnyRequiredStopped({ inventory, plannedStops }: PlatformDeps, clusterId: string): boolean {
  return findPlatformGraph(inventory.read(), clusterId)
    .listRequired(clusterId)
    .some((one) => (plannedStops.find(one.clusterId)?.members.length ?? 0) > 0);
}

function updateStop(
  { plannedStops, isRecovering, core }: PlatformDeps,
  polled: Assessment,
  isChanging: boolean,
): PlannedStop | undefined {
  const stop = plannedStops.find(polled.clusterId);
  if (stop === undefined || isRecovering(polled.clusterId)) return stop;
  if (polled.takenAt - polled.tookMs < (stop.endedAt ?? stop.at)) return stop;
  // The savepoints are needed until the platform's plan has submitted the jobs.
  if (isChanging && Object.keys(stop.savepoints).length > 0) return stop;
  const next = applyPollToStop(stop, polled);
  // A process that only reads cannot tell whether another one is still stopping the cluster.
  if (core.mayRecover || stop.endedAt !== undefined) plannedStops.set(polled.clusterId, next);
  return next;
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

async function readRelatedClusters(
  { inventory, monitor, core }: PlatformDeps,
  assessment: Assessment,
): Promise<PlatformCircumstances> {
  const fault = assessment.level === "ok" ? undefined : findServiceFault(assessment);
  if (fault === undefined) return {};
  const graph = findPlatformGraph(inventory.read(), assessment.clusterId);
  const requiredIds = graph.listRequired(assessment.clusterId).map(({ clusterId }) => clusterId);
  const dependentNames = graph.listDependents(assessment.clusterId).map(({ name }) => name);
  if (requiredIds.length + dependentNames.length === 0) return {};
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
  return { required, dependentNames };
}
