import type { Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { OldLeaderAwaitingFencing } from "../../recovery/runner/journal/deferred-fences";
import type { PendingFencingWatcher } from "./fence-watcher";
import { findFailoverObjection, turnsOnFailover } from "../../../contract/logic/start-check";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { StartCheckTracker } from "./start-check";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { Services } from "../../services";
import type { AutoRecoveryScheduler } from "./scheduler";

type RequestName = Extract<keyof IpcRequestHandlers, `${"automatic" | "start-check"}:${string}`>;

export function createAutomaticRecoveryHandlers(
  deps: Pick<Services, "inventory" | "monitor" | "core"> & {
    readonly byItself: AutoRecoveryScheduler;
    readonly startChecks: StartCheckTracker;
  },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  return {
    "automatic:read": ({ clusterId }) => Promise.resolve(deps.byItself.read(getCluster(clusterId))),
    "automatic:upcoming": () => Promise.resolve({ ...deps.byItself.upcoming() }),
    "automatic:allow": async ({ clusterId, kind, mode }) => {
      const before = getCluster(clusterId);
      if (turnsOnFailover(before.automatic ?? {}, kind, mode)) {
        const objection = findFailoverObjection(await deps.startChecks.read(before), quoteShellArgs([before.name]));
        if (objection !== null) throw new RequestError("refused", objection);
      }
      if ((before.automatic?.[kind] ?? null) !== mode)
        await deps.inventory.update((clusters) => {
          const { name, automatic = {} } = getCluster(clusterId);
          note(name, name, [{ name: `automatic ${kind}`, before: automatic[kind] ?? null, after: mode }]);
          const { [kind]: _before, ...others } = automatic;
          const allowed = mode === null ? others : { ...others, [kind]: mode };
          return clusters.map((one) => (one.clusterId === clusterId ? { ...one, automatic: allowed } : one));
        });
      return deps.byItself.read(getCluster(clusterId));
    },
    "automatic:set-notice": async ({ clusterId, seconds }) => {
      await deps.inventory.update((clusters) => {
        const { name, noticeSeconds: before = null } = getCluster(clusterId);
        if (before !== seconds)
          note(name, name, [
            { name: "automatic notice", before: before === null ? null : `${before}`, after: `${seconds}` },
          ]);
        return clusters.map((one) => (one.clusterId === clusterId ? { ...one, noticeSeconds: seconds } : one));
      });
      return deps.byItself.read(getCluster(clusterId));
    },
    "automatic:set-max-lag": async ({ clusterId, bytes }) => {
      await deps.inventory.update((clusters) => {
        const { name, maxLagBytes: before } = getCluster(clusterId);
        if (before !== bytes)
          note(name, name, [{ name: "automatic max-lag", before: before?.toString() ?? null, after: `${bytes}` }]);
        return clusters.map((one) => (one.clusterId === clusterId ? { ...one, maxLagBytes: bytes } : one));
      });
      return deps.byItself.read(getCluster(clusterId));
    },
    "start-check:read": ({ clusterId }) => deps.startChecks.read(getCluster(clusterId)),
    "start-check:decline": async ({ clusterId, isDeclined }) => {
      await deps.inventory.update((clusters) => {
        const { declinesStartCheck: wasDeclined = false, ...cluster } = getCluster(clusterId);
        const [before, after] = [wasDeclined ? "skip" : null, isDeclined ? "skip" : null];
        if (before !== after) note(cluster.name, cluster.name, [{ name: "automatic start-check", before, after }]);
        const decided = isDeclined ? { ...cluster, declinesStartCheck: true as const } : cluster;
        return clusters.map((one) => (one.clusterId === clusterId ? decided : one));
      });
      if (deps.core.watch) deps.monitor.refreshSoon(clusterId);
    },
    "automatic:stop": ({ clusterId }) => {
      deps.byItself.stop(clusterId);
      return Promise.resolve(deps.byItself.read(getCluster(clusterId)));
    },
  };
}

export function createFenceHandlers(
  { inventory, monitor, core, runner, fences }: Services & { readonly fences: PendingFencingWatcher },
  { getCluster }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, "fences:list-due" | "fences:send"> {
  const listDue = (cluster: Cluster): readonly OldLeaderAwaitingFencing[] => {
    const reached = monitor.latest(cluster.clusterId)?.nodes.filter((one) => one.reachability.state === "reachable");
    if (core.watch || reached === undefined || runner.explainReadOnly(cluster.clusterId) !== null) return [];
    return fences.listUnsettled(cluster).filter((fence) => reached.some(({ node }) => node === fence.node));
  };
  return {
    "fences:list-due": async ({ pollsCluster }) => {
      const named = inventory.read().find(({ name, clusterId }) => name === pollsCluster || clusterId === pollsCluster);
      if (!core.watch && named !== undefined && fences.listUnsettled(named).length > 0)
        await monitor.refresh(named.clusterId);
      return inventory.read().flatMap((cluster) => {
        const members = listDue(cluster).map(({ member }) => member);
        return members.length === 0 ? [] : [{ clusterId: cluster.clusterId, name: cluster.name, members }];
      });
    },
    "fences:send": async ({ clusterId }) => {
      const cluster = getCluster(clusterId);
      await monitor.refresh(clusterId);
      const messages: Message[] = [];
      for (const fence of listDue(cluster)) messages.push(...(await fences.send(cluster, fence)));
      return messages;
    },
  };
}
