import type { Assessment } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { Maintenance } from "../../../contract/model/maintenance";
import { createMessage } from "../../../contract/i18n/message";
import type { ClusterChangeAuditEntry } from "../../../contract/model/settings";
import type { StoredDocument } from "../../base/store/state";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { getOperatorName } from "../../base/ipc/caller";
import type { SharedFacts } from "./shared-facts";
import type { Clock } from "../../base/clock";

export interface MaintenanceDeps {
  readonly clock: Clock;
  readonly operator: string;
  readonly facts: Pick<SharedFacts, "listMaintenance" | "shareMaintenance">;
  readonly document: StoredDocument<Maintenance[]>;
  readonly clusters: () => readonly Cluster[];
  readonly latest: (clusterId: string) => Assessment | null;
  /** Writes a change to the audit log before it is applied. Throws if the write fails. */
  readonly note: (cluster: string, subject: string, changes: ClusterChangeAuditEntry["changes"]) => void;
  /** Triggers a new assessment of the given clusters. */
  readonly changed: (clusters: readonly Cluster[]) => void;
  readonly announce: (all: EventPayload<"maintenance:changed">) => void;
}

type MaintenanceRequestName = `maintenance:${"list" | "begin" | "end"}`;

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

  function getOriginalRoles(node: string): Pick<Maintenance, "sinceMs" | "roles"> {
    const [clusters, nowMs] = [listAffectedClusters(node), clock.nowMs()];
    if (clusters.length === 0) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
    // Extending a maintenance window preserves its original start time and recorded roles.
    const isOpen = deps.facts.listMaintenance().some((one) => one.node === node);
    const activeWindow = document.read().find((one) => isOpen && one.node === node && one.untilMs > nowMs);
    return activeWindow ?? { sinceMs: nowMs, roles: listHostRoles(node, clusters, deps.latest) };
  }

  const startMaintenance: IpcRequestHandlers["maintenance:begin"] = ({ node, forMs, reason }) => {
    const { sinceMs, roles } = getOriginalRoles(node);
    return change(node, {
      node,
      sinceMs,
      untilMs: clock.nowMs() + forMs,
      reason,
      operator: getOperatorName(deps.operator),
      roles,
    });
  };

  return {
    "maintenance:list": () => Promise.resolve(deps.facts.listMaintenance()),
    "maintenance:begin": startMaintenance,
    "maintenance:end": ({ node }) => change(node, null),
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
