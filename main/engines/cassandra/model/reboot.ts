import type { RebootInspection } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { locateOnHost } from "../../shared/start/server-files/read";
import { readLaunchSettings } from "../recovery/safety/launch-settings";
import type { CassandraSnapshot } from "../snapshot";
import { inspectListeners } from "../../shared/prediction/listeners";

/** The inventory has only the first data directory, and the commit log often has a disk of its own. */
export function inspectCassandraReboot(
  { nodes }: CassandraSnapshot,
  member: string,
  lookUp: PlanLookup,
): RebootInspection {
  const node = nodes.find((one) => one.member === member);
  if (node === undefined) return {};
  const { yaml, dataDirectories } = readLaunchSettings(node, lookUp);
  const commitLog = locateOnHost(node, yaml.text("commitlog_directory"));
  const saved = {
    setting: "rpc_address",
    host: yaml.text("rpc_address") ?? "",
    port: Number(yaml.text("native_transport_port")),
  };
  return {
    remarks: inspectListeners(node, [saved], lookUp),
    directories: commitLog === null ? dataDirectories : [...dataDirectories, commitLog],
  };
}
