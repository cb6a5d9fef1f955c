import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { SettingChange, SettingFix } from "../../../shared/verify/api";
import { correctInFile } from "../../../shared/verify/instructions";
import type { RedisServer } from "../server";
import { quoteRedisWord, runInRedisCli } from "./client";

/** The directives that CONFIG SET refuses in some supported version. */
const immutablePattern =
  /^(databases|io-threads(-do-reads)?|tcp-backlog|daemonize|supervised|always-show-logo|set-proc-title|syslog-\w+|unixsocketperm|rdbchecksum|disable-thp|enable-[\w-]+|[\w-]+cpulist)$/;
/** In a file, these take several words instead of one quoted string. */
const wordListPattern = /^(save|client-output-buffer-limit|oom-score-adj-values|latency-tracking-info-percentiles)$/;

function formatDirective(name: string, value: string): string {
  const words = wordListPattern.test(name) ? value.split(" ") : [value];
  return [name, ...words.map(quoteRedisWord)].join(" ");
}

export function correctDirective(server: RedisServer, change: SettingChange): SettingFix | Message {
  const { setting, value, isFileOnly, isInFile } = change;
  const { configFile, control } = server.memberConfig.settings;
  if (control.includes(`--${setting}`))
    return createMessage("verify/correction.command-line", { member: server.member });
  if (value === null || immutablePattern.test(setting) || isFileOnly)
    return correctInFile(server.node, configFile, change, formatDirective);
  const rewrite = isInFile || configFile === "" ? [] : [["CONFIG", "REWRITE"]];
  return { steps: [runInRedisCli(server, ["CONFIG", "SET", setting, value], ...rewrite)], needsRestart: false };
}
