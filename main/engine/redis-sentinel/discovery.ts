import { sentence } from "../../../contract/i18n/message";
import type { NodeAccess } from "../../ssh/access";
import { parsePairLists, parseClients } from "../../probe/parse/redis-lists";
import type { Discovery, DiscoveryAsk, Discovered } from "../engine";
import { foundTogether } from "../shared/found-together";
import { isLoopback } from "../shared/loopback";
import {
  askOptionally,
  callOf,
  foundServers,
  listLocalAddresses,
  lookAtServer,
  redisProcessNames,
  reportUnaddressed,
  sentinelProcessNames,
  spokenTo,
  type FoundServer,
  type RedisPlace,
} from "../shared/redis-server/discovery";
import { parseAddress } from "../shared/redis-server/address";
import { findSentinelManaged, type ChainLink } from "../shared/redis-server/upstream";
import { findContainer, hostPath } from "../shared/control/container";

const nothing: Discovered = { members: [], peers: [], problems: [] };
const sentinelPort = 26_379;

/** What one sentinel reports about one of the masters that it monitors. */
interface View {
  readonly name: string;
  readonly data: readonly { readonly runId: string; readonly address: string }[];
  readonly sentinels: readonly { readonly id: string; readonly address: string }[];
}

/**
 * Discovers sentinels and the data servers that they monitor. If a data server has no sentinel on its host, a sentinel
 * that is connected to it is queried.
 */
export const redisSentinelDiscovery: Discovery = {
  processNames: sentinelProcessNames,
  look: async (access, ask) => {
    const found = foundServers(await ask.processes(), sentinelProcessNames);
    const isSentinel = ({ process }: FoundServer): boolean =>
      !redisProcessNames.includes(process.name) || process.argv.join(" ").includes("[sentinel]");
    const own = await Promise.all(found.filter(isSentinel).map((one) => lookAtSentinel(access, ask, one)));
    const views = own.flatMap((one) => one.views);
    const data = await Promise.all(
      found.filter((one) => !isSentinel(one)).map((one) => lookAtData(access, ask, one, views)),
    );
    // Sentinels come first, so a sentinel is named after its host and a data server on the same host gets the host name
    // plus its port.
    const parts = [foundTogether(own.map(({ sighted }) => sighted)), foundTogether(data)];
    const local = await listLocalAddresses(ask);
    return {
      members: parts.flatMap(({ members }) => members),
      peers: parts.flatMap(({ peers }) => peers).filter(({ names }) => !names.some((name) => local.includes(name))),
      problems: [
        ...parts.flatMap(({ problems }) => problems),
        ...reportUnaddressed(access.node, await ask.processes()),
      ],
    };
  },
};

async function lookAtSentinel(
  access: NodeAccess,
  ask: DiscoveryAsk,
  server: FoundServer,
): Promise<{ readonly views: readonly View[]; readonly sighted: Discovered }> {
  try {
    const found = await spokenTo(access, ask, server, true);
    const { info, settings, configFile, problems } = await lookAtServer(access, ask, found, true);
    if (info.mode !== "sentinel") return { views: [], sighted: nothing };
    const views = await viewsOf(ask, found);
    const files = await configuredFiles(access, configFile);
    const sighted = views.map((view) =>
      sightedBy(view, access.node, {
        ...settings,
        logFile: (files.logfile && hostPath(server.process.service, files.logfile)) ?? settings.logFile,
        pidFile: (findContainer(server.process.service) === null ? files.pidfile : "") ?? settings.pidFile,
        kind: "sentinel",
        masterName: view.name,
        announced: `${ask.address}:${found.port}`,
      }),
    );
    const idle = views.length > 0 ? [] : [sentence("redis-sentinel/monitors-nothing", { node: access.node })];
    return { views, sighted: foundTogether([...sighted, { ...nothing, problems: [...problems, ...idle] }]) };
  } catch (error) {
    return { views: [], sighted: { ...nothing, problems: [ask.reasonOf(error)] } };
  }
}

async function lookAtData(
  access: NodeAccess,
  ask: DiscoveryAsk,
  server: FoundServer,
  own: readonly View[],
): Promise<Discovered> {
  try {
    const found = await spokenTo(access, ask, server, false);
    const { info, settings, problems } = await lookAtServer(access, ask, found, false);
    if (info.mode !== "standalone") return nothing;
    const local = findView(own, info.runId) ?? atAddress(own, ask, found);
    const managed = local === undefined ? await findSentinelManaged(ask, { place: found, info }) : null;
    if (local === undefined && managed === null) return nothing;
    const { view, sentinelHosts } =
      managed === null ? { view: local, sentinelHosts: [] } : await findRemoteView(ask, own, managed);
    const announced = view?.data.find(({ runId }) => runId === info.runId)?.address ?? `${ask.address}:${found.port}`;
    const member = { ...settings, kind: "data", masterName: view?.name ?? "", announced };
    // Without a view, the run ID joins this server to its sentinels once their hosts are visited.
    const data = [{ runId: managed?.info.runId ?? "", address: announced }];
    const replicaHosts = info.replication?.replicas.map(({ host }) => host) ?? [];
    return foundTogether([
      sightedBy(view ?? { name: "redis-sentinel", data, sentinels: [] }, access.node, member),
      { members: [], peers: listPeers([...sentinelHosts, ...replicaHosts], ask.addresses), problems },
    ]);
  } catch (error) {
    // It is unknown which deployment the server belongs to. A Redis Cluster node is marked in its process title, and
    // that engine reports the error.
    const isOfCluster = server.process.argv.join(" ").includes("[cluster]");
    return isOfCluster ? nothing : { ...nothing, problems: [ask.reasonOf(error)] };
  }
}

/** Matches by address, because a restarted server has a new run ID that its sentinels may not know yet. */
function atAddress(views: readonly View[], { address }: DiscoveryAsk, { port }: FoundServer): View | undefined {
  return views.find(({ data }) => data.some((one) => one.address === `${address}:${port}`));
}

async function viewsOf(ask: DiscoveryAsk, place: RedisPlace): Promise<readonly View[]> {
  const list = async (...words: readonly string[]): Promise<readonly ReadonlyMap<string, string>[]> =>
    parsePairLists(`SENTINEL ${words[0] ?? ""}`, await ask.call(callOf(place, ["SENTINEL", ...words], true)));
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

function findView(views: readonly View[], runId: string): View | undefined {
  return views.find(({ data }) => data.some((server) => server.runId === runId));
}

/** Sentinels name their connections `sentinel-<id>-cmd`. Nothing reveals their listening port, so the default one is tried. */
async function findRemoteView(
  ask: DiscoveryAsk,
  own: readonly View[],
  { place, info }: ChainLink,
): Promise<{ readonly view: View | undefined; readonly sentinelHosts: readonly string[] }> {
  const clients = await askOptionally(async () => parseClients(await ask.call(callOf(place, ["CLIENT", "LIST"]))));
  const sentinelHosts = (clients ?? [])
    .filter(({ name }) => /^sentinel-[0-9a-f]+-cmd$/.test(name))
    .map(({ address }) => parseAddress(address).host);
  let view = findView(own, info.runId);
  for (const host of new Set(sentinelHosts))
    view ??= findView(
      (await askOptionally(() => viewsOf(ask, { ...place, host, port: sentinelPort }))) ?? [],
      info.runId,
    );
  return { view, sentinelHosts };
}

function listPeers(hosts: readonly string[], own: readonly string[]): Discovered["peers"] {
  return [...new Set(hosts)]
    .filter((host) => !own.includes(host) && !isLoopback(host))
    .map((host) => ({ names: [host] }));
}

function sightedBy(
  view: View,
  node: string,
  settings: Discovered["members"][number]["member"]["settings"],
): Discovered {
  const own = String(settings.announced);
  const hosts = [...view.data, ...view.sentinels].map(({ address }) => hostOf(address));
  return {
    members: [{ clusterKeys: keysOf(view, node), clusterName: view.name, member: { node, settings } }],
    peers: listPeers(hosts, [hostOf(own)]),
    problems: [],
  };
}

/**
 * Builds the keys that identify a deployment. Master names are often reused, so the keys are the monitored servers,
 * which all its sentinels share even during a failover. Both run ID and address are used: a sentinel may not know a new
 * server's run ID yet, and sentinels may use a host name or an IP address for the same server. Peer sentinels are not
 * used, because a sentinel that moved to another deployment is still listed by its old peers.
 */
function keysOf({ name, data }: View, node: string): readonly string[] {
  const keys = data.flatMap(({ runId, address }) => [
    ...(runId === "" ? [] : [runId]),
    isLoopback(hostOf(address)) ? `${name} ${node} ${address}` : `${name} ${address}`,
  ]);
  return [...new Set(keys)];
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}

/**
 * Sentinel does not support CONFIG, so read the log and PID file paths from its configuration file if the SSH user has
 * access.
 */
async function configuredFiles(
  access: NodeAccess,
  configFile: string,
): Promise<Readonly<Record<string, string | undefined>>> {
  if (configFile === "") return {};
  const script =
    'while read -r name value; do case $name in logfile|pidfile) echo "$name $value" ;; esac; done <"$1" 2>/dev/null';
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", script, "sh", configFile] },
    { deadlineMs: 10_000, maxBytes: 64 << 10 },
  );
  const lines = stdout.split("\n").map((line) => /^(\w+) "?([^"]*)"?$/.exec(line));
  return Object.fromEntries(
    lines.flatMap((found) => (found === null ? [] : [[found[1] ?? "", found[2] || undefined]])),
  );
}
