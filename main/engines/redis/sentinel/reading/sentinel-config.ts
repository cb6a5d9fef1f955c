import { createMessage } from "../../../../../contract/i18n/message";
import { ParseError, type Probe, type ProbeQuery, ValueUnavailableError } from "../../../../remote/probe/probe";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { findConfigFile, getFilesAccount } from "../../server/recovery/next-start/server-files";
import type { SentinelMemberConfig } from "../settings";

/** What a sentinel's file says about how it talks to the data servers. No command reports this. */
export interface SentinelConfig {
  /** Empty for the default user. */
  readonly authUser: string;
  /** The commands that the sentinel sends under a secret name. */
  readonly renamedCommands: readonly string[];
  /** The commands in whose place it sends another standard command, such as REPLICAOF for SLAVEOF. */
  readonly replacedCommands: readonly string[];
}

const configIntervalMs = 30_000;

/** A sentinel rewrites its file at every start and after every SENTINEL SET, so the file shows its running state. */
export function createSentinelConfigProbe(memberConfig: SentinelMemberConfig): Probe<SentinelConfig> {
  const { masterName, readsConfigWithSudo } = memberConfig.settings;
  const buildRead = (info: RedisInfo | null): ProbeQuery => ({
    kind: "read",
    script: `{ while read -r first option name value new; do [ "$first" = sentinel ] && [ "$name" = ${quoteShellArgs([masterName])} ] || continue
 case "$option $new" in "auth-user "*) echo "user $value" ;;
 "rename-command "*) case $new in REPLICAOF|replicaof|PING|ping|ECHO|echo|"$value") echo "replaces $value" ;; *) echo "renames $value" ;; esac ;; esac
done <${quoteShellArgs([findConfigFile(memberConfig, info)])} && echo end; } 2>/dev/null || echo unreadable`,
    ...(readsConfigWithSudo && { runAs: getFilesAccount(memberConfig) }),
  });
  return {
    ask: buildRead(null),
    isNeeded: ({ info }) => info?.kind === "value",
    // The cast is safe because every Redis engine gives INFO this name.
    buildQuery: ({ info }) => buildRead(info?.kind === "value" ? (info.value as RedisInfo) : null),
    parse: parseSentinelConfig,
    everyMs: configIntervalMs,
    cachesFailure: true,
  };
}

/** Parses lines such as `user sentinel`, `renames CONFIG` and, last, `end`. */
function parseSentinelConfig(text: string): SentinelConfig {
  const lines = text.trim().split("\n");
  if (lines.at(-1) === "unreadable") throw new ValueUnavailableError(createMessage("redis-sentinel/config-unreadable"));
  if (lines.at(-1) !== "end") throw new ParseError("the sentinel's configuration file", text);
  const select = (word: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1).replaceAll('"', ""));
  return {
    authUser: select("user").at(-1) ?? "",
    renamedCommands: select("renames").map((name) => name.toUpperCase()),
    replacedCommands: select("replaces").map((name) => name.toUpperCase()),
  };
}
