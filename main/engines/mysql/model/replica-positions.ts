import type { ReplicaPosition } from "../../api/data-position";
import { hasReachedGtids, subtractGtids, type Gtids } from "./gtid";
import { getLoggedGtids, listLinks, type ReplicationLink } from "./lag";
import { compareBinlogPositions, type BinlogPosition } from "../reading/channels";
import { findSolePrimary, getReceivedGtids, isRunning, type MysqlSnapshot, type ServerState } from "../snapshot";

interface SourcePosition {
  readonly gtids: Gtids;
  readonly binaryLog: BinlogPosition | null;
}

/** Galera lists none, because flow control holds back the writers until every synced member has applied its queue. */
export function listMysqlReplicaPositions(snapshot: MysqlSnapshot): readonly ReplicaPosition[] {
  if (snapshot.clustering === "group") return listSecondaryPositions(snapshot);
  return listLinks(snapshot).flatMap((link) => describeLink(link) ?? []);
}

/** A source never sends what was added to its `gtid_purged` after the replica had connected. */
function getOfferedGtids(state: ServerState): Gtids {
  return subtractGtids(getLoggedGtids(state), state.gtids.purged ?? "");
}

function describeLink(link: ReplicationLink): ReplicaPosition | null {
  const { replica, source } = link;
  if (source === null || !isRunning(source)) return null;
  const position: SourcePosition = {
    gtids: getOfferedGtids(source.memberState.state),
    binaryLog: source.binaryLog.kind === "value" ? source.binaryLog.value : null,
  };
  return {
    member: replica.member,
    source: source.member,
    sourcePosition: JSON.stringify(position),
    // The cast is safe because the text is an earlier `sourcePosition`.
    hasReached: (text) => hasReachedSource(link, JSON.parse(text) as SourcePosition),
  };
}

/** Either proof will do. A filter on domains withholds GTIDs, and a channel that has applied nothing yet has no offset. */
function hasReachedSource({ replica, channel }: ReplicationLink, { gtids, binaryLog }: SourcePosition): boolean {
  const { state } = replica.memberState;
  const isDelayed = channel.delaySeconds > 0;
  const heldGtids = isDelayed ? getReceivedGtids(state) : state.gtids.executed;
  if (channel.positioning !== "file" && hasReachedGtids(heldGtids, gtids)) return true;
  const offset = isDelayed ? channel.readPosition : channel.appliedPosition;
  return binaryLog !== null && offset.file !== "" && compareBinlogPositions(offset, binaryLog) >= 0;
}

/** A member of a group is ONLINE once it has certified all transactions, however many it has yet to apply. */
function listSecondaryPositions(snapshot: MysqlSnapshot): readonly ReplicaPosition[] {
  const running = snapshot.servers.filter(isRunning);
  const source = findSolePrimary(snapshot) ?? running.find(({ memberState }) => !memberState.state.isReadOnly);
  if (source === undefined) return [];
  return running
    .filter(({ member }) => member !== source.member)
    .map(({ member, memberState }) => ({
      member,
      source: source.member,
      sourcePosition: getOfferedGtids(source.memberState.state),
      hasReached: (gtids) => hasReachedGtids(memberState.state.gtids.executed, gtids),
    }));
}
