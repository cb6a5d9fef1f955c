import type { SettingValue } from "../../../../../contract/model/inventory";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { parseRedisInfo, type RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import { ValueUnavailableError, type RedisCall } from "../../../../remote/probe/probe";
import type { HostSshClient } from "../../../../remote/ssh/access";
import { parseRedisReplyOrThrow } from "../../../../remote/probe/parse/redis-reply";
import type { DiscoveryContext, HostProcess } from "../../../api/discovery";
import { toLocalConnectAddress } from "../../../shared/network/loopback";
import { serializeServiceControl } from "../../../shared/control/service-control";
import {
  getInitialTlsSettings,
  tryPlaintextThenTls,
  getTlsOptions,
  type TlsSettings,
} from "../../../shared/network/tls";
import { compareVersionToBound } from "../../../shared/versions";
import { toHostReachableAddress, findContainer, mapPathToHost } from "../../../shared/control/container";
import type { redisServerSettings } from "../settings";
import { findRedisServiceControl } from "./launch";

/** A Redis server process and the address shown in its process title. */
export interface RedisServerProcess {
  readonly process: HostProcess;
  readonly host: string;
  readonly port: number;
  /** The user and TLS settings for connecting. Absent until they have been detected. */
  readonly connectionOptions?: RedisConnectionOptions;
}

export interface RedisConnectionOptions extends TlsSettings {
  readonly user: string;
}

export const redisProcessNames: readonly string[] = ["redis-server", "valkey-server"];
export const sentinelProcessNames: readonly string[] = ["redis-sentinel", "valkey-sentinel", ...redisProcessNames];

const childTitle = /^(?:redis|valkey)-(?:rdb|aof|module)-/;
const titleAddress = /\s-?(\S+):(\d+)(?:\s|$)/;

/**
 * Finds servers by process titles such as:
 * ```
 * /usr/bin/redis-server 0.0.0.0:6379 [cluster]
 * /usr/bin/redis-sentinel *:26379 [sentinel]
 * redis-rdb-bgsave 0.0.0.0:6379 [cluster]
 * ```
 * The last one is a background save process and is skipped.
 */
export function findRedisServers(
  processes: readonly HostProcess[],
  names: readonly string[],
): readonly RedisServerProcess[] {
  return processes
    .filter(({ name }) => names.includes(name))
    .flatMap((process): readonly RedisServerProcess[] => {
      const title = process.argv.join(" ");
      if (childTitle.test(title)) return [];
      const endpoint = titleAddress.exec(title);
      if (endpoint === null) return [];
      const [, host = "", port] = endpoint;
      return [{ process, ...toHostReachableAddress(process.service, toLocalConnectAddress(host), Number(port)) }];
    });
}

/**
 * Returns a warning for each Redis server whose process title shows no TCP address, so that it cannot be discovered.
 * Such a server has only a Unix socket or runs with `set-proc-title no`.
 */
export function warnAboutUnknownListenAddresses(node: string, processes: readonly HostProcess[]): readonly Message[] {
  return processes
    .filter(({ name }) => sentinelProcessNames.includes(name))
    .filter(({ argv }) => !childTitle.test(argv.join(" ")) && !titleAddress.test(argv.join(" ")))
    .map(({ name, pid }) => createMessage("redis-replication/no-address", { node, name, pid: String(pid) }));
}

/** A server's address and connection options. */
export type RedisEndpoint = Pick<RedisServerProcess, "host" | "port" | "connectionOptions">;

export function buildRedisDiscoveryCommand(
  { host, port, connectionOptions }: RedisEndpoint,
  command: RedisCall["command"],
  isSentinel = false,
): RedisCall {
  const tls = connectionOptions === undefined ? null : getTlsOptions(connectionOptions);
  return {
    kind: "redis",
    login: {
      ...(isSentinel && { service: "Redis Sentinel" }),
      target: { kind: "tcp", host, port },
      user: connectionOptions?.user ?? "",
      ...(tls !== null && { tls }),
    },
    command,
  };
}

/**
 * Detects whether the server requires TLS and which credentials it accepts. It tries the user's settings first. If a
 * client certificate is required, it tries the certificate named in the server's configuration file. Throws the last
 * error if every attempt fails.
 */
export function detectConnectionOptions(
  access: HostSshClient,
  context: DiscoveryContext,
  found: RedisServerProcess,
  isSentinel: boolean,
): Promise<RedisServerProcess> {
  const hostLogins = logins.get(context) ?? new Map<string, Promise<RedisServerProcess>>();
  const key = JSON.stringify([found.host, found.port, isSentinel]);
  const login = hostLogins.get(key) ?? logIn(access, context, found, isSentinel);
  logins.set(context, hostLogins.set(key, login));
  return login.then(({ connectionOptions }) => ({ ...found, ...(connectionOptions && { connectionOptions }) }));
}

/**
 * Caches the login attempt on each Redis server during one discovery, so that the cluster, replication and Sentinel
 * engines share it. Separate attempts with one wrong password could reach Evenkeel's limit of two failed logins.
 */
const logins = new WeakMap<DiscoveryContext, Map<string, Promise<RedisServerProcess>>>();

async function logIn(
  access: HostSshClient,
  context: DiscoveryContext,
  found: RedisServerProcess,
  isSentinel: boolean,
): Promise<RedisServerProcess> {
  const attempt = async (connectionOptions: RedisConnectionOptions): Promise<RedisServerProcess> => {
    await context.call(buildRedisDiscoveryCommand({ ...found, connectionOptions }, ["INFO"], isSentinel));
    return { ...found, connectionOptions };
  };
  const initialOptions: RedisConnectionOptions = { ...getInitialTlsSettings(context), user: context.given.user };
  return tryPlaintextThenTls(context, async (tls) => {
    try {
      return await attempt({ ...initialOptions, tls });
    } catch (error) {
      if (context.describeReason(error).code !== "wire/client-certificate-missing") throw error;
      const own = await findServerCertificate(access, found);
      if (own === null) throw error;
      return attempt({ ...initialOptions, tls, ...own });
    }
  });
}

/**
 * Shell script that finds the server's own TLS certificate and key, which Evenkeel can use as a client certificate.
 * Redis overwrites its command line, so the configuration file's path is unknown. The script therefore searches the
 * working directory and the usual package locations for a file with the matching `tls-port`.
 */
const certificateScript = `
port=$1 here=$2
for file in "$here"/*.conf /etc/redis/*.conf /etc/redis/*/*.conf /etc/redis*.conf /etc/valkey/*.conf; do
 [ -r "$file" ] || continue
 own=; cert=; key=
 while read -r name value _; do value=\${value#[\\"\\']}; value=\${value%[\\"\\']}
  case $name in tls-port) own=$value ;; tls-cert-file) cert=$value ;; tls-key-file) key=$value ;; esac
 done <"$file"
 [ "$own" = "$port" ] && [ "$cert" ] && [ "$key" ] && { echo "cert $cert"; echo "key $key"; exit 0; }
done
exit 0
`.trim();

async function findServerCertificate(
  access: HostSshClient,
  { port, process }: RedisServerProcess,
): Promise<Pick<TlsSettings, "certFile" | "keyFile"> | null> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", certificateScript, "sh", String(port), process.workingDirectory] },
    { deadlineMs: 10_000, maxBytes: 64 << 10 },
  );
  const [, certFile, keyFile] = /^cert (\/.*)\nkey (\/.*)$/m.exec(stdout) ?? [];
  return certFile === undefined || keyFile === undefined
    ? null
    : { certFile: `host:${certFile}`, keyFile: `host:${keyFile}` };
}

export interface InspectedRedisServer {
  readonly info: RedisInfo;
  readonly settings: Record<keyof typeof redisServerSettings, SettingValue>;
  /** The configuration file's path on the host; empty if there is none. */
  readonly configFile: string;
  /** Why the server can be monitored but not started. */
  readonly notes: readonly Message[];
}

/** Reads a server's INFO and the settings to store for it. Errors from the server are passed on to the caller. */
export async function inspectRedisServer(
  access: HostSshClient,
  context: DiscoveryContext,
  found: RedisServerProcess,
  isSentinel: boolean,
): Promise<InspectedRedisServer> {
  const info = parseRedisInfo(await context.call(buildRedisDiscoveryCommand(found, ["INFO"], isSentinel)));
  const [logFile, directory, pidFile] = await Promise.all(
    ["logfile", "dir", "pidfile"].map((name) => readRedisConfigValue(context, found, name, isSentinel)),
  );
  const { process, host, port, connectionOptions = { ...getInitialTlsSettings(context), user: "" } } = found;
  const programDirectory = getParentDirectory(process.program) || getParentDirectory(info.executable) || "/usr/bin";
  const dataDirectory = directory || process.workingDirectory;
  const { control, notes } = await findRedisServiceControl(access, process, {
    info,
    program: `${programDirectory}/${process.name}`,
    dataDirectory,
    readSetting: (name) => readRedisConfigValue(context, found, name, isSentinel),
    requiresPassword: () => requiresPassword(context, found, info),
  });
  const toHostPath = (path: string): string => (path === "" ? "" : (mapPathToHost(process.service, path) ?? ""));
  const isContained = findContainer(process.service) !== null;
  return {
    info,
    configFile: toHostPath(info.configFile),
    notes,
    settings: {
      host,
      port,
      ...connectionOptions,
      account: process.account,
      control: control === null ? "" : serializeServiceControl(control),
      // Ignore the PID file of a server in a container, because the PID in that file is not valid on the host.
      pidFile: isContained ? "" : toAbsolutePath(pidFile ?? "", dataDirectory),
      logFile: toHostPath(toAbsolutePath(logFile ?? "", dataDirectory) || process.outputFile),
      dataDirectory: toHostPath(dataDirectory),
      configFile: toHostPath(info.configFile),
      hidesProcesses: await hidesProcesses(access),
      programDirectory,
    },
  };
}

/**
 * Reads one setting with CONFIG GET. Returns null if the command is renamed or forbidden, or if the server is a
 * sentinel, which does not support it.
 */
export async function readRedisConfigValue(
  context: DiscoveryContext,
  found: RedisServerProcess,
  name: string,
  isSentinel = false,
): Promise<string | null> {
  try {
    return (
      parseRedisMap(
        name,
        await context.call(buildRedisDiscoveryCommand(found, ["CONFIG", "GET", name], isSentinel)),
      ).get(name) ?? null
    );
  } catch (error) {
    // If the server refuses CONFIG GET, return null instead of failing discovery. Anything that depends on the setting
    // is then reported as unknown.
    if (error instanceof ValueUnavailableError || context.describeReason(error).code === "wire/permission-denied")
      return null;
    throw error;
  }
}

async function hidesProcesses(access: HostSshClient): Promise<boolean> {
  const argv = ["/bin/sh", "-c", "[ -r /proc/1/comm ] || [ ! -e /proc/self/stat ] || echo hidden"] as const;
  return (await access.run({ argv }, { deadlineMs: 10_000, maxBytes: 1 << 10 })).stdout.includes("hidden");
}

/** Lists the addresses of a host and its containers, which discovery must not treat as other hosts. */
export async function listLocalAddresses(context: DiscoveryContext): Promise<readonly string[]> {
  const containers = (await context.processes()).flatMap(({ service }) => findContainer(service)?.address ?? []);
  return [...context.addresses, ...containers];
}

/**
 * Returns whether the server's default user requires a password, or null if unknown. It uses ACL GETUSER, which exposes
 * only password hashes. On Redis 5, which has no ACLs, it reads `requirepass`; this exposes nothing new, because
 * Evenkeel logged in with that password.
 */
async function requiresPassword(
  context: DiscoveryContext,
  found: RedisServerProcess,
  { version }: RedisInfo,
): Promise<boolean | null> {
  if ((compareVersionToBound(version, "6") ?? 0) < 0)
    return ((await readRedisConfigValue(context, found, "requirepass")) ?? "") !== "";
  const user = await tryOptionalQuery(async () =>
    parseRedisReplyOrThrow(
      "ACL GETUSER",
      await context.call(buildRedisDiscoveryCommand(found, ["ACL", "GETUSER", "default"])),
    ),
  );
  return user === null ? null : !JSON.stringify(user).includes('"nopass"');
}

/**
 * Runs a discovery query whose result is optional. Returns null instead of throwing if the server refuses the query or
 * is unreachable. Programming errors (TypeError) are rethrown.
 */
export async function tryOptionalQuery<T>(query: () => Promise<T>): Promise<T | null> {
  try {
    return await query();
  } catch (error) {
    if (error instanceof TypeError || !(error instanceof Error)) throw error;
    return null;
  }
}

function toAbsolutePath(file: string, directory: string): string {
  return file === "" || file.startsWith("/") ? file : `${directory}/${file}`;
}

function getParentDirectory(path: string): string {
  return path.includes("/") ? path.slice(0, path.lastIndexOf("/")) : "";
}
