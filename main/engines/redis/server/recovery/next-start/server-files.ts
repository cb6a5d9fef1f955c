// Reads, when a plan is made, what a server would start with.
import type { Probe } from "../../../../../remote/probe/probe";
import type { RedisInfo } from "../../../../../remote/probe/parse/redis-info";
import type { PlanLookup } from "../../../../api/recovery";
import { findContainer, mapPathToHost } from "../../../../shared/control/container";
import {
  type RedisConfigFile,
  buildRedisConfigScanCommand,
  hideScanDigests,
  parseRedisConfigScan,
} from "../../reading/config-file";
import { type RedisServer, getServerInfo } from "../../model/server";
import { type RedisServerConfig, getRedisServiceControl } from "../../settings";
import { comparedSettingNames } from "../takeover/probes";
import { readStartCommand } from "./start-command";

export interface NextStart extends RedisConfigFile {
  /** False if a script, a variable or an unread file may set something else than `directives` shows. */
  readonly isComplete: boolean;
}

export function createFilesProbe(
  configFile: string,
  dataDirectory: string,
  runAs: string | null,
  options?: ReadonlyMap<string, string>,
): Probe<RedisConfigFile> {
  const names = [...comparedSettingNames, "slave-read-only", "aclfile", "digests"];
  const argv = buildRedisConfigScanCommand(configFile, dataDirectory, names, options);
  return {
    ask: { kind: "run", command: { argv, ...(runAs !== null && { runAs }) } },
    condense: hideScanDigests,
    parse: parseRedisConfigScan,
  };
}

/** Only root can enter a volume's directory, and a container's user may be another one on the host. */
export function getFilesAccount(memberConfig: RedisServerConfig): string {
  return findContainer(getRedisServiceControl(memberConfig)) === null ? memberConfig.settings.account : "root";
}

/** Returns the configuration file's path on the host, or an empty string. Older inventories do not store it. */
export function findConfigFile(memberConfig: RedisServerConfig, info: RedisInfo | null | undefined): string {
  const reported = info?.configFile ?? "";
  return (
    (reported && mapPathToHost(getRedisServiceControl(memberConfig), reported)) || memberConfig.settings.configFile
  );
}

/** Returns the server's configuration, with its start options applied, and its data files. Null if they cannot be read. */
export function readServerFiles(server: RedisServer, lookUp?: PlanLookup): NextStart | null {
  const { node, memberConfig, config } = server;
  const polled = config?.kind === "value" ? { ...config.value, isComplete: false } : null;
  if (lookUp === undefined || server.reachability.state !== "reachable") return polled;
  const command = readStartCommand(server, lookUp);
  if (command === "pending") return polled;
  const startFile = command?.configFile ?? "";
  const file =
    findConfigFile(memberConfig, getServerInfo(server)) ||
    (startFile.startsWith("/") ? (mapPathToHost(getRedisServiceControl(memberConfig), startFile) ?? "") : "");
  for (const account of [getFilesAccount(memberConfig), null]) {
    const reading = lookUp(
      node,
      createFilesProbe(file, memberConfig.settings.dataDirectory, account, command?.options),
    );
    if (reading === null) break;
    if (reading.kind === "value")
      return { ...reading.value, isComplete: command !== null && (file !== "" || startFile === "") };
  }
  return polled;
}
