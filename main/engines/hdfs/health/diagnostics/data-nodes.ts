// Investigates DataNodes that do not reach a NameNode, are rejected by it, or have lost a volume.
import { getNamedMember, readFacts } from "../../../../../contract/i18n/facts";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { parseAddress, type HadoopAddress, type HadoopConfiguration } from "../../../shared/hadoop/configuration";
import { checkWorkerRoute, type WorkerRoute } from "../../../shared/hadoop/investigations";
import { checkEach, createCause, hasCause, mergeResults, selectSubject } from "../../../shared/investigate/causes";
import { checkLog, type LogSign } from "../../../shared/investigate/check-logs";
import { checkMasterAddress } from "../../../shared/investigate/check-master-address";
import { checkPaths } from "../../../shared/investigate/check-paths";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { listServingDataNodes } from "../../model/offline-data-nodes";
import { listForeignDataNodes } from "../../recovery/adopt-datanodes";
import {
  findActiveNameNode,
  findDaemon,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  type HdfsSnapshot,
  type NameNode,
} from "../../snapshot";
import type { UnknownDataNodeFacts } from "../facts";

type HdfsInquiry = Inquiry<HdfsSnapshot>;

export function checkClusterIds({ snapshot }: HdfsInquiry): Promise<CheckResult> {
  const [first] = listForeignDataNodes(snapshot);
  if (first === undefined) return Promise.resolve({});
  const facts = { stored: first.stored, clusterId: getActiveNameNodeStatus(snapshot)?.clusterId ?? "" };
  const repair = { code: "hdfs/DataNodeOfOtherCluster.remedy", facts };
  const recoveries = [{ action: "hdfs/adopt-datanodes" }];
  return Promise.resolve({ causes: [createCause("hdfs/cause.formatted", facts, { repair, recoveries })] });
}

/** Selects the finding's DataNode, or for the whole cluster those that are running and do not serve. */
function selectAbsentDataNodes(inquiry: HdfsInquiry): readonly InvestigatedServer[] {
  const { snapshot, finding } = inquiry;
  const serving = finding.subject.kind === "cluster" ? listServingDataNodes(snapshot) : [];
  const names = new Set(serving.map((one) => findDataNodeMemberName(snapshot, one)));
  return selectSubject(inquiry).filter(
    ({ member, isStopped }) => findDaemon(snapshot, member)?.kind === "datanode" && !isStopped && !names.has(member),
  );
}

export async function checkRegistration(inquiry: HdfsInquiry): Promise<CheckResult> {
  const active = findActiveNameNode(inquiry.snapshot);
  return active === null ? {} : checkReportsTo(inquiry, active, selectAbsentDataNodes(inquiry));
}

/** Investigates the DataNode that the finding gives as an example. */
export async function checkReportsToStandby(inquiry: HdfsInquiry): Promise<CheckResult> {
  const { snapshot, servers, finding } = inquiry;
  const standby = snapshot.nameNodes.find(({ member }) => member === getNamedMember(finding.facts));
  const example = snapshot.byListedName.get(readFacts<UnknownDataNodeFacts>(finding.facts).example ?? "");
  return standby === undefined
    ? {}
    : checkReportsTo(
        inquiry,
        standby,
        servers.filter(({ member }) => member === example),
      );
}

async function checkReportsTo(
  inquiry: HdfsInquiry,
  nameNode: NameNode,
  dataNodes: readonly InvestigatedServer[],
): Promise<CheckResult> {
  const { name, port, nameNodeId } = nameNode.memberConfig.settings;
  const setting = nameNodeId === "" ? "fs.defaultFS" : "dfs.namenode.rpc-address";
  const master = {
    member: nameNode.member,
    ...parseAddress(name, port),
    setting,
    restartAction: "hdfs/restart-daemon",
  };
  const listening = await checkMasterAddress(
    inquiry,
    master,
    dataNodes.map(({ node }) => node),
  );
  if (hasCause(listening)) return listening;
  return mergeResults([listening, await checkEach(dataNodes, (server) => checkDataNode(inquiry, server, nameNode))]);
}

async function checkDataNode(
  inquiry: HdfsInquiry,
  server: InvestigatedServer,
  nameNode: NameNode,
): Promise<CheckResult> {
  const { snapshot } = inquiry;
  const config = findDaemon(snapshot, server.member)?.memberConfig;
  const route = config ? await checkWorkerRoute(inquiry, server, config, describeRoute(snapshot, nameNode)) : {};
  if (hasCause(route)) return route;
  const log = await checkLog(inquiry, server, {
    signs: listRejectionSigns(nameNode),
    failure: /Initialization failed for|Exception in offerService|Problem connecting to server/,
    ...(snapshot.nameNodes.length === 1 && { endedBy: /successfully registered with NN/ }),
  });
  return mergeResults([route, log]);
}

function describeRoute({ nameNodes }: HdfsSnapshot, { memberConfig: { settings } }: NameNode): WorkerRoute {
  return {
    engine: "hdfs",
    masters: nameNodes.map(({ member, node, memberConfig, answer }) => ({
      member,
      node,
      host: parseAddress(memberConfig.settings.name, 0).host,
      takesWorkers: answer.kind === "value",
    })),
    patterns: ["fs.defaultFS", "fs.default.name", "dfs.namenode.rpc-address*", "dfs.namenode.servicerpc-address*"],
    listAddresses: (site) => listNameNodeAddresses(site, settings.nameservice),
    describeSetting: (site, { node }) => {
      const named = parseAddress(settings.name, settings.port);
      const host = isLocalOnlyAddress(named.host) ? node : named.host;
      const [own] = listAddressSettings(site, settings.nameservice);
      if (own === undefined)
        return { setting: "fs.defaultFS", value: `hdfs://${host}:${named.port}`, file: "core-site.xml" };
      const { port } = parseAddress(site.setting(own) ?? "", named.port);
      return { setting: own, value: `${host}:${port}`, file: "hdfs-site.xml" };
    },
  };
}

/** A DataNode prefers the service port. The settings of other nameservices are left out. */
function listAddressSettings(site: HadoopConfiguration, nameservice: string): readonly string[] {
  const names = site.names.filter((name) => name.endsWith("-address") || `${name}.`.includes(`.${nameservice}.`));
  const service = names.filter((name) => name.startsWith("dfs.namenode.servicerpc-address"));
  return service.length > 0 ? service : names.filter((name) => /^dfs\.namenode\.rpc-address(?!.*auxiliary)/.test(name));
}

function listNameNodeAddresses(site: HadoopConfiguration, nameservice: string): readonly HadoopAddress[] {
  const own = listAddressSettings(site, nameservice).flatMap((name) => site.setting(name) ?? []);
  const fallback = /^hdfs:\/\/([^/]+)/.exec(site.setting("fs.defaultFS") ?? "")?.slice(1) ?? [];
  return (own.length > 0 ? own : fallback).map((address) => parseAddress(address, 8020));
}

function listRejectionSigns({ node: masterNode }: NameNode): readonly LogSign[] {
  return [
    {
      code: "hdfs/cause.address-unresolved",
      pattern: /denied communication with namenode because hostname cannot be resolved \(ip=(?<address>[\da-f.:]+)/,
      describe: ({ address }, { node }) => ({
        commands: [{ node: masterNode, place: "elsewhere" as const, text: `${address} ${node}` }],
        recoveries: [],
      }),
    },
    {
      code: "hdfs/log.not-included",
      pattern: /denied communication with namenode because the host is not in the include-list/,
      describe: () => ({ recoveries: [] }),
    },
    { code: "hdfs/log.datanode-cloned", pattern: /UnregisteredNodeException/, describe: () => ({ recoveries: [] }) },
    { code: "hdfs/log.cluster-id-mismatch", pattern: /Incompatible clusterIDs/, describe: () => ({ recoveries: [] }) },
  ];
}

/** Looks at the directories that a daemon has stopped using. */
export function checkFailedDirectories(inquiry: HdfsInquiry): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), (server) => {
    const daemon = findDaemon(inquiry.snapshot, server.member);
    if (daemon?.kind === "namenode" && daemon.answer.kind === "value")
      return checkPaths(inquiry, server, daemon.answer.value.failedDirectories);
    const failed =
      daemon?.kind === "datanode" && daemon.answer.kind === "value" ? daemon.answer.value.failedVolumes : [];
    return checkPaths(
      inquiry,
      server,
      failed.map((one) => one.replace(/^(?:\[\w+\])?file:(?:\/\/)?/, "")),
    );
  });
}
