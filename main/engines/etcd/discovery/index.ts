import { createMessage, type Message } from "../../../../contract/i18n/message";
import { tryParseUrl } from "../../../remote/probe/parse/url";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { EngineDiscovery, DiscoveryContext, HostProcess, HostDiscoveryResult } from "../../api/discovery";
import { parseFilteredYaml } from "../../shared/config-files/yaml";
import { buildYamlFilter } from "../../shared/config-files/yaml-filter";
import { toHostReachableAddress, mapPathToHost } from "../../shared/control/container";
import { resolveProcessPathOnHost, runElevated } from "../../shared/control/host-access";
import { createDirectLaunchServiceControl } from "../../shared/control/launch";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { isLoopback } from "../../shared/network/loopback";
import { serializeServiceControl, type ServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings, type TlsSettings } from "../../shared/network/tls";
import { parseMembers, parseStatus, type EtcdMemberListEntry } from "../reading/probes";
import { buildEtcdJsonGatewayRequest, getEtcdLogin, type EtcdMemberConfig } from "../settings";
import { etcdPrograms } from "./programs";

const relevantKeys = {
  values: [
    "name",
    "data-dir",
    "wal-dir",
    "listen-client-urls",
    "listen-metrics-urls",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "cert-file",
    "key-file",
    "client-cert-auth",
    "trusted-ca-file",
  ],
  sections: ["client-transport-security"],
};

/**
 * The only environment variables that are read from an etcd process. Others may contain secrets, such as
 * ETCD_ROOT_PASSWORD in some container images.
 */
const relevantVariables = relevantKeys.values.map((name) => name.toUpperCase().replaceAll("-", "_")).join("|");

/**
 * Shell script that prints an etcd process's environment variables and the settings in its configuration file. If the
 * process's environment is unreadable, the variables come from its systemd unit.
 */
const readConfigScript = `
pid=$1 unit=$2 file=$3
{ if [ -r "/proc/$pid/environ" ]; then tr '\\n\\0' ' \\n' <"/proc/$pid/environ" | sed -n 's/^ETCD_/environment ETCD_/p'
elif [ "$unit" ]; then
 systemctl show -p Environment "$unit" | cut -d= -f2- | tr ' ' '\\n' | sed -n 's/^ETCD_/environment ETCD_/p'
 systemctl show -p EnvironmentFiles "$unit" | cut -d= -f2- | sed 's/ (ignore.*//' | while read -r one; do
  sed -n "s/^\\(ETCD_[A-Z0-9_]*\\)=[\\"']\\{0,1\\}\\([^\\"']*\\)[\\"']\\{0,1\\}$/environment \\1=\\2/p" "$one"
 done
else echo closed; fi; } | grep -E '^(closed$|environment ETCD_(${relevantVariables})=)'
[ -z "$file" ] || ${buildYamlFilter("file", relevantKeys)} <"$file" || echo unread
exit 0
`.trim();

/** The settings of one process by their long names, such as `listen-client-urls`. */
export interface EtcdProcessConfig {
  readonly by: "arguments" | "environment" | "file";
  readonly isComplete: boolean;
  setting(name: string): string | null;
}

/**
 * Parses an etcd process's configuration. As in etcd 3.4, a configuration file replaces all other sources, and an
 * argument overrides the environment.
 * ```
 * environment ETCD_NAME=e1
 * environment ETCD_LISTEN_CLIENT_URLS=http://10.0.0.61:2379,http://127.0.0.1:2379
 * file data-dir: /var/lib/etcd
 * ```
 */
function parseProcessConfig(argv: readonly string[], text: string): EtcdProcessConfig {
  const lines = text.split("\n");
  const pairs = (word: string): Map<string, string> =>
    new Map(
      lines
        .filter((line) => line.startsWith(`${word} `))
        .map((line) => line.slice(word.length + 1))
        .map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]),
    );
  const flags = parseEtcdFlags(argv);
  const environment = pairs("environment");
  const file = parseFilteredYaml("file", text);
  const isFile = flags.has("config-file");
  const toVariableName = (name: string): string => `ETCD_${name.toUpperCase().replaceAll("-", "_")}`;
  return {
    by: isFile ? "file" : flags.size > 0 ? "arguments" : "environment",
    isComplete: !lines.includes("closed") && !lines.includes("unread") && file.isValid,
    setting: (name) =>
      isFile
        ? (file.text(name) ?? file.text("client-transport-security", name))
        : (flags.get(name) ?? environment.get(toVariableName(name)) ?? null),
  };
}

/** Parses etcd's command-line flags. The forms `--name e1`, `--name=e1` and `-name e1` are equivalent. */
function parseEtcdFlags(argv: readonly string[]): ReadonlyMap<string, string> {
  const flags = new Map<string, string>();
  argv.forEach((arg, at) => {
    const [, name, , value] = /^--?([a-z][a-z0-9-]*)(=(.*))?$/.exec(arg) ?? [];
    if (name === undefined) return;
    const next = argv[at + 1];
    flags.set(name, value ?? (next === undefined || next.startsWith("-") ? "true" : next));
  });
  return flags;
}

export const etcdDiscovery: EngineDiscovery = {
  processNames: ["etcd"],
  programs: etcdPrograms,
  detect: async (access, context) => {
    const processes = (await context.processes()).filter(({ name }) => name === "etcd");
    const results = await Promise.all(processes.map((process) => discoverMember(access, context, process)));
    return mergeDiscoveryResults(results);
  },
};

/** Reads the configuration as the login user, falling back to sudo. */
async function readProcessConfig(
  access: HostSshClient,
  process: HostProcess,
): Promise<{ readonly configured: EtcdProcessConfig; readonly problems: Message[] }> {
  const { service, pid } = process;
  const file = resolveProcessPathOnHost(process, parseEtcdFlags(process.argv).get("config-file") ?? "");
  const unit = service.kind === "systemd" && service.user === undefined ? service.unit : "";
  const argv = ["/bin/sh", "-c", readConfigScript, "sh", String(pid), unit, file] as const;
  const limits = { deadlineMs: 15_000, maxBytes: 1 << 18 };
  const asLogin = await access.run({ argv }, limits);
  const first = parseProcessConfig(process.argv, asLogin.stdout);
  if (first.isComplete && !asLogin.stderr.includes("Permission denied")) return { configured: first, problems: [] };
  const { output, problem } = await runElevated(access, argv, limits);
  const configured = parseProcessConfig(process.argv, output.stdout);
  const closed = [createMessage("etcd/settings-closed", { node: access.node }), ...(problem === null ? [] : [problem])];
  return { configured, problems: configured.isComplete ? [] : closed };
}

/**
 * Returns how to start and stop the etcd process. `--initial-cluster-token=NAME` is split into two arguments, because
 * secret redaction would otherwise mistake the name for a secret and remove it.
 */
function findControl(process: HostProcess): ServiceControl {
  const isToken = (word: string): boolean => /^--?(initial-cluster|auth)-token=/.test(word);
  const [program = "etcd", ...words] = process.argv;
  if (!words.some(isToken)) return process.service;
  return createDirectLaunchServiceControl(process, {
    argv: [program, ...words.flatMap((arg) => (isToken(arg) ? arg.split(/=(.*)/s, 2) : arg))],
    match: words
      .map((word) => (isToken(word) ? "\0" : word))
      .join("")
      .split("\0")
      .filter((part) => part !== ""),
  });
}

async function discoverMember(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const { configured, problems } = await readProcessConfig(access, process);
  const settings = buildMemberSettings(context, process, configured, access.node);
  const memberConfig: EtcdMemberConfig = { member: "", node: access.node, settings };
  const cluster = configured.setting("initial-cluster") ?? "";
  const member = { node: access.node, settings };
  try {
    const login = getEtcdLogin(memberConfig);
    const status = parseStatus(
      await context.call({ ...buildEtcdJsonGatewayRequest(login, "/v3/maintenance/status"), reads: true }),
    );
    const listed = parseMembers(
      await context.call({ ...buildEtcdJsonGatewayRequest(login, "/v3/cluster/member/list"), reads: true }),
    );
    const own = listed.find(({ id }) => id === status.memberId);
    const found = { ...member, settings: { ...settings, ...(own !== undefined && getListedSettings(own)) } };
    return {
      members: [{ clusterKeys: [status.clusterId], clusterName: "etcd", member: found }],
      peers: listed
        .filter(({ id }) => id !== status.memberId)
        .map(({ name, clientUrls, peerUrls }) => listPeerNames(name, [...clientUrls, ...peerUrls]))
        .map((names) => ({ names })),
      problems,
    };
  } catch (error) {
    problems.push(context.describeReason(error));
    // The member did not respond, perhaps because certificates are missing or it is hung. Identify its cluster by the
    // `initial-cluster` setting, or skip the member if that setting is empty.
    if (cluster === "") return { members: [], peers: [], problems };
    const clusterKey = [...cluster.split(",")].sort().join(",");
    const peers = cluster.split(",").map((entry) => ({ names: listPeerNames(...parseInitialPeer(entry)) }));
    return { members: [{ clusterKeys: [clusterKey], clusterName: "etcd", member }], peers, problems };
  }
}

/**
 * Returns a member's name and peer URL from etcd's member list. These take precedence over the values that the process
 * was started with.
 */
function getListedSettings({ name, peerUrls }: EtcdMemberListEntry): {
  readonly name: string;
  readonly peerUrl: string;
} {
  return { name, peerUrl: peerUrls[0] ?? "" };
}

/**
 * Chooses the TLS client certificate for connecting to a member. If the member requires one and the user supplied none,
 * the member's own server certificate is used, as etcd's JSON gateway also does.
 */
function chooseClientCertificate(
  context: DiscoveryContext,
  configured: EtcdProcessConfig,
  process: HostProcess,
): TlsSettings {
  const tlsSettings = getInitialTlsSettings(context);
  const isRequired =
    configured.setting("client-cert-auth") === "true" || configured.setting("trusted-ca-file") !== null;
  const [certFile, keyFile] = ["cert-file", "key-file"].map((name) => configured.setting(name) ?? "");
  if (tlsSettings.certFile !== "" || !isRequired || !certFile || !keyFile) return tlsSettings;
  // Maps a certificate path in a container to the host. A volume path is preferred, because a /proc path is valid only
  // until the container restarts.
  const locate = (file: string): string =>
    `host:${mapPathToHost(process.service, resolveAbsolutePath(file, process)) ?? resolveProcessPathOnHost(process, file)}`;
  return { ...tlsSettings, certFile: locate(certFile), keyFile: locate(keyFile) };
}

function buildMemberSettings(
  context: DiscoveryContext,
  process: HostProcess,
  configured: EtcdProcessConfig,
  node: string,
): EtcdMemberConfig["settings"] {
  const listens = parseUrlList(configured.setting("listen-client-urls") ?? "http://localhost:2379");
  // Prefer a non-loopback listen address if the container has its own network, because the host cannot reach the
  // container's loopback.
  const hasOwnNetwork = (process.container?.address ?? "") !== "";
  const chosen = listens.find(({ hostname }) => isLoopback(hostname) !== hasOwnNetwork) ?? listens[0];
  const client = toHostReachableAddress(
    process.service,
    toConnectableHost(chosen?.hostname ?? "127.0.0.1"),
    Number(chosen?.port || "2379"),
  );
  const metrics = parseUrlList(configured.setting("listen-metrics-urls") ?? "").find(
    ({ protocol }) => protocol === "http:",
  );
  const name = configured.setting("name") ?? "default";
  const measured = toHostReachableAddress(
    process.service,
    toConnectableHost(metrics?.hostname ?? ""),
    Number(metrics?.port || "0"),
  );
  const isMeasurable = !hasOwnNetwork || (measured.host === client.host && !isLoopback(metrics?.hostname ?? ""));
  return {
    ...client,
    ...chooseClientCertificate(context, configured, process),
    tls: chosen?.protocol === "https:",
    user: context.given.user,
    metricsPort: isMeasurable ? measured.port : 0,
    name: name === "%H" ? node : name,
    peerUrl: configured.setting("initial-advertise-peer-urls")?.split(",")[0] ?? "",
    dataDirectory: resolveAbsolutePath(configured.setting("data-dir") ?? `${name}.etcd`, process),
    walDirectory: resolveAbsolutePath(configured.setting("wal-dir") ?? "", process),
    account: process.account === "" ? "etcd" : process.account,
    control: serializeServiceControl(findControl(process)),
    configuredBy: configured.by,
    hasClusterArguments: ["initial-cluster", "initial-cluster-state"].some((flag) =>
      parseEtcdFlags(process.argv).has(flag),
    ),
    logFile: process.outputFile,
  };
}

function parseUrlList(list: string): readonly URL[] {
  return list.split(",").flatMap((text) => tryParseUrl(text.trim()) ?? []);
}

/** Maps a wildcard listen address to the host's loopback address. */
function toConnectableHost(host: string): string {
  if (host === "0.0.0.0" || host === "localhost") return "127.0.0.1";
  return host === "[::]" ? "::1" : host.replace(/^\[|\]$/g, "");
}

/** Returns the names by which another member's host may be known: the member name first, then its addresses. */
function listPeerNames(name: string, urls: readonly string[]): readonly string[] {
  const hosts = parseUrlList(urls.join(",")).map(({ hostname }) => hostname.replace(/^\[|\]$/g, ""));
  return [...new Set([name, ...hosts])].filter((one) => one !== "" && !isLoopback(one));
}

/** Parses an `--initial-cluster` entry such as `e1=http://10.0.0.61:2380`. */
function parseInitialPeer(entry: string): readonly [string, readonly string[]] {
  const at = entry.indexOf("=");
  return [entry.slice(0, at), [entry.slice(at + 1)]];
}

function resolveAbsolutePath(path: string, { workingDirectory }: HostProcess): string {
  if (path === "" || path.startsWith("/")) return path;
  return `${workingDirectory === "/" || workingDirectory === "" ? "" : workingDirectory}/${path}`;
}
