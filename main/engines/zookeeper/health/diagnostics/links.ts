// Lists the connections that a server needs in order to join a quorum.
import type { Inquiry } from "../../../api/investigation";
import type { Link } from "../../../shared/investigate/check-link";
import { listRingPairs } from "../../../shared/investigate/check-peers";
import { hasProcess } from "../../../shared/quorum/voter-start";
import {
  findLeader,
  findServer,
  getConfiguredServerList,
  listVoters,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../../snapshot";

/** Returns the address at which `from` looks for `to`. A server without a quorum does not report its running list. */
export function findPeerLink(
  from: ZookeeperServer,
  to: ZookeeperServer,
  port: "quorumPort" | "electionPort",
): Link | null {
  const list = from.list.kind === "value" ? from.list.value : getConfiguredServerList(from);
  const entry = list?.servers.find(({ id }) => id === to.serverId);
  if (entry === undefined || entry[port] === 0) return null;
  return { from: from.member, to: to.member, host: entry.host, port: entry[port], listenSetting: `server.${entry.id}` };
}

/** Of two servers, the one with the higher ID opens the election connection, so both directions matter. */
export function listLinksOfCutOffServer(inquiry: Inquiry<EnsembleSnapshot>): readonly Link[] {
  const { snapshot, finding } = inquiry;
  const server = finding.subject.kind === "member" ? findServer(snapshot, finding.subject.member) : null;
  const leader = findLeader(snapshot);
  if (server === null || leader === null || leader.member === server.member) return listElectionLinks(inquiry);
  return [
    findPeerLink(server, leader, "quorumPort"),
    findPeerLink(server, leader, "electionPort"),
    findPeerLink(leader, server, "electionPort"),
  ].filter((link) => link !== null);
}

export function listElectionLinks({ snapshot }: Inquiry<EnsembleSnapshot>): readonly Link[] {
  const voterIds = listVoters(snapshot).map(({ id }) => id);
  const running = snapshot.servers.filter((one) => hasProcess(one) && voterIds.includes(one.serverId));
  return listRingPairs(running).flatMap(([from, to]) => findPeerLink(from, to, "electionPort") ?? []);
}
