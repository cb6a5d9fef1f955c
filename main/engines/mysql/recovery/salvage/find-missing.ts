import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import { countMissingTransactions, uniteGtids, type Gtids } from "../../model/gtid";
import { findPositionedChannel, usesFilePositions } from "../../model/positions";
import type { BinlogPosition } from "../../reading/channels";
import type { MysqlServer, MysqlSnapshot, RunningServer } from "../../snapshot";
import { countExtraTransactions, findKnownGtids, getHeldGtids } from "../history";
import { firstEventOffset } from "../log-start";
import { createScanProbe, getSegmentGtids, type LogScan, type LogSegment } from "./scan-log";

export interface FailedSource {
  readonly snapshot: MysqlSnapshot;
  readonly source: MysqlServer;
  readonly lookUp: PlanLookup;
}

export interface Obstacle {
  readonly obstacle: Message;
}

/** No server takes writes during a scan, so a search without a position is limited to this much. */
const maxSearchBytes = 1 << 30;

/**
 * Finds the transactions in a failed source's binary log that a replica has not received, up to `until` or the end. The
 * result does not depend on how far the applier has come, so a plan stays the same until it is approved.
 */
export function findMissingSegments(
  { snapshot, source, lookUp }: FailedSource,
  replica: RunningServer,
  until?: BinlogPosition,
): { readonly segments: readonly LogSegment[] } | Obstacle {
  const { storedLogs, member, node } = source;
  const files = storedLogs.kind === "value" ? storedLogs.value.files : [];
  const lastFile = (until ?? files.at(-1))?.file;
  const unread = { obstacle: createMessage("mysql/salvage.log-not-found", { member }) };
  if (lastFile === undefined || files.length === 0) return unread;
  const channel = findPositionedChannel(snapshot, replica, source);
  const held = usesFilePositions(replica) ? channel?.readPosition : getHeldGtids(replica);
  const gap = createMessage("mysql/salvage.no-continuation", { member: replica.member, primary: member });
  if (held === undefined) return { obstacle: gap };
  const oldest = files.find((_, at) => files.slice(at).reduce((sum, one) => sum + one.sizeBytes, 0) <= maxSearchBytes);
  // The receiver may have stopped within a transaction. The applier's position is always between two.
  const starts = [
    ...(channel === null ? [] : [channel.readPosition, channel.appliedPosition]),
    ...(typeof held === "string" && oldest !== undefined ? [{ file: oldest.file, offsetBytes: firstEventOffset }] : []),
  ];
  let obstacle = gap;
  for (const from of starts.filter(({ file }) => file !== "")) {
    const scan = lookUp(
      node,
      createScanProbe(source, { from, lastFile, untilBytes: until?.offsetBytes ?? null, held }),
    );
    if (scan === null) return unread;
    if (scan.kind === "failed") return { obstacle: scan.reason };
    if (scan.kind === "value" && (typeof held !== "string" || continuesGtids(held, scan.value, source)))
      return scan.value;
    obstacle = scan.kind === "value" ? gap : scan.reason;
  }
  return { obstacle };
}

/** Returns true if the transactions follow on from `held`, and leave out nothing that the source is known to have had. */
function continuesGtids(held: Gtids, { segments, torn }: LogScan, source: MysqlServer): boolean {
  const found = getSegmentGtids(...segments);
  const count = segments.reduce((sum, segment) => sum + segment.count, 0);
  // A MariaDB GTID stands for all before it, so a gap or a fork shows only in the count.
  return (
    countMissingTransactions(held, found) === BigInt(count) &&
    countExtraTransactions(findKnownGtids(source) ?? "", uniteGtids(held, found, torn)) === 0
  );
}
