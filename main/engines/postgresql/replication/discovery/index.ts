import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import type { HostSshClient } from "../../../../remote/ssh/access";
import type { EngineDiscovery, DiscoveryContext, HostDiscoveryResult, HostProcess } from "../../../api/discovery";
import { findContainer } from "../../../shared/control/container";
import { mergeDiscoveryResults } from "../../../shared/merge-discovery-results";
import { isLoopback } from "../../../shared/network/loopback";
import { serializeServiceControl, type ProcessLaunchContext } from "../../../shared/control/service-control";
import { getInitialTlsSettings, tryPlaintextThenTls } from "../../../shared/network/tls";
import { chooseLoginFailure } from "../../../shared/login-failure";
import { isPatroni } from "../../server/discovery/patroni-process";
import { parseConninfo, buildRedactedConninfoSql } from "../reading/conninfo";
import {
  findServers,
  isPostgresProcessName,
  type DiscoveredPostgresSocket,
  type PostgresHostScanResult,
} from "./find-servers";
import { pgCtlControlMethodName, buildPostgresLogin, type PostgresqlMemberConfig } from "../settings";
import { translateContainerPathToHost } from "../reading/tools";
import { postgresqlPrograms } from "../../server/discovery/programs";
import { failsEveryLogin } from "../../server/discovery/login-failure";

type Settings = PostgresqlMemberConfig["settings"];
type Login = Pick<Settings, "socketDirectory" | "user" | "peerAccount">;

export const postgresqlDiscovery: EngineDiscovery = {
  processNames: ["postgres", "postmaster"],
  programs: postgresqlPrograms,
  detect: async (access, context) => {
    const { node } = access;
    const { servers, closedSockets, refusals } = await findServers(access, context);
    const processes = await context.processes();
    // Skip servers that Patroni manages, because a recovery would conflict with Patroni's own promotions and demotions.
    // The Patroni engine discovers them.
    const own = servers.filter(({ isManagedByPatroni }) => !isManagedByPatroni);
    const withoutPatroni = processes.some(isPatroni)
      ? []
      : servers
          .filter(({ isManagedByPatroni }) => isManagedByPatroni)
          .map(({ dataDirectory }) => createMessage("postgresql/left-to-patroni", { node, dataDirectory }));
    const closed = closedSockets.filter((socket) => !isStartedByPatroni(socket, processes));
    const [readable, unreadable] = await Promise.all([
      Promise.all(own.map((server) => inspectServer(access, context, server, processes))),
      Promise.all(closed.map((socket) => inspectUnreadableServer(access, context, socket, processes))),
    ]);
    const onlyPatroni = closed.length === 0 && closedSockets.length > 0;
    return mergeDiscoveryResults([
      ...readable,
      explainRefusals(access, onlyPatroni ? [] : refusals, unreadable),
      { members: [], peers: [], problems: withoutPatroni },
    ]);
  },
};

/** Adds what sudo refused to the results for the servers whose files could therefore not be read. */
function explainRefusals(
  access: HostSshClient,
  refusals: PostgresHostScanResult["refusals"],
  unreadable: readonly HostDiscoveryResult[],
): HostDiscoveryResult {
  const merged = mergeDiscoveryResults(unreadable);
  const [refusal] = refusals;
  if (refusal === undefined) return merged;
  const { account: runAs, reason } = refusal;
  const rights = describeMissingRights(access, runAs);
  if (unreadable.length > 0 && unreadable.every(({ members }) => members.length > 0))
    return { ...merged, notes: [createMessage("postgresql/monitored-only", rights.facts)] };
  // Another sudoers line would not help if sudo only wants a password or a terminal.
  const cause = /^ssh\/sudo-(?:not-allowed|refused)$/.test(reason.code) ? rights : reason;
  const others = merged.problems.filter(({ code }) => code !== "wire/login-refused");
  return { ...merged, problems: [...others, cause] };
}

function readLoginAccount(access: HostSshClient): string {
  const state = access.state();
  return state.state === "ready" ? state.account : "";
}

function describeMissingRights(access: HostSshClient, runAs: string): Message {
  const account = readLoginAccount(access);
  return createMessage("postgresql/rights-missing", {
    node: access.node,
    account,
    runAs,
    sudoers: `${account} ALL=(${runAs}) NOPASSWD: ALL`,
    grant: `CREATE ROLE "${account}" LOGIN; GRANT pg_monitor TO "${account}";`,
  });
}

function isStartedByPatroni({ port }: DiscoveredPostgresSocket, processes: readonly HostProcess[]): boolean {
  return processes.some(
    ({ argv }) => argv.includes(`--port=${port}`) && argv.some((arg) => arg.startsWith("--cluster_name=")),
  );
}

function buildSettings(
  context: DiscoveryContext,
  server: Omit<PostgresHostScanResult["servers"][number], "pid" | "isManagedByPatroni">,
  process: HostProcess | undefined,
): Settings {
  const { dataDirectory, binDirectory, account, logFile, fileAccount } = server;
  const service = process?.service;
  const container = findContainer(service ?? null);
  // If the server runs in a container, find the host port that it is published on, because other servers connect to
  // that port.
  const published = container?.ports.find(({ port }) => port === server.port);
  const listenAddress = published?.host ?? server.listenAddress;
  const isWildcardAddress = ["*", "", "0.0.0.0", "::"].includes(listenAddress);
  const bridgeAddress = published === undefined && container?.address ? container.address : null;
  const host = bridgeAddress ?? (isWildcardAddress ? context.address : listenAddress);
  return {
    host,
    otherAddresses: isWildcardAddress ? context.addresses.filter((one) => one !== host).join(",") : "",
    port: published?.hostPort ?? server.port,
    socketDirectory: "",
    socketPort: published === undefined || published.hostPort === server.port ? 0 : server.port,
    dataDirectory,
    configFile: "",
    binDirectory,
    account: container === null ? account : "root",
    control:
      service === undefined || service.kind === "plain" ? pgCtlControlMethodName : serializeServiceControl(service),
    environment: service?.kind === "plain" ? formatEnvironment(process?.environment ?? {}) : "",
    archiveVariables: service?.kind === "plain" ? listArchiveVariables(service).join(", ") : "",
    logFile,
    user: "postgres",
    database: "postgres",
    peerAccount: "",
    fileAccount,
    ...getInitialTlsSettings(context),
  };
}

/**
 * Formats the environment variables that the server needs to find its libraries and archive tools and to start in the
 * right locale.
 */
function formatEnvironment(environment: Readonly<Record<string, string>>): string {
  return Object.entries(environment)
    .map(([name, value]) => `${name}=${value}`)
    .filter((pair) => /^(PATH|LD_LIBRARY_PATH|LANG|LC_ALL|TZ|PGPASSFILE)=\S+$/.test(pair))
    .join(" ");
}

function listArchiveVariables({
  withheld = [],
  required = [],
  environment = {},
}: ProcessLaunchContext): readonly string[] {
  const names = [...withheld, ...required, ...Object.keys(environment)];
  return names.filter((name) => /^(WAL[GE]|PGBACKREST|BARMAN|AWS|AZURE|GOOGLE|GCS|OS)_/.test(name));
}

function inspectServer(
  access: HostSshClient,
  context: DiscoveryContext,
  server: PostgresHostScanResult["servers"][number],
  processes: readonly HostProcess[],
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const process = processes.find(({ pid }) => pid === server.pid);
  const settings = buildSettings(context, server, process);
  const { dataDirectory, socketDirectory } = server;
  if (translateContainerPathToHost({ member: "", node, settings }, dataDirectory) === null) {
    const problems = [createMessage("postgresql/data-not-on-volume", { node, dataDirectory })];
    return Promise.resolve({ members: [], peers: [], problems });
  }
  const overTcp = { socketDirectory: "", user: context.given.user || "postgres", peerAccount: "" };
  if (context.given.user !== "" || socketDirectory === "") return identifyServer(access, context, settings, [overTcp]);
  const isInContainer = process?.container != null;
  const peerAccount = isInContainer || server.account !== readLoginAccount(access) ? settings.account : "";
  // Guess the superuser's name. It is POSTGRES_USER in the official Docker images, and otherwise the OS account that
  // ran initdb.
  const superuser = isInContainer ? (process.environment?.["POSTGRES_USER"] ?? "postgres") : server.account;
  const users = [...new Set([superuser, "postgres"])];
  // Try the Unix socket as the SSH account first, because that login does not need sudo.
  const direct = isInContainer || peerAccount === "" ? [] : [{ socketDirectory, user: "postgres", peerAccount: "" }];
  return identifyServer(access, context, settings, [
    ...direct,
    ...users.map((user) => ({ socketDirectory, user, peerAccount })),
    overTcp,
  ]);
}

/**
 * Inspects a server whose files are unreadable. It can be monitored if the SSH account has a database role, but it
 * cannot be recovered.
 */
function inspectUnreadableServer(
  access: HostSshClient,
  context: DiscoveryContext,
  { owner, directory, port }: DiscoveredPostgresSocket,
  processes: readonly HostProcess[],
): Promise<HostDiscoveryResult> {
  const unknown = { dataDirectory: "", binDirectory: "", logFile: "", fileAccount: "", listenAddress: "*" };
  const settings = buildSettings(context, { ...unknown, account: owner, port, socketDirectory: directory }, undefined);
  const logins =
    context.given.user === ""
      ? [readLoginAccount(access), "postgres"].map((user) => ({ socketDirectory: directory, user, peerAccount: "" }))
      : [{ socketDirectory: "", user: context.given.user, peerAccount: "" }];
  return identifyServer(access, context, settings, logins, (dataDirectory) => {
    const process = processes.find(
      ({ name, argv }) => isPostgresProcessName(name) && argv.some((arg) => arg.replace(/\/$/, "") === dataDirectory),
    );
    const binDirectory = process?.argv[0]?.replace(/\/?[^/]*$/, "") ?? "";
    return {
      dataDirectory,
      binDirectory,
      control: buildSettings(context, { ...settings, listenAddress: "*" }, process).control,
    };
  });
}

/**
 * SQL that returns a server's system identifier, upstream server, listen addresses and file locations. It also works
 * before PostgreSQL 11, which has no `sender_host`, and before 12, which has no `primary_conninfo` in pg_settings.
 */
const identitySql = `SELECT (SELECT system_identifier FROM pg_control_system()) AS system_identifier,
 (SELECT ${buildRedactedConninfoSql("c")} FROM coalesce((SELECT setting FROM pg_settings WHERE name = 'primary_conninfo'),
  (SELECT conninfo FROM pg_stat_wal_receiver)) c WHERE pg_is_in_recovery()) AS upstream,
 (SELECT to_jsonb(r) ->> 'sender_host' FROM pg_stat_wal_receiver r) AS sender_host,
 current_setting('listen_addresses') AS listen_addresses,
 (SELECT setting FROM pg_settings WHERE name = 'config_file') AS config_file,
 (SELECT setting FROM pg_settings WHERE name = 'data_directory') AS data_directory`;

/**
 * SQL that lists the connected physical standbys. Logical subscribers are not cluster members. Neither are backups and WAL
 * archivers, which report no replay position. A login without pg_monitor sees neither that position nor the state.
 */
const peersSql = `SELECT r.application_name, host(r.client_addr) AS client_address
FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) WHERE a.datid IS NULL AND (r.replay_lsn IS NOT NULL OR r.state IS NULL)`;

/**
 * Connects to the server with each login in turn until one works, and returns the discovered member and its peers. The
 * optional `complete` callback derives more settings from the data directory that the server reports.
 */
async function identifyServer(
  access: HostSshClient,
  context: DiscoveryContext,
  found: Settings,
  logins: readonly Login[],
  complete?: (dataDirectory: string) => Partial<Settings>,
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const query = async (settings: Settings, statement: string): Promise<readonly SqlRow[]> => {
    const login = buildPostgresLogin({ member: "", node, settings });
    return parseSqlRows("the server's identity", await context.call({ kind: "postgres", login, statement }));
  };
  const failures: Message[] = [];
  for (const login of logins)
    try {
      const { settings, identity } = await tryPlaintextThenTls(context, async (tls) => {
        const tried = { ...found, ...login, tls };
        return { settings: tried, identity: (await query(tried, identitySql))[0] };
      });
      const clusterKey = identity?.textOrNull("system_identifier");
      if (identity === undefined || clusterKey == null) continue;
      const dataDirectory = identity.textOrNull("data_directory");
      const grant = createMessage("postgresql/grant-missing", {
        node,
        user: login.user,
        grant: `GRANT pg_monitor TO "${login.user}";`,
      });
      if (dataDirectory === null && complete !== undefined) return { members: [], peers: [], problems: [grant] };
      const configFile = identity.textOrNull("config_file") ?? "";
      const host = chooseHost(settings.host, identity.text("listen_addresses"), context);
      const member = { node, settings: { ...settings, ...complete?.(dataDirectory ?? ""), configFile, host } };
      return {
        members: [{ clusterKeys: [clusterKey], clusterName: "postgresql", member }],
        peers: listPeers(identity, await query(settings, peersSql)),
        problems: dataDirectory === null ? [grant] : [],
      };
    } catch (error) {
      failures.push(context.describeReason(error));
      if (failsEveryLogin(error)) break;
    }
  const cause = chooseLoginFailure(failures);
  return { members: [], peers: [], problems: cause === undefined ? [] : [cause] };
}

/**
 * Chooses an address that standbys can reach. postmaster.pid contains only the first listen address, which is often
 * `localhost`.
 */
function chooseHost(first: string, listenAddresses: string, { address }: DiscoveryContext): string {
  if (!isLoopback(first)) return first;
  const listed = listenAddresses.split(",").map((one) => one.trim());
  if (listed.some((one) => ["*", "0.0.0.0", address].includes(one)) && !isLoopback(address)) return address;
  return listed.find((one) => !["", "*", "0.0.0.0", "::"].includes(one) && !isLoopback(one)) ?? first;
}

function listPeers(identity: SqlRow, replicas: readonly SqlRow[]): HostDiscoveryResult["peers"] {
  const configured = parseConninfo(identity.textOrNull("upstream")).get("host")?.split(",") ?? [];
  const senderHost = identity.textOrNull("sender_host");
  const upstreams = configured.length > 1 ? configured.map((host) => [host]) : [[senderHost, ...configured]];
  const standbys = replicas.flatMap((row) => {
    const [name, address] = [row.textOrNull("application_name"), row.textOrNull("client_address")];
    // Detect a default `application_name`, such as `walreceiver` or Debian's `15/main`. Only a custom name could be the
    // standby's hostname.
    const isDefault = name === null || /^walreceiver$|^pg_|\//.test(name);
    // A loopback connection does not identify another host.
    return [[isDefault ? null : name, address === null || isLoopback(address) ? null : address]];
  });
  return [...upstreams, ...standbys]
    .map((names) => ({
      names: names.filter((name) => name !== null).filter((name) => name !== "" && !name.startsWith("/")),
    }))
    .filter(({ names }) => names.length > 0);
}
