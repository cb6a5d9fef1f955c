import { createMessage } from "../../../contract/i18n/message";
import { remarkOnStart, toRemarks, type RebootInspection, type RebootRemark } from "../api/reboot";
import type { PlanLookup } from "../api/recovery";
import {
  refuseDisruptiveSettings,
  requireDataInPlace,
  requireSameSetting,
} from "../shared/start/server-files/configuration";
import { hasEntry, isInContainer, listDirectory } from "../shared/start/server-files/read";
import type { NodeFileSetting } from "./node-file";
import { allocationSetting, rebalanceSetting } from "./readings/cluster-settings";
import { readNodeFile } from "./safety";
import { findNode, type SearchSnapshot } from "./snapshot";

export function inspectSearchReboot(snapshot: SearchSnapshot, member: string, lookUp: PlanLookup): RebootInspection {
  const node = findNode(snapshot, member);
  if (node === null) return {};
  const transient = inspectTransientSettings(snapshot);
  const file = readNodeFile(node, lookUp);
  // A container takes its settings from variables, which override the file and cannot change.
  if (isInContainer(node)) return { remarks: transient };
  if (file === null)
    return {
      remarks: [...transient, ...toRemarks("unread", createMessage("safety/start.configuration-unread", { member }))],
    };
  const getLiterals = (setting: NodeFileSetting) => file.list(setting).filter((value) => !value.includes("$"));
  const directories = getLiterals("path.data").filter((path) => path.startsWith("/"));
  const { dataDirectory, port } = node.memberConfig.settings;
  const clusterName = node.view.kind === "value" ? node.view.value.clusterName : null;
  const otherPorts = getLiterals("http.port").filter((value) => /^\d+$/.test(value) && Number(value) !== port);
  const hasData = (path: string) => hasEntry(listDirectory(node, lookUp, path), /^(nodes|_state)$/);
  const checks = [
    requireSameSetting(node, "cluster.name", getLiterals("cluster.name")[0], clusterName),
    requireDataInPlace(node, "path.data", { configured: directories, saved: [dataDirectory] }, hasData),
    refuseDisruptiveSettings(
      node,
      otherPorts.map((value) => `http.port: ${value}`),
    ),
  ];
  return { directories, remarks: [...transient, ...checks.flatMap(remarkOnStart)] };
}

function inspectTransientSettings({ settings }: SearchSnapshot): readonly RebootRemark[] {
  if (settings === null) return [];
  const names = [...settings.transient]
    .filter(([name, value]) => value !== (settings.persistent.get(name) ?? getDefault(name)))
    .map(([name]) => name);
  if (names.length === 0) return [];
  return toRemarks("returns-changed", createMessage("prediction/boot.transient", { settings: names.join(", ") }));
}

/** The server lists no default for a setting that is set. Restart scripts commonly leave these values behind. */
function getDefault(name: string): string {
  return name === allocationSetting || name === rebalanceSetting ? "all" : "";
}
