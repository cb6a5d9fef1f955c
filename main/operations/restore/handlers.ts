import { createMessage } from "../../../contract/i18n/message";
import { isUnsavedId } from "../../../contract/logic/restore";
import type { BackupSource } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlanResponse } from "../../../contract/model/recovery";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { OperationController } from "../shared/controller";
import { catchRefusal, Refusal } from "./deps";
import { listLossMarkers } from "./lost-table";
import { keepCopy, planCopy, removeCopy, startCopy, type PlannedCopy, type RestoreServices } from "./operations";
import { createRebuilds } from "./rebuild/operation";
import { planRebuild, type PlannedRebuild } from "./rebuild/plan";
import { hasSameOwner } from "./schedule";
import type { StoredSchedule } from "./store";
import { describeUnsavedCluster } from "./unsaved";

type RequestName = Extract<keyof IpcRequestHandlers, `restore:${string}`>;

const maxListedLosses = 100;

export function createRestoreHandlers(
  deps: RestoreServices & { readonly operations: OperationController },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const plans = new Map<string, PlannedCopy | PlannedRebuild>();
  const startRebuild = createRebuilds({
    operations: deps.operations,
    findAssessment: (clusterId) => deps.monitor.latest(clusterId),
    getCluster,
    getRefillAction: (cluster) =>
      deps.getEngineForCluster(cluster).open(({ backups }) => backups?.rebuild?.refillAction ?? ""),
  });
  const getOwner = (clusterId: string) => (isUnsavedId(clusterId) ? { clusterId } : getCluster(clusterId));

  async function keepPlan(plan: () => Promise<PlannedCopy | PlannedRebuild>): Promise<PlanResponse> {
    const planned = await catchRefusal(plan);
    if (planned instanceof Refusal) return { state: "refused", objections: [...planned.reasons] };
    for (const [planId, one] of plans) if (one.plan.expiresAt < deps.clock.nowMs()) plans.delete(planId);
    plans.set(planned.plan.planId, planned);
    return { state: "planned", plan: planned.plan };
  }

  /** The data that an interrupted rebuild has installed refuses a new one, so the refusal says how to finish that. */
  async function addWayOn({ clusterId }: Cluster, response: PlanResponse): Promise<PlanResponse> {
    if (response.state !== "refused") return response;
    const unfinished = (await deps.operations.requests["operation:list"]({})).find(
      ({ kind, clusterIds, actions }) =>
        kind === "rebuild" && clusterIds.includes(clusterId) && actions.includes("continue"),
    );
    if (unfinished === undefined) return response;
    const wayOn = createMessage("restore/rebuild.unfinished", { id: unfinished.operationId.slice(0, 8) });
    return { ...response, objections: [wayOn, ...response.objections] };
  }

  /** Replaces the schedule of one source, or without one those of all. A source that was added again may have another name. */
  async function replaceSchedules(
    { clusterId, name }: Cluster,
    owner: BackupSource | undefined,
    added: readonly StoredSchedule[],
  ): Promise<void> {
    const format = (entries: readonly StoredSchedule[]): string =>
      JSON.stringify(entries.map(({ source, schedule }) => ({ source: source.name, ...schedule })));
    await deps.copies.getStore().update((stored) => {
      const replaced = stored.schedules.filter((one) => hasSameOwner(one, { clusterId, source: owner ?? one.source }));
      note(name, name, [{ name: "restoreTests", before: format(replaced), after: format(added) }]);
      return { ...stored, schedules: [...stored.schedules.filter((one) => !replaced.includes(one)), ...added] };
    });
    if (deps.core.watch) deps.monitor.refreshSoon(clusterId);
  }

  return {
    "restore:read": async ({ clusterId }) => {
      const readCopies = async () => (await deps.copies.refresh(clusterId)).map(({ copy }) => copy);
      if (isUnsavedId(clusterId)) return { copies: await readCopies(), losses: [] };
      const markers = await listLossMarkers(deps, getCluster(clusterId));
      // A test that has ended is compared with a server that a poll has found.
      if (deps.monitor.latest(clusterId) === null) await deps.monitor.refresh(clusterId);
      return {
        copies: await readCopies(),
        losses: markers.slice(0, maxListedLosses).map(({ table, atMs, text }) => ({ table, atMs, text })),
      };
    },
    "restore:plan": (request) => {
      const [cluster, { purpose }] = [getCluster(request.clusterId), request];
      if (purpose.kind !== "rebuild") return keepPlan(() => planCopy(deps, cluster, request));
      return keepPlan(() => planRebuild(deps, cluster, request, purpose)).then((response) =>
        addWayOn(cluster, response),
      );
    },
    "restore:plan-unsaved": ({ source, ...request }) =>
      keepPlan(async () => {
        const cluster = await describeUnsavedCluster(deps, source);
        return planCopy(deps, cluster, { ...request, clusterId: cluster.clusterId });
      }),
    "restore:approve": async ({ planId, ...approval }) => {
      const planned = plans.get(planId);
      if (planned === undefined || !("job" in planned))
        throw new RequestError("not-found", createMessage("recovery/plan-gone"));
      plans.delete(planId);
      const { clusterId } = getOwner(planned.plan.clusterId);
      const copy = await startCopy(deps, planned, approval);
      const schedule = buildSchedule(planned, getOperatorName(deps.operator), copy.startedAt);
      if (schedule !== null) await replaceSchedules(getCluster(clusterId), schedule.source, [schedule]);
      return copy;
    },
    "restore:approve-rebuild": ({ planId, ...approval }) => {
      const planned = plans.get(planId);
      if (planned === undefined || "job" in planned)
        throw new RequestError("not-found", createMessage("recovery/plan-gone"));
      return startRebuild(planned, approval);
    },
    "restore:keep": ({ clusterId, copyId, keepMs }) => keepCopy(deps, getOwner(clusterId), copyId, keepMs),
    "restore:remove": ({ clusterId, copyId }) => removeCopy(deps, getOwner(clusterId), copyId),
    "restore:unschedule": async ({ clusterId, source }) => {
      const cluster = getCluster(clusterId);
      const owner = cluster.backups?.find(({ name }) => name === source);
      if (source !== undefined && owner === undefined)
        throw new RequestError("not-found", createMessage("backup/source-unknown", { name: source }));
      await replaceSchedules(cluster, owner, []);
    },
  };
}

function buildSchedule(
  { purpose, plan, known, expected }: PlannedCopy,
  approvedBy: string,
  approvedAt: number,
): StoredSchedule | null {
  if (purpose.kind !== "test" || purpose.recurrence === undefined) return null;
  return {
    clusterId: plan.clusterId,
    source: known.source,
    schedule: { ...purpose.recurrence, copyNode: plan.target, directory: expected.directory, approvedAt },
    approvedBy,
    reachedAs: plan.steps[0]?.reachedAs ?? "",
    isOnLeader: known.reference.leaderNode === plan.target,
  };
}
