// Keeps the saved settings in step with servers that restart. It discovers one host at a time, and asks nobody anything.
import { isDeepStrictEqual } from "node:util";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster, DiscoveredCluster, Member, Node } from "../../../../contract/model/inventory";
import { createSharedHandlerFunctions } from "../../inventory/request-helpers";
import { findProcessAgeMs } from "../../../remote/probe/server-pid";
import { logStoreFailure } from "../../../base/store/store-error";
import { runDiscovery, type DiscoveryServices } from "../find-cluster";
import { diffSettings, pairMembers } from "../merge";
import { inferServiceAccess } from "../rediscover";
import { followServer } from "./compare-settings";
import {
  findDueHost,
  listChangedHosts,
  listUnreadHosts,
  markCompared,
  updateSeenServers,
  type SeenServers,
  type ServerTimes,
} from "./restarts";
import { openComparisonTimes } from "./store";

/** A comparison takes about a second, and a monitoring plugin has a deadline. The next command takes the next hosts. */
const maxHostsPerCommand = 3;

export interface SettingsFollower {
  /** Resolves when a comparison that this poll began has ended. */
  notePoll(assessment: Assessment): Promise<void>;
  /** For a command that reports once: compares the servers that have restarted since. Resolves to true if the cluster was changed. */
  catchUp(clusterId: string): Promise<boolean>;
}

interface HostDiscovery {
  readonly clusters: readonly DiscoveredCluster[];
  readonly isComplete: boolean;
}

export function createSettingsFollower(deps: DiscoveryServices): SettingsFollower {
  const editing = createSharedHandlerFunctions(deps);
  const seenByCluster = new Map<string, SeenServers>();
  const compared = openComparisonTimes(deps);
  let isBusy = false;

  function getTimes(cluster: Cluster): ServerTimes {
    const polled = deps.monitor.findLastReadings(cluster.clusterId) ?? [];
    const readings = new Map(polled.map((one) => [one.memberConfig.member, one.readings]));
    return {
      findComparedAtMs: (node) => compared.findMs(cluster, node),
      findProcessAgeMs: (member) => findProcessAgeMs(readings.get(member)),
    };
  }

  async function discoverHost(cluster: Cluster, node: Node): Promise<HostDiscovery> {
    const engine = deps.getEngineForCluster(cluster);
    let declinedCount = 0;
    const wire = deps.openUnattendedWire(cluster.clusterId);
    const { clusters, problems } = await runDiscovery(
      { ...deps, wire },
      {
        discoveryId: `follow ${cluster.clusterId}`,
        name: cluster.name,
        engines: [engine],
        login: node.login,
        saved: [node],
        added: [],
        service: inferServiceAccess(engine, cluster),
        addressHosts: {},
        unattended: { onDeclined: () => void (declinedCount += 1) },
      },
    ).finally(() => wire.close());
    return { clusters, isComplete: declinedCount + problems.length === 0 };
  }

  async function save(clusterId: string, node: string, discovery: HostDiscovery): Promise<void> {
    const follow = (cluster: Cluster): Cluster =>
      followHost(cluster, node, discovery, deps.getEngineForCluster(cluster).discovery?.scoreMatch);
    const saved = deps.findCluster(clusterId);
    if (saved === null || isDeepStrictEqual(follow(saved), saved)) return;
    await deps.inventory.update((all) =>
      all.map((before) => {
        // A run keeps the settings that it was approved with. Its end is followed by another comparison.
        if (before.clusterId !== clusterId || deps.runner.isRecoveryActive(clusterId)) return before;
        const after = follow(before);
        for (const [at, member] of after.members.entries())
          editing.note(before.name, member.member, diffSettings(before.members[at] ?? member, member));
        return after;
      }),
    );
    editing.changed(editing.getCluster(clusterId));
  }

  async function compareHost(cluster: Cluster, node: Node): Promise<void> {
    const { clusterId, members } = cluster;
    const names = members.filter((one) => one.node === node.node).map(({ member }) => member);
    const markDone = (): void =>
      void seenByCluster.set(
        clusterId,
        markCompared(seenByCluster.get(clusterId) ?? new Map(), names, deps.clock.nowMs()),
      );
    const atMs = deps.clock.nowMs();
    // A server that cannot be read now may not be found either, so the comparison does not count for it.
    const isRead = !listUnreadHosts(deps.monitor.latest(clusterId)?.members ?? []).has(node.node);
    try {
      await save(clusterId, node.node, await discoverHost(cluster, node));
      if (isRead && !deps.runner.isRecoveryActive(clusterId)) compared.note({ clusterId, node: node.node, atMs });
    } finally {
      if (!deps.runner.isRecoveryActive(clusterId)) markDone();
    }
  }

  return {
    catchUp: async (clusterId) => {
      const [cluster, assessment] = [deps.findCluster(clusterId), deps.monitor.latest(clusterId)];
      if (cluster === null || assessment === null || deps.runner.isRecoveryActive(clusterId)) return false;
      const hosts = listChangedHosts(assessment, getTimes(cluster)).slice(0, maxHostsPerCommand);
      // The command still reports its readings if the data directory is full or read-only.
      for (const node of cluster.nodes.filter((one) => hosts.includes(one.node)))
        await compareHost(cluster, node).catch((error: unknown) => logStoreFailure(`settings of ${node.node}`, error));
      return !isDeepStrictEqual(deps.findCluster(clusterId), cluster);
    },
    notePoll: async (assessment) => {
      const { clusterId } = assessment;
      const cluster = deps.findCluster(clusterId);
      if (cluster === null) return void seenByCluster.delete(clusterId);
      const seen = updateSeenServers(seenByCluster.get(clusterId) ?? new Map(), assessment, getTimes(cluster));
      seenByCluster.set(clusterId, seen);
      if (isBusy || deps.runner.isRecoveryActive(clusterId)) return;
      const host = findDueHost(seen, assessment);
      const node = cluster.nodes.find((one) => one.node === host);
      if (node === undefined) return;
      isBusy = true;
      await compareHost(cluster, node).finally(() => (isBusy = false));
    },
  };
}

function followHost(
  cluster: Cluster,
  node: string,
  { clusters, isComplete }: HostDiscovery,
  scoreMatch: Parameters<typeof pairMembers>[2],
): Cluster {
  const discovered = clusters.flatMap(({ members }) => members).filter((one) => one.node === node);
  const pairs = pairMembers(cluster.members, discovered, scoreMatch);
  const follow = (saved: Member): Member => {
    const found = pairs.get(saved);
    if (found === undefined) return saved;
    // After pg_upgradecluster, the old server may run beside the new one, on another port.
    const unpaired = discovered.filter((one) => ![...pairs.values()].includes(one));
    const hasRival = pairMembers([saved], unpaired, scoreMatch).size > 0;
    return followServer(saved, found, isComplete && !hasRival);
  };
  return { ...cluster, members: cluster.members.map(follow) };
}
