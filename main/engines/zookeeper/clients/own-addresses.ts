import type { FindingGroup } from "../../api/findings";
import { isForeignAddress, isIpv4Address } from "../../shared/advertised-addresses/foreign-address";
import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import type { ZookeeperProbes } from "../reading/probes";
import type { zookeeperSettings } from "../settings";
import type { EnsembleSnapshot } from "../snapshot";

/** Names are not tested, because ZooKeeper logs a warning for every empty connection to its election port. */
export const zookeeperAddressCheck: AddressCheckAdapter<typeof zookeeperSettings, ZookeeperProbes> = {
  engine: "zookeeper",
  listOwnAddresses: ({ conf, votingView }, { settings }) => {
    const list = conf.kind === "value" ? conf.value : votingView.kind === "value" ? votingView.value : null;
    return (list?.servers ?? [])
      .filter(({ id, host }) => id === (list?.ownId ?? settings.serverId) && isIpv4Address(host))
      .map(({ id, host, electionPort }) => ({ host, port: electionPort, setting: `server.${id}` }));
  },
};

/**
 * Reports a server that knows a peer by an IP address that the peer's host does not have. If no other server lists the
 * peer at an address of that host, the address is taken to be the peer's NAT address.
 */
export const peerAddressOutdatedFindings = {
  "zookeeper/PeerAddressOutdated": {
    level: "watch",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: ({ servers }) =>
      servers.flatMap((peer) => {
        const { hostAddresses, serverId, memberConfig } = peer;
        if (hostAddresses?.kind !== "value") return [];
        const entries = servers.flatMap(({ member, list }) => {
          const entry = list.kind === "value" ? list.value.servers.find(({ id }) => id === serverId) : undefined;
          return entry === undefined || member === peer.member ? [] : [{ member, list, address: entry.host }];
        });
        const current = entries.find(({ address }) => hostAddresses.value.includes(address))?.address;
        if (current === undefined) return [];
        return entries
          .filter(({ address }) => isForeignAddress(address, hostAddresses, memberConfig.settings.control))
          .map(({ member, list, address }) => ({
            subject: { kind: "object", object: `server.${serverId}`, member } as const,
            facts: { member, peer: peer.member, line: `server.${serverId}`, address, current },
            evidence: [list.evidence.id, hostAddresses.evidence.id],
          }));
      }),
  },
} satisfies FindingGroup<"zookeeper", EnsembleSnapshot>;
