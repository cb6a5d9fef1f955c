import type { Cluster } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { listMemberSettings, applySettingsChange, type ChangedCluster } from "./member-settings";
import type { Services } from "../../services";
import type { SharedHandlerFunctions } from "./request-helpers";

type ClusterHandlerDeps = Pick<Services, "inventory" | "getEngineForCluster"> & SharedHandlerFunctions;

type ClusterRequestName = "settings:read" | "settings:change" | "cluster:rename" | "cluster:set-shapes";

/** Logs and saves a change to a cluster's member settings, and restarts the cluster's polls. */
async function changeSettings(
  deps: ClusterHandlerDeps,
  clusterId: string,
  apply: (cluster: Cluster) => ChangedCluster,
): Promise<Cluster> {
  const now = await deps.inventory.update((clusters) => {
    // Check for a running recovery while holding the inventory lock, because one may have started during the wait for
    // the lock.
    deps.refuseWhileOpen(deps.getCluster(clusterId), "request/settings-recovering");
    return clusters.map((one) => {
      if (one.clusterId !== clusterId) return one;
      const { cluster, changes } = apply(one);
      for (const { subject, changes: of } of changes) deps.note(one.name, subject, of);
      return cluster;
    });
  });
  const cluster = now.find((one) => one.clusterId === clusterId) ?? deps.getCluster(clusterId);
  deps.changed(cluster);
  return cluster;
}

/** Creates the request handlers that edit a saved cluster's name and member settings. */
export function createClusterHandlers(deps: ClusterHandlerDeps): Pick<IpcRequestHandlers, ClusterRequestName> {
  return {
    "settings:read": ({ clusterId }) => {
      const cluster = deps.getCluster(clusterId);
      return Promise.resolve(listMemberSettings(deps.getEngineForCluster(cluster).settings, cluster));
    },
    "settings:change": async ({ clusterId, members, change }) => {
      const { settings: fields } = deps.getEngineForCluster(deps.getCluster(clusterId));
      const cluster = await changeSettings(deps, clusterId, (one) => applySettingsChange(fields, one, members, change));
      return listMemberSettings(fields, cluster);
    },
    "cluster:set-shapes": async ({ clusterId, isOn }) => {
      const saved = deps.getCluster(clusterId);
      if (!deps.getEngineForCluster(saved).open((engine) => engine.reading.hasShapes))
        throw new RequestError("refused", createMessage("probe/shapes.none", { name: saved.name }));
      if (saved.readsShapes === isOn) return;
      await changeSettings(deps, clusterId, (one) => {
        const change = { name: "shapes", before: one.readsShapes?.toString() ?? null, after: String(isOn) };
        return { cluster: { ...one, readsShapes: isOn }, changes: [{ subject: one.name, changes: [change] }] };
      });
    },
    "cluster:rename": async ({ clusterId, name }) => {
      const { name: before } = deps.getCluster(clusterId);
      if (before === name) return;
      await deps.inventory.update((clusters) => {
        // Refuse to rename a cluster during a recovery, because the journal and the operator's confirmation refer to
        // the cluster by name.
        deps.refuseWhileOpen(deps.getCluster(clusterId), "request/settings-recovering");
        if (clusters.some((one) => one.name === name))
          throw new RequestError("refused", createMessage("request/cluster-name-taken", { name }));
        deps.note(before, before, [{ name: "name", before, after: name }]);
        return clusters.map((one) => (one.clusterId === clusterId ? { ...one, name } : one));
      });
      deps.changed(deps.getCluster(clusterId));
    },
  };
}
