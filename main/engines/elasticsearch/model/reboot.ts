import { createMessage } from "../../../../contract/i18n/message";
import { remarkOnStart, toRemarks, type RebootInspection, type RebootRemark } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { requireDataInPlace, requireSameSetting } from "../../shared/start/server-files/configuration";
import { hasEntry, isInContainer, listDirectory } from "../../shared/start/server-files/read";
import type { NodeFile, NodeFileSetting } from "../reading/node-file";
import { allocationSetting, rebalanceSetting } from "../reading/cluster-settings";
import { readNodeFile } from "../recovery/safety";
import { findNode, type SearchSnapshot } from "../snapshot";
import { inspectListeners, type SavedListener } from "../../shared/prediction/listeners";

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
  const hasData = (path: string) => hasEntry(listDirectory(node, lookUp, path), /^(nodes|_state)$/);
  const checks = [
    requireSameSetting(node, "cluster.name", getLiterals("cluster.name")[0], clusterName),
    requireDataInPlace(node, "path.data", { configured: directories, saved: [dataDirectory] }, hasData),
  ];
  return {
    directories,
    remarks: [
      ...transient,
      ...inspectListeners(node, listListeners(file, port), lookUp),
      ...checks.flatMap(remarkOnStart),
    ],
  };
}

/** The most specific setting decides. With a range of ports, the node is taken to keep its own. */
function listListeners(file: NodeFile, runningPort: number): readonly SavedListener[] {
  const setting = (["http.host", "network.bind_host"] as const).find((name) => file.has(name)) ?? "network.host";
  const port = Number(file.list("http.port")[0]) || runningPort;
  const hosts = file.has(setting) ? file.list(setting) : [""];
  return hosts.map((host) => ({ setting, host: host === "_local_" ? "localhost" : host, port }));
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
