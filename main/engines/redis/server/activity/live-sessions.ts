// Lists a server's connections. Redis cannot cancel a running command, but it can release a client that is blocked.
import { createMessage } from "../../../../../contract/i18n/message";
import type { Session } from "../../../../../contract/model/sessions";
import type { ClientListEntry } from "../../../../remote/probe/parse/redis-lists";
import { parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";
import type { SessionProtocol } from "../../../api/sessions";
import { createRedisCommandProbe } from "../model/server";
import { getRedisLogin, type RedisServerConfig } from "../settings";
import { createClientListProbe } from "./clients";

/** A client's ID is unique until the server restarts, which changes its run ID. */
function parseRunId(text: string): string {
  const [, runId] = /^run_id:(\w+)/m.exec(parseStringReply("INFO server", text)) ?? [];
  if (runId === undefined) throw new ParseError("INFO server", text);
  return runId;
}

/** Evenkeel's own connection is the one that is listing the clients. */
function isListing({ command, subcommand, idleSeconds }: ClientListEntry): boolean {
  return command === "CLIENT" && ["LIST", ""].includes(subcommand) && idleSeconds === 0;
}

/** The flags S and M mark the links of replication. A sentinel names its connections `sentinel-1a2b3c4d-cmd`. */
function isOfClient({ flags, name }: ClientListEntry): boolean {
  return !/[SM]/.test(flags) && !/^sentinel-\w{8}-(?:cmd|pubsub)$/.test(name);
}

/** The first flag that a client has counts. O is that of MONITOR. */
const statesByFlags: readonly (readonly [RegExp, Session["state"]])[] = [
  [/[Ac]/, "ending"],
  [/b/, "blocked"],
  [/x/, "in-transaction"],
  [/P/, "subscribed"],
  [/O/, "running"],
];

function toSession(entry: ClientListEntry, origin: string): Session {
  const { id, flags, user, name, ageSeconds, idleSeconds, command, subcommand } = entry;
  const state = statesByFlags.find(([pattern]) => pattern.test(flags))?.[1] ?? (idleSeconds > 1 ? "idle" : "running");
  return {
    id,
    origin,
    client: [user || "default", name].filter(Boolean).join("/"),
    address: entry.address.replace(/:\d+$/, ""),
    database: entry.database,
    state,
    forMs: state === "running" ? null : 1_000 * idleSeconds,
    statement: command === "NULL" ? null : `${command} ${subcommand}`.trim(),
    waitsFor: [],
    // The list has no time of day, so the clock starts with the connection.
    statementAtMs: state === "blocked" ? 1_000 * (ageSeconds - idleSeconds) : null,
    transactionAtMs: null,
    isClient: true,
  };
}

export const redisSessions: SessionProtocol<RedisServerConfig> = {
  clockStepMs: 1_000,
  read: (memberConfig, lookUp, id) => {
    const clients = lookUp(createClientListProbe({ memberConfig }));
    const runId = lookUp(createRedisCommandProbe(memberConfig, ["INFO", "server"], parseRunId));
    if (clients?.kind !== "value") return clients;
    if (runId?.kind !== "value") return runId;
    const listed = clients.value.filter((one) => isOfClient(one) && (id !== undefined || !isListing(one)));
    return { ...clients, value: { sessions: listed.map((one) => toSession(one, runId.value)), notes: [] } };
  },
  buildCommand: (memberConfig, { act, session: { id } }) => ({
    kind: "redis",
    login: getRedisLogin(memberConfig),
    command: act === "cancel" ? ["CLIENT", "UNBLOCK", id, "ERROR"] : ["CLIENT", "KILL", "ID", id],
  }),
  describeLoss: (act) => createMessage(act === "end" ? "sessions/loss.connection" : "sessions/loss.unblocked"),
};
