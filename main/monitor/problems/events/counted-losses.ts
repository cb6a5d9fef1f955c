// No poll sees the commits of a leader's last moments. They are counted on its disk, before a start discards them.
import { createHash } from "node:crypto";
import { hasStartedReplaced } from "../../../../contract/logic/data-loss";
import type { LossComparison } from "../../../../contract/model/plan-effects";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { EventRecord, Loss } from "./record";

/** Records what the runs since the last poll have counted. Call it before that poll's time is replaced. */
export function noteCountedLosses(record: EventRecord, runs: readonly RunRecord[]): EventRecord {
  if (record.servers.length === 0) return record;
  const polledAtMs = Math.max(...record.servers.map(({ seenAtMs }) => seenAtMs));
  const counted = runs.filter(({ endedAt }) => (endedAt ?? 0) >= polledAtMs).flatMap((run) => listLosses(record, run));
  return counted.reduce(addLoss, record);
}

function listLosses({ exits }: EventRecord, run: RunRecord): readonly Loss[] {
  return (run.comparisons ?? []).flatMap((comparison) => {
    const { member } = comparison;
    const extent = measureLoss(comparison);
    if (extent === null || !hasStartedReplaced(run, member)) return [];
    const exit = exits.find((one) => one.member === member && one.noticedAtMs <= run.approvedAt);
    const atMs = exit?.noticedAtMs ?? run.approvedAt;
    const code = createHash("sha256").update(`${run.runId} ${member}`).digest("hex").slice(0, 8);
    return { code, ...extent, predecessor: member, exit: "unknown", atMs, lastAtMs: atMs };
  });
}

function measureLoss({
  successor,
  count,
  unit,
  unsent,
}: LossComparison): Pick<Loss, "member" | "count" | "unit"> | null {
  if (unsent !== undefined) return { member: unsent.successor, count: unsent.bytes, unit: "bytes" };
  return count === null || count === 0 ? null : { member: successor, count, unit };
}

/** If a poll has reported the same takeover, the exact count takes the place of its estimate. */
function addLoss(record: EventRecord, loss: Loss): EventRecord {
  const { losses } = record;
  const same = losses.find(
    ({ code, predecessor, lastAtMs }) =>
      code === loss.code || (predecessor === loss.predecessor && lastAtMs >= loss.atMs),
  );
  if (same === undefined) return { ...record, losses: [...losses, loss] };
  return {
    ...record,
    losses: losses.map((one) => (one === same ? { ...one, count: loss.count, unit: loss.unit } : one)),
  };
}
