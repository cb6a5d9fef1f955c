import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { mapPathToHost } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import * as memberProcess from "../../shared/process/member-process";
import { joinMembers } from "../../shared/start/cold-start/positions";
import { createQuorumChecks } from "../../shared/quorum/voting";
import {
  getConfiguredServerList,
  hasHierarchicalQuorum,
  findLeader,
  findDuplicateIdServers,
  findServer,
  listServersServingClients,
  zookeeperQuorumAdapter,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../snapshot";
import { isDataClosed } from "../reading/probes";
import {
  formatServerListsForComparison,
  isServerListOutdated,
  formatServerList,
  type EnsembleMembership,
} from "../reading/server-lines";

const quorumChecks = createQuorumChecks("zookeeper", zookeeperQuorumAdapter);

/** The preconditions and postconditions that ZooKeeper recoveries use. */
export const {
  conditions,
  checks,
  evaluators: zookeeperEvaluators,
} = defineRecoveryConditions<EnsembleSnapshot>("zookeeper")({
  ...memberProcess.createProcessStateConditionChecks("zookeeper", findServer),
  ...quorumChecks,
  majorityWithout: (now, params: MemberConditionParams) =>
    hasHierarchicalQuorum(now) ? createMessage("zookeeper/votes-weighed") : quorumChecks.majorityWithout(now, params),
  noQuorum: (now) => {
    const serving = now.servers.filter(({ member }) => isServingWithQuorum(now, member));
    return serving.length === 0 ? null : createMessage("outage/has-quorum", { members: joinMembers(serving) });
  },
  serves: (now, { member }: MemberConditionParams) =>
    isServingWithQuorum(now, member) ? null : createMessage("zookeeper/does-not-serve", { member }),
  /** Passes if the server is running, with or without a quorum. */
  runs: (now, { member }: MemberConditionParams) =>
    findServer(now, member)?.memberState.kind === "waiting" || isServingWithQuorum(now, member)
      ? null
      : createMessage("zookeeper/does-not-run", { member }),
  emptied: (now, { member }: MemberConditionParams) => {
    const disk = findServer(now, member)?.disk;
    return disk?.kind === "value" && disk.value.currentEpoch === null && !isDataClosed(disk.value)
      ? null
      : createMessage("zookeeper/data-there", { member });
  },
  hasData: (now, { member }: MemberConditionParams) => {
    const disk = findServer(now, member)?.disk;
    return disk?.kind === "value" && disk.value.currentEpoch !== null
      ? null
      : createMessage("zookeeper/data-not-seen", { member });
  },
});

function isServingWithQuorum(now: EnsembleSnapshot, member: string): boolean {
  return listServersServingClients(now).some(
    (server) => server.member === member && server.memberState.kind !== "read-only",
  );
}

/**
 * Lists the reasons why starting these ZooKeeper servers could leave the ensemble with two different server lists. A
 * start is safe if the server's configured list matches the list in use, or is an older dynamic configuration that
 * ZooKeeper will update. Otherwise the configuration files of all servers must be readable and must agree.
 */
export function listEnsembleMembershipConflicts(
  snapshot: EnsembleSnapshot,
  started: readonly ZookeeperServer[],
): readonly Message[] {
  const { servers, serversWithOtherList } = snapshot;
  const duplicates = findDuplicateIdServers(snapshot);
  if (duplicates.some((server) => started.includes(server)))
    return [createMessage("zookeeper/id-twice", { members: duplicates.map(({ member }) => member).join(", ") })];
  // Refuse if a server runs with a different server list from the majority (`serversWithOtherList`), unless it is being restarted.
  // Only a restart makes a server reload the list from its configuration file.
  if (serversWithOtherList.some((name) => !started.some(({ member }) => member === name)))
    return [createMessage("zookeeper/lists-differ")];
  const unknown = started.filter(
    (server) => getConfiguredServerList(server) === null && !isConfigInStoppedContainer(server),
  );
  if (unknown.length > 0) return unknown.map(({ member }) => createMessage("zookeeper/file-not-read", { member }));
  const activeList = findRunningServerList(servers.filter(({ member }) => !serversWithOtherList.includes(member)));
  const isEffective = (list: EnsembleMembership): boolean =>
    activeList === null || !isServerListOutdated(list, activeList);
  const startedFiles = started.flatMap((server) => getConfiguredServerList(server) ?? []).filter(isEffective);
  if (activeList !== null && new Set(formatServerListsForComparison([activeList, ...startedFiles])).size === 1)
    return [];
  const files = servers.flatMap((server) => {
    const list = getConfiguredServerList(server);
    return list === null || !isEffective(list) ? [] : [{ server, list }];
  });
  if (new Set(formatServerListsForComparison(files.map(({ list }) => list))).size > 1) {
    const lists = files.map(({ server, list }) => `${server.member}: ${formatServerList(list)}`).join("; ");
    return [createMessage("zookeeper/files-differ", { lists })];
  }
  // If no running server reports a server list, allow the start even with unreadable configuration files, because it is
  // then no riskier than a host reboot. The plan only warns about those files.
  return activeList === null
    ? []
    : listUnreadableConfigs(servers).map((member) => createMessage("zookeeper/file-not-read", { member }));
}

/**
 * Returns true if the server is stopped and its configuration file is inside its container, where it cannot be read.
 * The official Docker image stores the file there.
 */
function isConfigInStoppedContainer({ memberConfig: { settings }, memberState }: ZookeeperServer): boolean {
  return (
    memberState.kind === "stopped" && mapPathToHost(parseServiceControl(settings.control), settings.configFile) === null
  );
}

function listUnreadableConfigs(servers: readonly ZookeeperServer[]): readonly string[] {
  return servers.filter((server) => getConfiguredServerList(server) === null).map(({ member }) => member);
}

/**
 * Lists the warnings to show before restarting servers whose configuration file has changed since startup, is outdated,
 * or cannot be read.
 */
export function listConfigChangeWarnings(snapshot: EnsembleSnapshot, members: readonly string[]): readonly Warning[] {
  const leader = findLeader(snapshot);
  const running = leader?.list.kind === "value" ? leader.list.value : null;
  const isChanged = (server: ZookeeperServer): boolean => {
    const file = getConfiguredServerList(server);
    if (running === null || file === null || file.servers.length === 0) return false;
    return new Set(formatServerListsForComparison([running, file])).size > 1;
  };
  const unreadable = listUnreadableConfigs(snapshot.servers);
  return [
    ...snapshot.servers
      .filter((server) => members.includes(server.member) && isChanged(server) && !hasOutdatedConfig(snapshot, server))
      .map(({ member }) => createWarning("zookeeper/warning.configuration-changed", [], { member })),
    ...listOutdatedConfigWarnings(snapshot, members),
    ...snapshot.servers
      .filter((server) => members.includes(server.member) && isConfigInStoppedContainer(server))
      .map(({ member }) =>
        createWarning("zookeeper/warning.configuration-in-container", ["start-fails unchecked"], { member }),
      ),
    ...(running === null && unreadable.length > 0
      ? [createWarning("zookeeper/warning.files-unseen", ["start-fails unchecked"], { members: unreadable.join(", ") })]
      : []),
  ];
}

/**
 * Warns about servers that were down during a dynamic reconfiguration and will therefore start with the previous server
 * list.
 */
export function listOutdatedConfigWarnings(snapshot: EnsembleSnapshot, members: readonly string[]): readonly Warning[] {
  return snapshot.servers
    .filter((server) => members.includes(server.member) && hasOutdatedConfig(snapshot, server))
    .map(({ member }) => createWarning("zookeeper/warning.configuration-outdated", [], { member }));
}

/**
 * Returns true if the server list in this server's configuration file is older than, and different from, the list that
 * the ensemble is running with.
 */
function hasOutdatedConfig({ servers }: EnsembleSnapshot, server: ZookeeperServer): boolean {
  const [file, running] = [getConfiguredServerList(server), findRunningServerList(servers)];
  if (file === null || running === null) return false;
  return isServerListOutdated(file, running) && new Set(formatServerListsForComparison([file, running])).size > 1;
}

/** Returns the server list that the running servers use, preferring a report that includes its version. */
function findRunningServerList(servers: readonly ZookeeperServer[]): EnsembleMembership | null {
  const activeList = servers.flatMap(({ list }) => (list.kind === "value" ? [list.value] : []));
  return activeList.find(({ version }) => version !== null) ?? activeList[0] ?? null;
}
