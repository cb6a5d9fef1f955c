import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { tryParseUrl } from "../../../../remote/probe/parse/url";
import type { HostSshClient } from "../../../../remote/ssh/access";
import type { EngineDiscovery, DiscoveryContext, HostProcess, HostDiscoveryResult } from "../../../api/discovery";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { toHostReachableAddress } from "../../../shared/control/container";
import { resolveProcessPathOnHost } from "../../../shared/control/host-access";
import { mergeDiscoveryResults } from "../../../shared/merge-discovery-results";
import { isLoopback } from "../../../shared/network/loopback";
import { isAccountSwitchRefused } from "../../../shared/control/host-access";
import { serializeServiceControl } from "../../../shared/control/service-control";
import { getInitialTlsSettings, tryPlaintextThenTls } from "../../../shared/network/tls";
import { isPatroni } from "../../server/discovery/patroni-process";
import { failsEveryLogin } from "../../server/discovery/login-failure";
import { parseClusterResponse, parseMemberStatus, type DcsMemberEntry } from "../reading/parsers";
import { readPatroniConfigScript, parsePatroniConfig, type PatroniConfiguration } from "./configuration";
import { buildRestRequest, buildPostgresLogin, type PatroniMemberConfig } from "../settings";
import { getLeaderName } from "../snapshot";
import { patroniPrograms } from "./programs";

export const patroniDiscovery: EngineDiscovery = {
  // The process name is "patroni" if Patroni is started as a script, and Python's name if it is started as a module.
  processNames: ["patroni", "python*", "postgres", "postmaster"],
  programs: patroniPrograms,
  detect: async (access, context) => {
    const processes = await context.processes();
    const discovered = await Promise.all(
      processes.filter(isPatroni).map((process) => inspectPatroniProcess(access, context, process, processes)),
    );
    return mergeDiscoveryResults(discovered);
  },
};

async function inspectPatroniProcess(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  processes: readonly HostProcess[],
): Promise<HostDiscoveryResult> {
  const file = process.argv.slice(1).findLast((arg) => /\.ya?ml$|^\//.test(arg) && !/patroni(\.py)?$/.test(arg)) ?? "";
  const { configuration, fileAccount, problems } = await readConfiguration(
    access,
    context,
    process,
    resolveProcessPathOnHost(process, file),
  );
  const server = findManagedServer(process, processes, configuration);
  const configured = {
    ...buildMemberSettings(access, context, process, configuration, server),
    fileAccount,
    configFile: file.startsWith("/") ? file : "",
  };
  const toMemberConfig = (settings: PatroniMemberConfig["settings"]): PatroniMemberConfig => ({
    member: "",
    node: access.node,
    settings,
  });
  try {
    // If the configuration file is unreadable, it is unknown whether the API uses TLS, so try with and without.
    const { settings, status } = await tryPlaintextThenTls(context, async (tls) => {
      const tried = { ...configured, tls: configured.tls || tls };
      return {
        settings: tried,
        status: parseMemberStatus(await context.call(buildRestRequest(toMemberConfig(tried), "GET", "/patroni"))),
      };
    });
    const memberConfig = toMemberConfig(settings);
    const view = parseClusterResponse(await context.call(buildRestRequest(memberConfig, "GET", "/cluster")));
    const { members } = view;
    const own = members.find((listed) => isLocalMember(listed, settings, context.address));
    // Warn if Patroni's member list lacks this member or a leader. A member drops out of the list if it cannot reach
    // the DCS in time, for example under load.
    if (own === undefined || getLeaderName(view) === null)
      problems.push(createMessage("patroni/list-incomplete", { node: access.node }));
    const { scope } = status;
    const found = {
      ...settings,
      scope,
      name: own?.name ?? settings.name,
      postgresHost: own?.host ?? settings.postgresHost,
      postgresPort: own?.port ?? settings.postgresPort,
    };
    const login = await detectLoginMethod(context, access, found);
    return {
      members: [
        {
          clusterKeys: buildClusterKeys(found, access.node, context.address, members),
          clusterName: scope,
          member: { node: access.node, settings: login.settings },
        },
      ],
      peers: members.filter((one) => one !== own).map((one) => ({ names: listHostNames(one) })),
      problems,
      notes: login.failures,
    };
  } catch (error) {
    problems.push(context.describeReason(error));
    // The REST API did not respond; it may be hung or require a client certificate. Identify the member's cluster from
    // the scope in its configuration instead.
    const { scope } = configured;
    if (scope === "") return { members: [], peers: [], problems };
    const clusterKeys = buildClusterKeys(configured, access.node, context.address, []);
    const member = { node: access.node, settings: configured };
    const dcsLocation = getDcsLocation(configuration, scope);
    return { members: [{ clusterKeys, clusterName: scope, configured: dcsLocation, member }], peers: [], problems };
  }
}

/**
 * Reads the configuration of a Patroni process. Uses Patroni's OS account if sudo allows it, because the file holds
 * passwords and other accounts usually cannot read it.
 */
async function readConfiguration(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  file: string,
): Promise<{
  readonly configuration: PatroniConfiguration;
  readonly fileAccount: string;
  readonly problems: Message[];
}> {
  const argv = ["/bin/sh", "-c", readPatroniConfigScript, "sh", String(process.pid), file] as const;
  const limits = { deadlineMs: 15_000, maxBytes: 1 << 18 };
  const runAs = process.container == null ? process.account || "postgres" : "root";
  const state = access.state();
  const needsSudo = state.state === "ready" && !state.isRoot && state.account !== runAs;
  const unreadableProblem = createMessage("patroni/configuration-closed", { node: access.node });
  try {
    const output = await (needsSudo
      ? access.read(quoteShellArgs(argv), { ...limits, runAs })
      : access.run({ argv }, limits));
    const configuration = parsePatroniConfig(output.stdout);
    return {
      configuration,
      fileAccount: needsSudo ? runAs : "",
      problems: configuration.isReadable ? [] : [unreadableProblem],
    };
  } catch (error) {
    const reason = context.describeReason(error);
    if (!isAccountSwitchRefused(reason)) throw error;
    const configuration = parsePatroniConfig((await access.run({ argv }, limits)).stdout);
    return { configuration, fileAccount: "", problems: configuration.isReadable ? [] : [unreadableProblem, reason] };
  }
}

/**
 * Builds the keys by which discovery groups members into clusters: members that share a key belong together. There is
 * one key for each PostgreSQL address of this member or of a member that it lists, combined with Patroni's scope. Names
 * would not work, because separate clusters often reuse them. Nor would the system identifier, which a standby cluster
 * shares with its source.
 */
function buildClusterKeys(
  { scope, postgresHost, postgresPort }: PatroniMemberConfig["settings"],
  node: string,
  address: string,
  listed: readonly DcsMemberEntry[],
): readonly string[] {
  const own = [postgresHost, address, node].map((host) => ({ host, port: postgresPort }));
  const keys = [...own, ...listed].flatMap(({ host, port }) => {
    if (host === null || port === null) return [];
    return isLoopback(host) ? `${scope} ${node} ${host}:${port}` : `${scope} ${host}:${port}`;
  });
  return [...new Set(keys)];
}

/**
 * Returns where the cluster stores its state in the DCS: the scope and namespace, and one entry for each DCS endpoint.
 * Loopback endpoints are left out, because they look the same on every host and do not identify a DCS.
 */
function getDcsLocation(
  { namespace, store }: PatroniConfiguration,
  scope: string,
): { readonly name: string; readonly peerAddresses: readonly string[] } {
  const name = `${scope} ${namespace ?? ""}`;
  const hosts = (store?.hosts ?? []).filter((text) => !isLoopback(parseHostPort(text, 0).host));
  return { name, peerAddresses: hosts.map((host) => `${name} ${store?.kind ?? ""} ${host}`) };
}

/** Finds the postmaster that this Patroni process manages, by its data directory if that is known. */
function findManagedServer(
  patroni: HostProcess,
  processes: readonly HostProcess[],
  { dataDirectory }: PatroniConfiguration,
): { readonly dataDirectory: string; readonly port: number; readonly scope: string } {
  const readOption = (process: HostProcess, name: string): string =>
    process.argv.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3) ?? "";
  const getDataDirectory = ({ argv }: HostProcess): string => argv[argv.indexOf("-D") + 1] ?? "";
  const found = processes.find(
    (process) =>
      process.argv.includes("-D") &&
      readOption(process, "config-file") !== "" &&
      (dataDirectory === null ? process.account === patroni.account : getDataDirectory(process) === dataDirectory),
  );
  return {
    dataDirectory: dataDirectory ?? (found === undefined ? "" : getDataDirectory(found)),
    port: Number((found === undefined ? "" : readOption(found, "port")) || "0"),
    // Patroni sets PostgreSQL's `cluster_name` to its scope (the Patroni cluster name) by default, so the scope can be
    // read from that option.
    scope: found === undefined ? "" : readOption(found, "cluster_name"),
  };
}

function buildMemberSettings(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  configuration: PatroniConfiguration,
  server: ReturnType<typeof findManagedServer>,
): PatroniMemberConfig["settings"] {
  const { logDirectory } = configuration;
  const listen = parseHostPort(configuration.listen ?? "0.0.0.0:8008", 8008);
  const postgres = parseHostPort(
    configuration.postgresAddress ?? context.address,
    server.port === 0 ? 5432 : server.port,
  );
  const store = chooseDcsEndpoint(
    configuration,
    parseHostPort(configuration.connectAddress ?? context.address, 8008).host,
  );
  return {
    ...toHostReachableAddress(process.service, toConnectHost(listen.host), listen.port),
    ...getInitialTlsSettings(context),
    ...(context.given.certFile === "" &&
      configuration.certFile !== null &&
      configuration.keyFile !== null && {
        certFile: `host:${configuration.certFile}`,
        keyFile: `host:${configuration.keyFile}`,
      }),
    tls: configuration.isTls,
    changesNeedLogin: configuration.changesNeedLogin,
    restUser: configuration.restUser ?? "",
    scope: configuration.scope ?? server.scope,
    name: configuration.name ?? access.node,
    postgresHost: postgres.host,
    postgresPort: postgres.port,
    socketDirectory: (configuration.socketDirectory ?? "/run/postgresql").split(",")[0] ?? "",
    dataDirectory: server.dataDirectory,
    user: context.given.user || "postgres",
    database: "postgres",
    postgresTls: false,
    peerAccount: "",
    fileAccount: "",
    account: process.account === "" ? "postgres" : process.account,
    control: serializeServiceControl(process.service),
    processName: process.name,
    configFile: "",
    logFile: process.outputFile || (logDirectory?.startsWith("/") ? `${logDirectory}/patroni.log` : ""),
    storeKind: configuration.store?.kind ?? "",
    storeHost: store?.host ?? "",
    storePort: store?.port ?? 0,
  };
}

/**
 * Chooses the DCS endpoint on this host if there is one, and otherwise the first. Returns null if the DCS requires TLS
 * or is neither etcd nor Consul.
 */
function chooseDcsEndpoint(
  { store }: PatroniConfiguration,
  ownAddress: string,
): { readonly host: string; readonly port: number } | null {
  if (store === null || store.isTls || !["etcd", "etcd3", "consul"].includes(store.kind)) return null;
  const hosts = store.hosts.map((text) => parseHostPort(text, store.kind === "consul" ? 8500 : 2379));
  return hosts.find(({ host }) => host === ownAddress || isLoopback(host)) ?? hosts[0] ?? null;
}

/**
 * Chooses how to connect to PostgreSQL: through the Unix socket if peer authentication works, and otherwise through
 * TCP, with TLS if the server requires it. A failed login is not fatal, because SQL is only one of several data sources
 * and every poll tries again.
 */
async function detectLoginMethod(
  context: DiscoveryContext,
  access: HostSshClient,
  settings: PatroniMemberConfig["settings"],
): Promise<{ readonly settings: PatroniMemberConfig["settings"]; readonly failures: readonly Message[] }> {
  const testLogin = async (tried: PatroniMemberConfig["settings"]): Promise<PatroniMemberConfig["settings"]> => {
    const login = buildPostgresLogin({ member: "", node: access.node, settings: tried });
    await context.call({ kind: "postgres", login, statement: "SELECT 1" });
    return tried;
  };
  const overTcp = { ...settings, socketDirectory: "" };
  const state = access.state();
  const isOwnAccount = state.state === "ready" && state.account === settings.account;
  const overSocket = context.given.user === "" && settings.socketDirectory !== "" ? [settings] : [];
  const asPeer = isOwnAccount ? [] : overSocket.map((direct) => ({ ...direct, peerAccount: settings.account }));
  const socketWays = [...overSocket, ...asPeer];
  for (const tried of socketWays)
    try {
      return { settings: await testLogin(tried), failures: [] };
    } catch (error) {
      if (tried === socketWays.at(-1) && failsEveryLogin(error))
        return { settings: tried, failures: [context.describeReason(error)] };
    }
  return tryPlaintextThenTls(context, (postgresTls) => testLogin({ ...overTcp, postgresTls })).then(
    (working) => ({ settings: working, failures: [] }),
    (error: unknown) => ({ settings: overTcp, failures: [context.describeReason(error)] }),
  );
}

function isLocalMember(listed: DcsMemberEntry, settings: PatroniMemberConfig["settings"], address: string): boolean {
  if (listed.name === settings.name) return true;
  return [settings.postgresHost, address].includes(listed.host ?? "") && listed.port === settings.postgresPort;
}

/**
 * Lists the names that may identify another member's host, starting with the member name and ending with its address.
 */
function listHostNames({ name, host, apiUrl }: DcsMemberEntry): readonly string[] {
  const api = apiUrl === null ? "" : (tryParseUrl(apiUrl)?.hostname.replace(/^\[|\]$/g, "") ?? "");
  return [...new Set([name, host ?? "", api])].filter((one) => one !== "" && !isLoopback(one));
}

/** Parses an address such as `10.0.0.41:8008`, `[::1]:8008` or `db-1`. */
function parseHostPort(text: string, defaultPort: number): { readonly host: string; readonly port: number } {
  const [, host = text, port] = /^(\[[^\]]+\]|[^:]+):(\d+)$/.exec(text) ?? [];
  return { host: host.replace(/^\[|\]$/g, ""), port: port === undefined ? defaultPort : Number(port) };
}

/** Converts a wildcard listen address to the host's loopback address. */
function toConnectHost(host: string): string {
  if (["0.0.0.0", "*", "", "localhost"].includes(host)) return "127.0.0.1";
  return host === "::" ? "::1" : host;
}
