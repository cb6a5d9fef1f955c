import type { PlanLookup } from "../../../api/recovery";
import { parseFilteredYaml, type YamlSettings } from "../../../shared/config-files/yaml";
import { buildYamlFilter } from "../../../shared/config-files/yaml-filter";
import { findLaunchOptions } from "../../../shared/start/server-files/launch-options";
import { filterFile, isInContainer, locateOnHost, type FilteredFile } from "../../../shared/start/server-files/read";
import type { CassandraNode } from "../../snapshot";

export const integerSettings = [
  "num_tokens",
  "storage_port",
  "native_transport_port",
  "concurrent_reads",
  "concurrent_writes",
  "concurrent_compactors",
];
const settingsFilter = buildYamlFilter("file", {
  values: [
    ...integerSettings,
    "cluster_name",
    "partitioner",
    "endpoint_snitch",
    "data_file_directories",
    "commitlog_directory",
    "rpc_address",
    "enabled",
    "internode_encryption",
    "keystore",
    "truststore",
  ],
  sections: ["seed_provider", "commitlog_sync", "client_encryption_options", "server_encryption_options"],
});

interface LaunchSettings {
  readonly file: FilteredFile;
  readonly yaml: YamlSettings;
  /** Paths on the host. */
  readonly dataDirectories: readonly string[];
}

export function readLaunchSettings(node: CassandraNode, lookUp: PlanLookup): LaunchSettings {
  const { configFile, dataDirectory, storageDirectory } = node.memberConfig.settings;
  const file = filterFile(node, lookUp, configFile, settingsFilter);
  const yaml = parseFilteredYaml("file", file.kind === "read" ? file.text : "");
  const paths = yaml.list("data_file_directories").map((path) => locateOnHost(node, path) ?? dataDirectory);
  const usesDefault = file.kind === "read" && yaml.isValid && storageDirectory !== "";
  return {
    file,
    yaml,
    dataDirectories: paths.length > 0 ? paths : [usesDefault ? `${storageDirectory}/data` : dataDirectory],
  };
}

export function locateBesideConfigFile(
  { memberConfig: { settings } }: CassandraNode,
  ...names: readonly string[]
): readonly string[] {
  return settings.configFile.startsWith("/") ? names.map((name) => settings.configFile.replace(/[^/]*$/, name)) : [];
}

export function listOptionFiles(node: CassandraNode): readonly string[] {
  return locateBesideConfigFile(node, "cassandra-env.sh", "jvm.options", "jvm-server.options");
}

/** Lists the names of the `-Dcassandra.` properties that change what the next start does with the node's identity. */
export function listIdentityProperties(node: CassandraNode, lookUp: PlanLookup): readonly string[] | null {
  const found = findLaunchOptions(node, lookUp, {
    pattern: /-Dcassandra\.(replace_address(_first_boot)?=[^ "'$]|ignore_(dc|rack)=true)/,
    files: [...listOptionFiles(node), ...(isInContainer(node) ? [] : ["/etc/default/cassandra"])],
  });
  return found?.map((option) => option.slice("-Dcassandra.".length, option.indexOf("="))) ?? null;
}
