import type { ConnectionNeed, ConnectionOccasion, PeerConnection } from "../../../api/connections";
import type { PlanLookup } from "../../../api/recovery";
import { listQuorumNeeds } from "../../../shared/connections/quorum";
import { hasOwnNetwork } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { hasProcess } from "../../../shared/quorum/voter-start";
import { findControllerAddress } from "../../health/diagnostics/listener-settings";
import { kafkaQuorumAdapter } from "../../model/quorum";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import { readLaunchSettings } from "./launch-settings";

/** Brokers and standby controllers are connected only to the active controller. */
export function listKafkaConnections(
  snapshot: KafkaSnapshot,
  occasion: ConnectionOccasion,
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  const running = snapshot.servers.filter(hasProcess);
  const voters = listControllers(snapshot).filter(hasProcess);
  const connect = (from: KafkaServer, to: KafkaServer): readonly PeerConnection[] => {
    const { control } = from.memberConfig.settings;
    const address = findControllerAddress(readLaunchSettings(from, lookUp).values, to);
    // Without the configured address, the host's name stands in for it.
    const guess = { host: to.node, port: to.memberConfig.settings.controllerPort };
    const isIndirect = address === null || hasOwnNetwork(parseServiceControl(control));
    return [{ from, to: to.member, address: address ?? guess, isIndirect }];
  };
  return listQuorumNeeds(occasion, {
    leader: voters.find(({ nodeId }) => nodeId === snapshot.quorum?.leader) ?? null,
    voters,
    observers: running.filter((one) => !voters.includes(one)),
    quorumSize: kafkaQuorumAdapter.quorum(snapshot),
    follow: connect,
    vote: connect,
  });
}
