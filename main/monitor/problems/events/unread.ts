// Notices messages that were deleted before their reader had them. The evidence goes when the reader skips ahead, but the loss stays.
import type { UnreadData } from "../../../engines/api/data-position";
import { hashLoss } from "./losses";
import type { EventRecord, Loss } from "./record";

/** A reader that is no longer listed may have been deleted, or its server may be down. */
const maxUnseenMs = 24 * 3_600_000;

/** A reader has one loss for as long as it stays behind, however that grows. */
export function noteUnreadData(record: EventRecord, current: readonly UnreadData[], atMs: number): EventRecord {
  if (current.length === 0 && record.gaps === undefined) return record;
  const recent = (record.gaps ?? []).filter(({ seenAtMs }) => atMs - seenAtMs < maxUnseenMs);
  const gaps = new Map(recent.map((gap) => [gap.reader, gap]));
  let { losses } = record;
  for (const unread of current) {
    const { reader, deletedCount } = unread;
    const open = gaps.get(reader);
    if (deletedCount === 0) {
      gaps.delete(reader);
      continue;
    }
    const code = open?.code ?? hashLoss(`${reader} ${atMs}`);
    gaps.set(reader, { reader, code, seenAtMs: atMs });
    const loss = describeLoss(code, unread, atMs);
    losses = open === undefined ? [...losses, loss] : losses.map((one) => (one.code === code ? grow(one, loss) : one));
  }
  return { ...record, gaps: [...gaps.values()], losses };
}

function describeLoss(code: string, { reader, deletedCount, places }: UnreadData, atMs: number): Loss {
  const extent = { count: deletedCount, unit: "messages", unread: { reader, places } } as const;
  return { code, member: "", predecessor: null, exit: "unknown", ...extent, atMs, lastAtMs: atMs };
}

function grow(known: Loss, now: Loss): Loss {
  return now.count > known.count ? { ...now, atMs: known.atMs } : known;
}
