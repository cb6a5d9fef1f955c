import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import type { Step } from "../../../../api/recovery";
import type { LogSalvage } from "../../../../shared/safety/salvage";
import { compareTimelines, findTimeline } from "../../model/history/timelines";
import { maxWalReadBytes } from "../../../server/model/wal/wal-tail";
import { getReceivedWalPosition, type PostgresServerSnapshot } from "../../snapshot";
import { isPausedOrDelayed } from "../candidates";
import { conditions } from "../conditions";
import { buildWalCopySteps, walChunkBytes } from "./copy-wal";
import { hasUnsentCommits, type UnsentWal } from "./unsent-wal";

/** Returns null if there is nothing to salvage. */
export function describeWalSalvage(
  source: PostgresServerSnapshot,
  standby: PostgresServerSnapshot,
  unsent: UnsentWal,
): LogSalvage | null {
  if (unsent.kind === "unread") return unsent.reason && { obstacle: unsent.reason };
  if (!hasUnsentCommits(unsent)) return null;
  const obstacle = findObstacle(standby, unsent);
  if (obstacle !== null) return { obstacle };
  const steps = buildWalCopySteps({
    ...unsent,
    source,
    standby,
    preconditions: [conditions.noPrimary()],
    postconditions: [conditions.replayed({ member: standby.member, bytes: unsent.wal.lastCommitBytes })],
  });
  return { steps, count: unsent.wal.commitCount };
}

function findObstacle(standby: PostgresServerSnapshot, unsent: UnsentWal & { kind: "read" }): Message | null {
  const { member, walDisk } = standby;
  if (isPausedOrDelayed(standby)) return createMessage("postgresql/salvage.no-replay", { member });
  const walBytes = unsent.toBytes - unsent.fromBytes;
  // The promotion needs a new segment too.
  const bytes = walBytes + Math.min(walBytes, walChunkBytes) + unsent.wal.segmentBytes;
  return walDisk.kind === "value" && walDisk.value.availableBytes < bytes
    ? createMessage("postgresql/salvage.no-space", { member, bytes })
    : null;
}

/**
 * Gives another standby the whole segments of a salvage, which the new primary may recycle at its first checkpoint. The
 * steps come after the promotion, and only if it kept that WAL: the standby would otherwise diverge.
 */
export function buildFollowerCopySteps(
  source: PostgresServerSnapshot,
  target: PostgresServerSnapshot,
  standby: PostgresServerSnapshot,
  unsent: UnsentWal,
): readonly Step[] {
  const fromBytes = getReceivedWalPosition(standby);
  if (unsent.kind !== "read" || fromBytes === null || !hasUnsentCommits(unsent)) return [];
  const { wal } = unsent;
  const toBytes = Math.floor((unsent.toBytes - 1) / wal.segmentBytes) * wal.segmentBytes;
  const isCopyable =
    compareTimelines(standby, source) === 0 && fromBytes >= wal.oldestBytes && toBytes - fromBytes <= maxWalReadBytes;
  if (toBytes <= Math.max(fromBytes, unsent.fromBytes) || !isCopyable || findObstacle(target, unsent) !== null)
    return [];
  const kept = { member: target.member, timeline: findTimeline(source) ?? 0, bytes: wal.lastCommitBytes };
  const preconditions = [conditions.keptWal(kept)];
  return buildWalCopySteps({ source, standby, wal, fromBytes, toBytes, preconditions, postconditions: [] }).map(
    (step) => ({ ...step, independentPart: `WAL for ${standby.member}`, followsSalvage: true }),
  );
}
