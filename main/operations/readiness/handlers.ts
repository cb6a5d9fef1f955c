import { createMessage } from "../../../contract/i18n/message";
import type { HostLabel } from "../../../contract/model/readiness";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import type { ReadinessChecker } from "./checker";

type RequestName = Extract<keyof IpcRequestHandlers, `readiness:${string}` | "host:predict">;

export function createReadinessHandlers(
  deps: Pick<Services, "inventory"> & { readonly readiness: ReadinessChecker },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const { readiness } = deps;
  const listClusterNames = (node: string): readonly string[] => {
    const clusters = deps.inventory.read().filter(({ nodes }) => nodes.some((one) => one.node === node));
    if (clusters.length === 0) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
    return clusters.map(({ name }) => name);
  };
  return {
    "readiness:read": () => Promise.resolve(readiness.read()),
    "readiness:check": ({ clusterIds, maxAgeMs }) => {
      clusterIds?.forEach(getCluster);
      return readiness.check({ clusterIds, maxAgeMs });
    },
    "host:predict": ({ node, poll }) => readiness.predictStop(node, poll),
    "readiness:predict": ({ nodes }) => {
      nodes.forEach(listClusterNames);
      return readiness.predict(nodes);
    },
    "readiness:label": async ({ nodes, kind, name }) => {
      const clusterNames = nodes.map(listClusterNames);
      const isReplaced = (label: HostLabel): boolean => label.kind === kind && nodes.includes(label.node);
      await readiness.store.labels.update((now) => {
        for (const [index, node] of nodes.entries()) {
          const before = now.find((one) => one.node === node && one.kind === kind)?.name ?? null;
          for (const cluster of before === name ? [] : (clusterNames[index] ?? []))
            note(cluster, node, [{ name: kind, before, after: name }]);
        }
        const added = name === null ? [] : [...new Set(nodes)].map((node) => ({ node, kind, name }));
        return [...now.filter((one) => !isReplaced(one)), ...added];
      });
      return readiness.read();
    },
  };
}
