import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { assessMissingWrites } from "../../../shared/safety/leader-replacement";
import {
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  isRunning,
  listClusterChannels,
  listReplicas,
} from "../../snapshot";
import { countExtraTransactions, findKnownGtids, getHeldGtids } from "../history";
import { countLead, isDelayed } from "../candidates";
import { findSource } from "../conditions";
import {
  compareReceivedPositions,
  findPositionedChannel,
  hasUnappliedEvents,
  usesFilePositions,
} from "../../model/positions";
import { compareBinlogPositions, type BinlogPosition } from "../../reading/channels";
import { countClientLead, getLatestTally } from "../../clients/canary/tally";

/** Each restart adds a file with a few hundred bytes of headers, which are no loss. */
const maxHeaderBytes = 512;
/** Where no GTID can show a loss, even the smallest transaction must exceed what a stop, a rotation or a new file takes. */
const maxClosingBytes = 100;
const maxEmptyFileBytes = { mysql: 280, mariadb: 440 };
const refusedLoginError = 1045;

/**
 * States the transactions that another server is known to hold and the new primary will not. Semi-synchronous replication
 * falls back without a trace in the binary log, so it does not prove that they were unconfirmed.
 */
export function assessLoss(snapshot: MysqlSnapshot, target: RunningServer, other: MysqlServer): PartialRecoveryPlan {
  const params = { member: target.member, other: other.member };
  const byPosition = assessLossByPosition(snapshot, target, other);
  if (byPosition !== null) return byPosition;
  const allCount =
    isRunning(other) && other.memberState.kind === "replica"
      ? countLead(snapshot, other, target)
      : countExtraTransactions(findKnownGtids(other) ?? "", getHeldGtids(target));
  const clientCount = countClientLead(findKnownGtids(other) ?? "", getLatestTally(other), getLatestTally(target));
  const count = Math.min(allCount, clientCount ?? allCount);
  const { bytes, hidesTransactions } = measureUnsentLog(snapshot, target, other) ?? {};
  if (count === 0)
    return hidesTransactions === true && bytes !== undefined
      ? assessMissingWrites({ message: createMessage("mysql/warning.lacks-log", { ...params, bytes }), bytes })
      : {};
  // MariaDB can change the delay only with both threads stopped, which discards the relay log.
  const canEndDelay = isRunning(other) && isDelayed(other) && other.memberState.state.flavor === "mysql";
  return mergePartialRecoveryPlans(
    assessMissingWrites({ message: createMessage("mysql/warning.lacks", { ...params, count }), bytes, count }),
    { warnings: canEndDelay ? [createWarning("mysql/warning.delayed-has-more", [], { member: other.member })] : [] },
  );
}

/** Returns null if GTIDs must decide. */
function assessLossByPosition(
  snapshot: MysqlSnapshot,
  target: RunningServer,
  other: MysqlServer,
): PartialRecoveryPlan | null {
  const params = { member: target.member, other: other.member };
  const isBehind = assessMissingWrites({ message: createMessage("mysql/behind-by-position", params) });
  if (isRunning(other)) {
    const lead = compareReceivedPositions(snapshot, other, target);
    return lead === null ? null : lead > 0 ? isBehind : {};
  }
  const received = usesFilePositions(target) ? findPositionedChannel(snapshot, target, other)?.readPosition : undefined;
  if (received === undefined) return null;
  const { storedLogs, previous } = other;
  const seen = previous?.binaryLog.kind === "value" ? [previous.binaryLog.value] : [];
  const stored =
    storedLogs.kind === "value"
      ? storedLogs.value.files.map(({ file, sizeBytes }) => ({ file, offsetBytes: sizeBytes }))
      : [];
  const ends = stored.length > 0 ? stored : seen;
  const later = ends.filter((end) => compareBinlogPositions(end, received) > 0);
  // The GTIDs that were last seen still count, unless the relay log may hold them.
  if (ends.length === 0) return listClusterChannels(target).some(hasUnappliedEvents) ? {} : null;
  if (later.length > 0 && !ends.some(({ file }) => file === received.file)) return isBehind;
  const measure = ({ file, offsetBytes }: BinlogPosition): number =>
    offsetBytes - (file === received.file ? received.offsetBytes : 0);
  const emptyFileBytes = maxEmptyFileBytes[target.memberState.state.flavor];
  if (later.every((end) => measure(end) <= (end.file === received.file ? maxClosingBytes : emptyFileBytes))) return {};
  const bytes = later.reduce((sum, end) => sum + measure(end), 0);
  return assessMissingWrites({ message: createMessage("mysql/warning.lacks-log", { ...params, bytes }), bytes });
}

/**
 * Measures the part of a stopped source's binary log that the replica has not received. An encrypted log, or one that ends
 * with a large transaction, shows no GTIDs there.
 */
export function measureUnsentLog(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  source: MysqlServer,
): { readonly bytes: number; readonly hidesTransactions: boolean } | null {
  const unsent = compareWithStoredLog(snapshot, replica, source);
  return unsent !== null && unsent.bytes > 0 ? unsent : null;
}

/** Returns true if the replica has received a stopped source's binary log to its last byte. */
export function hasReceivedWholeLog(...servers: Parameters<typeof measureUnsentLog>): boolean {
  const unsent = compareWithStoredLog(...servers);
  return unsent !== null && unsent.bytes <= 0;
}

/** Returns null if the replica's position is not in the source's stored files. */
function compareWithStoredLog(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  source: MysqlServer,
): ReturnType<typeof measureUnsentLog> {
  const [channel] = listClusterChannels(replica);
  if (channel === undefined || source.storedLogs.kind !== "value" || findSource(snapshot, replica) !== source)
    return null;
  const { files, newest } = source.storedLogs.value;
  const first = files.findIndex(({ file }) => file === channel.readPosition.file);
  if (first < 0) return null;
  const bytes = files.slice(first).reduce((sum, { sizeBytes }) => sum + sizeBytes, -channel.readPosition.offsetBytes);
  return { bytes, hidesTransactions: newest === null && bytes > (files.length - first) * maxHeaderBytes };
}

/** A receiver that has stopped may have done so days ago. Only the old primary's binary log could show that nothing is missing. */
export function assessStoppedReceiver(
  snapshot: MysqlSnapshot,
  target: RunningServer,
  old: MysqlServer | null,
): PartialRecoveryPlan {
  const isLogRead = old?.storedLogs.kind === "value" && old.storedLogs.value.gtids !== null;
  const isCurrent = (replica: RunningServer): boolean =>
    findSource(snapshot, replica)?.memberState.kind !== "replica" &&
    listClusterChannels(replica).every(
      ({ receiver, receiverError }) =>
        receiver === "running" || (receiver === "connecting" && receiverError?.code !== refusedLoginError),
    );
  const isCovered = isLogRead || listReplicas(snapshot).some(isCurrent);
  return stateEffect(
    "possible-loss",
    isCovered ? null : createMessage("mysql/warning.receiver-was-stopped", { member: target.member }),
  );
}
