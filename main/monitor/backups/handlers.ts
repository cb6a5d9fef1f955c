import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import { describeLastUsableBackup, isSameBackupSource } from "../../../contract/logic/backups";
import { hasTrait } from "../../../contract/logic/traits";
import type { BackupDiscovery, BackupSource, BackupSourceSettings, BackupTool } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlanResponse } from "../../../contract/model/recovery";
import type { AnyEngine } from "../../engines/api/engine";
import { discoverBackups } from "./discover";
import { getLocationPattern } from "./tools/readers";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import type { BackupTracking } from "./start";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";

export type BackupServices = Services & { readonly backups: BackupTracking };

type RequestName = Extract<keyof IpcRequestHandlers, `backups:${string}`>;

export function createBackupHandlers(
  deps: BackupServices,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const changeSources = async (
    clusterId: string,
    change: (sources: readonly BackupSource[]) => BackupSource[],
  ): Promise<void> => {
    await deps.inventory.update((clusters) =>
      clusters.map((one) => {
        if (one.clusterId !== clusterId) return one;
        const backups = change(one.backups ?? []);
        const logged = { name: "backups", before: JSON.stringify(one.backups ?? []), after: JSON.stringify(backups) };
        note(one.name, one.name, logged.before === logged.after ? [] : [logged]);
        return { ...one, backups };
      }),
    );
    if (deps.core.watch) deps.monitor.refreshSoon(clusterId);
  };
  return {
    "backups:discover": async ({ clusterId, otherNodes }) => {
      const cluster = getCluster(clusterId);
      await deps.monitor.refresh(clusterId);
      return searchForBackups(deps, cluster, otherNodes);
    },
    "backups:save": async ({ clusterId, source }) => {
      rejectInvalidSource(source, deps.getEngineForCluster(getCluster(clusterId)));
      await changeSources(clusterId, (sources) =>
        sources.some((one) => isSameBackupSource(one, source))
          ? sources.map((one) => (isSameBackupSource(one, source) ? { ...source, name: one.name } : one))
          : [...sources, { ...source, name: chooseName(sources, source.tool) }],
      );
    },
    "backups:remove": async ({ clusterId, name }) => {
      if (!getCluster(clusterId).backups?.some((one) => one.name === name))
        throw new RequestError("not-found", createMessage("backup/source-unknown", { name }));
      await changeSources(clusterId, (sources) => sources.filter((one) => one.name !== name));
    },
    "backups:refresh": async ({ clusterId }) => {
      await deps.monitor.refresh(clusterId);
      await deps.backups.tracker.read(getCluster(clusterId), { isForced: true, isHurried: false });
      await deps.monitor.refresh(clusterId);
    },
  };
}

function listTools(engine: AnyEngine): readonly BackupTool[] {
  const tools = engine.open(({ backups }) => backups?.tools);
  if (tools === undefined) throw new RequestError("refused", createMessage("backup/not-supported"));
  return tools;
}

/** Looks for backup jobs on the cluster's hosts and on `otherNodes`. The cluster must have been polled. */
export function searchForBackups(
  deps: BackupServices,
  cluster: Cluster,
  otherNodes: readonly string[],
): Promise<BackupDiscovery> {
  const reference = deps.backups.tracker.getReference(cluster.clusterId);
  const tools = listTools(deps.getEngineForCluster(cluster));
  return discoverBackups(deps.backups.access, cluster, { tools, otherNodes, reference });
}

export function rejectInvalidSource(source: BackupSourceSettings, engine: AnyEngine): void {
  const { tool, location } = source;
  const tools = listTools(engine);
  if (!tools.includes(tool))
    throw new RequestError("refused", createMessage("backup/wrong-tool", { tool, tools: tools.join(", ") }));
  if (!getLocationPattern(tool).test(location))
    throw new RequestError(
      "refused",
      createMessage("backup/wrong-location", { location, expected: `backup/location.${tool}` }),
    );
  for (const field of ["baseBackups", "binaryLogs", "configFile"] as const) {
    const path = source[field];
    if (path && !path.startsWith("/"))
      throw new RequestError("refused", createMessage("backup/relative-path", { path, field }));
  }
}

function chooseName(sources: readonly BackupSource[], tool: BackupTool): string {
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? tool : `${tool}-${number}`;
    if (!sources.some((one) => one.name === name)) return name;
  }
}

/** A plan is made during an outage, so it waits only this long for a new reading, and otherwise shows the last one. */
const maxPlanDelayMs = 3_000;

/** Adds the last usable backup to a plan that may lose data. It is no part of what the operator approves. */
export async function addBackupsToPlan(
  deps: Pick<BackupServices, "backups" | "inventory" | "monitor" | "getEngineForCluster">,
  response: PlanResponse,
): Promise<PlanResponse> {
  if (response.state !== "planned" || response.plan.risk !== "R3") return response;
  const { plan } = response;
  const cluster = deps.inventory.read().find(({ clusterId }) => clusterId === plan.clusterId);
  if (cluster === undefined) return response;
  const storesNoData = deps
    .getEngineForCluster(cluster)
    .open(({ id, traits }) => hasTrait(traits, `${id}/title`, "no-data"));
  if (storesNoData) return response;
  const read = async (): Promise<void> => {
    if (deps.monitor.latest(plan.clusterId) === null) await deps.monitor.refresh(plan.clusterId);
    await deps.backups.tracker.read(cluster, { isForced: true, isHurried: true });
  };
  if ((cluster.backups ?? []).length > 0)
    await Promise.race([read(), pause(maxPlanDelayMs, undefined, { ref: false })]);
  const statuses = deps.backups.tracker.listStatuses(cluster).map((status) => {
    const host = deps.monitor
      .latest(plan.clusterId)
      ?.nodes.find(({ node }) => node === status.source.node)?.reachability;
    return host?.state === "unreachable" ? { ...status, problem: host.reason } : status;
  });
  return { ...response, plan: { ...plan, backups: [...describeLastUsableBackup(statuses)] } };
}
