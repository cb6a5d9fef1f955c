import type { PlanLookup } from "../../../api/recovery";
import type { StartFacts, StartPeer } from "../../../api/safety";
import {
  countMajority,
  describeDataAtStart,
  getPeerState,
  hasProcess,
  wereCreatedAfter,
} from "../../../shared/quorum/voter-start";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import { describeBrokerStart } from "./broker-start";
import { readMetadataLog } from "./storage";

/** A server with both roles is described as a broker only if its partitions are an obstacle. */
export function describeKafkaStart(
  snapshot: KafkaSnapshot,
  server: KafkaServer,
  lookUp: PlanLookup,
): StartFacts | null {
  return describeBrokerStart(snapshot, server, lookUp) ?? describeControllerStart(snapshot, server, lookUp);
}

function describeControllerStart(snapshot: KafkaSnapshot, server: KafkaServer, lookUp: PlanLookup): StartFacts | null {
  const { quorum } = snapshot;
  const controllers = listControllers(snapshot);
  if (!controllers.includes(server)) return null;
  const own = readMetadataLog(server, lookUp);
  if (quorum !== null && hasProcess(server) && own.data.kind !== "unmounted") return null;
  const others = controllers
    .filter((peer) => peer !== server)
    .map((peer) => ({ peer, ...readMetadataLog(peer, lookUp) }));
  const isNewQuorum =
    quorum !== null &&
    wereCreatedAfter(
      own,
      others.filter(({ peer }) => hasProcess(peer)),
    );
  return {
    member: server.member,
    data: describeDataAtStart(server, own.data),
    role:
      quorum === null
        ? { kind: "voter", quorumSize: countMajority(controllers.length) }
        : { kind: "follower", isOverwritten: true },
    peers: others.map(({ peer, data }): StartPeer => ({
      member: peer.member,
      state: getPeerState(peer, peer.nodeId === quorum?.leader),
      data,
      hasOtherHistory: isNewQuorum,
    })),
  };
}
