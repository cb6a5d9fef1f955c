import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../../shared/config-files/properties";
import { parseSyntaxFaults } from "../../../shared/hadoop/site-syntax";
import {
  assessUnreadConfiguration,
  refuseInvalidSettings,
  requireDataInPlace,
  requireFiles,
  requireSameSetting,
} from "../../../shared/start/server-files/configuration";
import {
  filterFile,
  findLabelledNumbers,
  hasEntry,
  isInContainer,
  listDirectory,
  locateOnHost,
  type DirectoryListing,
  type Unread,
} from "../../../shared/start/server-files/read";
import { hbaseSiteFilter, parseHbaseSite } from "../../reading/hbase-site";
import { parseServerLines } from "../../reading/server-lines";
import { hasServerId } from "../../settings";
import type { ZookeeperServer } from "../../snapshot";

type Settings = ReadonlyMap<string, string>;

/** `QuorumPeerConfig` parses these as integers, and a comment after the value is part of it. */
const integerSettings = [
  "tickTime",
  "initLimit",
  "syncLimit",
  "clientPort",
  "secureClientPort",
  "maxClientCnxns",
  "minSessionTimeout",
  "maxSessionTimeout",
  "electionAlg",
  "autopurge.snapRetainCount",
];
const settingsFilter = buildPropertyAllowlistCommand("line", [
  ...integerSettings,
  "autopurge.purgeInterval",
  "clientPortAddress",
  "dataDir",
  "dataLogDir",
  "dynamicConfigFile",
  "server.*",
  "sslQuorum",
  "ssl.*Store.location",
]);

export function readSettings(server: ZookeeperServer, lookUp: PlanLookup) {
  const { configFile, isRunByHbase } = server.memberConfig.settings;
  const filter = isRunByHbase ? `${hbaseSiteFilter}\nhx_read "" "$file"` : settingsFilter;
  const file = filterFile(server, lookUp, locateOnHost(server, configFile), filter);
  if (file.kind !== "read") return { file, settings: new Map<string, string>() };
  return { file, settings: isRunByHbase ? parseHbaseSite(file.text) : parseFilteredProperties("line", file.text) };
}

/** Returns the directories of the next start. The saved ones stand in for relative or unexpanded paths and for an unread file. */
export function readDataDirectories(
  server: ZookeeperServer,
  lookUp: PlanLookup,
): Readonly<Record<"dataDir" | "dataLogDir", string>> {
  const { settings } = readSettings(server, lookUp);
  const { dataDirectory, dataLogDirectory } = server.memberConfig.settings;
  const choose = (path: string | undefined, saved: string): string =>
    path?.startsWith("/") === true && !path.includes("${") ? path : saved;
  return {
    dataDir: choose(settings.get("dataDir"), dataDirectory),
    dataLogDir: choose(settings.get("dataLogDir") ?? settings.get("dataDir"), dataLogDirectory || dataDirectory),
  };
}

export function listDataFiles(
  server: ZookeeperServer,
  lookUp: PlanLookup,
  directory: string,
): DirectoryListing | Unread {
  return listDirectory(server, lookUp, directory === "" ? null : locateOnHost(server, `${directory}/version-2`));
}

export function inspectZookeeperConfiguration(server: ZookeeperServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const { file, settings } = readSettings(server, lookUp);
  const { dataDir, dataLogDir } = readDataDirectories(server, lookUp);
  const { dataDirectory, dataLogDirectory } = server.memberConfig.settings;
  const requireInPlace = (setting: string, configured: string, saved: string, names: RegExp): PartialRecoveryPlan =>
    requireDataInPlace(server, setting, { configured: [configured], saved: [saved] }, (path) =>
      hasEntry(listDataFiles(server, lookUp, path), names),
    );
  return mergePartialRecoveryPlans(
    file.kind === "read"
      ? refuseInvalidSettings(server, [...listInvalidSettings(settings), ...listSyntaxFaults(file.text)])
      : assessUnreadConfiguration(server, file),
    requireInPlace("dataDir", dataDir, dataDirectory, /^snapshot\./),
    dataLogDir === dataDir && dataDir !== dataDirectory
      ? {}
      : requireInPlace("dataLogDir", dataLogDir, dataLogDirectory || dataDirectory, /^log\./),
    inspectServerId(server, lookUp, dataDir),
    requireFiles(server, lookUp, listRequiredFiles(settings)),
  );
}

function listSyntaxFaults(filtered: string): readonly string[] {
  return parseSyntaxFaults(filtered).map(({ file, line }) => `${file}:${line}`);
}

function listInvalidSettings(settings: Settings): readonly string[] {
  const servers = [...settings].filter(([name]) => name.startsWith("server."));
  const isEnsemble = servers.length > 1 || settings.has("dynamicConfigFile");
  return [
    ...["dataDir", ...(isEnsemble ? ["initLimit", "syncLimit"] : [])].filter((name) => !settings.get(name)),
    ...integerSettings.filter((name) => !/^[-+]?\d+$/.test(settings.get(name) ?? "0")),
    ...(isEnsemble ? servers : [])
      .filter((pair) => parseServerLines(pair.join("=")).length === 0)
      .map(([name]) => name),
  ];
}

function listRequiredFiles(settings: Settings): readonly (string | undefined)[] {
  const prefixes = [
    ...(settings.has("secureClientPort") ? ["ssl"] : []),
    ...(settings.get("sslQuorum") === "true" ? ["ssl.quorum"] : []),
  ];
  const stores = prefixes.flatMap((prefix) => [`${prefix}.keyStore.location`, `${prefix}.trustStore.location`]);
  return ["dynamicConfigFile", ...stores].map((name) => settings.get(name));
}

function inspectServerId(server: ZookeeperServer, lookUp: PlanLookup, dataDir: string): PartialRecoveryPlan {
  if (server.memberConfig.settings.isRunByHbase) return {};
  if (!hasServerId(server) || server.memberState.kind === "standalone") return {};
  const file = filterFile(
    server,
    lookUp,
    locateOnHost(server, `${dataDir}/myid`),
    `read -r line; echo "id $line" | tr -d '\\r'`,
  );
  // The entry scripts of the common images write a missing myid file.
  if (file.kind !== "read")
    return file.kind === "absent" && isInContainer(server) ? {} : assessUnreadConfiguration(server, file);
  const [id] = findLabelledNumbers(file, "id") ?? [];
  const runningId = server.list.kind === "value" ? server.list.value.ownId : undefined;
  return id === undefined
    ? refuseInvalidSettings(server, ["myid"])
    : requireSameSetting(server, "myid", id, runningId ?? server.serverId);
}
