import type { MessageParam } from "../../../contract/i18n/message";
import {
  findLastSuccess,
  getBackupSeries,
  isSuccessfulBackup,
  findCoverageGap,
  overdueIntervals,
} from "../../../contract/logic/backups";
import type { Backup, BackupReading, BackupSource, BackupStatus } from "../../../contract/model/backups";
import type { BackupFacts, BackupStateFacts } from "../../../contract/model/finding-facts";
import type { CommonFindingGroup } from "../../engines/api/findings";
import type { DetectedProblem, FindingRule } from "../../engines/api/rules";
import type { BackupCopy } from "../../../contract/model/restore";

type Facts = Readonly<Record<string, MessageParam>>;
type BackupRule = FindingRule<readonly BackupStatus[]>;

/** Below this size, halving is ordinary. */
const minComparedBytes = 2 ** 20;

function createRule(find: (status: BackupStatus) => Facts | undefined): BackupRule {
  return (statuses: readonly BackupStatus[]) => statuses.flatMap((status) => describeProblem(status, find(status)));
}

function describeProblem({ source, evidence }: BackupStatus, facts: Facts | undefined): readonly DetectedProblem[] {
  if (facts === undefined) return [];
  const subject = { kind: "object", object: source.name, member: "" } as const;
  return [
    {
      subject,
      facts: { name: source.name, node: source.node, ...facts } satisfies BackupFacts,
      evidence: evidence === null ? [] : [evidence],
    },
  ];
}

function createReadingRule(find: (reading: BackupReading, source: BackupSource) => Facts | undefined): BackupRule {
  return createRule(({ reading, source }) => (reading === null ? undefined : find(reading, source)));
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

function createStateRule(state: Backup["state"]): BackupRule {
  return createReadingRule((reading, source) => {
    const backup = listCurrent(reading, source).find((one) => one.state === state);
    return backup && ({ label: backup.label, at: backup.at, error: backup.detail } satisfies BackupStateFacts);
  });
}

/** Sources may share the work, so a gap is one of all sources together. It is reported once, for the first. */
function findMissingParts(statuses: readonly BackupStatus[]): readonly DetectedProblem[] {
  const filled = statuses.filter(({ reading }) => findLastSuccess(reading) !== undefined);
  const gap = findCoverageGap(filled.map(({ reading }) => reading?.coverage));
  return filled.slice(0, 1).flatMap((status) => describeProblem(status, gap));
}

function describeTest({ problem, copyNode, source }: BackupCopy): Facts {
  return { ...problem?.facts, reason: problem?.code ?? "", copyNode, name: source };
}

/** No finding about backups is worse than `watch`, because the higher levels say that the service is affected. */
export const backupFindings = {
  "backup/PartsMissing": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: findMissingParts,
  },
  "backup/RestoreTestFailed": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createRule(({ tests }) => (tests?.last?.state === "failed" ? describeTest(tests.last) : undefined)),
  },
  "backup/RestoreTestOverdue": {
    level: "watch",
    consequences: [],
    find: createRule(({ tests }) => {
      if (tests?.isOverdue !== true) return undefined;
      return tests.notRun === undefined ? { reason: "restore/none-ended" } : describeTest(tests.notRun);
    }),
  },
  "backup/Unreadable": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: [],
    find: createRule(({ problem }) => (problem === null ? undefined : {})),
  },
  "backup/NoneUsable": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule((reading) => (findLastSuccess(reading) === undefined ? {} : undefined)),
  },
  "backup/Overdue": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule((reading, { everyMs }) => {
      const at = findLastSuccess(reading)?.at;
      return at !== undefined && reading.readAt - at > everyMs * overdueIntervals ? { at, everyMs } : undefined;
    }),
  },
  "backup/Failed": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createStateRule("failed"),
  },
  "backup/Truncated": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createStateRule("truncated"),
  },
  "backup/ChainBroken": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createStateRule("broken"),
  },
  "backup/OtherCluster": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createStateRule("foreign"),
  },
  "backup/OtherTimeline": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createStateRule("diverged"),
  },
  "backup/LogGap": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule(({ missingLog }) => (missingLog === null ? undefined : { missing: missingLog })),
  },
  "backup/StrayTimeline": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule(({ strayTimeline }) => (strayTimeline === null ? undefined : { timeline: strayTimeline })),
  },
  "backup/OnFormerPrimary": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule(({ unscheduledLeader, scheduledOn }) =>
      unscheduledLeader === null ? undefined : { leader: unscheduledLeader, nodes: scheduledOn.join(", ") },
    ),
  },
  "backup/Shrunk": {
    level: "watch",
    traits: ["backup-fault"],
    consequences: ["data-lost on-restore"],
    find: createReadingRule(({ backups }, source) => {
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
  },
} satisfies CommonFindingGroup<readonly BackupStatus[]>;
