import { parseRedisMap, type SlowLogEntry } from "../../probe/parse/redis-lists";
import { parseStringReply } from "../../probe/parse/redis-reply";
import type { Probe, Reading } from "../../probe/probe";
import { parseAddress } from "../shared/redis-server/address";
import {
  buildRedisConfigScanCommand,
  parseRedisConfigScan,
  type RedisConfigFile,
} from "../shared/redis-server/config-file";
import { countSentinelsCommand, parseSentinelCount } from "../shared/redis-server/sentinel-presence";
import {
  createRedisCommandProbe,
  createMinReplicasProbe,
  createRdbSettingsProbe,
  createCommonRedisProbes,
  createSlowLogProbe,
  type RdbSaveSettings,
  type CommonRedisProbes,
} from "../shared/redis-server/server";
import type { ReplicationMemberConfig } from "./settings";
import { findContainer } from "../shared/control/container";
import { parseServiceControl } from "../shared/control/service-control";

export interface ReplicationProbes extends CommonRedisProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly slowCalls: Probe<readonly SlowLogEntry[]>;
  readonly replicasNeeded: Probe<number>;
  readonly saving: Probe<RdbSaveSettings>;
  readonly sentinelCount: Probe<number>;
  /**
   * Sends PING to the address that replicas use to reach this server. The PING fails if `bind` or protected mode would
   * refuse connections from replicas.
   */
  readonly announcedPing: Probe<string>;
  readonly isWritableAsReplica: Probe<boolean>;
  /** The configuration file, read as the server's OS user. Absent if the server has no configuration file. */
  readonly config?: Probe<RedisConfigFile>;
  /** The configuration file as read by root. This probe runs only if the server's OS user cannot modify the file. */
  readonly rootConfig?: Probe<RedisConfigFile>;
}

const readOnlySetting = "replica-read-only";

function parseIsWritable(text: string): boolean {
  return parseRedisMap(`CONFIG GET ${readOnlySetting}`, text).get(readOnlySetting) === "no";
}

export function createRedisReplicationProbes(memberConfig: ReplicationMemberConfig): ReplicationProbes {
  const announced = {
    ...memberConfig,
    settings: { ...memberConfig.settings, ...parseAddress(memberConfig.settings.announced) },
  };
  return {
    ...createCommonRedisProbes(memberConfig),
    slowCalls: createSlowLogProbe(memberConfig),
    replicasNeeded: createMinReplicasProbe(memberConfig),
    saving: createRdbSettingsProbe(memberConfig),
    sentinelCount: createRedisCommandProbe(memberConfig, countSentinelsCommand, parseSentinelCount),
    announcedPing: {
      ...createRedisCommandProbe(announced, ["PING"], (text) => parseStringReply("PING", text)),
      asked: "for-recoveries",
    },
    isWritableAsReplica: {
      ...createRedisCommandProbe(memberConfig, ["CONFIG", "GET", readOnlySetting], parseIsWritable),
      asked: "for-recoveries",
    },
    ...buildConfigProbes(memberConfig),
  };
}

function buildConfigProbes({ settings }: ReplicationMemberConfig): Pick<ReplicationProbes, "config" | "rootConfig"> {
  const { configFile, dataDirectory, account } = settings;
  if (configFile === "") return {};
  const readAs = (runAs: string): Probe<RedisConfigFile> => ({
    ask: {
      kind: "run",
      command: {
        argv: buildRedisConfigScanCommand(configFile, dataDirectory, [readOnlySetting, "slave-read-only"]),
        runAs,
      },
    },
    parse: parseRedisConfigScan,
    asked: "for-recoveries",
  });
  // Read a container's configuration file as root, because only root can enter volume directories and the container's
  // user may map to a different user on the host.
  if (account === "root" || findContainer(parseServiceControl(settings.control)) !== null)
    return { config: readAs("root") };
  return {
    config: readAs(account),
    rootConfig: {
      ...readAs("root"),
      isNeeded: ({ config }) => !isWritable(config as Reading<RedisConfigFile>, configFile),
    },
  };
}

function isWritable(config: Reading<RedisConfigFile>, mainFile: string): boolean {
  if (config.kind !== "value") return false;
  return [mainFile, ...config.value.roleFiles].every((file) => config.value.writableFiles.includes(file));
}
