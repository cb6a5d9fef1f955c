// The logins and commands that a server's ACL has refused. Only an investigation reads them.
import { readFacts } from "../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../contract/i18n/message";
import { rankBy, sumBy } from "../../../../../contract/logic/activity";
import { minFailuresPerMinute } from "../../../../../contract/logic/failure-rate";
import { groupBy } from "../../../../../contract/logic/lists";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Breakdown } from "../../../../../contract/model/parts";
import { parseRedisReply, parseRedisReplyOrThrow } from "../../../../remote/probe/parse/redis-reply";
import { ParseError, type Probe } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import type { PartsInquiry } from "../../../api/totals";
import { createCause } from "../../../shared/investigate/causes";
import { createRedisCommandProbe, type RedisEngine, type RedisServer } from "../model/server";
import { isClientCommand } from "./commands";

/** The server adds up equal refusals, and keeps the address of the last. */
interface Refusal {
  /** `auth`, `command`, `key` or `channel`. */
  readonly reason: string;
  readonly count: number;
  readonly ageSeconds: number;
  readonly host: string;
  /** Empty for a failed login, where a client may have sent its password in place of the name. */
  readonly user: string;
  /** Empty unless a command was refused as such. A key or channel may be a value. */
  readonly command: string;
}

const maxAgeSeconds = 15;

/** `[["count",9,"reason","command","context","toplevel","object","incr","username","app","age-seconds","0.1","client-info","id=6 addr=10.0.0.7:4100 …"]]` */
export function condenseAclLog(text: string): string {
  const reply = parseRedisReply("ACL LOG", text);
  if (!Array.isArray(reply)) return text;
  const entries = reply.map((entry: unknown) => {
    const fields: readonly unknown[] = Array.isArray(entry) ? entry : [];
    const get = (name: string): string => {
      const value = fields.find((_, at) => at % 2 === 1 && fields[at - 1] === name);
      return typeof value === "string" || typeof value === "number" ? String(value) : "";
    };
    const reason = get("reason");
    const host = /\baddr=(\S+):\d+ /.exec(get("client-info"))?.[1] ?? "";
    const user = reason === "auth" ? "" : get("username");
    return [reason, get("count"), get("age-seconds"), host, user, reason === "command" ? get("object") : ""];
  });
  return JSON.stringify(entries);
}

function parseRecentRefusals(text: string): readonly Refusal[] {
  const reply = parseRedisReplyOrThrow("ACL LOG", text);
  if (!Array.isArray(reply)) throw new ParseError("ACL LOG", text);
  const all = reply.map((entry: unknown): Refusal => {
    const [reason = "", count, age, host = "", user = "", command = ""] = Array.isArray(entry) ? entry.map(String) : [];
    return { reason, count: Number(count), ageSeconds: Number(age), host, user, command };
  });
  return all.filter(({ ageSeconds }) => ageSeconds <= maxAgeSeconds);
}

function createAclLogProbe({ memberConfig }: RedisServer): Probe<readonly Refusal[]> {
  const probe = createRedisCommandProbe(memberConfig, ["ACL", "LOG", "128"], parseRecentRefusals);
  return { ...probe, condense: condenseAclLog };
}

export async function readRefusedLogins(
  inquiry: PartsInquiry<unknown>,
  server: RedisServer,
): Promise<readonly Breakdown[]> {
  const title = createMessage("parts/failed-logins", { member: server.member });
  const refusals = await inquiry.read(createAclLogProbe(server));
  if (refusals.kind !== "value") return [{ title, reason: refusals.reason }];
  const logins = refusals.value.filter(({ reason }) => reason === "auth");
  return [
    divideTotal(
      title,
      "count",
      logins.map(({ host, count }) => ({ name: host, amount: count })),
    ),
  ];
}

/** For a finding with the fact `error`. What monitors may not run, Evenkeel among them, is no part of the clients' failures. */
export async function checkDeniedCommands(
  engine: RedisEngine,
  { finding, read }: Inquiry<unknown>,
  server: RedisServer,
): Promise<CheckResult> {
  if (readFacts<FailureFacts>(finding.facts).error !== "NOPERM") return {};
  const { member, node } = server;
  const refusals = await read(node, createAclLogProbe(server));
  if (refusals.kind !== "value") return { unread: [refusals.reason] };
  const denied = refusals.value.filter(
    ({ reason, command }) => reason !== "auth" && isClientCommand({ name: command.toUpperCase().replace("|", " ") }),
  );
  const countAll = (some: readonly Refusal[]): number => sumBy(some, ({ count }) => count);
  const [main] = rankBy(
    groupBy(denied, ({ user, reason }) => `${reason} ${user}`),
    countAll,
  );
  if (main === undefined || countAll(main) < minFailuresPerMinute) return {};
  const [{ user, host, reason }] = main;
  const facts = { member, user, address: host };
  if (reason !== "command") return { causes: [createCause(`${engine}/cause.object-denied`, { ...facts, reason })] };
  const names = [...new Set(main.map(({ command }) => command))].toSorted();
  const text = quoteShellArgs(["ACL", "SETUSER", user, ...names.map((name) => `+${name}`)]);
  const commands = names.join(", ").toUpperCase();
  return {
    causes: [
      createCause(
        `${engine}/cause.command-denied`,
        { ...facts, commands },
        { commands: [{ node, place: "client" as const, text }] },
      ),
    ],
  };
}
