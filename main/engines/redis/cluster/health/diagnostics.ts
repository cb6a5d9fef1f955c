import type { EngineDiagnostics, Inquiry } from "../../../api/investigation";
import { checkLinks, leadsToRunningPeer, type Link } from "../../../shared/investigate/check-link";
import { listRedisExitChecks } from "../../server/health/exit";
import { listRedisFiles, type RedisTopology } from "../../server/health/diagnostics";
import type { redisClusterSettings } from "../settings";
import { findNodeById, type ClusterSnapshot } from "../snapshot";

const engine = "redis-cluster";

/** Lists the cluster bus links on which a node misses a peer. For a finding about one node, those to and from it. */
function listBrokenBusLinks(inquiry: Inquiry<ClusterSnapshot>): readonly Link[] {
  const { snapshot } = inquiry;
  const { subject } = inquiry.finding;
  const links = snapshot.nodes.flatMap(({ member, nodes }) =>
    (nodes.kind === "value" ? nodes.value : [])
      .filter(({ isMyself, host, failure, isLinked }) => !isMyself && host !== "" && (failure !== "none" || !isLinked))
      .map(({ id, host, busPort }) => ({
        from: member,
        to: findNodeById(snapshot, id)?.member,
        host,
        port: busPort,
        listenSetting: "bind",
      })),
  );
  const own = links
    .filter((link) => leadsToRunningPeer(inquiry, link))
    .filter(({ from, to }) => !("member" in subject) || [from, to].includes(subject.member));
  // A fault at one node's port shows from any of its peers.
  return own.filter((link) => own.find(({ to }) => to === link.to) === link).slice(0, 2);
}

export const busChecks = [checkLinks(listBrokenBusLinks)];

export const topology: RedisTopology<ClusterSnapshot> = {
  engine,
  listServers: ({ nodes }) => nodes,
  findMemberAt: ({ nodes }, { host, port }) => nodes.find(({ own }) => own?.host === host && own.port === port)?.member,
};

export const clusterDiagnostics: EngineDiagnostics<typeof redisClusterSettings, ClusterSnapshot> = {
  exitChecks: listRedisExitChecks("redis-cluster"),
  listFiles: (memberConfig) => listRedisFiles(engine, memberConfig),
};
