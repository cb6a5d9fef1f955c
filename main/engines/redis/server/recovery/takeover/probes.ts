// Reads what decides whether a data server could do its master's job.
import { ParseError, type Probe, type RedisCall, type RedisLogin } from "../../../../../remote/probe/probe";
import { isArrayReply, parseRedisReply, parseRedisReplyOrThrow } from "../../../../../remote/probe/parse/redis-reply";
import { labelPassword } from "../../../../../remote/probe/parse/redis-secrets";
import { parseRedisMap } from "../../../../../remote/probe/parse/redis-lists";
import { type AclUser, hideAclPasswords, parseAclUsers, roleCommandNames } from "./acl";

export interface SetupProbes {
  readonly runningSettings: Probe<ReadonlyMap<string, string>>;
  readonly users: Probe<readonly AclUser[]>;
  /** The commands that change roles and that the server does not know by their usual names. */
  readonly missingCommands: Probe<readonly string[]>;
}

const setupIntervalMs = 30_000;

/** The settings that a server must share with its master, or keep across a restart. */
export const comparedSettingNames = [
  "appendonly",
  "appendfilename",
  "appenddirname",
  "appendfsync",
  "bind",
  "cluster-config-file",
  "cluster-enabled",
  "databases",
  "dbfilename",
  "dir",
  "masteruser",
  "maxclients",
  "maxmemory",
  "maxmemory-policy",
  "notify-keyspace-events",
  "port",
  "protected-mode",
  "replica-read-only",
  "save",
];

/** A password's label is kept under a name that the redaction of evidence leaves alone. */
export const labelNamesBySetting: ReadonlyMap<string, string> = new Map([
  ["requirepass", "client-login"],
  ["masterauth", "master-login"],
  ["primaryauth", "master-login"],
]);

export function createSetupProbes(login: RedisLogin, deadlineMs: number): SetupProbes {
  const send = (...command: RedisCall["command"]) =>
    ({
      ask: { kind: "redis", login, command },
      deadlineMs,
      everyMs: setupIntervalMs,
      cachesFailure: true,
      isChangedByRecoveries: true,
    }) as const;
  return {
    // Before Redis 7, CONFIG GET takes only one pattern.
    runningSettings: {
      ...send("CONFIG", "GET", "*"),
      condense: condenseSettings,
      parse: (text) => parseRedisMap("CONFIG GET", text),
    },
    users: { ...send("ACL", "LIST"), condense: hideAclPasswords, parse: parseAclUsers },
    missingCommands: {
      ...send("COMMAND", "INFO", ...roleCommandNames),
      condense: keepCommandNames,
      parse: parseMissingCommands,
    },
  };
}

function condenseSettings(text: string): string {
  const reply = parseRedisReply("CONFIG GET", text);
  if (!isArrayReply(reply)) return text;
  return JSON.stringify(
    reply.flatMap((name, at) => {
      // Some versions return nil for a string that is not set.
      const value = reply[at + 1] ?? "";
      if (at % 2 === 1 || typeof name !== "string" || typeof value !== "string") return [];
      const labelName = labelNamesBySetting.get(name);
      if (labelName !== undefined) return [labelName, labelPassword(value)];
      // INFO shows the priority only on a replica.
      return comparedSettingNames.includes(name) || name === "replica-priority" ? [name, value] : [];
    }),
  );
}

function keepCommandNames(text: string): string {
  const reply = parseRedisReply("COMMAND INFO", text);
  return isArrayReply(reply) ? JSON.stringify(reply.map((entry) => (isArrayReply(entry) ? entry[0] : entry))) : text;
}

/** Parses a condensed reply such as `["multi","exec",null,…]`, which has a null for each unknown command. */
function parseMissingCommands(text: string): readonly string[] {
  const reply = parseRedisReplyOrThrow("COMMAND INFO", text);
  if (!isArrayReply(reply) || reply.length !== roleCommandNames.length) throw new ParseError("COMMAND INFO", text);
  return roleCommandNames.filter((_, at) => reply[at] === null);
}
