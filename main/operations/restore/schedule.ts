// Decides what a source's tests have shown, and when the next is due.
import { isSameBackupSource, overdueIntervals } from "../../../contract/logic/backups";
import { isCopyOnHost } from "../../../contract/logic/restore";
import type { RestoreTests } from "../../../contract/model/restore";
import type { StoredCopy, StoredRestores, StoredSchedule } from "./store";
import { maxRestoreMs } from "./program";

type Owner = Pick<StoredCopy, "clusterId" | "source">;

const retryMs = 3_600_000;

export function hasSameOwner(one: Owner, other: Owner): boolean {
  return one.clusterId === other.clusterId && isSameBackupSource(one.source, other.source);
}

export function listTests({ copies }: StoredRestores, owner: Owner): readonly StoredCopy[] {
  return copies.filter((one) => one.copy.isTest && hasSameOwner(one, owner));
}

export function summarizeTests(stored: StoredRestores, owner: Owner, nowMs: number): RestoreTests | undefined {
  const tests = listTests(stored, owner).map(({ copy }) => copy);
  const schedule = stored.schedules.find((one) => hasSameOwner(one, owner))?.schedule;
  if (tests.length === 0 && schedule === undefined) return undefined;
  const ended = tests.filter((one) => !isCopyOnHost(one));
  const last = ended.find(({ state }) => state !== "not-run");
  const isRunning = tests.some((one) => isCopyOnHost(one) && one.problem === undefined);
  const waitedMs = nowMs - Math.max(last?.endedAt ?? 0, schedule?.approvedAt ?? 0);
  const isOverdue = schedule !== undefined && !isRunning && waitedMs > schedule.everyMs * overdueIntervals;
  const later = ended.slice(0, last === undefined ? undefined : ended.indexOf(last));
  // The reason for which a test could not run may be damage that Evenkeel does not recognize.
  const doubt = later.find(({ problem }) => problem?.code !== "restore/problem.cancelled");
  const stands = last?.state === "failed" || doubt === undefined;
  return { last: stands ? last : undefined, schedule, isOverdue, notRun: doubt ?? later[0] };
}

/** A host runs one scheduled test at a time. A test whose plan was refused is tried again each hour. */
export function isTestDue(stored: StoredRestores, entry: StoredSchedule, nowMs: number): boolean {
  const { everyMs, anchorMs, copyNode } = entry.schedule;
  const running = stored.copies.filter(
    ({ copy }) => copy.state === "restoring" && nowMs - copy.startedAt < maxRestoreMs,
  );
  if (running.some(({ copy }) => copy.copyNode === copyNode)) return false;
  const [latest] = listTests(stored, entry);
  const dueAtMs = anchorMs + Math.floor((nowMs - anchorMs) / everyMs) * everyMs;
  if (latest === undefined || latest.copy.startedAt < dueAtMs) return true;
  return latest.expected === undefined && nowMs - latest.copy.startedAt >= retryMs;
}
