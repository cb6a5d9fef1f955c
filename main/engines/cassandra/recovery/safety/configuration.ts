import { createMessage } from "../../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../../shared/config-files/properties";
import type { YamlSettings } from "../../../shared/config-files/yaml";
import {
  assessUnreadConfiguration,
  refuseInvalidSettings,
  requireDataInPlace,
  requireFiles,
  requireSameSetting,
} from "../../../shared/start/server-files/configuration";
import { filterFile, hasEntry, listDirectory } from "../../../shared/start/server-files/read";
import { findRingMember, type CassandraNode, type CassandraSnapshot } from "../../snapshot";
import { integerSettings, listIdentityProperties, locateBesideConfigFile, readLaunchSettings } from "./launch-settings";
import { joinedRingMarker, readNodeData } from "./start";
import { assessKeySpelling } from "./misspelled-keys";

export function inspectCassandraConfiguration(
  node: CassandraNode,
  lookUp: PlanLookup,
  snapshot: CassandraSnapshot,
): PartialRecoveryPlan {
  const properties = listIdentityProperties(node, lookUp);
  const hasLeftover = properties?.includes("replace_address") === true && readNodeData(node, lookUp).kind === "present";
  return mergePartialRecoveryPlans(
    properties === null ? assessUnreadConfiguration(node) : {},
    { blockers: hasLeftover ? [createMessage("cassandra/replace-address-left", { member: node.member })] : [] },
    inspectYaml(snapshot, node, lookUp),
    inspectLocation(snapshot, node, lookUp, properties ?? []),
  );
}

function inspectYaml(snapshot: CassandraSnapshot, node: CassandraNode, lookUp: PlanLookup): PartialRecoveryPlan {
  const {
    member,
    memberConfig: { settings },
  } = node;
  const { file, yaml, dataDirectories } = readLaunchSettings(node, lookUp);
  if (file.kind !== "read") return assessUnreadConfiguration(node, file);
  if (!yaml.isValid)
    return { blockers: [createMessage("safety/start.file-invalid", { member, path: settings.configFile })] };
  const [running] = [node, ...snapshot.nodes].flatMap(({ local }) => (local.kind === "value" ? [local.value] : []));
  return mergePartialRecoveryPlans(
    refuseInvalidSettings(node, [
      ...["partitioner", "endpoint_snitch", "seed_provider", "commitlog_sync"].filter((name) => !yaml.has(name)),
      ...integerSettings.filter((name) => !/^[-+]?[\d_]+$/.test(yaml.text(name) ?? "0")),
    ]),
    requireSameSetting(node, "cluster_name", yaml.text("cluster_name") ?? "Test Cluster", running?.clusterName.trim()),
    requireSameSetting(node, "partitioner", yaml.text("partitioner")?.split(".").at(-1), running?.partitioner),
    requireSameSetting(
      node,
      "num_tokens",
      yaml.text("num_tokens"),
      findRingMember(snapshot, member)?.details.tokens.length,
    ),
    requireDataInPlace(
      node,
      "data_file_directories",
      { configured: dataDirectories, saved: [settings.dataDirectory] },
      (path) => hasEntry(listDirectory(node, lookUp, path), joinedRingMarker),
    ),
    assessKeySpelling(node, lookUp),
    requireFiles(node, lookUp, listStoreFiles(yaml)),
  );
}

function listStoreFiles(yaml: YamlSettings): readonly (string | null)[] {
  const [client, server] = ["client_encryption_options", "server_encryption_options"];
  return [
    ...(yaml.text(client, "enabled") === "true" ? [yaml.text(client, "keystore")] : []),
    ...((yaml.text(server, "internode_encryption") ?? "none") === "none"
      ? []
      : [yaml.text(server, "keystore"), yaml.text(server, "truststore")]),
  ];
}

/** Cassandra refuses to start in another rack or data centre, unless a property tells it to ignore the change. */
function inspectLocation(
  snapshot: CassandraSnapshot,
  node: CassandraNode,
  lookUp: PlanLookup,
  properties: readonly string[],
): PartialRecoveryPlan {
  const { member } = node;
  const details = findRingMember(snapshot, member)?.details;
  const snitch = readLaunchSettings(node, lookUp).yaml.text("endpoint_snitch");
  if (details === undefined || snitch?.endsWith("GossipingPropertyFileSnitch") !== true) return {};
  const [path = null] = locateBesideConfigFile(node, "cassandra-rackdc.properties");
  const file = filterFile(node, lookUp, path, buildPropertyAllowlistCommand("line", ["dc", "rack"]));
  // The file may be anywhere on the class path.
  if (file.kind !== "read") return assessUnreadConfiguration(node);
  const values = parseFilteredProperties("line", file.text);
  return mergePartialRecoveryPlans(
    ...Object.entries({ dc: details.dataCentre, rack: details.rack }).map(([name, actual]) => {
      if (!values.has(name)) return refuseInvalidSettings(node, [name]);
      const { blockers = [] } = requireSameSetting(node, name, values.get(name), actual);
      return properties.includes(`ignore_${name}`) ? stateEffect("possible-loss", ...blockers) : { blockers };
    }),
  );
}
