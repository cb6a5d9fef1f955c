// Reads the few settings that Evenkeel needs from elasticsearch.yml or opensearch.yml. The rest stays on the host.
import { parseFilteredYaml } from "../../shared/config-files/yaml";
import { buildYamlFilter } from "../../shared/config-files/yaml-filter";
import { splitList } from "./response";

const bootstrapSettings = ["cluster.initial_master_nodes", "cluster.initial_cluster_manager_nodes"] as const;
const wantedSettings = [
  ...bootstrapSettings,
  "cluster.name",
  "node.name",
  "node.roles",
  "path.data",
  "path.logs",
  "http.port",
  "http.host",
  "network.host",
  "network.bind_host",
  "discovery.seed_hosts",
  "discovery.zen.ping.unicast.hosts",
] as const;
export type NodeFileSetting = (typeof wantedSettings)[number];

/** Lists the ways to write a setting. `a.b.c` is also `a: {b.c}`, `a.b: {c}` and `a: {b: {c}}`. */
function listKeyPaths(setting: string): readonly (readonly string[])[] {
  const [first = "", ...rest] = setting.split(".");
  if (rest.length === 0) return [[first]];
  return listKeyPaths(rest.join(".")).flatMap(([next, ...others]) => [
    [`${first}.${next}`, ...others],
    [first, next ?? "", ...others],
  ]);
}

const wantedPaths = wantedSettings.flatMap(listKeyPaths);

/** A shell command that reads the file from its standard input. */
export const nodeFileFilter = buildYamlFilter("file", {
  values: [...new Set(wantedPaths.flatMap((path) => path.slice(-1)))],
  sections: [...new Set(wantedPaths.flatMap((path) => path.slice(0, -1)))],
});

export interface NodeFile {
  readonly isValid: boolean;
  has(setting: NodeFileSetting): boolean;
  list(setting: NodeFileSetting): readonly string[];
  /** The nodes with which an empty node would found a new cluster. */
  readonly founders: readonly string[];
}

export function parseNodeFile(output: string): NodeFile {
  const yaml = parseFilteredYaml("file", output);
  const list = (setting: string) => listKeyPaths(setting).flatMap((path) => yaml.list(...path).flatMap(splitList));
  return {
    isValid: yaml.isValid,
    has: (setting) => listKeyPaths(setting).some((path) => yaml.has(...path)),
    list,
    founders: bootstrapSettings.flatMap(list),
  };
}
