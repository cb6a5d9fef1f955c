import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { infoOf, replicationOf } from "../../shared/redis-server/server";
import {
  fenceAddress,
  findServer,
  findSoleMaster,
  isDownstream,
  isFenced,
  listFollowers,
  listMasters,
  type ReplicationSnapshot,
  type Server,
} from "../snapshot";
import { checks, collectObjections, holds } from "./conditions";
import { planStartAsReplica } from "./start";
import {
  buildReplicaOfCall,
  checkCanFollow,
  checkReadOnlyAsReplica,
  commandMs,
  joinFragments,
  repointAndSave,
  resyncMs,
  saveRole,
} from "./steps";
import { quote } from "../../../ssh/quote";
import { findContainer, runtimeCommand } from "../../shared/control/container";
import { controlOfServer } from "../../shared/redis-server/settings";

/**
 * Makes one of several masters read-only. The server keeps its data, so the operator can export writes that exist only
 * there.
 */
export const fence: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/fence",
  risk: "R2",
  answers: ["redis-replication/SeveralMasters"],
  verifyWithinMs: commandMs,
  objections: (snapshot) =>
    collectObjections(
      checks.noSentinel(snapshot),
      listMasters(snapshot).length < 2 ? sentence("redis-replication/no-second-master") : null,
    ),
  // List the master with the fewest replicas first, because a stale master that returns after a failover has none.
  targets: (snapshot) =>
    listMasters(snapshot)
      .toSorted((one, other) => countReplicas(one) - countReplicas(other))
      .map(({ member }) => ({ target: member, objections: [] })),
  plan: (snapshot, member) => {
    const server = findServer(snapshot, member);
    if (server === null) return nothingToDo;
    const masters = listMasters(snapshot);
    const assumptions = [holds.noSentinel(), ...masters.map((master) => holds.master(master.member))];
    const isClearlyStale =
      countReplicas(server) === 0 && masters.some((other) => other !== server && countReplicas(other) > 0);
    return {
      assumptions,
      ...joinFragments(
        {
          steps: [
            {
              title: sentence("redis-replication/step.fence", { member }),
              node: server.node,
              effect: buildReplicaOfCall(server, fenceAddress),
              changes: true,
              deadlineMs: commandMs,
              preconditions: assumptions,
              postconditions: [holds.fenced(member)],
              undo: { kind: "none", reason: sentence("redis-replication/no-undo.fenced", { member }) },
            },
          ],
          goal: [holds.fenced(member)],
          objections: collectObjections(checkReadOnlyAsReplica(server)),
          warnings: [...masters.map(describeMaster), sentence("redis-replication/warning.fenced", { member })],
          ...(!isClearlyStale && { risk: "R3" }),
        },
        saveRole(server, fenceAddress, [holds.fenced(member)]),
      ),
    };
  },
};

function countReplicas(server: Server): number {
  return replicationOf(server)?.replicas.length ?? 0;
}

function describeMaster(server: Server): Sentence {
  const info = infoOf(server);
  return sentence("redis-replication/warning.master-state", {
    member: server.member,
    keys: info?.keyCount ?? 0,
    replicas: countReplicas(server),
    clients: info?.clients.connected ?? 0,
    upMs: (info?.uptimeSeconds ?? 0) * 1000,
  });
}

/** Makes a fenced, stopped or misdirected server a replica of the master. */
export const rejoin: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/rejoin",
  risk: "R2",
  answers: ["redis-replication/ServerFenced", "redis-replication/ReplicaAstray"],
  byItself: { kind: "rejoin", answers: ["redis-replication/ReplicaAstray"] },
  verifyWithinMs: resyncMs,
  objections: (snapshot) =>
    collectObjections(
      checks.noSentinel(snapshot),
      findSoleMaster(snapshot) === null ? sentence("redis-replication/needs-one-master") : null,
    ),
  targets: (snapshot) => {
    const master = findSoleMaster(snapshot);
    return snapshot.servers
      .filter((server) => server !== master && ["serving", "stopped"].includes(server.standing.kind))
      .map((server) => ({ target: server.member, objections: listRejoinObjections(snapshot, server, master) }));
  },
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    const master = findSoleMaster(snapshot);
    if (server === null || master === null) return nothingToDo;
    const assumptions = [holds.soleMaster(master.member), ...layout("redis-replication", [server])];
    if (server.standing.kind === "stopped") return { assumptions, ...planStartAsReplica(snapshot, server, master) };
    const keys = infoOf(server)?.keyCount ?? 0;
    const masterKeys = infoOf(master)?.keyCount ?? 0;
    const facts = { member: target, master: master.member, keys, masterKeys };
    const mayLoseData = isFenced(server) || (keys > 0 && !isMasterDescendant(server, master));
    return {
      assumptions,
      ...joinFragments(repointAndSave(server, master), {
        warnings: [sentence("redis-replication/warning.resync", facts), ...describeRestartPolicy(server)],
        objections: collectObjections(checkCanFollow(server, master)),
        ...(mayLoseData && { risk: "R3" }),
      }),
    };
  },
};

/**
 * A failover disables a container's restart policy, and Evenkeel restores the policy only when it starts the container.
 */
function describeRestartPolicy(server: Server): readonly Sentence[] {
  const container = findContainer(controlOfServer(server.site));
  if (container === null || !isFenced(server) || ["", "no"].includes(container.restartPolicy)) return [];
  const command = quote(runtimeCommand(container, "update", "--restart", container.restartPolicy, container.name).argv);
  return [sentence("redis-replication/warning.restart-policy", { node: server.node, command })];
}

/** Returns true if the replica's replication ID matches the master's current or previous ID. */
function isMasterDescendant(replica: Server, master: Server): boolean {
  const own = replicationOf(replica);
  const current = replicationOf(master);
  if (own === null || current === null) return false;
  return [current.replicationId, current.earlierReplicationId].includes(own.replicationId);
}

function listRejoinObjections(
  snapshot: ReplicationSnapshot,
  server: Server,
  master: Server | null,
): readonly Sentence[] {
  if (server.standing.kind === "stopped") return controlObjections("redis-replication", server);
  if (master === null || !isDownstream(snapshot, server, master)) return [];
  const isDirect = listFollowers(snapshot, master).includes(server);
  const facts = { member: server.member, master: master.member };
  return [sentence(isDirect ? "redis-replication/copies-it-already" : "redis-replication/in-cascade", facts)];
}
