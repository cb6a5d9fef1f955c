import { parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { EngineComparison, SendQuery, SettingRules, SettingSource } from "../../../shared/verify/api";
import { filterSettings, readSettingLines } from "../../../shared/verify/setting-values";
import { getReplicationInfo, type RedisServer } from "../model/server";
import { getRedisLogin } from "../settings";
import { correctDirective, immutablePattern, parseRedisDirectives } from "./directives";
import { createRedisEditor } from "./editor";
import { listMissingRedisGrants, planRedisData, type ShardMembers } from "./data";

const settings: SettingRules = {
  // Each `slave` setting has a `replica` alias.
  hidden: /slave|announce|^(replicaof|unixsocket|syslog-ident|availability-zone)$/,
  perRole: /^(master|primary)user$/,
  unsafeValues:
    /^((appendonly|appendfsync|replica-read-only|replica-ignore-maxmemory|stop-writes-on-bgsave-error|rdbchecksum|protected-mode|tls-\w+(-clients)?)=0|save=|repl-diskless-load=flush-before-load)$/,
  uncopied: /^(replica-priority|cluster-(enabled|replica-no-failover))$/,
  discarding: /^(maxmemory(-policy)?|databases)$/,
  unlimitedAtZero: /^maxmemory$/,
  consequences: {
    data: /^(appendonly|appendfsync|save|maxmemory(-policy)?|min-replicas-[\w-]+|replica-(read-only|ignore-maxmemory)|stop-writes-on-bgsave-error)$/,
    failover:
      /^(replica-priority|repl-(backlog-size|timeout)|cluster-(node-timeout|replica-[\w-]+|require-full-coverage)|databases|quorum|down-after-milliseconds|failover-timeout|parallel-syncs)$/,
    security: /^(protected-mode|tls-(auth-clients|replication|cluster|protocols))$/,
    behaviour: /^(timeout|notify-keyspace-events)$/,
    capacity: /^(maxclients|io-threads|hz|client-output-buffer-limit)$/,
  },
};

export function createRedisSettingSource(
  server: RedisServer,
  send: SendQuery,
  command: RedisCall["command"],
  parseLines: typeof parseRedisDirectives,
): SettingSource & Required<Pick<SettingSource, "readRunning">> {
  const { member, node, memberConfig } = server;
  const { configFile, account, control } = memberConfig.settings;
  return {
    member,
    group: command[0],
    isLeader: getReplicationInfo(server)?.role === "master",
    correct: (change) => correctDirective(server, change),
    readRunning: async () => {
      const text = await send(node, { kind: "redis", login: getRedisLogin(memberConfig), command });
      // Some versions return nil for a string that is not set.
      return parseRedisMap(
        "the settings",
        JSON.stringify(JSON.parse(text), (_, value: unknown) => value ?? ""),
      );
    },
    readDetails: (running) =>
      Promise.resolve(
        new Map([...running.keys()].map((name) => [name, { applied: immutablePattern.test(name) ? "file" : "now" }])),
      ),
    readFile: async () => {
      const values = parseLines(configFile === "" ? [] : await readSettingLines(send, node, [configFile], account));
      return filterSettings(values, (name) => !control.includes(`--${name}`));
    },
  };
}

export function createRedisComparison<S>(
  listServers: (snapshot: S) => readonly RedisServer[],
  listShards: (snapshot: S) => readonly ShardMembers[],
  repairs: Readonly<Record<string, readonly string[]>> = {},
): EngineComparison<S> {
  return {
    planData: (snapshot, io) => planRedisData(listShards(snapshot), io),
    listMissingGrants: (snapshot, io) => listMissingRedisGrants(listShards(snapshot), io),
    settings,
    editor: createRedisEditor(listServers, repairs),
    listSettingSources: (snapshot, send) =>
      listServers(snapshot).map((server) =>
        createRedisSettingSource(server, send, ["CONFIG", "GET", "*"], parseRedisDirectives),
      ),
  };
}
