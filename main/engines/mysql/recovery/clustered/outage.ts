// Galera and Group Replication without a quorum.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { planBootstrap, type BootstrapGroup } from "../../../shared/start/cold-start/bootstrap";
import { createLostMemberFence } from "../../../shared/start/cold-start/fence-lost";
import { createContinueAction } from "../../../shared/start/cold-start/lost-majority";
import { hasEntry, listDirectory, locateOnHost } from "../../../shared/start/server-files/read";
import {
  findGroupMemberServer,
  getGaleraStatus,
  getGroupView,
  hasQuorum,
  listClusteredServers,
} from "../../model/groups";
import { buildFenceStep, canWriteFence } from "../fence";
import { findDataFiles, isFenced } from "../history";
import { findServerByAddress, type MysqlServer, type MysqlSnapshot } from "../../snapshot";
import { clusterConditions } from "./conditions";
import { describeGaleraBootstrap } from "./galera";
import { describeGroupBootstrap } from "./group";
import { findClusterAddresses } from "./join";

export function listUnfencedMembers(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  return listClusteredServers(snapshot).filter((server) => !isFenced(server));
}

export function describeBootstrap(
  snapshot: MysqlSnapshot,
  members: readonly MysqlServer[],
  isForced: boolean,
  lookUp: PlanLookup,
): BootstrapGroup<MysqlServer> {
  const group = (snapshot.clustering === "galera" ? describeGaleraBootstrap : describeGroupBootstrap)(
    members,
    isForced,
    lookUp,
  );
  const unmonitored = members.flatMap((server) => {
    const hosts = findClusterAddresses(server) ?? server.lastState?.group?.seedHosts ?? [];
    // The members may use addresses on a network of their own, so only a longer list proves another member.
    return hosts.length > listClusteredServers(snapshot).length
      ? hosts.filter((host) => findServerByAddress(snapshot.servers, server.node, host, null) === null)
      : [];
  });
  const warning =
    unmonitored.length === 0
      ? null
      : createMessage("mysql/warning.members-not-compared", { members: [...new Set(unmonitored)].join(", ") });
  return {
    ...group,
    preparation: mergePartialRecoveryPlans(group.preparation, stateEffect("possible-loss", warning), {
      assumptions: [clusterConditions.noQuorum()],
    }),
  };
}

function locateData(server: MysqlServer): string | null {
  return locateOnHost(server, server.memberConfig.settings.dataDirectory.replace(/\/$/, ""));
}

export const continueWithoutLost = createContinueAction<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  answers: ["mysql/NoQuorum"],
  // A cluster shrinks as its members leave, so any one of them may have been the last.
  describeQuorum: (snapshot) => {
    const voters = listUnfencedMembers(snapshot);
    return { voters, neededCount: voters.length, isServing: voters.some(hasQuorum) };
  },
  listDataDirectories: (server) => [locateData(server)],
  outage: () => clusterConditions.noQuorum(),
  planContinuation: (snapshot, survivors, lookUp) => {
    const clustering = snapshot.clustering ?? "group";
    // MySQL 5.7 cannot persist a new group name, and MySQL Shell's metadata would keep the old one.
    const cannotRename = (server: MysqlServer): boolean => {
      const has = (name: RegExp): boolean => hasEntry(listDirectory(server, lookUp, locateData(server)), name) === true;
      return has(/^mysql_innodb_cluster_metadata$/) || (has(/^mysql$/) && !has(/^mysql\.ibd$/));
    };
    if (clustering === "group" && survivors.some(cannotRename))
      return { blockers: [createMessage("mysql/force-group-by-hand")] };
    return mergePartialRecoveryPlans(
      { warnings: [createWarning(`mysql/warning.forced.${clustering}`, ["data-lost eventually"])] },
      planBootstrap(describeBootstrap(snapshot, survivors, true, lookUp)),
    );
  },
});

/** A Galera member that is receiving a state transfer cannot be read, but its cluster counts it. */
function isInClusterOf(
  snapshot: MysqlSnapshot,
  viewer: MysqlServer,
  server: MysqlServer,
  serving: readonly MysqlServer[],
): boolean {
  const status = getGaleraStatus(viewer);
  if (status === null)
    return getGroupView(viewer)?.some((one) => findGroupMemberServer(snapshot, viewer, one) === server) === true;
  if (serving.includes(server)) {
    // Both sides of a forced split keep the UUID, but a member that is alone shares no component with another.
    const own = getGaleraStatus(server);
    const isEitherAlone = status.clusterSize === 1 || own?.clusterSize === 1;
    return own?.clusterUuid === status.clusterUuid && (server === viewer || !isEitherAlone);
  }
  return (
    server.memberState.kind !== "stopped" &&
    server.memberState.kind !== "unseen" &&
    status.clusterSize - status.arbitratorCount > serving.length
  );
}

export const fenceLostMember = createLostMemberFence<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  listMembers: listClusteredServers,
  listViews: (snapshot) => {
    const members = listClusteredServers(snapshot);
    const serving = members.filter(hasQuorum);
    return serving.map((viewer) => ({
      viewer: viewer.member,
      members: members.filter((server) => isInClusterOf(snapshot, viewer, server, serving)).map(({ member }) => member),
    }));
  },
  // A server for which no fence can be written is only stopped.
  isLocked: (server) => isFenced(server) || (findDataFiles(server) !== null && !canWriteFence(server)),
  planLock: (server) =>
    canWriteFence(server)
      ? { steps: [buildFenceStep(server, [])] }
      : {
          warnings: [
            createWarning("mysql/warning.may-be-started", ["data-lost on-restart"], {
              member: server.member,
              node: server.node,
            }),
          ],
        },
});
