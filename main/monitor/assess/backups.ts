import type { MessageParam } from "../../../contract/i18n/message";
import {
  findLastSuccess,
  getBackupSeries,
  isSuccessfulBackup,
  findCoverageGap,
  overdueIntervals,
} from "../../../contract/logic/backups";
import type { Backup, BackupReading, BackupSource, BackupStatus } from "../../../contract/model/backups";
import type { DetectedProblem, HealthRule } from "../../engines/api/rules";
import type { BackupCopy } from "../../../contract/model/restore";

type Facts = Readonly<Record<string, MessageParam>>;
type BackupRule = HealthRule<readonly BackupStatus[]>;

/** Below this size, halving is ordinary. */
const minComparedBytes = 2 ** 20;

/** No finding about backups is worse than `watch`, because the higher levels say that the service is affected. */
function createRule(name: string, find: (status: BackupStatus) => Facts | undefined): BackupRule {
  return {
    code: `backup/${name}`,
    level: "watch",
    find: (statuses: readonly BackupStatus[]) => statuses.flatMap((status) => describeProblem(status, find(status))),
  };
}

function describeProblem({ source, evidence }: BackupStatus, facts: Facts | undefined): readonly DetectedProblem[] {
  if (facts === undefined) return [];
  const subject = { kind: "object", object: source.name, member: "" } as const;
  return [
    {
      subject,
      facts: { name: source.name, node: source.node, ...facts },
      evidence: evidence === null ? [] : [evidence],
    },
  ];
}

function createReadingRule(
  name: string,
  find: (reading: BackupReading, source: BackupSource) => Facts | undefined,
): BackupRule {
  return createRule(name, ({ reading, source }) => (reading === null ? undefined : find(reading, source)));
}

/** Lists the backups of the latest run that no later success has replaced. */
function listCurrent({ backups }: BackupReading, source: BackupSource): readonly Backup[] {
  const ended = backups.filter(({ state }) => state !== "running");
  const replaces = (later: Backup, one: Backup): boolean =>
    isSuccessfulBackup(later) &&
    (one.state === "failed" ||
      getBackupSeries(later, source) === getBackupSeries(one, source) ||
      later.at - one.at > source.everyMs / 2);
  return ended.filter((one, index) => !ended.slice(0, index).some((later) => replaces(later, one)));
}

function createStateRule(name: string, state: Backup["state"]): BackupRule {
  return createReadingRule(name, (reading, source) => {
    const backup = listCurrent(reading, source).find((one) => one.state === state);
    return backup && { label: backup.label, at: backup.at, error: backup.detail };
  });
}

/** Sources may share the work, so a gap is one of all sources together. It is reported once, for the first. */
const gapRule: BackupRule = {
  code: "backup/PartsMissing",
  level: "watch",
  find: (statuses: readonly BackupStatus[]) => {
    const filled = statuses.filter(({ reading }) => findLastSuccess(reading) !== undefined);
    const gap = findCoverageGap(filled.map(({ reading }) => reading?.coverage));
    return filled.slice(0, 1).flatMap((status) => describeProblem(status, gap));
  },
};

function describeTest({ problem, copyNode, source }: BackupCopy): Facts {
  return { ...problem?.facts, reason: problem?.code ?? "", copyNode, name: source };
}

export const backupRules: readonly BackupRule[] = [
  gapRule,
  createRule("RestoreTestFailed", ({ tests }) =>
    tests?.last?.state === "failed" ? describeTest(tests.last) : undefined,
  ),
  createRule("RestoreTestOverdue", ({ tests }) => {
    if (tests?.isOverdue !== true) return undefined;
    return tests.notRun === undefined ? { reason: "restore/none-ended" } : describeTest(tests.notRun);
  }),
  createRule("Unreadable", ({ problem }) => (problem === null ? undefined : {})),
  createReadingRule("NoneUsable", (reading) => (findLastSuccess(reading) === undefined ? {} : undefined)),
  createReadingRule("Overdue", (reading, { everyMs }) => {
    const at = findLastSuccess(reading)?.at;
    return at !== undefined && reading.readAt - at > everyMs * overdueIntervals ? { at, everyMs } : undefined;
  }),
  createStateRule("Failed", "failed"),
  createStateRule("Truncated", "truncated"),
  createStateRule("ChainBroken", "broken"),
  createStateRule("OtherCluster", "foreign"),
  createStateRule("OtherTimeline", "diverged"),
  createReadingRule("LogGap", ({ missingLog }) => (missingLog === null ? undefined : { missing: missingLog })),
  createReadingRule("StrayTimeline", ({ strayTimeline }) =>
    strayTimeline === null ? undefined : { timeline: strayTimeline },
  ),
  createReadingRule("OnFormerPrimary", ({ unscheduledLeader, scheduledOn }) =>
    unscheduledLeader === null ? undefined : { leader: unscheduledLeader, nodes: scheduledOn.join(", ") },
  ),
  createReadingRule("Shrunk", ({ backups }, source) => {
    const [last, ...earlier] = backups.filter((one) => one.state === "usable" && !one.isIncremental);
    if (last?.sizeBytes == null) return undefined;
    const before = earlier.filter((one) => getBackupSeries(one, source) === getBackupSeries(last, source));
    // Files of one run can share a series, as shard1 and shard2 do, so compare with the smallest of the previous run.
    const sizes = before
      .filter(({ at }) => (before[0]?.at ?? 0) - at <= source.everyMs * overdueIntervals)
      .map(({ sizeBytes }) => sizeBytes ?? 0);
    const beforeBytes = sizes.length === 0 ? 0 : Math.min(...sizes);
    return beforeBytes >= minComparedBytes && last.sizeBytes < beforeBytes / 2
      ? { label: last.label, sizeBytes: last.sizeBytes, beforeBytes }
      : undefined;
  }),
];
