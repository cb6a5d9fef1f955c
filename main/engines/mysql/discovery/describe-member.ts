import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostDiscoveryResult } from "../../api/discovery";
import { findContainer } from "../../shared/control/container";
import { findNearestAddress, resolveHostNamesRemotely } from "../../shared/network/host-addresses";
import { isLocalOnlyAddress, isLoopback } from "../../shared/network/loopback";
import { resolveHostPath } from "../../shared/paths";
import { parseServiceControl, type Container } from "../../shared/control/service-control";
import { isOptionOn } from "../reading/option-files";
import { parseHostList, removePort } from "../reading/server-state";
import { findWrittenLogFile } from "./log-files";
import type { MysqlSettings } from "../settings";
import type { Installation } from "./inspect-process";
import type { ServerReport } from "./log-in";

export interface SourceAddress {
  readonly host: string;
  readonly port: number;
}

/** The addresses that Docker, Podman and libvirt give to their bridge on every host. */
const bridgeAddressPattern = /^(?:172\.(?:1[7-9]|2\d|3[01])\.0\.1|10\.8[89]\.0\.1|192\.168\.122\.1)$/;

/**
 * Works out which cluster a server belongs to and which other hosts to search. `storedSources` are the sources that the
 * files of a server without a `report` name.
 */
export async function describeMember(
  access: HostSshClient,
  context: DiscoveryContext,
  installation: Installation,
  report: ServerReport | null,
  storedSources: readonly SourceAddress[] = [],
): Promise<Omit<HostDiscoveryResult, "problems">> {
  const { node } = access;
  const cluster = describeCluster(installation, report);
  const sources = report?.channels.map(({ sourceHost: host, sourcePort: port }) => ({ host, port })) ?? storedSources;
  const named = [...sources.map(({ host }) => host), ...(report?.replicaHosts ?? []), ...cluster.hosts];
  const related = new Map(
    await Promise.all(
      [...new Set(named)]
        .filter((host) => host !== "")
        .map(
          async (host) =>
            [host, /^[\d.]+$|:/.test(host) ? [host] : await resolveHostNamesRemotely(access, [host])] as const,
        ),
    ),
  );
  const containers = (await context.processes()).flatMap(({ container }) => container ?? []);
  const container = findContainer(parseServiceControl(installation.settings.control));
  /** True for an address that means something else on every host, such as the name of a container. */
  const isLocalName = (host: string): boolean =>
    isLoopback(host) ||
    bridgeAddressPattern.test(host) ||
    containers.some(({ address, name }) => host === address || host === name) ||
    (container !== null && related.get(host)?.length === 0);
  const toKey = ({ host, port }: SourceAddress): string =>
    isLocalName(host) ? `${node} ${isLoopback(host) ? "loopback" : host}:${port}` : `${host}:${port}`;
  const remote = [...related].filter(
    ([host, addresses]) => !isLocalName(host) && !addresses.some((one) => context.addresses.includes(one)),
  );
  const isConfined =
    related.size > 0 && [...related.keys()].every((host) => isLocalName(host) && !bridgeAddressPattern.test(host));
  const settings = {
    ...installation.settings,
    ...choosePeerAddress(context, installation, report, remote[0]?.[1][0], isConfined),
    ...(report !== null && locateFiles(installation.settings, report)),
    clustering: cluster.clustering,
  };
  const own = [
    ...[context.address, ...context.addresses, "127.0.0.1"].map((host) => ({ host, port: settings.port })),
    ...listContainerNames(container).map((host) => ({ host, port: report?.variables.port ?? settings.port })),
  ];
  const upstream = sources.flatMap(({ host, port }) =>
    [host, ...(related.get(host) ?? [])].map((one) => ({ host: one, port })),
  );
  const otherAddresses = [...new Set([context.address, ...context.addresses, ...listContainerNames(container)])]
    .filter((address) => address !== settings.peerHost)
    .join(" ");
  const isMariadb = report === null ? settings.processName === "mariadbd" : report.variables.flavor === "mariadb";
  return {
    members: [
      {
        // The addresses of a source's replicas are not keys, because they have no port and may be those of a gateway.
        clusterKeys: [
          ...[...own, ...upstream].map(toKey),
          ...cluster.keys,
          ...listIdentityKeys(node, container, report),
        ],
        clusterName: isMariadb ? "mariadb" : "mysql",
        member: { node, settings: { ...settings, otherAddresses } },
      },
    ],
    peers: remote.map(([host, [address]]) => ({ names: [...new Set([host, address ?? host])] })),
  };
}

function listContainerNames(container: Container | null): readonly string[] {
  return container === null || container.address === "" ? [] : [container.name, container.address];
}

/**
 * Lists keys that join a replica to a source that it reaches through a proxy or by a Compose service name. MariaDB has no
 * server UUID, and its server IDs are taken to be unique only within one container network.
 */
function listIdentityKeys(node: string, container: Container | null, report: ServerReport | null): readonly string[] {
  if (report === null) return [];
  const { serverId, serverUuid } = report.variables;
  const connected = report.channels.filter(({ receiver }) => receiver === "running");
  const network =
    container === null || ["default", "bridge", "host"].includes(container.networkMode) ? null : container.networkMode;
  return [
    [serverId, serverUuid] as const,
    ...connected.map((one) => [one.sourceServerId, one.sourceUuid] as const),
  ].flatMap(([id, uuid]) =>
    uuid === null && network === null ? [] : [`server ${id ?? ""} ${uuid ?? `${node} ${network ?? ""}`}`],
  );
}

function describeCluster(
  { options }: Installation,
  report: ServerReport | null,
): { readonly clustering: string; readonly keys: readonly string[]; readonly hosts: readonly string[] } {
  const configuredGalera = isOptionOn(options["wsrep_on"]) === false ? undefined : options["wsrep_cluster_address"];
  const galeraHosts =
    report === null ? configuredGalera && parseHostList(configuredGalera.value) : report.variables.galera?.addresses;
  if (galeraHosts !== undefined) {
    const status = report?.status.galera;
    const keys = [
      ...(galeraHosts.length > 1 ? [`galera ${galeraHosts.toSorted().join()}`] : []),
      ...(status?.isInPrimaryComponent === true ? [`galera ${status.clusterUuid}`] : []),
    ];
    return { clustering: "galera", keys, hosts: [...galeraHosts, ...(status?.memberAddresses ?? []).map(removePort)] };
  }
  const groupName = report === null ? options["group_replication_group_name"]?.value : report.variables.group?.name;
  const isReplicaOnly =
    report !== null && report.channels.length > 0 && report.groupMembers.every(({ state }) => state === "OFFLINE");
  if (groupName === undefined || isReplicaOnly) return { clustering: "", keys: [], hosts: [] };
  const hosts = [
    ...(report?.groupMembers ?? []).map(({ host }) => host),
    ...(report?.variables.group?.seedHosts ?? []),
  ];
  return { clustering: "group", keys: [`group ${groupName}`], hosts };
}

/**
 * Chooses the address that a recovery gives to the other servers. `isConfined` says that every known peer is on this
 * host, and is reached through loopback or a container network.
 */
function choosePeerAddress(
  { address, addresses }: DiscoveryContext,
  { settings }: Installation,
  report: ServerReport | null,
  remotePeer: string | undefined,
  isConfined: boolean,
): Pick<MysqlSettings, "peerHost" | "peerPort"> {
  const container = findContainer(parseServiceControl(settings.control));
  if (isConfined && container !== null && container.address !== "") {
    // Only a network that the user has created resolves the names of containers.
    const peerHost = ["default", "bridge"].includes(container.networkMode) ? container.address : container.name;
    return { peerHost, peerPort: report?.variables.port ?? settings.port };
  }
  const reported = addresses.find((one) => one === report?.variables.reportHost);
  const nearest = remotePeer === undefined ? address : findNearestAddress([address, ...addresses], remotePeer);
  const isBound = !isLocalOnlyAddress(settings.host);
  return {
    peerHost: isBound || isConfined ? settings.host : (reported ?? nearest ?? address),
    peerPort: settings.port,
  };
}

/** MySQL reports `stderr` and MariaDB nothing if the log is not a file. A relative path is in the data directory. */
function locateFiles(
  { logFile }: MysqlSettings,
  { dataDirectory, errorLog, logServices }: ServerReport,
): Pick<MysqlSettings, "dataDirectory" | "logFile"> {
  const path = errorLog === "" || errorLog === "stderr" ? null : resolveHostPath(dataDirectory, errorLog);
  return { dataDirectory, logFile: findWrittenLogFile(path, logServices) ?? logFile };
}
