import { createMessage } from "../../../../../contract/i18n/message";
import type { HostSshClient } from "../../../../remote/ssh/access";
import { parseRedisMapList, parseClientList } from "../../../../remote/probe/parse/redis-lists";
import type { EngineDiscovery, DiscoveryContext, HostDiscoveryResult } from "../../../api/discovery";
import { mergeDiscoveryResults } from "../../../shared/merge-discovery-results";
import { isLoopback } from "../../../shared/network/loopback";
import {
  tryOptionalQuery,
  buildRedisDiscoveryCommand,
  findRedisServers,
  listLocalAddresses,
  inspectRedisServer,
  redisProcessNames,
  warnAboutUnknownListenAddresses,
  sentinelProcessNames,
  detectConnectionOptions,
  type RedisServerProcess,
  type RedisEndpoint,
} from "../../server/discovery";
import { parseAddress } from "../../server/model/address";
import { findSentinelManagedServer, type RedisEndpointWithInfo } from "../../server/discovery/upstream";
import { findContainer, mapPathToHost } from "../../../shared/control/container";
import { hasZeroExitCode, runIfSudoAllows } from "../../../shared/control/host-access";
import { redisPrograms } from "../../server/discovery/programs";

const emptyDiscovery: HostDiscoveryResult = { members: [], peers: [], problems: [] };
const defaultSentinelPort = 26_379;

/** What one sentinel reports about one of the masters that it monitors. */
interface SentinelView {
  readonly name: string;
  readonly data: readonly { readonly runId: string; readonly address: string }[];
  readonly sentinels: readonly { readonly id: string; readonly address: string }[];
}

/**
 * Discovers sentinels and the data servers that they monitor. If a data server has no sentinel on its host, a sentinel
 * that is connected to it is queried.
 */
export const redisSentinelDiscovery: EngineDiscovery = {
  processNames: sentinelProcessNames,
  programs: redisPrograms,
  detect: async (access, context) => {
    const found = findRedisServers(await context.processes(), sentinelProcessNames);
    const isSentinel = ({ process }: RedisServerProcess): boolean =>
      !redisProcessNames.includes(process.name) || process.argv.join(" ").includes("[sentinel]");
    const own = await Promise.all(found.filter(isSentinel).map((one) => inspectSentinel(access, context, one)));
    const views = own.flatMap((one) => one.views);
    const data = await Promise.all(
      found.filter((one) => !isSentinel(one)).map((one) => inspectDataServer(access, context, one, views)),
    );
    // List sentinels before data servers, because the order decides their display names. The first process on a host is
    // named after the host. Later ones are named after the host and their port.
    const results = [mergeDiscoveryResults(own.map(({ discovered }) => discovered)), mergeDiscoveryResults(data)];
    const local = await listLocalAddresses(context);
    return {
      members: results.flatMap(({ members }) => members),
      peers: results.flatMap(({ peers }) => peers).filter(({ names }) => !names.some((name) => local.includes(name))),
      problems: results.flatMap(({ problems }) => problems),
      notes: [
        ...results.flatMap(({ notes = [] }) => notes),
        ...warnAboutUnknownListenAddresses(access.node, await context.processes()),
      ],
    };
  },
};

async function inspectSentinel(
  access: HostSshClient,
  context: DiscoveryContext,
  server: RedisServerProcess,
): Promise<{ readonly views: readonly SentinelView[]; readonly discovered: HostDiscoveryResult }> {
  try {
    const found = await detectConnectionOptions(access, context, server, true);
    const { info, settings, configFile, notes } = await inspectRedisServer(access, context, found, true);
    if (info.mode !== "sentinel") return { views: [], discovered: emptyDiscovery };
    const views = await readSentinelViews(context, found);
    const files = await readConfiguredFilePaths(access, configFile);
    const filesAccount = findContainer(server.process.service) === null ? server.process.account : "root";
    const readsConfigWithSudo = files.unreadable !== undefined && (await canReadAs(access, configFile, filesAccount));
    const discovered = views.map((view) =>
      buildDiscoveredMember(view, access.node, {
        ...settings,
        logFile: (files.logfile && mapPathToHost(server.process.service, files.logfile)) ?? settings.logFile,
        pidFile: (findContainer(server.process.service) === null ? files.pidfile : "") ?? settings.pidFile,
        kind: "sentinel",
        masterName: view.name,
        readsConfigWithSudo,
        announced: `${context.address}:${found.port}`,
      }),
    );
    const idle = views.length > 0 ? [] : [createMessage("redis-sentinel/monitors-nothing", { node: access.node })];
    return {
      views,
      discovered: mergeDiscoveryResults([...discovered, { ...emptyDiscovery, notes: [...notes, ...idle] }]),
    };
  } catch (error) {
    return { views: [], discovered: { ...emptyDiscovery, problems: [context.describeReason(error)] } };
  }
}

async function inspectDataServer(
  access: HostSshClient,
  context: DiscoveryContext,
  server: RedisServerProcess,
  own: readonly SentinelView[],
): Promise<HostDiscoveryResult> {
  try {
    const found = await detectConnectionOptions(access, context, server, false);
    const { info, settings, notes } = await inspectRedisServer(access, context, found, false);
    if (info.mode !== "standalone") return emptyDiscovery;
    const local = findView(own, info.runId) ?? findViewByAddress(own, context, found);
    const managed = local === undefined ? await findSentinelManagedServer(context, { endpoint: found, info }) : null;
    if (local === undefined && managed === null) return emptyDiscovery;
    const { view, sentinelHosts } =
      managed === null ? { view: local, sentinelHosts: [] } : await findRemoteView(context, own, managed);
    const announced =
      view?.data.find(({ runId }) => runId === info.runId)?.address ?? `${context.address}:${found.port}`;
    const member = { ...settings, kind: "data", masterName: view?.name ?? "", announced };
    // If no sentinel could be queried, identify the deployment by the data server's run ID. When the sentinels' hosts
    // are discovered later, the sentinels report the same run ID and are grouped with this server.
    const data = [{ runId: managed?.info.runId ?? "", address: announced }];
    const replicaHosts = info.replication?.replicas.map(({ host }) => host) ?? [];
    return mergeDiscoveryResults([
      buildDiscoveredMember(view ?? { name: "redis-sentinel", data, sentinels: [] }, access.node, member),
      { ...emptyDiscovery, peers: listPeers([...sentinelHosts, ...replicaHosts], context.addresses), notes },
    ]);
  } catch (error) {
    // Ignore the error if the process title shows a Redis Cluster node, because Redis Cluster discovery reports the
    // errors of those servers.
    const isOfCluster = server.process.argv.join(" ").includes("[cluster]");
    return isOfCluster ? emptyDiscovery : { ...emptyDiscovery, problems: [context.describeReason(error)] };
  }
}

/**
 * Finds the sentinel report that lists this data server's address as a master or replica. Matching by run ID is not
 * enough, because that ID changes at restart and the sentinels may not know the new one yet.
 */
function findViewByAddress(
  views: readonly SentinelView[],
  { address }: DiscoveryContext,
  { port }: RedisServerProcess,
): SentinelView | undefined {
  return views.find(({ data }) => data.some((one) => one.address === `${address}:${port}`));
}

async function readSentinelViews(context: DiscoveryContext, endpoint: RedisEndpoint): Promise<readonly SentinelView[]> {
  const list = async (...words: readonly string[]): Promise<readonly ReadonlyMap<string, string>[]> =>
    parseRedisMapList(
      `SENTINEL ${words[0] ?? ""}`,
      await context.call(buildRedisDiscoveryCommand(endpoint, ["SENTINEL", ...words], true)),
    );
  const address = (pairs: ReadonlyMap<string, string>): string => `${pairs.get("ip") ?? ""}:${pairs.get("port") ?? ""}`;
  const masters = await list("MASTERS");
  return Promise.all(
    masters.map(async (master) => {
      const name = master.get("name") ?? "";
      const [replicas, sentinels] = await Promise.all([list("REPLICAS", name), list("SENTINELS", name)]);
      return {
        name,
        data: [master, ...replicas].map((one) => ({ runId: one.get("runid") ?? "", address: address(one) })),
        sentinels: sentinels.map((one) => ({ id: one.get("runid") ?? "", address: address(one) })),
      };
    }),
  );
}

function findView(views: readonly SentinelView[], runId: string): SentinelView | undefined {
  return views.find(({ data }) => data.some((server) => server.runId === runId));
}

/**
 * Queries the sentinels on other hosts that monitor a data server. They are found in its CLIENT LIST by their
 * connection name, `sentinel-<id>-cmd`. Their listening port is unknown, so the default port is tried.
 */
async function findRemoteView(
  context: DiscoveryContext,
  own: readonly SentinelView[],
  { endpoint, info }: RedisEndpointWithInfo,
): Promise<{ readonly view: SentinelView | undefined; readonly sentinelHosts: readonly string[] }> {
  const clients = await tryOptionalQuery(async () =>
    parseClientList(await context.call(buildRedisDiscoveryCommand(endpoint, ["CLIENT", "LIST"]))),
  );
  const sentinelHosts = (clients ?? [])
    .filter(({ name }) => /^sentinel-[0-9a-f]+-cmd$/.test(name))
    .map(({ address }) => parseAddress(address).host);
  let view = findView(own, info.runId);
  for (const host of new Set(sentinelHosts))
    view ??= findView(
      (await tryOptionalQuery(() => readSentinelViews(context, { ...endpoint, host, port: defaultSentinelPort }))) ??
        [],
      info.runId,
    );
  return { view, sentinelHosts };
}

function listPeers(hosts: readonly string[], own: readonly string[]): HostDiscoveryResult["peers"] {
  return [...new Set(hosts)]
    .filter((host) => !own.includes(host) && !isLoopback(host))
    .map((host) => ({ names: [host] }));
}

function buildDiscoveredMember(
  view: SentinelView,
  node: string,
  settings: HostDiscoveryResult["members"][number]["member"]["settings"],
): HostDiscoveryResult {
  const own = String(settings.announced);
  const hosts = [...view.data, ...view.sentinels].map(({ address }) => getAddressHost(address));
  return {
    members: [{ clusterKeys: buildClusterKeys(view, node), clusterName: view.name, member: { node, settings } }],
    peers: listPeers(hosts, [getAddressHost(own)]),
    problems: [],
  };
}

/**
 * Builds the keys by which discovery groups servers into one deployment: the run ID and the address of each data
 * server. Both are needed, because a sentinel may not know a new run ID yet, and sentinels may use different addresses
 * for one server. The master name alone would not work, because names are often reused. Nor would the list of peer
 * sentinels, which keeps a sentinel that has moved to another deployment.
 */
function buildClusterKeys({ name, data }: SentinelView, node: string): readonly string[] {
  const keys = data.flatMap(({ runId, address }) => [
    ...(runId === "" ? [] : [runId]),
    isLoopback(getAddressHost(address)) ? `${name} ${node} ${address}` : `${name} ${address}`,
  ]);
  return [...new Set(keys)];
}

function getAddressHost(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}

/**
 * Sentinel does not support CONFIG, so read the log and PID file paths from its configuration file if the SSH user has
 * access.
 */
async function readConfiguredFilePaths(
  access: HostSshClient,
  configFile: string,
): Promise<Readonly<Record<string, string | undefined>>> {
  if (configFile === "") return {};
  const script =
    '[ -r "$1" ] || echo unreadable yes; while read -r name value; do case $name in logfile|pidfile) echo "$name $value" ;; esac; done <"$1" 2>/dev/null';
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", script, "sh", configFile] },
    { deadlineMs: 10_000, maxBytes: 64 << 10 },
  );
  const lines = stdout.split("\n").map((line) => /^(\w+) "?([^"]*)"?$/.exec(line));
  return Object.fromEntries(
    lines.flatMap((found) => (found === null ? [] : [[found[1] ?? "", found[2] || undefined]])),
  );
}

async function canReadAs(access: HostSshClient, file: string, runAs: string): Promise<boolean> {
  const argv = ["/bin/sh", "-c", '[ -r "$1" ]', "sh", file] as const;
  const output = await runIfSudoAllows(access, { argv, runAs }, { deadlineMs: 10_000, maxBytes: 1 << 10 });
  return output !== null && hasZeroExitCode(output);
}
