import { equalsIgnoreCase, type HadoopConfiguration } from "../../../shared/hadoop/configuration";
import type { NamedFile, StartFileSpec } from "../../../shared/hadoop/start-files/probes";
import { getDaemonKind, type YarnMemberConfig } from "../../settings";

const nodeManagerSpec: StartFileSpec = {
  engine: "yarn",
  patterns: ["hadoop.tmp.dir", "yarn.nodemanager.local-dirs", "yarn.nodemanager.log-dirs"],
  required: [],
  integers: ["yarn.nodemanager.resource.memory-mb", "yarn.nodemanager.resource.cpu-vcores"],
  keytabSettings: ["yarn.nodemanager.keytab"],
  listOwnFiles: () => [],
};

export const allocationFileSetting = "yarn.scheduler.fair.allocation.file";

export function getYarnFileSpec(memberConfig: YarnMemberConfig): StartFileSpec {
  if (getDaemonKind(memberConfig) === "nodemanager") return nodeManagerSpec;
  const { resourceManagers, configurationDirectory } = memberConfig.settings;
  return {
    engine: "yarn",
    patterns: [
      "yarn.resourcemanager.scheduler.class",
      "yarn.resourcemanager.configuration.provider-class",
      "yarn.scheduler.configuration.store.class",
      "yarn.scheduler.capacity.*",
      allocationFileSetting,
      "yarn.resourcemanager.nodes.*clude-path",
      "yarn.acl.enable",
      "yarn.admin.acl",
      "hadoop.proxyuser.*",
      "yarn.resourcemanager.proxyuser.*",
    ],
    required: resourceManagers.includes(",") ? ["yarn.resourcemanager.ha.rm-ids"] : [],
    integers: ["minimum", "maximum"].flatMap((end) =>
      ["mb", "vcores"].map((unit) => `yarn.scheduler.${end}-allocation-${unit}`),
    ),
    keytabSettings: ["yarn.resourcemanager.keytab"],
    listOwnFiles: (site) => listResourceManagerFiles(configurationDirectory, site),
  };
}

/** The local files do not count if the configuration is kept in HDFS, or the queues in a store that the REST API changes. */
function listResourceManagerFiles(directory: string, { setting }: HadoopConfiguration): readonly NamedFile[] {
  if (setting("yarn.resourcemanager.configuration.provider-class")?.endsWith(".LocalConfigurationProvider") === false)
    return [];
  const scheduler = setting("yarn.resourcemanager.scheduler.class")?.split(".").at(-1) ?? "CapacityScheduler";
  const hasQueueFile =
    scheduler === "CapacityScheduler" &&
    equalsIgnoreCase(setting("yarn.scheduler.configuration.store.class") ?? "file", "file");
  const allocations = (setting(allocationFileSetting) ?? "fair-scheduler.xml").replace(/^file:(?:\/\/)?/, "");
  const allocationPath = /^\/|:/.test(allocations) ? allocations : `${directory}/${allocations}`;
  return [
    { role: "include", path: setting("yarn.resourcemanager.nodes.include-path") ?? "" },
    { role: "exclude", path: setting("yarn.resourcemanager.nodes.exclude-path") ?? "" },
    { role: "resources", path: `${directory}/resource-types.xml` },
    { role: "queues", path: hasQueueFile ? `${directory}/capacity-scheduler.xml` : "" },
    { role: "allocations", path: scheduler === "FairScheduler" ? allocationPath : "" },
  ];
}
