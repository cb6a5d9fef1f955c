import { parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import type { Probe, Reading } from "../../../../remote/probe/probe";
import { parseAddress } from "../../server/model/address";
import type { RedisConfigFile } from "../../server/reading/config-file";
import { countSentinelsCommand, parseSentinelCount } from "../../server/reading/sentinel-presence";
import {
  createRedisCommandProbe,
  createCommonRedisProbes,
  type CommonRedisProbes,
  type DataServerProbes,
  createDataServerProbes,
} from "../../server/model/server";
import { createFilesProbe, getFilesAccount } from "../../server/recovery/next-start/server-files";
import type { ReplicationMemberConfig } from "../settings";

export interface ReplicationProbes
  extends CommonRedisProbes, DataServerProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly sentinelCount: Probe<number>;
  /**
   * Sends PING to the address that replicas use to reach this server. The PING fails if `bind` or protected mode would
   * refuse connections from replicas.
   */
  readonly announcedPing: Probe<string>;

  /** The configuration file, read as the server's OS user. Absent if the server has no configuration file. */
  readonly config?: Probe<RedisConfigFile>;
  /** The configuration file as read by root. This probe runs only if the server's OS user cannot modify the file. */
  readonly rootConfig?: Probe<RedisConfigFile>;
}

export function createRedisReplicationProbes(memberConfig: ReplicationMemberConfig): ReplicationProbes {
  const announced = {
    ...memberConfig,
    settings: { ...memberConfig.settings, ...parseAddress(memberConfig.settings.announced) },
  };
  return {
    ...createCommonRedisProbes(memberConfig),
    ...createDataServerProbes(memberConfig),
    sentinelCount: createRedisCommandProbe(memberConfig, countSentinelsCommand, parseSentinelCount),
    announcedPing: {
      ...createRedisCommandProbe(announced, ["PING"], (text) => parseStringReply("PING", text)),
      asked: "for-recoveries",
    },

    ...buildConfigProbes(memberConfig),
  };
}

function buildConfigProbes(memberConfig: ReplicationMemberConfig): Pick<ReplicationProbes, "config" | "rootConfig"> {
  const { configFile, dataDirectory, account } = memberConfig.settings;
  if (configFile === "") return {};
  const readAs = (runAs: string): Probe<RedisConfigFile> => ({
    ...createFilesProbe(configFile, dataDirectory, runAs),
    asked: "for-recoveries",
  });
  if (getFilesAccount(memberConfig) === "root") return { config: readAs("root") };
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
