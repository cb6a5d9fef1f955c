import { createMessage } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import type { StartFacts, StartPeer } from "../../../api/safety";
import { countMajority, describeDataAtStart, getPeerState, isCrashSimulated } from "../../../shared/quorum/voter-start";
import {
  findLeader,
  hasHierarchicalQuorum,
  listVoters,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../../snapshot";
import {
  haveConflictingHistories,
  lacksTransaction,
  readDataFiles,
  readServerHistory,
  type ServerHistory,
} from "./history";
import { listDataFaults } from "./damage";

export function describeZookeeperStart(
  snapshot: EnsembleSnapshot,
  server: ZookeeperServer,
  lookUp: PlanLookup,
): StartFacts | null {
  const damage = { faults: listDataFaults(server, lookUp), isServing: "served" in server.memberState };
  if (damage.isServing && damage.faults.length === 0 && !hasLostFiles(server, lookUp)) return null;
  const own = readServerHistory(server, lookUp);
  const facts = { member: server.member, data: describeDataAtStart(server, own.data), damage };
  const leader = findLeader(snapshot);
  const follower = { kind: "follower", isOverwritten: true } as const;
  if (leader !== null)
    return { ...facts, role: follower, peers: leader === server ? [] : [describeLeader(leader, own, lookUp)] };
  const listed = listVoters(snapshot);
  const { voters, quorumSize } = findVotingServers(snapshot);
  const peers = voters
    .filter((peer) => peer !== server)
    .map((peer): StartPeer => {
      const history = readServerHistory(peer, lookUp);
      // With weights, a write that most servers lack can still be committed.
      const isIncomparable = history.data.kind === "present" && hasHierarchicalQuorum(snapshot);
      return {
        member: peer.member,
        state: getPeerState(peer, false),
        data: isIncomparable ? { kind: "present" } : history.data,
        hasOtherHistory: !isCrashSimulated(server) && haveConflictingHistories(own, history, lookUp),
      };
    });
  const unmonitored = (listed.length > voters.length ? listed : [])
    .filter(({ id }) => voters.every(({ serverId }) => serverId !== id))
    .map(({ host: member }): StartPeer => ({
      member,
      state: "unknown",
      data: { kind: "unread", reason: createMessage("zookeeper/not-read", { member }) },
    }));
  return {
    ...facts,
    peers: [...peers, ...unmonitored],
    role: voters.includes(server) ? { kind: "voter", quorumSize } : follower,
  };
}

/** A server counts as a voter unless a server list shows otherwise. */
export function findVotingServers(snapshot: EnsembleSnapshot): {
  readonly voters: readonly ZookeeperServer[];
  readonly quorumSize: number;
} {
  const listed = listVoters(snapshot);
  const voters = snapshot.servers.filter(
    ({ serverId }) => listed.length === 0 || serverId <= 0 || listed.some(({ id }) => id === serverId),
  );
  return { voters, quorumSize: countMajority(Math.max(listed.length, voters.length)) };
}

/** A running server serves from memory, and does not notice that its files were deleted. */
function hasLostFiles(server: ZookeeperServer, lookUp: PlanLookup): boolean {
  const files = readDataFiles(server, lookUp);
  return files.kind === "unmounted" || (files.kind === "files" && files.logs.length + files.snapshots.length === 0);
}

function describeLeader(leader: ZookeeperServer, own: ServerHistory, lookUp: PlanLookup): StartPeer {
  const { member, srvr } = leader;
  // A server that was not stopped may have logged more since the leader's position was read.
  const isComparable = srvr.kind === "value" && own.server.memberState.kind === "stopped";
  return {
    member,
    state: "leading",
    data: { kind: "present", end: isComparable ? [srvr.value.epoch, srvr.value.counter] : undefined },
    hasOtherHistory: lacksTransaction(leader, lookUp, own.confirmed),
  };
}
