import type { PlanLookup } from "../../../api/recovery";
import type { MemberData, StartFacts, StartPeer } from "../../../api/safety";
import { getGaleraStatus } from "../../model/groups";
import { findDataFiles } from "../history";
import type { MysqlServer, MysqlSnapshot } from "../../snapshot";
import { isSynced } from "./conditions";
import { describeGaleraPosition, readSavedState } from "./galera";

/** Galera overwrites a member of another history, whereas a group turns away a member that has extra transactions. */
export function describeMemberStart(
  { servers }: MysqlSnapshot,
  server: MysqlServer,
  lookUp?: PlanLookup,
): StartFacts | null {
  if (server.memberState.kind !== "stopped") return null;
  const peers = servers.filter(isSynced).flatMap((peer): readonly StartPeer[] => {
    const status = getGaleraStatus(peer);
    return status === null
      ? []
      : [
          {
            member: peer.member,
            state: "leading",
            data: describeGaleraPosition(`${status.clusterUuid}:${status.lastCommitted}`),
          },
        ];
  });
  const saved = lookUp === undefined || peers.length === 0 ? null : readSavedState(server, lookUp);
  const data: MemberData =
    saved?.kind === "saved" ? describeGaleraPosition(`${saved.uuid}:${saved.seqno}`) : { kind: "present" };
  return {
    member: server.member,
    data: findDataFiles(server)?.absence ?? data,
    peers,
    role: { kind: "follower", isOverwritten: true },
  };
}
