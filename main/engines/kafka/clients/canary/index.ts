import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import { canaryName, type CanaryLane, type EngineCanary } from "../../../api/clients";
import { chooseTls } from "../../../shared/canary/answers";
import type { KafkaClusterMetadata } from "../../reading/parsers";
import { getServerName, type KafkaSnapshot } from "../../snapshot";
import { planInstallation, planRemoval } from "./plans";
import { createFollowerServer, createLeaderServer, type CanaryBroker, type PartitionMemory } from "./requests";

type Broker = KafkaClusterMetadata["brokers"][number];

export const kafkaCanary: EngineCanary<KafkaSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => {
    // The metadata leaves out a broker that is fenced, which may lead again before the next poll.
    const known = new Map<number, Broker>();
    const memories = new Map<string, PartitionMemory>();
    return (snapshot) => {
      if (snapshot.layout === null) return { kind: "open", lanes: [] };
      for (const broker of snapshot.layout.brokers) known.set(broker.id, broker);
      const inService = new Set(snapshot.layout.brokers.map(({ id }) => id));
      const own = snapshot.partitions.filter(({ topic }) => topic === canaryName);
      const isMissing = own.length === 0;
      if (isMissing) memories.clear();
      const brokers = new Map(
        [...known].flatMap(([id, one]) => describeBroker(snapshot, one).map((found) => [id, found] as const)),
      );
      const select = (ids: Iterable<number>): readonly CanaryBroker[] =>
        [...new Set(ids)].flatMap((id) => brokers.get(id) ?? []);
      const partitions = isMissing ? [{ index: 0, leader: -1, replicas: [], least: null }] : own;
      const lanes = partitions.map(({ index, leader, replicas, least }): CanaryLane => {
        const id = isMissing ? "" : String(index);
        const memory = memories.get(id) ?? { written: [], sentCount: 0, lacksReplicas: false };
        memories.set(id, memory);
        const partition = { index, least, isMissing, memory };
        // Only a replica can be elected. A deposed leader gets no write acknowledged, so it does no harm.
        return {
          id,
          hasOneLeader: false,
          writers: select(isMissing ? known.keys() : [leader, ...replicas]).map((one) =>
            createLeaderServer(one, partition),
          ),
          replicas: select(replicas.filter((one) => one !== leader && inService.has(one))).map((one) =>
            createFollowerServer(one, partition),
          ),
        };
      });
      return { kind: "open", lanes };
    };
  },
};

/** A broker that is not monitored borrows the settings of one that is. */
function describeBroker(snapshot: KafkaSnapshot, { id, host, port }: Broker): readonly CanaryBroker[] {
  const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  const server = brokers.find(({ nodeId }) => nodeId === id) ?? brokers[0];
  if (server === undefined) return [];
  const { settings } = server.memberConfig;
  const target = { kind: "tcp", host, port: port ?? settings.port } as const;
  return [
    {
      member: getServerName(snapshot, id),
      node: server.node,
      address: formatHostAndPort(target),
      countsRequests: server.traffic.kind === "value" && server.traffic.value.requests !== null,
      getLogin: (send) => ({ target, tls: chooseTls(server, brokers, send), user: settings.user }),
    },
  ];
}
