import { randomUUID } from "node:crypto";
import type { Cluster } from "../../../../contract/model/inventory";
import { createMessage } from "../../../../contract/i18n/message";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { RequestError } from "../../../base/ipc/request-error";
import { replaceMute } from "../../../reporting/alerts/mutes";
import { getSavedLogins } from "../../../fleet/inventory/logins";
import { getOperatorName } from "../../../base/ipc/caller";
import { handleDiscoveryRequest } from "../../../fleet/discover/find-cluster";
import { previewCluster } from "../../../monitor/poll/preview-cluster";
import type { HandlerDeps } from "./handler-deps";
import type { SharedHandlerFunctions } from "../../../fleet/inventory/request-helpers";
import { forgetReadOnlyCluster } from "../../../fleet/inventory/read-only";
import { createWindowHandlers } from "../../../fleet/inventory/windows";

type RequestName =
  | "cluster:forget"
  | "cluster:set-environment"
  | "cluster:mute"
  | "windows:list"
  | "windows:schedule"
  | "discovery:start"
  | "discovery:preview"
  | "discovery:keep";

/** Creates the handlers that add, label, mute and remove clusters. */
export function createInventoryHandlers(
  deps: HandlerDeps,
  { getCluster, note, refuseWhileOpen }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  return {
    ...createWindowHandlers(deps, { getCluster, note }),
    "cluster:forget": async ({ clusterId }) => {
      const cluster = getCluster(clusterId);
      await deps.inventory.update((now) => {
        refuseWhileOpen(cluster, "request/run-open");
        note(cluster.name, cluster.name, [{ name: "name", before: cluster.name, after: null }]);
        return now.filter((one) => one.clusterId !== clusterId);
      });
      deps.fleet.stopPolling(clusterId);
      await forgetReadOnlyCluster(deps, clusterId);
      deps.state.forgetCluster(clusterId);
      await deps.history.forget(clusterId);
      await deps.past.forget(clusterId);
      await deps.statusHistory.forget(clusterId);
      await deps.activity.forget(clusterId);
      await deps.incidentActivity.forget(clusterId);
      await deps.logMemory.forget(clusterId);
      await deps.jobRuns.forget(clusterId);
      await deps.reported.update((saved) => saved.filter((one) => one.clusterId !== clusterId));
      await deps.mutes.update((saved) => saved.filter((one) => one.clusterId !== clusterId));
      // A run that has just ended still needs the connections, to record its end and release its lease.
      await Promise.all([deps.runner.waitForLeaseRelease(), deps.facts.flush()]);
      const stillUsed = new Set(deps.inventory.read().flatMap(({ nodes }) => nodes.map(({ node }) => node)));
      await Promise.all(
        cluster.nodes.filter(({ node }) => !stillUsed.has(node)).map(({ node }) => deps.access.forget(node)),
      );
      deps.fleet.publish();
    },
    "cluster:set-environment": async ({ clusterId, environment }) => {
      getCluster(clusterId);
      await deps.inventory.update((now) =>
        now.map((one) => {
          if (one.clusterId !== clusterId) return one;
          const { environment: before = null, ...rest } = one;
          // The environment decides whether the cluster is read-only.
          if (before !== environment) note(one.name, one.name, [{ name: "environment", before, after: environment }]);
          return environment === null ? rest : { ...rest, environment };
        }),
      );
      deps.fleet.publish();
    },
    "cluster:mute": async ({ clusterId, untilMs, reason }) => {
      getCluster(clusterId);
      const operator = getOperatorName(deps.operator);
      const fromMs = deps.clock.nowMs();
      const mute = untilMs === null || untilMs <= fromMs ? null : { clusterId, fromMs, untilMs, operator, reason };
      await deps.mutes.update((saved) => replaceMute(saved, clusterId, mute, fromMs));
      deps.fleet.publish();
    },
    "discovery:start": (argument) => handleDiscoveryRequest(deps, argument),
    "discovery:preview": ({ cluster }) => previewCluster(deps, cluster),
    "discovery:keep": async ({ name, cluster }) => {
      const { engine, members } = cluster;
      const logins = getSavedLogins(deps.inventory.read());
      const nodes = cluster.nodes.map((one) => ({ ...one, login: logins.get(one.node) ?? one.login }));
      const added: Cluster = { clusterId: randomUUID(), name, engine, nodes, members, addedAt: deps.clock.nowMs() };
      if (deps.getEngineForCluster(added).open(({ reading }) => reading.hasShapes)) added.readsShapes = true;
      await deps.inventory.update((now) => {
        if (now.some((one) => one.name === name))
          throw new RequestError("refused", createMessage("request/cluster-name-taken", { name }));
        return [...now, added];
      });
      deps.adoptPasswords(nodes[0]?.node ?? "", added.clusterId);
      // A concurrent `fleet:read` request may already have started polling the new cluster.
      if (!deps.fleet.isPolled(added.clusterId)) deps.fleet.startPolling(added);
      deps.fleet.publish();
      return { clusterId: added.clusterId };
    },
  };
}
