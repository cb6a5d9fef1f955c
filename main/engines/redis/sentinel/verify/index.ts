import { createRedisComparison, createRedisSettingSource } from "../../server/verify";
import { runInRedisCli } from "../../server/verify/client";
import type { EngineComparison, SettingSource, SettingValues } from "../../../shared/verify/api";
import { filterSettings } from "../../../shared/verify/setting-values";
import { findSoleMaster, type SentinelSnapshot } from "../snapshot";

const dataServers = createRedisComparison<SentinelSnapshot>(
  ({ data }) => data,
  (snapshot) => [{ name: "", master: findSoleMaster(snapshot), servers: snapshot.data }],
);

/** The rest of SENTINEL MASTER is state. */
const sentinelSettingNames = ["quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs"];

/** Parses `sentinel monitor orders 10.0.0.1 6379 2` and `sentinel failover-timeout orders 60000`. */
function parseSentinelDirectives(lines: readonly string[], masterName: string): SettingValues {
  const directives = lines
    .map((line) => line.trim().split(/\s+/))
    .filter(([word, , name]) => word === "sentinel" && name === masterName);
  return new Map(directives.map(([, name = "", ...rest]) => [name === "monitor" ? "quorum" : name, rest.at(-1) ?? ""]));
}

export const sentinelComparison: EngineComparison<SentinelSnapshot> = {
  ...dataServers,
  listSettingSources: (snapshot, send) => [
    ...dataServers.listSettingSources(snapshot, send),
    ...snapshot.sentinels.map((sentinel): SettingSource => {
      const { masterName } = sentinel.memberConfig.settings;
      const source = createRedisSettingSource(sentinel, send, ["SENTINEL", "MASTER", masterName], (lines) =>
        parseSentinelDirectives(lines, masterName),
      );
      return {
        ...source,
        readRunning: async () =>
          filterSettings(await source.readRunning(), (name) => sentinelSettingNames.includes(name)),
        // A sentinel rewrites its file after every change.
        correct: ({ setting, value }) => ({
          steps: [runInRedisCli(sentinel, ["SENTINEL", "SET", masterName, setting, value ?? ""])],
          needsRestart: false,
        }),
      };
    }),
  ],
};
