import type { ClientPath } from "../../api/parts/clients";
import { checkClientsReachLeader, explainUntestedClientAddress } from "./client-address";
import { listRouters } from "./promotion";
import { findSoleLeaderForRouting, type ClientRoutingEngineId, type MemberClientRoutingStatus } from "./routing";

/** Describes how clients would find a new leader. It needs the readings of a recovery, which include the routers. */
export function describeClientPath(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
  informsClients: boolean,
): ClientPath {
  const routers = listRouters(members);
  const address = members.find(({ clientAddress }) => clientAddress !== null)?.clientAddress?.text;
  if (address === undefined) return informsClients ? { kind: "by-protocol" } : { kind: "no-address", routers };
  const leader = findSoleLeaderForRouting(members);
  const problem = checkClientsReachLeader(engine, members);
  if (problem !== null) {
    const isUntested = leader === null || explainUntestedClientAddress(members) !== null;
    return { kind: isUntested ? "untested" : "misdirected", address, problem };
  }
  const hasCommands = members.some(({ settings }) => Boolean(settings.afterPromotionCommand));
  const hasNoMover = !hasCommands && routers === "" && members.every((one) => one.routers.kind === "value");
  if (hasNoMover && leader !== null && isOwnAddress(leader)) return { kind: "fixed", address, leader: leader.member };
  return { kind: "may-move", address, routers, hasCommands };
}

function isOwnAddress({
  settings: { clientHost },
  node,
  serverHost,
  hostAddresses,
}: MemberClientRoutingStatus): boolean {
  const held = hostAddresses?.kind === "value" ? hostAddresses.value : [];
  return [node, serverHost, ...held].includes(clientHost);
}
