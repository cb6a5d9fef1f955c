import { ParseError } from "../../../../../remote/probe/probe";
import { isArrayReply, parseRedisReplyOrThrow } from "../../../../../remote/probe/parse/redis-reply";
import { labelPasswordDigest } from "../../../../../remote/probe/parse/redis-secrets";

export interface AclUser {
  readonly name: string;
  readonly isEnabled: boolean;
  /** The labels of the user's passwords, or null if the user needs none. */
  readonly passwords: readonly string[] | null;
  /** The rules for commands, keys and channels, in order. A selector is one rule. */
  readonly rules: readonly string[];
  /** True if the user may use no channel. Redis 6.0 has no rules for channels. */
  readonly lacksChannels?: boolean;
}

export function hideAclPasswords(text: string): string {
  return text.replace(/#([0-9a-f]{64})/g, (_, digest: string) => `#${labelPasswordDigest(digest)}`);
}

/** Parses ACL LIST, such as `["user default on nopass ~* &* +@all","user app on #label-5d1f ~app:* -@all +get"]`. */
export function parseAclUsers(text: string): readonly AclUser[] {
  const reply = parseRedisReplyOrThrow("ACL LIST", text);
  if (!isArrayReply(reply)) throw new ParseError("ACL LIST", text);
  return reply.map((line) => {
    const [, name, ...words] = (typeof line === "string" ? line : "").match(/\([^)]*\)|\S+/g) ?? [];
    if (name === undefined) throw new ParseError("ACL LIST", text);
    return {
      name,
      isEnabled: words.includes("on"),
      lacksChannels: words.includes("resetchannels") && !words.some((word) => word.includes("&")),
      passwords: words.includes("nopass") ? null : words.filter((word) => word[0] === "#").map((word) => word.slice(1)),
      rules: words.filter((word) => /^[-+~%&(]/.test(word)),
    };
  });
}

const administrative = ["admin", "slow", "dangerous"];

/** The ACL categories of the commands that change roles. */
const categoriesByCommand = {
  MULTI: ["fast", "transaction"],
  EXEC: ["slow", "transaction"],
  SLAVEOF: administrative,
  REPLICAOF: administrative,
  FAILOVER: administrative,
  PSYNC: administrative,
  "CONFIG REWRITE": administrative,
  "CLIENT KILL": [...administrative, "connection"],
  "CLIENT PAUSE": [...administrative, "connection"],
  "CLIENT UNPAUSE": [...administrative, "connection"],
  PUBLISH: ["pubsub", "fast"],
  SUBSCRIBE: ["pubsub", "slow"],
};
export type RoleCommand = keyof typeof categoriesByCommand;

export function dropSubcommand(command: string): string {
  return command.replace(/ .*/, "");
}

export const roleCommandNames = [...new Set(Object.keys(categoriesByCommand).map(dropSubcommand))];

/** The last rule that covers a command decides. Any selector may allow what the user's own rules do not. */
export function mayRunCommand({ rules, lacksChannels }: AclUser, command: RoleCommand): boolean {
  if (lacksChannels === true && categoriesByCommand[command].includes("pubsub")) return false;
  const categories = ["all", ...categoriesByCommand[command]].map((category) => `@${category}`);
  const names = [...categories, dropSubcommand(command), command.replace(" ", "|")].map((name) => name.toLowerCase());
  const selectors = rules.filter((rule) => rule[0] === "(").map((rule) => rule.slice(1, -1).split(" "));
  return [rules, ...selectors].some(
    (list) => list.findLast((rule) => /^[-+]/.test(rule) && names.includes(rule.slice(1).toLowerCase()))?.[0] === "+",
  );
}

/** Returns true if `user` has a denial that `model` lacks, or lacks one of its grants without having a wildcard instead. */
export function mayHaveFewerRights(user: AclUser, model: AclUser): boolean {
  const wildcards: Readonly<Record<string, string>> = { "+": "+@all", "(": "+@all", "~": "~*", "%": "~*", "&": "&*" };
  const isGranted = (rule: string): boolean =>
    user.rules.includes(rule) || user.rules.includes(wildcards[rule.charAt(0)] ?? rule);
  return (
    model.rules.some((rule) => rule[0] !== "-" && !isGranted(rule)) ||
    user.rules.some((rule) => rule[0] === "-" && !model.rules.includes(rule))
  );
}
