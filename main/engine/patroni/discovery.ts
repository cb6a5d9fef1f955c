import { sentence, type Sentence } from "../../../contract/i18n/message";
import { urlOf } from "../../probe/parse/url";
import type { NodeAccess } from "../../ssh/access";
import type { Discovery, DiscoveryAsk, HostProcess, Discovered } from "../engine";
import { quote } from "../../ssh/quote";
import { dialAddress } from "../shared/control/container";
import { processPath } from "../shared/control/host-access";
import { foundTogether } from "../shared/found-together";
import { isLoopback } from "../shared/loopback";
import { isAccountRefused } from "../shared/postgresql-server/socket";
import { controlText } from "../shared/service-control";
import { givenTls, inClearOrTls } from "../shared/tls";
import { parseCluster, parseStatus, type ListedMember } from "./answers";
import { configurationScript, parseConfiguration, type Configuration } from "./configuration";
import { rest, serverLoginOf, type PatroniSite } from "./settings";
import { leaderIn } from "./snapshot";

export const patroniDiscovery: Discovery = {
  // Run from a script Patroni has its own name, run as a module Python's.
  processNames: ["patroni", "python*", "postgres", "postmaster"],
  look: async (access, ask) => {
    const processes = await ask.processes();
    const sighted = await Promise.all(
      processes.filter(isPatroni).map((process) => lookAt(access, ask, process, processes)),
    );
    return foundTogether(sighted);
  },
};

/**
 * `python3 /usr/bin/patroni /etc/patroni/config.yml` or `python3 -m patroni …`; not patronictl, not patroni_aws, and not a PostgreSQL whose
 * data directory has the name.
 */
function isPatroni({ name, argv }: HostProcess): boolean {
  const [, first = "", second = ""] = argv;
  return (
    name === "patroni" ||
    (name.startsWith("python") && (/\/patroni(\.py)?$/.test(first) || (first === "-m" && second === "patroni")))
  );
}

async function lookAt(
  access: NodeAccess,
  ask: DiscoveryAsk,
  process: HostProcess,
  processes: readonly HostProcess[],
): Promise<Discovered> {
  const file =
    process.argv.slice(1).findLast((word) => /\.ya?ml$|^\//.test(word) && !/patroni(\.py)?$/.test(word)) ?? "";
  const { configuration, fileAccount, problems } = await readConfiguration(
    access,
    ask,
    process,
    processPath(process, file),
  );
  const server = serverOf(process, processes, configuration);
  const configured = { ...settingsOf(access, ask, process, configuration, server), fileAccount };
  const siteOf = (settings: PatroniSite["settings"]): PatroniSite => ({ member: "", node: access.node, settings });
  try {
    // A configuration that may not be read does not tell whether it takes TLS.
    const { settings, status } = await inClearOrTls(ask, async (tls) => {
      const tried = { ...configured, tls: configured.tls || tls };
      return { settings: tried, status: parseStatus(await ask.call(rest(siteOf(tried), "GET", "/patroni"))) };
    });
    const site = siteOf(settings);
    const view = parseCluster(await ask.call(rest(site, "GET", "/cluster")));
    const { members } = view;
    const own = members.find((listed) => isOwn(listed, settings, ask.address));
    // Who cannot reach the store in time drops out of the list, as under load.
    if (own === undefined || leaderIn(view) === null)
      problems.push(sentence("patroni/list-incomplete", { node: access.node }));
    const { scope } = status;
    const found = {
      ...settings,
      scope,
      name: own?.name ?? settings.name,
      postgresHost: own?.host ?? settings.postgresHost,
      postgresPort: own?.port ?? settings.postgresPort,
    };
    return {
      members: [
        {
          clusterKeys: keysOf(found, access.node, ask.address, members),
          clusterName: scope,
          member: { node: access.node, settings: await withLogin(ask, access, found) },
        },
      ],
      peers: members.filter((one) => one !== own).map((one) => ({ names: namesOf(one) })),
      problems,
    };
  } catch (error) {
    problems.push(ask.reasonOf(error));
    // Its configuration tells whom it belongs with, though it does not answer: it may hang, or want a certificate.
    const { scope } = configured;
    if (scope === "") return { members: [], peers: [], problems };
    const clusterKeys = keysOf(configured, access.node, ask.address, []);
    const member = { node: access.node, settings: configured };
    const place = configuredIn(configuration, scope);
    return { members: [{ clusterKeys, clusterName: scope, configured: place, member }], peers: [], problems };
  }
}

/** Reads as Patroni's account where sudo allows it, because the file holds passwords and is seldom readable for others. */
async function readConfiguration(
  access: NodeAccess,
  ask: DiscoveryAsk,
  process: HostProcess,
  file: string,
): Promise<{ readonly configuration: Configuration; readonly fileAccount: string; readonly problems: Sentence[] }> {
  const argv = ["/bin/sh", "-c", configurationScript, "sh", String(process.pid), file] as const;
  const limits = { deadlineMs: 15_000, maxBytes: 1 << 18 };
  const runAs = process.container == null ? process.account || "postgres" : "root";
  const state = access.state();
  const needsSudo = state.state === "ready" && !state.isRoot && state.account !== runAs;
  const closed = sentence("patroni/configuration-closed", { node: access.node });
  try {
    const output = await (needsSudo ? access.read(quote(argv), { ...limits, runAs }) : access.run({ argv }, limits));
    const configuration = parseConfiguration(output.stdout);
    return { configuration, fileAccount: needsSudo ? runAs : "", problems: configuration.isReadable ? [] : [closed] };
  } catch (error) {
    const reason = ask.reasonOf(error);
    if (!isAccountRefused(reason)) throw error;
    const configuration = parseConfiguration((await access.run({ argv }, limits)).stdout);
    return { configuration, fileAccount: "", problems: configuration.isReadable ? [] : [closed, reason] };
  }
}

/**
 * Many clusters have the same scope, in stores or namespaces of their own, and members that are named alike. What a store holds under the
 * one scope is the list of its members, so those belong together that list each other's servers, also by a list that is old. The system
 * identifier is no such proof: a standby cluster has that of the one it follows. One that does not answer is listed by the others, be it
 * by the address it is configured with, or by what it is reached at from here where its configuration may not be read.
 */
function keysOf(
  { scope, postgresHost, postgresPort }: PatroniSite["settings"],
  node: string,
  address: string,
  listed: readonly ListedMember[],
): readonly string[] {
  const own = [postgresHost, address, node].map((host) => ({ host, port: postgresPort }));
  const keys = [...own, ...listed].flatMap(({ host, port }) => {
    if (host === null || port === null) return [];
    return isLoopback(host) ? `${scope} ${node} ${host}:${port}` : `${scope} ${host}:${port}`;
  });
  return [...new Set(keys)];
}

/**
 * Members of one cluster have one place in one store, though each may be given other addresses of it. One at loopback is every host's own,
 * and tells no two stores apart.
 */
function configuredIn(
  { namespace, store }: Configuration,
  scope: string,
): { readonly name: string; readonly places: readonly string[] } {
  const name = `${scope} ${namespace ?? ""}`;
  const hosts = (store?.hosts ?? []).filter((text) => !isLoopback(addressOf(text, 0).host));
  return { name, places: hosts.map((host) => `${name} ${store?.kind ?? ""} ${host}`) };
}

/** The postmaster that this Patroni keeps, by the data directory where that is known. */
function serverOf(
  patroni: HostProcess,
  processes: readonly HostProcess[],
  { dataDirectory }: Configuration,
): { readonly dataDirectory: string; readonly port: number; readonly scope: string } {
  const given = (process: HostProcess, name: string): string =>
    process.argv.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3) ?? "";
  const directoryOf = ({ argv }: HostProcess): string => argv[argv.indexOf("-D") + 1] ?? "";
  const found = processes.find(
    (process) =>
      process.argv.includes("-D") &&
      given(process, "config-file") !== "" &&
      (dataDirectory === null ? process.account === patroni.account : directoryOf(process) === dataDirectory),
  );
  return {
    dataDirectory: dataDirectory ?? (found === undefined ? "" : directoryOf(found)),
    port: Number((found === undefined ? "" : given(found, "port")) || "0"),
    // Patroni names the server after the scope unless told otherwise.
    scope: found === undefined ? "" : given(found, "cluster_name"),
  };
}

function settingsOf(
  access: NodeAccess,
  ask: DiscoveryAsk,
  process: HostProcess,
  configuration: Configuration,
  server: ReturnType<typeof serverOf>,
): PatroniSite["settings"] {
  const listen = addressOf(configuration.listen ?? "0.0.0.0:8008", 8008);
  const postgres = addressOf(configuration.postgresAddress ?? ask.address, server.port === 0 ? 5432 : server.port);
  const store = storeOf(configuration, addressOf(configuration.connectAddress ?? ask.address, 8008).host);
  return {
    ...dialAddress(process.service, dialled(listen.host), listen.port),
    ...givenTls(ask),
    ...(ask.given.certFile === "" &&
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
    user: ask.given.user || "postgres",
    database: "postgres",
    postgresTls: false,
    peerAccount: "",
    fileAccount: "",
    account: process.account === "" ? "postgres" : process.account,
    control: controlText(process.service),
    processName: process.name,
    logFile: process.outputFile,
    storeKind: configuration.store?.kind ?? "",
    storeHost: store?.host ?? "",
    storePort: store?.port ?? 0,
  };
}

/** The store's address on this very host where it has one, else its first; none where it would take certificates or another language. */
function storeOf(
  { store }: Configuration,
  ownAddress: string,
): { readonly host: string; readonly port: number } | null {
  if (store === null || store.isTls || !["etcd", "etcd3", "consul"].includes(store.kind)) return null;
  const hosts = store.hosts.map((text) => addressOf(text, store.kind === "consul" ? 8500 : 2379));
  return hosts.find(({ host }) => host === ownAddress || isLoopback(host)) ?? hosts[0] ?? null;
}

/**
 * The socket where the server sees the login's own account and needs no password, else TCP, over TLS where it takes nothing else. Asking
 * PostgreSQL itself is one witness of several; one that lets nobody in now is asked again in every reading.
 */
async function withLogin(
  ask: DiscoveryAsk,
  access: NodeAccess,
  settings: PatroniSite["settings"],
): Promise<PatroniSite["settings"]> {
  const asked = async (tried: PatroniSite["settings"]): Promise<PatroniSite["settings"]> => {
    const login = serverLoginOf({ member: "", node: access.node, settings: tried });
    await ask.call({ kind: "postgres", login, statement: "SELECT 1" });
    return tried;
  };
  const overTcp = { ...settings, socketDirectory: "" };
  const state = access.state();
  const isOwnAccount = state.state === "ready" && state.account === settings.account;
  const overSocket = ask.given.user === "" && settings.socketDirectory !== "" ? [settings] : [];
  const asPeer = isOwnAccount ? [] : overSocket.map((direct) => ({ ...direct, peerAccount: settings.account }));
  for (const tried of [...overSocket, ...asPeer]) {
    // A refusal only rules out this way. If the last way fails too, every poll reports why.
    if (
      await asked(tried).then(
        () => true,
        () => false,
      )
    )
      return tried;
  }
  return inClearOrTls(ask, (postgresTls) => asked({ ...overTcp, postgresTls })).catch(() => overTcp);
}

function isOwn(listed: ListedMember, settings: PatroniSite["settings"], address: string): boolean {
  if (listed.name === settings.name) return true;
  return [settings.postgresHost, address].includes(listed.host ?? "") && listed.port === settings.postgresPort;
}

/** What another member's host may be known by: its name in the cluster first, its address last. */
function namesOf({ name, host, apiUrl }: ListedMember): readonly string[] {
  const api = apiUrl === null ? "" : (urlOf(apiUrl)?.hostname.replace(/^\[|\]$/g, "") ?? "");
  return [...new Set([name, host ?? "", api])].filter((one) => one !== "" && !isLoopback(one));
}

/** `10.0.0.41:8008`, `[::1]:8008`, `db-1` */
function addressOf(text: string, standardPort: number): { readonly host: string; readonly port: number } {
  const [, host = text, port] = /^(\[[^\]]+\]|[^:]+):(\d+)$/.exec(text) ?? [];
  return { host: host.replace(/^\[|\]$/g, ""), port: port === undefined ? standardPort : Number(port) };
}

/** A service that listens everywhere is dialled at its host's own loopback. */
function dialled(host: string): string {
  if (["0.0.0.0", "*", "", "localhost"].includes(host)) return "127.0.0.1";
  return host === "::" ? "::1" : host;
}
