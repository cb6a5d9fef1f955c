// Changes a directive with CONFIG SET on each server, and makes it last with CONFIG REWRITE.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { PlanLookup } from "../../../api/recovery";
import {
  rejectUnknownSetting,
  requireLookup,
  type SettingEditor,
  type SettingKey,
  type SettingState,
} from "../../../shared/settings/api";
import { checkChoice, isSameValue } from "../../../shared/settings/check-value";
import { lookUpSettingLines, normalizeSettingValue } from "../../../shared/verify/setting-values";
import { createRedisCommandProbe, getReplicationInfo, type RedisServer } from "../model/server";
import { getRedisLogin } from "../settings";
import { immutablePattern, parseRedisDirectives, toPlainAmount } from "./directives";

const choicesByName: Readonly<Partial<Record<string, string>>> = {
  appendfsync: "always everysec no",
  "maxmemory-policy":
    "noeviction allkeys-lru allkeys-lfu allkeys-lrm allkeys-random volatile-lru volatile-lfu volatile-lrm volatile-random volatile-ttl",
  loglevel: "debug verbose notice warning nothing",
};
/** These are `yes` or `no` by default, and have further values. */
const openChoicePattern =
  /^(appendfsync|sanitize-dump-payload|oom-score-adj|tls-auth-clients|propagation-error-behavior)$/;

export function createRedisEditor<S>(
  listServers: (snapshot: S) => readonly RedisServer[],
  ownRepairs: SettingEditor<S>["repairs"],
): SettingEditor<S> {
  return {
    procedural: /^(cluster-enabled|quorum|down-after-milliseconds|failover-timeout|parallel-syncs)$/,
    repairs: {
      ConnectionsUsedUp: ["maxclients"],
      KeysEvicted: ["maxmemory", "maxmemory-policy"],
      MemoryFragmented: ["activedefrag"],
      "cause.master-full": ["maxclients"],
      "cause.many-keys": ["maxmemory"],
      "cause.save-killed": ["maxmemory"],
      "cause.output-limit": ["client-output-buffer-limit"],
      "log.full-copy": ["repl-backlog-size"],
      "log.out-of-memory": ["maxmemory"],
      ...ownRepairs,
    },
    listServers: (snapshot) =>
      listServers(snapshot).map((server) => ({
        member: server.member,
        node: server.node,
        isLeader: getReplicationInfo(server)?.role === "master",
        read: (key, lookUp) => readDirective(server, key, lookUp),
      })),
  };
}

function readDirective(server: RedisServer, key: SettingKey, lookUp: PlanLookup): SettingState {
  const { member, node, memberConfig } = server;
  const { configFile, account } = memberConfig.settings;
  const name = key.setting;
  const probe = createRedisCommandProbe(memberConfig, ["CONFIG", "GET", name], (text) =>
    parseRedisMap("CONFIG GET", text),
  );
  const running = requireLookup(lookUp, node, probe).get(name) ?? rejectUnknownSetting(member, key);
  const lines = configFile === "" ? [] : lookUpSettingLines(lookUp, node, configFile, account);
  const call = (...command: RedisCall["command"]): RedisCall => ({
    kind: "redis",
    login: getRedisLogin(memberConfig),
    command,
  });
  const rewrite = call("CONFIG", "REWRITE");
  return {
    running,
    next: parseRedisDirectives(lines).get(name) ?? null,
    saved: undefined,
    needsRestart: false,
    source: createMessage("setting/source.included", { file: configFile }),
    refusal: findRefusal(server, name),
    warnings: [createWarning("setting/warning.rewrite", [])],
    file: { path: configFile, owner: account },
    check: (value) => checkDirective(name, value, running),
    isSame: (one, other) => isSameDirective(name, one, other),
    writes: [
      {
        sets: "running",
        build: (layers) => call("CONFIG", "SET", name, layers.running),
        buildUndo: (layers) => ({ kind: "calls", calls: [call("CONFIG", "SET", name, layers.running), rewrite] }),
      },
    ],
    flush: rewrite,
  };
}

function findRefusal({ member, memberConfig }: RedisServer, setting: string): Message | null {
  const { configFile: file, control } = memberConfig.settings;
  if (control.includes(`--${setting}`)) return createMessage("verify/correction.command-line", { member });
  if (file === "") return createMessage("setting/refused.no-file", { member });
  return immutablePattern.test(setting) ? createMessage("setting/refused.file", { setting, file }) : null;
}

/** Redis has no way to try a value, so only its form is checked. CONFIG SET rejects the rest without a change. */
export function checkDirective(name: string, value: string, running: string): string | Message {
  const choices =
    choicesByName[name] ?? (/^(yes|no)$/.test(running) && !openChoicePattern.test(name) ? "yes no" : null);
  if (choices !== null) return checkChoice(name, value, choices.split(" "));
  if (!/^-?\d+$/.test(running)) return value;
  return /^-?\d+([kmg]b?|b|%)?$/i.test(value.trim())
    ? value.trim()
    : createMessage("setting/value.not-a-number", { setting: name, value });
}

/** The server reports some values in another form than it is given them. */
export function isSameDirective(name: string, actual: string, wanted: string): boolean {
  const toWords = (value: string): string =>
    ` ${value
      .split(/\s+/)
      .map((word) => normalizeSettingValue(toPlainAmount(word)))
      .join(" ")
      .replace("replica", "slave")} `;
  if (name === "client-output-buffer-limit")
    return toWords(wanted)
      .split(/(?= [a-z])/)
      .every((limits) => toWords(actual).includes(`${limits.trimEnd()} `));
  if (name !== "notify-keyspace-events") return isSameValue(toPlainAmount(actual), toPlainAmount(wanted));
  const toFlags = (value: string): string => [...new Set(value.replace("A", "g$lshzxetd"))].sort().join("");
  return toFlags(actual) === toFlags(wanted);
}
