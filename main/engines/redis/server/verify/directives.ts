import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { SettingChange, SettingFix, SettingValues } from "../../../shared/verify/api";
import { correctInFile } from "../../../shared/verify/instructions";
import { filterSettings, removeQuotes } from "../../../shared/verify/setting-values";
import type { RedisServer } from "../model/server";
import { quoteRedisWord } from "./client";

/** The directives that CONFIG SET refuses in some supported version. */
export const immutablePattern =
  /^(databases|io-threads(-do-reads)?|tcp-backlog|daemonize|supervised|always-show-logo|set-proc-title|syslog-\w+|unixsocketperm|rdbchecksum|disable-thp|enable-[\w-]+|[\w-]+cpulist)$/;

/** The server reports these in another form than the file has, or its unit passes them on the command line. */
const rewrittenPattern =
  /^(client-output-buffer-limit|notify-keyspace-events|daemonize|supervised|oom-score-adj|shutdown-on-\w+|latency-tracking-info-percentiles)$/;

export function parseRedisDirectives(lines: readonly string[]): SettingValues {
  const values = new Map<string, string>();
  for (const line of lines) {
    const [, written = "", text = ""] = /^\s*(\S+)\s+(.*)$/.exec(line) ?? [];
    const name = written.toLowerCase().replace("slave", "replica");
    const value = toPlainAmount(removeQuotes(text));
    values.set(name, name === "save" && value !== "" ? `${values.get(name) ?? ""} ${value}`.trim() : value);
  }
  return filterSettings(values, (name) => !rewrittenPattern.test(name));
}

/** Without a `b`, a unit is a power of 1,000. */
export function toPlainAmount(value: string): string {
  return value.replace(/^(\d+)([kmg])$/i, (_, amount: string, unit: string) =>
    String(Number(amount) * 1_000 ** " kmg".indexOf(unit.toLowerCase())),
  );
}

function formatDirective(name: string, value: string): string {
  return `${name} ${quoteRedisWord(value)}`;
}

/** Returns null if a plan can make the change. */
export function correctDirective(server: RedisServer, change: SettingChange): SettingFix | Message | null {
  const { configFile, control } = server.memberConfig.settings;
  if (control.includes(`--${change.setting}`))
    return createMessage("verify/correction.command-line", { member: server.member });
  const isByHand = change.value === null || immutablePattern.test(change.setting);
  return isByHand ? correctInFile(server.node, configFile, change, formatDirective) : null;
}
