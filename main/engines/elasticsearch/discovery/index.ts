import { type Message, createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import type { HostSshClient } from "../../../remote/ssh/access";
import { loadScript } from "../../../remote/ssh/script";
import type { DiscoveryContext, EngineDiscovery, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { hasOwnNetwork } from "../../shared/control/container";
import { serializeServiceControl } from "../../shared/control/service-control";
import { type HadoopAddress, parseAddress } from "../../shared/hadoop/configuration";
import { decodeHexAddress } from "../../shared/hadoop/connections";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { getInitialTlsSettings, tryPlaintextThenTls } from "../../shared/network/tls";
import { mapServerAddressToHost, mapServerPathsToHost } from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { buildGetCall } from "../../shared/rest/details";
import {
  type Installation,
  detectServiceControl,
  findSettingArgument,
  isServerProcess,
  locateInstallation,
} from "./launch";
import { type NodeFileSetting, nodeFileFilter, parseNodeFile } from "../reading/node-file";
import { type ListedNode, nodeListFilter, parseLayout } from "../reading/layout";
import {
  type NodeIdentity,
  identityPath,
  parseIdentity,
  parseNodeSettings,
  parseView,
  nodeSettingsPath,
  viewPath,
} from "../reading/node";
import { splitList } from "../reading/response";
import { type Access, type Product, buildLogin, products } from "../settings";
import { searchPrograms } from "./programs";

const describeScript = `${loadScript(new URL("./describe-node.sh", import.meta.url))}
${nodeFileFilter} <"$2" && echo complete
exit 0`;

export const searchDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: searchPrograms,
  detect: async (access, context) => {
    const all = await context.processes();
    const found = (["elasticsearch", "opensearch"] as const).flatMap((product) =>
      all
        .filter((process) => isServerProcess(process, product))
        .map((server) => discoverNode(access, context, product, server, locateInstallation(product, server, all))),
    );
    return mergeDiscoveryResults(await Promise.all(found));
  },
};

/** Returns a setting as the command line or the file gives it. A value with a variable is unknown. */
type ConfiguredValues = (setting: NodeFileSetting) => readonly string[];

interface NodeReport {
  readonly identity: NodeIdentity;
  readonly settings: ReadonlyMap<string, string>;
  readonly clusterUuid: string | null;
  readonly peers: readonly ListedNode[];
}

async function discoverNode(
  access: HostSshClient,
  context: DiscoveryContext,
  product: Product,
  server: HostProcess,
  installation: Installation,
): Promise<HostDiscoveryResult> {
  const { home, configFile } = installation;
  const { configured, sockets, hostName, problems } = await readOnHost(access, server, installation);
  const addresses = listHttpAddresses(context, server, configured("http.port")[0] ?? "9200-9299", sockets);
  const { http, report, problem } = await queryNode(context, product, addresses);
  const list = (setting: NodeFileSetting) =>
    report ? splitList(report.settings.get(setting) ?? "") : configured(setting);
  const locate = (path: string): string => (path.startsWith("/") ? path : `${home}/${path}`);
  const clusterName = list("cluster.name")[0] ?? product;
  const control = detectServiceControl(product, server, installation);
  const hasLostArguments =
    installation.args === null && control.kind === "script" && !isAsConfigured(report, configured);
  const settings = {
    ...http,
    name: report?.identity.name ?? configured("node.name")[0] ?? hostName,
    nodeId: report?.identity.id ?? "",
    roles: report?.identity.roles.join(",") ?? (configured("node.roles").join(",") || "master,data"),
    transportAddress: report?.identity.transportAddress ?? "",
    dataDirectory: locate(list("path.data")[0] ?? "data"),
    configFile,
    account: server.account || product,
    control: hasLostArguments ? "" : serializeServiceControl(control),
    logFile: mapServerPathsToHost(server, `${locate(list("path.logs")[0] ?? "logs")}/${clusterName}.log`),
  };

  const seeds = [...list("discovery.seed_hosts"), ...list("discovery.zen.ping.unicast.hosts")].toSorted();
  const seedHosts = seeds.map((seed) => parseAddress(seed, 0).host).filter((host) => !isLocalOnlyAddress(host));
  // The seeds also unite nodes that have founded separate clusters by mistake.
  const keys = [report?.clusterUuid ?? [], seedHosts.length > 0 ? `${clusterName} ${seeds.join(",")}` : []].flat();
  return {
    members: [
      {
        clusterKeys: keys.length > 0 ? keys : [`${clusterName} ${access.node}`],
        clusterName,
        member: { node: access.node, settings },
      },
    ],
    peers: hasOwnNetwork(server.service) ? [] : listPeers(report?.peers ?? [], seedHosts),
    problems: [...(report === null ? problems : []), ...(problem === null ? [] : [problem])],
  };
}

async function readOnHost(access: HostSshClient, server: HostProcess, installation: Installation) {
  const file = (server.root ?? "") + installation.configFile;
  const argv = ["/bin/sh", "-c", describeScript, "sh", String(server.pid), file] as const;
  const isComplete = (output: string): boolean => /^complete$/m.test(output) && /^listens /m.test(output);
  const { text, problems } = await runReadAsProcessOwner(access, server, argv, isComplete);
  const nodeFile = parseNodeFile(text);
  const configured: ConfiguredValues = (setting) => {
    const argument = findSettingArgument(installation, setting);
    return (argument === undefined ? nodeFile.list(setting) : splitList(argument)).filter((one) => !one.includes("${"));
  };
  const sockets = [...text.matchAll(/^listens (\w+):(\w+)$/gm)].map(([, address = "", port = ""]) => ({
    host: /^0+$/.test(address) ? "127.0.0.1" : decodeHexAddress(address),
    port: Number.parseInt(port, 16),
  }));
  return { configured, sockets, hostName: /^name (.*)$/m.exec(text)?.[1] ?? "", problems };
}

/** A node takes the first free port of its range. Its other socket is for the cluster's own protocol. */
function listHttpAddresses(
  { addresses, address }: DiscoveryContext,
  server: HostProcess,
  range: string,
  sockets: readonly HadoopAddress[],
): readonly HadoopAddress[] {
  const [first = 9200, last = first] = range.split("-").map(Number);
  const inRange = sockets.filter(({ port }) => port >= first && port <= last);
  const others = sockets.filter(({ port }) => port < 9300 || port > 9399);
  const guessed = ["127.0.0.1", addresses.includes(address) ? address : (addresses[0] ?? "::1")];
  const candidates =
    [inRange, others].find((some) => some.length > 0) ?? guessed.map((host) => ({ host, port: first }));
  return candidates
    .toSorted((one, other) => Number(other.host === "127.0.0.1") - Number(one.host === "127.0.0.1"))
    .map(({ host, port }) => mapServerAddressToHost(server, host, port));
}

interface QueryResult {
  readonly http: Access;
  readonly report: NodeReport | null;
  readonly problem: Message | null;
}

/** Uses the first address that speaks HTTP. The request without a login shows whether one is needed. */
async function queryNode(
  context: DiscoveryContext,
  product: Product,
  addresses: readonly HadoopAddress[],
): Promise<QueryResult> {
  const failures: QueryResult[] = [];
  for (const address of addresses) {
    let http: Access = { product, ...address, ...getInitialTlsSettings(context), user: "" };
    try {
      const response = await tryPlaintextThenTls(context, (tls) => {
        http = { ...http, tls };
        return context.call(buildGetCall(buildLogin(http), identityPath));
      });
      // OpenSearch answers 503 until it has loaded its users.
      if (/^(?:401|503)$/.test(String(parseHttpResponse("the node's identity", response).status)))
        return await readReport(context, { ...http, user: context.given.user || products[product].superuser });
      return await readReport(context, http);
    } catch (error) {
      failures.push({ http, report: null, problem: context.describeReason(error) });
    }
  }
  const http = { product, host: "127.0.0.1", port: 9200, ...getInitialTlsSettings(context), user: "" };
  return failures[0] ?? { http, report: null, problem: createMessage("probe/not-told") };
}

async function readReport(context: DiscoveryContext, http: Access): Promise<QueryResult> {
  const get = (path: string): Promise<string> => context.call(buildGetCall(buildLogin(http), path));
  try {
    const identity = parseIdentity(await get(identityPath));
    const settings = parseNodeSettings(await get(nodeSettingsPath));
    const { clusterUuid } = parseView(await get(viewPath));
    const { nodes } = parseLayout(await get(`/_cluster/state/nodes?local=true&filter_path=${nodeListFilter}`));
    const peers = [...nodes.values()].filter(({ id }) => id !== identity.id);
    return { http, report: { identity, settings, clusterUuid, peers }, problem: null };
  } catch (error) {
    return { http, report: null, problem: context.describeReason(error) };
  }
}

/** Returns false if a start without arguments could give the node another name, cluster or data directory. */
function isAsConfigured(report: NodeReport | null, configured: ConfiguredValues): boolean {
  const defaults = { "cluster.name": "elasticsearch", "path.data": "", "http.port": "", "discovery.seed_hosts": "" };
  return (
    report !== null &&
    Object.entries(defaults).every(
      ([setting, usual]) =>
        (report.settings.get(setting) ?? usual) === (configured(setting as keyof typeof defaults).join(",") || usual),
    )
  );
}

/** `transport_address` is `10.0.0.1:9300`, or `name/10.0.0.1:9300` if the node publishes a name. */
function listPeers(listed: readonly ListedNode[], seedHosts: readonly string[]): HostDiscoveryResult["peers"] {
  const known = listed.flatMap(({ transportAddress }) => {
    const hosts = transportAddress.split("/").map((part) => parseAddress(part, 0).host);
    return hosts.some(isLocalOnlyAddress) ? [] : [{ names: hosts }];
  });
  const others = seedHosts.filter((host) => !known.some(({ names }) => names.includes(host)));
  return [...known, ...others.map((host) => ({ names: [host] }))];
}
