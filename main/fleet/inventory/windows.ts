import { createMessage } from "../../../contract/i18n/message";
import { changeWindows, dropExpiredWindows, findOpenInterval } from "../../../contract/logic/windows";
import type { MaintenanceWindow } from "../../../contract/model/windows";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import type { SharedHandlerFunctions } from "./request-helpers";

/** Creates the handlers for the maintenance windows that are saved with a cluster. */
export function createWindowHandlers(
  deps: Pick<Services, "inventory" | "clock" | "operator" | "core" | "monitor">,
  { getCluster, note }: Pick<SharedHandlerFunctions, "getCluster" | "note">,
): Pick<IpcRequestHandlers, "windows:list" | "windows:schedule"> {
  const { inventory, clock } = deps;
  return {
    "windows:list": () => {
      const nowMs = clock.nowMs();
      const all = inventory.read().flatMap(({ name, windows = [] }) =>
        dropExpiredWindows(windows, nowMs).map((one) => ({
          ...one,
          cluster: name,
          untilMs: findOpenInterval(one, nowMs)?.untilMs ?? null,
        })),
      );
      return Promise.resolve(all);
    },
    "windows:schedule": async ({ clusterId, node, change }) => {
      const { name, nodes } = getCluster(clusterId);
      if (node !== null && !nodes.some((one) => one.node === node))
        throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
      const nowMs = clock.nowMs();
      await inventory.update((clusters) =>
        clusters.map((cluster) => {
          if (cluster.clusterId !== clusterId) return cluster;
          const all = dropExpiredWindows(cluster.windows ?? [], nowMs);
          const before = all.filter((one) => one.node === node);
          const after = changeWindows(before, change, { node, operator: getOperatorName(deps.operator), nowMs });
          note(name, node ?? name, [{ name: "maintenance", before: formatForLog(before), after: formatForLog(after) }]);
          return { ...cluster, windows: [...all.filter((one) => one.node !== node), ...after] };
        }),
      );
      if (deps.core.watch) deps.monitor.refreshSoon(clusterId);
    },
  };
}

function formatForLog(windows: readonly MaintenanceWindow[]): string | null {
  const lines = windows.map(({ sinceMs, forMs, recurrence, reason }) => {
    const schedule =
      recurrence === null ? "" : `, ${recurrence.days.join()} at ${recurrence.at} ${recurrence.timeZone}`;
    return `${Math.round(forMs / 60_000)}m from ${new Date(sinceMs).toISOString()}${schedule}: ${reason}`;
  });
  return lines.length === 0 ? null : lines.join("; ");
}
