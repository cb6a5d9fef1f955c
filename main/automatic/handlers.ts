import type { IpcRequestHandlers } from "../ipc/dispatch";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";
import type { Services } from "../services";
import type { AutoRecoveryScheduler } from "./scheduler";

type RequestName = Extract<keyof IpcRequestHandlers, `automatic:${string}`>;

export function createAutomaticRecoveryHandlers(
  deps: Pick<Services, "inventory"> & { readonly byItself: AutoRecoveryScheduler },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  return {
    "automatic:read": ({ clusterId }) => Promise.resolve(deps.byItself.read(getCluster(clusterId))),
    "automatic:upcoming": () => Promise.resolve({ ...deps.byItself.upcoming() }),
    "automatic:allow": async ({ clusterId, kind, mode }) => {
      const before = getCluster(clusterId);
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
    "automatic:stop": ({ clusterId }) => {
      deps.byItself.stop(clusterId);
      return Promise.resolve(deps.byItself.read(getCluster(clusterId)));
    },
  };
}
