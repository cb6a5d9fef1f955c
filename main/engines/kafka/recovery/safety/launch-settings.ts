import type { PlanLookup } from "../../../api/recovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../../shared/config-files/properties";
import { findContainer } from "../../../shared/control/container";
import { getUnderlyingProcessControl, parseServiceControl } from "../../../shared/control/service-control";
import { findLaunchOptions } from "../../../shared/start/server-files/launch-options";
import { filterFile, isInContainer, type FilteredFile } from "../../../shared/start/server-files/read";
import { getLogDirectoryPaths } from "../../settings";
import type { KafkaServer } from "../../snapshot";

/** The commonly edited settings that every supported version parses as integers. */
export const integerSettings = [
  "node.id",
  "broker.id",
  "num.network.threads",
  "num.io.threads",
  "num.partitions",
  "num.replica.fetchers",
  "num.recovery.threads.per.data.dir",
  "default.replication.factor",
  "offsets.topic.replication.factor",
  "min.insync.replicas",
  "message.max.bytes",
  "replica.fetch.max.bytes",
  "socket.request.max.bytes",
  "log.segment.bytes",
  "log.retention.bytes",
  "log.retention.hours",
  "log.retention.minutes",
  "log.retention.ms",
];
export const booleanSettings = [
  "auto.create.topics.enable",
  "auto.leader.rebalance.enable",
  "delete.topic.enable",
  "unclean.leader.election.enable",
];
const settingsFilter = buildPropertyAllowlistCommand("line", [
  ...integerSettings,
  ...booleanSettings,
  "process.roles",
  "broker.rack",
  "log.dir",
  "log.dirs",
  "metadata.log.dir",
  "listeners",
  "advertised.listeners",
  "listener.security.protocol.map",
  "controller.listener.names",
  "controller.quorum.voters",
  "*ssl.keystore.location",
  "*ssl.truststore.location",
]);

export interface LaunchSettings {
  readonly file: FilteredFile;
  /** The settings of the file, without those that an argument overrides or that a config provider supplies. */
  readonly values: ReadonlyMap<string, string>;
  /** Paths on the host. */
  readonly logDirectories: readonly string[];
  readonly metadataDirectory: string | null;
}

/** Returns the path of server.properties on the host. The common images write the file again at each start. */
export function locateConfigFile(server: KafkaServer): string | null {
  const { configFile, control } = server.memberConfig.settings;
  if (configFile === "" || isInContainer(server)) return null;
  if (configFile.startsWith("/")) return configFile;
  const launch = getUnderlyingProcessControl(parseServiceControl(control));
  return launch !== null && "workingDirectory" in launch ? `${launch.workingDirectory}/${configFile}` : null;
}

export function readLaunchSettings(server: KafkaServer, lookUp: PlanLookup): LaunchSettings {
  const file = filterFile(server, lookUp, locateConfigFile(server), settingsFilter);
  const overrides =
    file.kind === "read"
      ? findLaunchOptions(server, lookUp, { pattern: /--override[= "']+[a-z0-9._]*/, searchesWrapper: true })
      : null;
  const written = parseFilteredProperties("line", file.kind === "read" ? file.text : "");
  const overridden = overrides?.map((option) => option.replace(/^--override[= "']+/, "")) ?? [""];
  // An override whose name is unknown may replace any setting.
  const isUnknown = (name: string): boolean =>
    overridden.includes(name) || overridden.includes("") || written.get(name)?.includes("${") === true;
  const values = new Map([...written].filter(([name]) => !isUnknown(name)));
  const paths = (values.get("log.dirs") ?? values.get("log.dir") ?? "/tmp/kafka-logs")
    .split(",")
    .map((path) => path.trim());
  const metadataDirectory = values.get("metadata.log.dir") ?? paths[0] ?? "";
  const arePathsKnown =
    !["log.dirs", "log.dir", "metadata.log.dir"].some(isUnknown) &&
    [...paths, metadataDirectory].every((path) => path.startsWith("/"));
  return {
    file,
    values,
    ...(arePathsKnown ? { logDirectories: paths, metadataDirectory } : getSavedDirectories(server)),
  };
}

function getSavedDirectories({
  memberConfig,
}: KafkaServer): Pick<LaunchSettings, "logDirectories" | "metadataDirectory"> {
  const { control, dataDirectory } = memberConfig.settings;
  // Discovery saves the container's own path for a directory that is not on a volume.
  const isOnHost = (path: string): boolean =>
    findContainer(parseServiceControl(control))?.mounts.some(
      ({ source }) => source !== "" && path.startsWith(source),
    ) ?? true;
  return {
    logDirectories: getLogDirectoryPaths(memberConfig).filter(isOnHost),
    metadataDirectory: isOnHost(dataDirectory) ? dataDirectory : null,
  };
}
