import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../../api/recovery";
import { compareTimelines } from "../../model/history/timelines";
import { walPageBytes } from "../../../server/model/wal/wal-files";
import { describeWalGap, maxWalReadBytes, type WalTail } from "../../../server/model/wal/wal-tail";
import { lookUpWal } from "../../model/history/stored-wal";
import { getReceivedWalPosition, type PostgresServerSnapshot } from "../../snapshot";

/** The WAL that a failed primary has and its successor lacks. */
export type UnsentWal =
  | { readonly kind: "read"; readonly wal: WalTail; readonly fromBytes: number; readonly toBytes: number }
  /** `reason` is null in a forecast, which reads nothing. */
  | { readonly kind: "unread"; readonly reason: Message | null; readonly minBytes: number };

/** A standby that is this close to the end of its WAL has replayed every whole record. */
const maxPartialRecordBytes = 1 << 20;

export function lookUpUnsentWal(
  failedPrimary: PostgresServerSnapshot,
  target: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): UnsentWal {
  const { controlFile, memberState, member: primary, node } = failedPrimary;
  const params = { primary, member: target.member };
  const fromBytes = getReceivedWalPosition(target);
  const checkpointBytes = controlFile.kind === "value" ? controlFile.value.checkpointBytes : 0;
  const toUnread = (reason: Message | null, minBytes = 0): UnsentWal => ({
    kind: "unread",
    reason,
    minBytes: Math.max(minBytes, checkpointBytes - (fromBytes ?? Infinity)),
  });
  if (lookUp === undefined || fromBytes === null) return toUnread(null);
  if (memberState.kind === "unseen") return toUnread(createMessage("postgresql/salvage.unreachable", { node }));
  if (memberState.kind !== "stopped" && memberState.kind !== "hung")
    return toUnread(createMessage("postgresql/salvage.still-runs", params));
  if (controlFile.kind !== "value") return toUnread(controlFile.reason);
  if (compareTimelines(target, failedPrimary) !== 0)
    return toUnread(createMessage("postgresql/salvage.other-timeline", params));
  const reading = lookUpWal(failedPrimary, findRecordStart(target, fromBytes), lookUp);
  if (reading?.kind !== "value") return toUnread(reading?.reason ?? null);
  const wal = reading.value;
  if (wal.isTruncated)
    return toUnread(
      createMessage("postgresql/salvage.too-much", { ...params, bytes: maxWalReadBytes }),
      maxWalReadBytes,
    );
  if (wal.readToBytes === null || wal.readToBytes < Math.max(checkpointBytes, fromBytes - maxPartialRecordBytes))
    return toUnread(describeWalGap(wal, primary, target.member), wal.lastCommitBytes - fromBytes);
  return { kind: "read", wal, fromBytes, toBytes: wal.readToBytes };
}

export function hasUnsentCommits(unsent: UnsentWal): boolean {
  return unsent.kind === "read" && unsent.wal.lastCommitBytes > unsent.fromBytes;
}

/** A sender can cut a record at a page boundary, and a reader that starts there would skip that record. */
function findRecordStart({ state }: PostgresServerSnapshot, receivedBytes: number): number {
  if (receivedBytes % walPageBytes !== 0 || state.kind !== "value") return receivedBytes;
  return Math.max(state.value.replayBytes ?? 0, receivedBytes - maxPartialRecordBytes);
}
