import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import {
  getConfiguredServerList,
  hasHierarchicalQuorum,
  findDuplicateIdServers,
  listServersServingClients,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../snapshot";
import { peerAddressOutdatedFindings } from "../clients/own-addresses";
import { hasServerId, unknownServerId } from "../settings";
import { formatServerListsForComparison, formatServerList } from "../reading/server-lines";
import { clusterSubject, joinMemberNames, createServerRule, hasState, toSubject } from "./common";

export const membershipFindings = {
  "zookeeper/ServerListsDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const reported = snapshot.servers.flatMap((server) =>
        server.list.kind === "value" ? [{ server, list: server.list.value }] : [],
      );
      if (snapshot.serversWithOtherList.length === 0) return [];
      const lists = reported.map(({ server, list }) => `${server.member}: ${formatServerList(list)}`).join("; ");
      const params = { members: snapshot.serversWithOtherList.join(", "), lists };
      return [
        { subject: clusterSubject, facts: params, evidence: reported.map(({ server }) => server.list.evidence.id) },
      ];
    },
  },
  // Reports a server that runs in standalone mode while other servers are serving clients. A lone standalone server is
  // not reported, because that mode is correct for an ensemble that was shrunk to one server.
  "zookeeper/ServesAlone": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually", "replication-stops now"],
    explains: ["zookeeper/ServerListsDiffer", "zookeeper/ServerRemoved"],
    checks: "states-its-cause",
    find: createServerRule((server, snapshot) => {
      const others = listServersServingClients(snapshot).filter((one) => one.member !== server.member);
      if (!hasState(server, "standalone") || others.length === 0) return null;
      const hasEnsemble = others.some((one) => !hasState(one, "standalone"));
      return { facts: { others: joinMemberNames(others), ...(!hasEnsemble && { cause: "all" }) } };
    }),
  },
  "zookeeper/ConfigurationChanged": {
    level: "degraded",
    consequences: ["replication-stops on-restart"],
    checks: "states-its-cause",
    // Reports servers whose configuration file lists different members from the running ensemble. The file takes effect
    // at the next start, and two different lists could form two quorums.
    find: (snapshot) =>
      snapshot.servers.flatMap((server): readonly DetectedProblem[] => {
        const onDisk = getConfiguredServerList(server);
        if (snapshot.listed === null || onDisk === null || onDisk.servers.length === 0) return [];
        const [running = "", file = ""] = formatServerListsForComparison([snapshot.listed, onDisk]);
        if (running === file) return [];
        const evidence = [server.disk.evidence.id, server.list.evidence.id];
        return [{ subject: toSubject(server), facts: { member: server.member, running, file }, evidence }];
      }),
  },
  ...peerAddressOutdatedFindings,
  "zookeeper/ServerIdTwice": {
    level: "critical",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const duplicates = findDuplicateIdServers(snapshot);
      if (duplicates.length === 0) return [];
      return [
        {
          subject: clusterSubject,
          facts: { members: joinMemberNames(duplicates) },
          evidence: duplicates.map(({ disk }) => disk.evidence.id),
        },
      ];
    },
  },
  "zookeeper/ServerUnknownHere": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: (snapshot: EnsembleSnapshot): readonly DetectedProblem[] => {
      const known = new Set(snapshot.servers.map(({ serverId }) => serverId));
      const unmatched = (snapshot.listed?.servers ?? []).filter(({ id }) => !known.has(id));
      // A monitored server whose ID is unknown may be any of the unmatched ones.
      if (unmatched.length <= listServersWithUnknownId(snapshot).length) return [];
      return unmatched.map(({ id, host }) => ({
        subject: { kind: "object", object: `server.${id}`, member: host },
        facts: { id, host },
        evidence: snapshot.servers.map(({ list }) => list.evidence.id),
      }));
    },
  },
  "zookeeper/ServerIdUnknown": {
    level: "unknown",
    consequences: [],
    find: (snapshot) =>
      listServersWithUnknownId(snapshot).map((server) => ({
        subject: toSubject(server),
        facts: { member: server.member },
        evidence: [server.disk.evidence.id],
        unconfirmedReason: createMessage("zookeeper/id-unread", { node: server.node }),
      })),
  },
  "zookeeper/ServerRemoved": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createServerRule((server, { listed }) => {
      const isListed = listed?.servers.some(({ id }) => id === server.serverId) ?? true;
      if (isListed || !hasServerId(server)) return null;
      // This server is missing from the ensemble's server list, so report it as removed. An observer is exempt if the
      // list covers only voters (`isComplete` is false).
      return listed?.isComplete === false && isObserver(server) ? null : { of: "list" };
    }),
  },
  "zookeeper/VotesWeighed": {
    level: "watch",
    consequences: [],
    find: (snapshot) =>
      hasHierarchicalQuorum(snapshot)
        ? [{ subject: clusterSubject, facts: {}, evidence: snapshot.servers.map(({ disk }) => disk.evidence.id) }]
        : [],
  },
} satisfies FindingGroup<"zookeeper", EnsembleSnapshot>;

function listServersWithUnknownId({ servers }: EnsembleSnapshot): readonly ZookeeperServer[] {
  return servers.filter(({ serverId }) => serverId === unknownServerId);
}

/** Returns true if the server reports that it is an observer, or its configuration file lists it as one. */
function isObserver(server: ZookeeperServer): boolean {
  const own = getConfiguredServerList(server)?.servers.find(({ id }) => id === server.serverId);
  return hasState(server, "observer") || own?.role === "observer";
}
