import { createMessage } from "../../../../contract/i18n/message";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { assessMissingWrites } from "../../shared/safety/leader-replacement";
import {
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  isRunning,
  listClusterChannels,
  listReplicas,
} from "../snapshot";
import { countExtraTransactions, findKnownGtids, getHeldGtids } from "../recovery/history";
import { countLead, isDelayed } from "../recovery/candidates";
import { findSource } from "../recovery/conditions";

/** Each restart adds a file with a few hundred bytes of headers, which are no loss. */
const maxHeaderBytes = 512;
const refusedLoginError = 1045;

/**
 * States the transactions that another server is known to hold and the new primary will not. Semi-synchronous replication
 * falls back without a trace in the binary log, so it does not prove that they were unconfirmed.
 */
export function assessLoss(snapshot: MysqlSnapshot, target: RunningServer, other: MysqlServer): PartialRecoveryPlan {
  const params = { member: target.member, other: other.member };
  const count =
    isRunning(other) && other.memberState.kind === "replica"
      ? countLead(snapshot, other, target)
      : countExtraTransactions(findKnownGtids(other) ?? "", getHeldGtids(target));
  const { bytes, hidesTransactions } = measureUnsentLog(snapshot, target, other) ?? {};
  if (count === 0)
    return hidesTransactions === true && bytes !== undefined
      ? assessMissingWrites({ message: createMessage("mysql/warning.lacks-log", { ...params, bytes }), bytes })
      : {};
  // MariaDB can change the delay only with both threads stopped, which discards the relay log.
  const canEndDelay = isRunning(other) && isDelayed(other) && other.memberState.state.flavor === "mysql";
  return mergePartialRecoveryPlans(
    assessMissingWrites({ message: createMessage("mysql/warning.lacks", { ...params, count }), bytes }),
    { warnings: canEndDelay ? [createMessage("mysql/warning.delayed-has-more", { member: other.member })] : [] },
  );
}

/**
 * Measures the part of a stopped source's binary log that the replica has not received. An encrypted log, or one that ends
 * with a large transaction, shows no GTIDs there.
 */
function measureUnsentLog(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  source: MysqlServer,
): { readonly bytes: number; readonly hidesTransactions: boolean } | null {
  const [channel] = listClusterChannels(replica);
  if (channel === undefined || source.storedLogs.kind !== "value" || findSource(snapshot, replica) !== source)
    return null;
  const { files, newest } = source.storedLogs.value;
  const first = files.findIndex(({ file }) => file === channel.readPosition.file);
  if (first < 0) return null;
  const bytes = files.slice(first).reduce((sum, { sizeBytes }) => sum + sizeBytes, -channel.readPosition.offsetBytes);
  return bytes <= 0
    ? null
    : { bytes, hidesTransactions: newest === null && bytes > (files.length - first) * maxHeaderBytes };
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
