import type { SettingValue } from "../../../../contract/inventory";
import type { DiscoveryAsk, HostProcess } from "../../engine";
import { parseInfo, type RedisInfo } from "../../../probe/parse/redis-info";
import { parsePairs } from "../../../probe/parse/redis-lists";
import { NotThere, type RedisCall } from "../../../probe/probe";
import type { NodeAccess } from "../../../ssh/access";
import { dialled } from "../loopback";
import { controlText } from "../service-control";
import { givenTls, inClearOrTls, tlsOf, type TlsSettings } from "../tls";
import type { redisServerSettings } from "./settings";

/** A server's process with the address that its title tells. */
export interface FoundServer {
  readonly process: HostProcess;
  readonly host: string;
  readonly port: number;
  /** How it is spoken to; left out until that is known. */
  readonly speech?: RedisSpeech;
}

export interface RedisSpeech extends TlsSettings {
  readonly user: string;
}

export const redisProcessNames: readonly string[] = ["redis-server", "valkey-server"];
export const sentinelProcessNames: readonly string[] = ["redis-sentinel", "valkey-sentinel", ...redisProcessNames];

/**
 * ```
 * /usr/bin/redis-server 0.0.0.0:6379 [cluster]
 * /usr/bin/redis-sentinel *:26379 [sentinel]
 * redis-rdb-bgsave 0.0.0.0:6379 [cluster]
 * ```
 * The last is a child that saves, and no server of its own.
 */
export function foundServers(processes: readonly HostProcess[], names: readonly string[]): readonly FoundServer[] {
  return processes
    .filter(({ name }) => names.includes(name))
    .flatMap((process): readonly FoundServer[] => {
      const title = process.argv.join(" ");
      if (/^(?:redis|valkey)-(?:rdb|aof|module)-/.test(title)) return [];
      const place = /\s-?(\S+):(\d+)(?:\s|$)/.exec(title);
      if (place === null) return [];
      const [, host = "", port] = place;
      return [{ process, host: dialled(host), port: Number(port) }];
    });
}

/** Which server, and how it is spoken to. */
export type RedisPlace = Pick<FoundServer, "host" | "port" | "speech">;

export function callOf(
  { host, port, speech }: RedisPlace,
  command: RedisCall["command"],
  isSentinel = false,
): RedisCall {
  const tls = speech === undefined ? null : tlsOf(speech);
  return {
    kind: "redis",
    login: {
      ...(isSentinel && { service: "Redis Sentinel" }),
      target: { kind: "tcp", host, port },
      user: speech?.user ?? "",
      ...(tls !== null && { tls }),
    },
    command,
  };
}

/**
 * Finds out whether it takes TLS only, and who it lets in: what the person gave, else what the server's own configuration names, where this
 * login may read it. Throws what the last try throws.
 */
export async function spokenTo(
  access: NodeAccess,
  ask: DiscoveryAsk,
  found: FoundServer,
  isSentinel: boolean,
): Promise<FoundServer> {
  const attempt = async (speech: RedisSpeech): Promise<FoundServer> => {
    await ask.call(callOf({ ...found, speech }, ["INFO"], isSentinel));
    return { ...found, speech };
  };
  const given: RedisSpeech = { ...givenTls(ask), user: ask.given.user };
  return inClearOrTls(ask, async (tls) => {
    try {
      return await attempt({ ...given, tls });
    } catch (error) {
      if (ask.reasonOf(error).code !== "wire/client-certificate-missing") throw error;
      const own = await ownCertificate(access, found);
      if (own === null) throw error;
      return attempt({ ...given, tls, ...own });
    }
  });
}

/**
 * What a server shows to the others of its cluster it may show to this console as well. It wrote its title over its arguments, so its file is
 * looked for where packages put it and where it works: the one that names its TLS port.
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

async function ownCertificate(
  access: NodeAccess,
  { port, process }: FoundServer,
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

/** Its INFO and what is to be kept of it. Throws what the call throws. */
export async function lookAtServer(
  ask: DiscoveryAsk,
  found: FoundServer,
  isSentinel: boolean,
): Promise<{ readonly info: RedisInfo; readonly settings: Record<keyof typeof redisServerSettings, SettingValue> }> {
  const info = parseInfo(await ask.call(callOf(found, ["INFO"], isSentinel)));
  const [logFile, dataDirectory, pidFile] = await Promise.all(
    ["logfile", "dir", "pidfile"].map((name) => configured(ask, found, name, isSentinel)),
  );
  const { process, host, port, speech = { ...givenTls(ask), user: "" } } = found;
  const programDirectory = directoryOf(process.program) || directoryOf(info.executable) || "/usr/bin";
  return {
    info,
    settings: {
      host,
      port,
      ...speech,
      account: process.account,
      control: controlSetting(process, info, programDirectory),
      pidFile: pidFile ?? "",
      logFile: absolute(logFile ?? "", dataDirectory ?? "") || process.outputFile,
      dataDirectory: dataDirectory || process.workingDirectory,
      programDirectory,
    },
  };
}

/** Null where it may not be asked: CONFIG can be renamed away or forbidden, and a sentinel keeps another form of it. */
async function configured(
  ask: DiscoveryAsk,
  found: FoundServer,
  name: string,
  isSentinel: boolean,
): Promise<string | null> {
  try {
    return parsePairs(name, await ask.call(callOf(found, ["CONFIG", "GET", name], isSentinel))).get(name) ?? null;
  } catch (error) {
    // Every reason a server has for not telling; what it needs for is then said to be unknown.
    if (error instanceof NotThere || ask.reasonOf(error).code === "wire/permission-denied") return null;
    throw error;
  }
}

/**
 * A server writes its title over its arguments, so nobody can see what it was started with; without a keeper it can be started again
 * only where a configuration file says everything.
 */
function controlSetting(process: HostProcess, { configFile }: RedisInfo, programDirectory: string): string {
  if (process.service.kind !== "plain") return controlText(process.service);
  if (configFile === "") return "";
  const argv = [`${programDirectory}/${process.name}`, configFile] as const;
  return controlText({ kind: "plain", argv, workingDirectory: "/" });
}

function absolute(file: string, directory: string): string {
  return file === "" || file.startsWith("/") ? file : `${directory}/${file}`;
}

function directoryOf(path: string): string {
  return path.includes("/") ? path.slice(0, path.lastIndexOf("/")) : "";
}
