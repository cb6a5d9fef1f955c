import { type Message, createMessage } from "../../../../../contract/i18n/message";
import { type Outage, type PossibleLeader, wordEveryRefusalAs } from "../../../shared/safety/leader-replacement";
import { doesErrorProvePortOpen } from "../../../shared/process/member-process";
import {
  type MysqlServer,
  type MysqlSnapshot,
  findServer,
  isRunning,
  listClusterChannels,
  listPrimaries,
  listReplicas,
} from "../../snapshot";
import { findLastPrimary, isKeptDown, listConnectedReplicas, listFormerPrimaries } from "../history";
import { findSource, isHostUnreachable, mayBePrimary } from "../conditions";
import type { Replacement } from "../../../api/recovery";

/** Returns true for a process that has not opened its port, as during crash recovery or while it waits for disk space. */
export function isNotListening(server: MysqlServer): boolean {
  const { memberState } = server;
  return memberState.kind === "refusing" && !doesErrorProvePortOpen(memberState.reason) && !isKeptDown(server);
}

/** Returns a blocker if a replica is connected to a server that is not in the inventory, which may be the primary. */
export function findUnmonitoredSource(snapshot: MysqlSnapshot): Message | null {
  for (const replica of listReplicas(snapshot)) {
    const [channel] = listClusterChannels(replica);
    if (channel?.receiver === "running" && findSource(snapshot, replica) === null)
      return createMessage("mysql/follows-unknown-server", {
        member: replica.member,
        address: `${channel.sourceHost}:${channel.sourcePort}`,
      });
  }
  return null;
}

function getLeaderState(server: MysqlServer): PossibleLeader["state"] {
  const { kind } = server.memberState;
  if (kind === "stopped" || isKeptDown(server)) return "stopped";
  if (kind === "hung") return kind;
  if (isHostUnreachable(server)) return "unreachable";
  return kind === "silent" || isNotListening(server) ? "stoppable" : "running";
}

/** A replica reports its connection to an unreachable host until its timeout, so there only new data counts. */
function listReceivers(snapshot: MysqlSnapshot, server: MysqlServer): readonly string[] {
  if (server.memberState.kind === "stopped") return listConnectedReplicas(snapshot, server).map(({ member }) => member);
  return isHostUnreachable(server) ? server.receivers : [];
}

export function describeOutage(snapshot: MysqlSnapshot, { isAttested }: Replacement): Outage {
  // Group Replication and Galera replace their writers themselves.
  if (snapshot.clustering !== null) {
    const wording = wordEveryRefusalAs(createMessage(`mysql/no-recovery.${snapshot.clustering}`));
    return { leaders: [], unmonitoredLeader: null, possibleLeaders: [], wording };
  }
  const [former, last] = [listFormerPrimaries(snapshot), findLastPrimary(snapshot)];
  const isLast = (server: MysqlServer): boolean => (last === null ? former.includes(server) : server === last);
  const possibleLeaders = snapshot.servers
    .filter((server) => (isRunning(server) ? isLast(server) : former.includes(server) || mayBePrimary(server)))
    .toSorted((one, other) => Number(isLast(other)) - Number(isLast(one)))
    .map((server) => ({
      member: server.member,
      wasLeader: former.includes(server),
      state: getLeaderState(server),
      receivers: former.includes(server) ? listReceivers(snapshot, server) : [],
    }));
  const mayBeLeader = (names: readonly string[]): readonly Message[] => {
    const params = { members: names.join(", ") };
    return [
      createMessage("mysql/may-be-primary", params),
      ...(isAttested ? [createMessage("mysql/stop-it-first", params)] : []),
    ];
  };
  const leaders = listPrimaries(snapshot).map(({ member }) => member);
  return {
    leaders,
    unmonitoredLeader: findUnmonitoredSource(snapshot),
    possibleLeaders,
    wording: {
      leaderServes: (primary) => [createMessage("mysql/is-the-primary-now", { primary })],
      leaderUnknown: () => [createMessage("mysql/last-primary-unknown")],
      mayBeLeader,
      notProvenDown: ({ member }) => {
        const server = findServer(snapshot, member);
        if (server !== null && isRunning(server)) return [createMessage("mysql/primary-only-read-only", { member })];
        if (server === null || isAttested || !isLast(server)) return mayBeLeader([member]);
        return [
          createMessage("mysql/not-proven-down", { member }),
          ...("reason" in server.memberState ? [server.memberState.reason] : []),
        ];
      },
      stillReplicates: ({ member, receivers }) => [
        createMessage(
          findServer(snapshot, member)?.receivers.length === 0 ? "mysql/still-connected" : "mysql/still-receives",
          { members: receivers?.join(", ") ?? "", primary: member },
        ),
      ],
    },
  };
}
