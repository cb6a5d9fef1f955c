// What file names and offsets prove. They can be compared only within the binary log of one server.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { compareBinlogPositions, type BinlogPosition, type ReplicationChannel } from "../reading/channels";
import {
  assignsGtids,
  findChannelSource,
  listClusterChannels,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";

/**
 * A replica points at this file while transactions are replayed on it. If the replay is cut short, its true position is
 * unknown, and the name keeps it from applying any of them twice.
 */
export const interruptedReplayFile = "evenkeel-replay-interrupted.000000";

export function usesFilePositions(server: RunningServer): boolean {
  return (
    !assignsGtids(server.memberState.state) ||
    listClusterChannels(server).some(({ positioning }) => positioning === "file")
  );
}

export function formatPosition({ file, offsetBytes }: BinlogPosition): string {
  return `${file}:${offsetBytes}`;
}

/** Returns the replica's channel if it leads to `source` and has a position in that server's binary log. */
export function findPositionedChannel(
  { servers }: MysqlSnapshot,
  replica: RunningServer,
  source: MysqlServer | null,
): ReplicationChannel | null {
  const [channel, ...others] = listClusterChannels(replica);
  if (channel === undefined || others.length > 0 || source === null) return null;
  const isKnown = !["", interruptedReplayFile].includes(channel.readPosition.file);
  return isKnown && findChannelSource(servers, replica, channel)?.member === source.member ? channel : null;
}

/** Compares how much two replicas of one source have received. Returns null if GTIDs decide that, or if nothing does. */
export function compareReceivedPositions(
  snapshot: MysqlSnapshot,
  one: RunningServer,
  other: RunningServer,
): number | null {
  if (!usesFilePositions(one) && !usesFilePositions(other)) return null;
  for (const source of snapshot.servers) {
    const [own, others] = [one, other].map((replica) => findPositionedChannel(snapshot, replica, source));
    if (own && others) return compareBinlogPositions(own.readPosition, others.readPosition);
  }
  return null;
}

export function hasUnappliedEvents({ appliedPosition, readPosition }: ReplicationChannel): boolean {
  return compareBinlogPositions(appliedPosition, readPosition) < 0;
}

/**
 * The two positions never meet if the source died in the middle of a transaction. The applier is then done once it has
 * read the whole relay log and none of its workers is busy.
 */
export function checkAppliedByPosition(server: RunningServer): Message | null {
  const { member, busyApplierCount } = server;
  const isIdle = ({ applier, applierState }: ReplicationChannel): boolean =>
    applier === "running" &&
    applierState.includes("has read all relay log") &&
    busyApplierCount.kind === "value" &&
    busyApplierCount.value === 0;
  const behind = listClusterChannels(server).find(
    (one) => one.positioning === "file" && hasUnappliedEvents(one) && !isIdle(one),
  );
  return behind === undefined
    ? null
    : describePosition(member, behind.appliedPosition, formatPosition(behind.readPosition));
}

export function describePosition(member: string, position: BinlogPosition, wanted: string): Message {
  return createMessage("mysql/is-at-position", { member, position: formatPosition(position), wanted });
}

/**
 * Returns true if a replica that follows by position could continue by GTID. One that was loaded from a dump without
 * its GTIDs would fetch old transactions again, so it must know of every domain or earlier primary, without a gap.
 */
export function canSwitchToGtids(replica: RunningServer, primary: RunningServer): boolean {
  const [own, reference] = [replica.memberState.state, primary.memberState.state];
  const [channel, ...others] = listClusterChannels(replica);
  if (!assignsGtids(own) || !assignsGtids(reference) || others.length > 0) return false;
  if (channel?.readPosition.file === interruptedReplayFile) return false;
  const held = (own.gtids.mariadb?.replicaPosition ?? own.gtids.executed).split(",");
  const getStream = (entry: string): string => entry.replace(own.flavor === "mysql" ? /:\d.*/ : /-.*/, "");
  return reference.gtids.executed.split(",").every((wanted) => {
    const entry = held.find((one) => getStream(one) === getStream(wanted));
    if (entry === undefined) return getStream(wanted) === reference.serverUuid && own.gtids.executed !== "";
    return own.flavor === "mariadb" || /:1(?:-\d+)?$/.test(entry);
  });
}
