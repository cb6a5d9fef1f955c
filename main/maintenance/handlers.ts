import type { Assessment } from "../../contract/model/assessment";
import type { EventPayload } from "../../contract/ipc/channels";
import type { Cluster } from "../../contract/model/inventory";
import type { HostMaintenancePlan, Maintenance } from "../../contract/model/maintenance";
import { createMessage } from "../../contract/i18n/message";
import type { ClusterChangeAuditEntry } from "../../contract/model/settings";
import type { JsonDocument } from "../store/durable-file";
import { RequestError, type IpcRequestHandlers } from "../ipc/dispatch";
import { getOperatorName } from "../ipc/caller";
import type { SharedFacts } from "../team/shared-facts";
import {
  listDrainActions,
  listPostMaintenanceActions,
  listDrainBlockers,
  planHostMaintenanceActions,
  runHostMaintenancePlan,
  waitForHostDrained,
  type HostMaintenancePlannerDeps,
} from "./host-plan";

export interface MaintenanceDeps extends HostMaintenancePlannerDeps {
  readonly operator: string;
  readonly facts: Pick<SharedFacts, "listMaintenance" | "shareMaintenance">;
  readonly document: JsonDocument<Maintenance[]>;
  readonly clusters: () => readonly Cluster[];
  readonly latest: (clusterId: string) => Assessment | null;
  /** Writes a change to the audit log before it is applied. Throws if the write fails. */
  readonly note: (cluster: string, subject: string, changes: ClusterChangeAuditEntry["changes"]) => void;
  /** Triggers a new assessment of the given clusters. */
  readonly changed: (clusters: readonly Cluster[]) => void;
  readonly announce: (all: EventPayload<"maintenance:changed">) => void;
}

type MaintenanceRequestName = `maintenance:${"list" | "begin" | "end" | "plan" | "approve"}`;

const rolesRetentionMs = 3_600_000;

/** Creates the request handlers for host maintenance windows, each of which has an end time and a reason. */
export function createMaintenanceHandlers(deps: MaintenanceDeps): Pick<IpcRequestHandlers, MaintenanceRequestName> {
  const { document, clock } = deps;
  const listAffectedClusters = (node: string): readonly Cluster[] =>
    deps.clusters().filter(({ nodes }) => nodes.some((one) => one.node === node));
  const describeMaintenance = (one: Maintenance | undefined): string | null =>
    one === undefined ? null : `until ${new Date(one.untilMs).toISOString()}: ${one.reason}`;

  async function change(node: string, to: Maintenance | null): Promise<Maintenance[]> {
    const clusters = listAffectedClusters(node);
    await document.update((now) => {
      const before = now.find((one) => one.node === node);
      for (const { name } of clusters)
        deps.note(name, node, [
          { name: "maintenance", before: describeMaintenance(before), after: describeMaintenance(to ?? undefined) },
        ]);
      return [...now.filter((one) => one.node !== node), ...(to === null ? [] : [to])];
    });
    const stored = await Promise.all(clusters.map((cluster) => deps.facts.shareMaintenance(cluster, node, to)));
    const all = deps.facts
      .listMaintenance()
      .map((one) => (one.node === node && stored.includes(false) ? { ...one, isLocalOnly: true } : one));
    deps.changed(clusters);
    deps.announce(all);
    return all;
  }

  /**
   * The roles that each host's servers had before they were moved to other hosts for maintenance. The roles are
   * recorded even if not all of them could be moved.
   */
  const rolesBeforeDrain = new Map<string, Pick<Maintenance, "sinceMs" | "roles">>();

  function getOriginalRoles(node: string): Pick<Maintenance, "sinceMs" | "roles"> {
    const [clusters, nowMs, cached] = [listAffectedClusters(node), clock.nowMs(), rolesBeforeDrain.get(node)];
    if (clusters.length === 0) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
    // Extending a maintenance window preserves its original start time and recorded roles.
    const isOpen = deps.facts.listMaintenance().some((one) => one.node === node);
    const activeWindow = document.read().find((one) => isOpen && one.node === node && one.untilMs > nowMs);
    const recent = cached !== undefined && nowMs - cached.sinceMs < rolesRetentionMs ? cached : undefined;
    return activeWindow ?? recent ?? { sinceMs: nowMs, roles: listHostRoles(node, clusters, deps.latest) };
  }

  const startMaintenance: IpcRequestHandlers["maintenance:begin"] = ({ node, forMs, reason }) => {
    const { sinceMs, roles } = getOriginalRoles(node);
    rolesBeforeDrain.delete(node);
    return change(node, {
      node,
      sinceMs,
      untilMs: clock.nowMs() + forMs,
      reason,
      operator: getOperatorName(deps.operator),
      roles,
    });
  };

  async function planDrain(node: string): Promise<HostMaintenancePlan> {
    const stops = await deps.predictStop(node);
    const plan = await planHostMaintenanceActions(deps, listAffectedClusters(node), listDrainActions(stops));
    return { ...plan, objections: [...plan.objections, ...listDrainBlockers(stops, node)] };
  }

  async function planReturn(node: string): Promise<HostMaintenancePlan> {
    const seen = await deps.readNow(listAffectedClusters(node));
    const windows = document.read().filter((one) => one.node === node);
    const actions = windows.flatMap((one) => listPostMaintenanceActions(seen, one));
    return planHostMaintenanceActions(deps, listAffectedClusters(node), actions);
  }

  const planned = new Map<string, { readonly plan: HostMaintenancePlan; readonly isDrain: boolean }>();

  return {
    "maintenance:list": () => Promise.resolve(deps.facts.listMaintenance()),
    "maintenance:begin": startMaintenance,
    "maintenance:end": ({ node }) => change(node, null),
    "maintenance:plan": async ({ node, way }) => {
      const plan = await (way === "away" ? planDrain(node) : planReturn(node));
      planned.set(node, { plan, isDrain: way === "away" });
      return plan;
    },
    "maintenance:approve": async ({ hostPlanId, typed, ...maintenanceRequest }) => {
      const { node, reason } = maintenanceRequest;
      const cached = planned.get(node);
      if (cached?.plan.hostPlanId !== hostPlanId)
        throw new RequestError("not-found", createMessage("recovery/plan-gone"));
      const refusal = typed === node ? cached.plan.objections[0]?.reason : createMessage("recovery/not-confirmed");
      if (refusal !== undefined) throw new RequestError("refused", refusal);
      planned.delete(node);
      if (!cached.isDrain) return runHostMaintenancePlan(deps, cached.plan, reason);
      rolesBeforeDrain.set(node, getOriginalRoles(node));
      const problem =
        (await runHostMaintenancePlan(deps, cached.plan, reason)) ?? (await waitForHostDrained(deps, node));
      if (problem === null) await startMaintenance(maintenanceRequest);
      return problem;
    },
  };
}

function listHostRoles(
  node: string,
  clusters: readonly Cluster[],
  latest: MaintenanceDeps["latest"],
): Maintenance["roles"] {
  return clusters.flatMap(({ clusterId }) =>
    (latest(clusterId)?.members ?? []).flatMap(({ member, node: at, role }) =>
      at === node && role.state === "known" ? [{ clusterId, member, role: String(role.value) }] : [],
    ),
  );
}
