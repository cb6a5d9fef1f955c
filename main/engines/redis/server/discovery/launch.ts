import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import type { HostSshClient } from "../../../../remote/ssh/access";
import type { HostProcess } from "../../../api/discovery";
import type { ServiceControl } from "../../../shared/control/service-control";
import { buildRedisConfigScanCommand, parseRedisConfigScan, type RedisConfigFile } from "../reading/config-file";
import { redisLaunchSettingNames, reconstructRedisStartOptions } from "./launch-options";
import { runElevated } from "../../../shared/control/host-access";
import { createDirectLaunchServiceControl } from "../../../shared/control/launch";

export interface RunningRedisServer {
  readonly info: RedisInfo;
  readonly program: string;
  readonly dataDirectory: string;
  readSetting(name: string): Promise<string | null>;
  requiresPassword(): Promise<boolean | null>;
}

interface ServiceControlResult {
  /** How to stop and start the server. Null if Evenkeel would be unable to restart it. */
  readonly control: ServiceControl | null;
  readonly notes: readonly Message[];
}

/**
 * Determines how to stop and start a Redis server. For a manually started server, the start command is rebuilt from its
 * configuration file and running settings, because Redis overwrites its command line.
 */
export async function findRedisServiceControl(
  access: HostSshClient,
  process: HostProcess,
  server: RunningRedisServer,
): Promise<ServiceControlResult> {
  if (process.service.kind !== "plain") return { control: process.service, notes: [] };
  const { info, program, dataDirectory } = server;
  const params = { node: access.node, port: String(info.port), file: info.configFile, account: process.account };
  const refuse = (note: Message): ServiceControlResult => ({ control: null, notes: [note] });
  if (info.configFile === "") return refuse(createMessage("redis-replication/launch.no-file", params));
  const config = await readConfigFile(access, process, info.configFile);
  if (config === null) return refuse(createMessage("redis-replication/launch.unreadable", params));
  const values = await Promise.all(redisLaunchSettingNames.map((name) => server.readSetting(name)));
  const isSentinel = info.mode === "sentinel";
  const launch = reconstructRedisStartOptions({
    configFile: info.configFile,
    saved: config.directives,
    running: new Map(redisLaunchSettingNames.map((name, index) => [name, values[index] ?? null])),
    dataDirectory,
    requiresPassword: !isSentinel && (await server.requiresPassword()) === true,
  });
  if ("missing" in launch)
    return refuse(createMessage("redis-replication/launch.differs", { ...params, names: launch.missing.join(", ") }));
  const mode = isSentinel && !process.name.endsWith("-sentinel") ? ["--sentinel"] : [];
  const argv = [program, info.configFile, ...launch.options, ...mode] as const;
  const { workingDirectory } = launch;
  const match = [`:${info.port}`];
  return {
    control: createDirectLaunchServiceControl(process, { argv, workingDirectory, files: [info.configFile], match }),
    notes: [],
  };
}

async function readConfigFile(
  access: HostSshClient,
  { account }: HostProcess,
  file: string,
): Promise<RedisConfigFile | null> {
  const argv = buildRedisConfigScanCommand(file, "", [...redisLaunchSettingNames, "dir", "aclfile", "user"]);
  const { output } = await runElevated(access, argv, { deadlineMs: 15_000, maxBytes: 1 << 20 }, account);
  try {
    return parseRedisConfigScan(output.stdout);
  } catch (error) {
    if (error instanceof ValueUnavailableError || error instanceof ParseError) return null;
    throw error;
  }
}
