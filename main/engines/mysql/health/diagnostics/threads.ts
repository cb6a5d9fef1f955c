// Says why a replication thread has stopped, from the error that the replica reports for it.
import { createMessage, type MessageCode } from "../../../../../contract/i18n/message";
import type { Cause } from "../../../../../contract/model/diagnosis";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause, hasCause } from "../../../shared/investigate/causes";
import type { Link } from "../../../shared/investigate/check-link";
import { checkTlsLink } from "../../../shared/investigate/check-tls";
import { listLinksOfServer, type ReplicationLink } from "../../model/lag";
import { isLinkTestHarmful } from "../../model/refused-logins";
import { isCoordinatorError, removeStatement, type ReplicationError } from "../../reading/channels";
import { createSqlProbe } from "../../reading/sql-probe";
import { buildChangeSourceStatement, buildReplicaStatement, isMysqlFrom, type SourceOptions } from "../../recovery/sql";
import { findServer, formatSourceName, type MysqlServer, type MysqlSnapshot } from "../../snapshot";

interface ErrorSign {
  /** Matches the error's text. Its named groups become parameters. */
  readonly pattern: RegExp;
  readonly code: MessageCode;
  /** The recoveries that cure it. */
  readonly cures?: readonly string[];
  readonly listCommands?: (link: ReplicationLink) => Cause["commands"];
}

const rebuild = ["mysql/rebuild-from-primary"];
const start = ["mysql/start-replication"];

function changeSource(options: SourceOptions): NonNullable<ErrorSign["listCommands"]> {
  return ({ replica: { node, memberState }, channel: { name } }) => {
    const { state } = memberState;
    // With both threads stopped, a change of source would discard the relay log.
    const statements = [
      buildReplicaStatement(state, "STOP", name, state.flavor === "mysql" ? "IO_THREAD" : ""),
      buildChangeSourceStatement(state, name, options),
      buildReplicaStatement(state, "START", name),
    ];
    return [{ node, place: "client" as const, text: `${statements.join("; ")};` }];
  };
}

function onSource(build: (link: ReplicationLink) => string): NonNullable<ErrorSign["listCommands"]> {
  return (link) =>
    link.source === null ? [] : [{ node: link.source.node, place: "client" as const, text: build(link) }];
}

/** Each variant discards the relay log, so none is given unless the source can send the same transactions again. */
function fetchRelayLogAgain({ replica: { node, memberState }, channel, source }: ReplicationLink): Cause["commands"] {
  const { state } = memberState;
  const { name, positioning, appliedPosition } = channel;
  const files = source?.binaryLogFiles.kind === "value" ? source.binaryLogFiles.value : [];
  if (channel.receiver !== "running" || !files.some(({ file }) => file === appliedPosition.file)) return [];
  const position = { LOG_FILE: appliedPosition.file, LOG_POS: appliedPosition.offsetBytes };
  const statements = [
    buildReplicaStatement(state, "STOP", name),
    // With MariaDB's GTIDs, stopping both threads is enough.
    ...(positioning === "auto" ? [buildReplicaStatement(state, "RESET", name)] : []),
    ...(positioning === "file" ? [buildChangeSourceStatement(state, name, position)] : []),
    buildReplicaStatement(state, "START", name),
  ];
  return [{ node, place: "client" as const, text: `${statements.join("; ")};` }];
}

/** Only the error says which of the accounts with this name the source has matched. */
function grantReplication({ source, channel }: ReplicationLink): Cause["commands"] {
  const account = /for user ('[\w.-]{1,128}'@'[\w.:%/-]{1,255}')/.exec(channel.receiverError?.text ?? "")?.[1];
  if (source === null || account === undefined) return [];
  return [{ node: source.node, place: "client" as const, text: `GRANT REPLICATION SLAVE ON *.* TO ${account};` }];
}

const receiverSigns: readonly ErrorSign[] = [
  {
    code: "mysql/cause.no-privilege",
    pattern: /REPLICATION (?:SLAVE|REPLICA) privilege|COM_REGISTER_\w+ failed: Access denied/,
    listCommands: grantReplication,
  },
  {
    code: "mysql/cause.login-refused",
    pattern: /Access denied for user (?<account>'[^']{0,128}'@'[^']{0,255}')/,
    listCommands: changeSource({ PASSWORD: "…" }),
  },
  { code: "mysql/cause.host-unknown", pattern: /Host '(?<address>[^']{1,255})' is not allowed to connect/ },
  {
    code: "mysql/cause.host-blocked",
    pattern: /Host '(?<address>[^']{1,255})' is blocked because/,
    listCommands: onSource(({ source }) => getHostFlushStatement(source)),
  },
  {
    code: "mysql/cause.needs-public-key",
    pattern: /Authentication requires secure connection/,
    listCommands: changeSource({ GET_PUBLIC_KEY: 1 }),
  },
  {
    code: "mysql/cause.needs-tls",
    pattern: /insecure transport are prohibited/,
    listCommands: changeSource({ SSL: 1 }),
  },
  { code: "mysql/cause.tls", pattern: /SSL connection error|TLS\/SSL error/ },
  { code: "mysql/cause.source-full", pattern: /Too many connections/ },
  { code: "mysql/cause.same-id", pattern: /have equal \w+ server|with the same server_(?:uuid|id)/ },
  {
    code: "mysql/cause.source-behind",
    pattern: /has more GTIDs than the|which is not in the master's binlog|impossible position|position > file size/,
  },
  {
    code: "mysql/cause.logs-purged",
    pattern: /purged|Could not find first log file|required binlog files/i,
    cures: rebuild,
  },
];

const applierSigns: readonly ErrorSign[] = [
  {
    code: "mysql/cause.canary-missing",
    pattern:
      /'evenkeel_canary\.tokens' doesn't exist|Unknown database 'evenkeel_canary'|evenkeel_canary\.tokens; Can't find record/,
    cures: start,
  },
  {
    code: "mysql/cause.duplicate-key",
    pattern: /on table (?<table>[^;]{1,200}); Duplicate entry .*? for key '(?<key>[^']{1,200})'/s,
    cures: rebuild,
  },
  {
    code: "mysql/cause.duplicate-key-in-statement",
    pattern: /Duplicate entry .*? for key '(?<key>[^']{1,200})'/s,
    cures: rebuild,
  },
  { code: "mysql/cause.row-missing", pattern: /on table (?<table>[^;]{1,200}); Can't find record/, cures: rebuild },
  {
    code: "mysql/cause.object-missing",
    pattern: /(?:Table (?='[^']{1,200}' doesn't exist)|Unknown (?:table|database) )'(?<name>[^']{1,200})'/,
    cures: rebuild,
  },
  {
    code: "mysql/cause.object-exists",
    pattern: /already exists|database exists|Duplicate (?:column|key) name|Operation CREATE USER failed/,
    cures: rebuild,
  },
  {
    code: "mysql/cause.columns-differ",
    pattern: /of table '(?<table>[^']{1,200})' cannot be converted from type/,
    cures: rebuild,
  },
  { code: "mysql/cause.out-of-order", pattern: /out-of-order sequence number/, cures: rebuild },
  {
    code: "mysql/cause.lock-timeout",
    pattern: /Lock wait timeout exceeded|Deadlock found|retried transaction \d+ time/,
    cures: start,
  },
  {
    code: "mysql/cause.relay-log-damaged",
    pattern: /Relay log read failure|Could not parse relay log event/,
    listCommands: fetchRelayLogAgain,
  },
];

/** Lists the channels that a finding is about. Its subject names the channel only if the server has several. */
export function listSubjectLinks({
  snapshot,
  finding: { subject },
}: Inquiry<MysqlSnapshot>): readonly ReplicationLink[] {
  const server = "member" in subject ? findServer(snapshot, subject.member) : null;
  return (server === null ? [] : listLinksOfServer(snapshot, server)).filter(
    ({ replica, channel }) => subject.kind !== "object" || subject.object === `${replica.member} / ${channel.name}`,
  );
}

export function listTestedLinks(links: readonly ReplicationLink[]): readonly Link[] {
  return links.filter((link) => !isLinkTestHarmful(link)).map(toTestedLink);
}

function toTestedLink({ replica, channel, source }: ReplicationLink): Link {
  const { sourceHost: host, sourcePort: port } = channel;
  return { from: replica.member, host, port, to: source?.member, listenSetting: "bind_address", protocol: "mysql" };
}

export async function checkReceiverError(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const link = listSubjectLinks(inquiry).find(({ channel }) => channel.receiver !== "running");
  if (link === undefined) return {};
  const { receiver, receiverError, isRelayLogUnopened } = link.channel;
  if (isRelayLogUnopened) return blameRelayLog(link);
  if (receiverError === null) return receiver === "stopped" ? blameRequest(link) : {};
  // The finding shows this error already, so it is not quoted again.
  const cause = explainError(inquiry.snapshot, link, receiverError, receiverSigns);
  if (cause === null) return {};
  if (cause.message.code !== "mysql/cause.tls") return { causes: [cause] };
  const tried = await checkTlsLink(inquiry, { ...toTestedLink(link), kind: "mysql" });
  return hasCause(tried) ? tried : { causes: [cause] };
}

export async function checkApplierError(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const link = listSubjectLinks(inquiry).find(({ channel }) => channel.applier === "stopped");
  if (link === undefined) return {};
  const { replica, channel } = link;
  if (channel.isRelayLogUnopened) return blameRelayLog(link);
  if (channel.applierError === null) return blameRequest(link);
  if (!isCoordinatorError(channel.applierError)) {
    const cause = explainError(inquiry.snapshot, link, channel.applierError, applierSigns);
    return cause === null ? {} : { causes: [cause] };
  }

  const statement = `SELECT LAST_ERROR_NUMBER AS code, LAST_ERROR_MESSAGE AS text FROM performance_schema.replication_applier_status_by_worker
 WHERE CHANNEL_NAME = ${quoteMysqlString(channel.name)} AND LAST_ERROR_NUMBER = ${channel.applierError.code} ORDER BY LAST_ERROR_TIMESTAMP LIMIT 1`;
  const workers = await inquiry.read(
    replica.node,
    createSqlProbe(replica.memberConfig.settings, [statement], parseWorkerErrors),
  );
  if (workers.kind !== "value") return { unread: [workers.reason] };
  const [error] = workers.value;
  if (error === undefined) return { unread: [createMessage("mysql/no-worker-error", { member: replica.member })] };
  const text = removeStatement({
    ...error,
    text: error.text.replace(/^Worker \d+ failed executing .*? end_log_pos \d+; /s, ""),
  });
  const quotes = [{ member: replica.member, at: null, text }];
  const cause = explainError(inquiry.snapshot, link, error, applierSigns);
  return cause === null ? { lastErrors: quotes } : { causes: [{ ...cause, quotes }] };
}

/** Parses `[{"code":"1062","text":"Worker 1 failed executing transaction '…' at source log binlog.000002, end_log_pos 911; Could not …"}]`. */
function parseWorkerErrors(text: string): readonly ReplicationError[] {
  return parseSqlRows("the applier's workers", text).map((row) => ({
    code: row.number("code"),
    text: row.text("text"),
  }));
}

function blameRequest({ replica: { member } }: ReplicationLink): CheckResult {
  return { causes: [createCause("mysql/cause.stopped-on-request", { member })] };
}

function blameRelayLog({ replica: { member }, channel }: ReplicationLink): CheckResult {
  const usesGtids = channel.positioning !== "file";
  const recoveries = (usesGtids ? start : rebuild).map((action) => ({ action, target: member }));
  const facts = { member, usesGtids: usesGtids ? "yes" : "no" };
  return { causes: [createCause("mysql/cause.relay-log-unopened", facts, { recoveries })] };
}

function explainError(
  snapshot: MysqlSnapshot,
  link: ReplicationLink,
  error: ReplicationError,
  signs: readonly ErrorSign[],
): Cause | null {
  const { replica, channel } = link;
  // A statement may contain any of the patterns.
  const text = error.text.replace(/ Query: [^]*/, "");
  const sign = signs.find(({ pattern }) => pattern.test(text));
  if (sign === undefined) return null;
  const { member } = replica;
  const source = formatSourceName(snapshot, replica, channel);
  const facts = { member, source, user: channel.user, ...sign.pattern.exec(text)?.groups };
  const recoveries = (sign.cures ?? []).map((action) => ({ action, target: member }));
  return createCause(sign.code, facts, { recoveries, commands: sign.listCommands?.(link) ?? [] });
}

export function getHostFlushStatement(server: MysqlServer | null): string {
  return server?.lastState != null && isMysqlFrom(server.lastState, "8.0")
    ? "TRUNCATE TABLE performance_schema.host_cache;"
    : "FLUSH LOCAL HOSTS;";
}
