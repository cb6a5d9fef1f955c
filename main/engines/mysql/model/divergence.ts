import { compareBinlogPositions } from "../reading/channels";
import { filterGtidsByServer, hasReachedGtids, subtractGtids, type Gtids } from "./gtid";
import { listLinksOfServer } from "./lag";
import { getGtidOrigin, type MysqlServer, type MysqlSnapshot, type RunningServer, type ServerState } from "../snapshot";

/**
 * Returns the transactions that a server has and the primary lacks, as last seen. The primary's own transactions are
 * left out: a replica can be read later than the primary, and under semi-synchronous replication it commits first.
 */
export function findErrantGtids(snapshot: MysqlSnapshot, server: MysqlServer, primary: RunningServer): Gtids {
  const reference = primary.memberState.state;
  // A primary that also replicates may simply not have received the server's latest transactions yet.
  const isFed = reference.channels.some(({ receiver }) => receiver === "running");
  const state = isFed ? server.previousState : server.lastState;
  if (state === null) return "";
  const extra = filterGtidsByServer(
    subtractGtids(state.gtids.history, reference.gtids.history),
    (origin) => origin !== getGtidOrigin(reference) && (state.channels.length < 2 || origin === getGtidOrigin(state)),
  );
  return reference.flavor === "mysql" ? extra : dropForgottenHistory(snapshot, extra, reference);
}

/**
 * A MariaDB server that was loaded from a dump, or that does not log what it replicates, knows nothing of earlier
 * primaries. Their entries count only if they are ahead of the primary, or if the primary's binary log has the whole history.
 */
function dropForgottenHistory({ servers }: MysqlSnapshot, extra: Gtids, primary: ServerState): Gtids {
  const isTraceable = (origin: string): boolean =>
    servers.some(({ lastState }) => lastState?.serverId === origin) &&
    (primary.logsReplicaUpdates || primary.gtids.mariadb?.replicaPosition === "");
  return filterGtidsByServer(
    extra,
    (origin) =>
      isTraceable(origin) ||
      !hasReachedGtids(
        primary.gtids.executed,
        filterGtidsByServer(extra, (one) => one === origin),
      ),
  );
}

/**
 * Returns the primary's own transactions that a replica had in the previous poll and that the primary does not have now.
 * That happens when a primary loses the end of its binary log in a crash, or is restored from a backup.
 */
export function findGtidsLostByPrimary(server: MysqlServer, primary: RunningServer): Gtids {
  const { sessions, status } = primary;
  const reference = primary.memberState.state;
  const isWaiting =
    (status.kind === "value" && (status.value.semiSyncSource?.waitingSessionCount ?? 0) > 0) ||
    (sessions.kind === "value" && sessions.value.commitWaitCount + sessions.value.acknowledgementWaitCount > 0);
  const findLost = (state: ServerState | null): Gtids =>
    filterGtidsByServer(
      subtractGtids(state?.gtids.history ?? "", reference.gtids.history),
      (origin) => origin === getGtidOrigin(reference),
    );
  return isWaiting || findLost(server.lastState) === "" ? "" : findLost(server.previousState);
}

const purgedErrorPattern =
  /purged|could not find first log file|required binlog files|GTID state requested by slave in any binlog/i;

/** Lists the sources whose binary logs no longer hold what a replica needs next. */
export function listSourcesWithPurgedLogs(snapshot: MysqlSnapshot, replica: MysqlServer): readonly MysqlServer[] {
  return listLinksOfServer(snapshot, replica).flatMap(({ replica: { memberState }, channel, source }) => {
    if (source === null || channel.receiver === "running") return [];
    const purged = channel.positioning === "auto" ? (source.lastState?.gtids.purged ?? "") : "";
    const held = [memberState.state.gtids.executed, channel.retrieved].join();
    const [oldest] = source.binaryLogFiles.kind === "value" ? source.binaryLogFiles.value : [];
    const isFileGone =
      channel.positioning === "file" &&
      oldest !== undefined &&
      channel.readPosition.file !== "" &&
      compareBinlogPositions(channel.readPosition, { file: oldest.file, offsetBytes: 0 }) < 0;
    const isRefused = purgedErrorPattern.test(channel.receiverError?.text ?? "");
    return isRefused || isFileGone || !hasReachedGtids(held, purged) ? [source] : [];
  });
}
