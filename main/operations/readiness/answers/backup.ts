import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { describeBackupSource, describeLastUsableBackup, findLastSuccess } from "../../../../contract/logic/backups";
import { summarizeBackups } from "../../../../contract/logic/statements/last-backup";
import type { BackupStatus } from "../../../../contract/model/backups";
import type { BackupFacts } from "../../../../contract/model/finding-facts";
import type { Cluster } from "../../../../contract/model/inventory";
import { backupFindings } from "../../../monitor/assess/backups";
import type { ReadinessFacts } from "../facts";
import {
  createFix,
  describeFinding,
  markNotApplicable,
  formatCommand,
  leaveUnanswered,
  type FoundRisk,
  type Verdict,
} from "./parts";
import { describeRestoreTests, supportsRestore } from "../../../../contract/logic/restore";

const backupsTab = { kind: "tab", tab: "backups" } as const;

/** Is there a recent backup, and how old is its recovery point? */
export function answerBackup(facts: ReadinessFacts): Verdict {
  const { assessment, cluster } = facts;
  const last = summarizeBackups(assessment);
  if (last.state === "not-needed") return markNotApplicable(createMessage("readiness/backup.not-needed"));
  if (last.state === "not-tracked") {
    const details = [createMessage("backup/not-supported")];
    return { answer: "unknown", summary: createMessage("readiness/short.not-tracked"), details, atMs: null };
  }
  if (last.state === "no-source") return describeSearch(facts);
  const sources = assessment.backups?.sources ?? [];
  const details = [...describeLastUsableBackup(sources), ...listMeasurements(sources)];
  if (last.state === "unread" || last.state === "out-of-reach") {
    const problems = sources.flatMap(({ problem }) => problem ?? []);
    return leaveUnanswered(cluster, createMessage("readiness/risk.backup-unread"), [...details, ...problems]);
  }
  const [faults, shared] = [listFaults(facts), listSharedDiskRisks(cluster, sources)];
  const found = { details, evidence: sources.flatMap(({ evidence }) => evidence ?? []), risks: [...faults, ...shared] };
  if (!("atMs" in last)) return { ...found, answer: "no", summary: createMessage("readiness/short.none-usable") };
  const atMs = Math.max(last.atMs, ...sources.flatMap(({ reading }) => reading?.recoveryPointAt ?? []));
  if (listBackupFindings(facts).some(({ code }) => code === "backup/PartsMissing"))
    return { ...found, atMs, answer: "no", summary: createMessage("readiness/short.in-part") };
  if (shared.length > 0) return { ...found, atMs, answer: "no", summary: createMessage("readiness/short.same-disk") };
  if (!hasSoundSource(facts, sources))
    return { ...found, atMs, answer: "no", summary: summarizeFault(facts, last.atMs) };
  return { ...found, atMs, answer: "yes", summary: null };
}

function listMeasurements(sources: readonly BackupStatus[]): readonly Message[] {
  return sources
    .filter(({ source }) => supportsRestore(source, "test"))
    .map(({ source: { name }, tests }) => {
      const { code, facts } = describeRestoreTests(tests);
      return createMessage("restore/tested", { ...facts, name, result: code });
    });
}

function listBackupFindings({ assessment }: ReadinessFacts): ReadinessFacts["assessment"]["findings"] {
  return assessment.findings.filter(({ code }) => code in backupFindings);
}

function hasSoundSource(facts: ReadinessFacts, sources: readonly BackupStatus[]): boolean {
  const faulty = listBackupFindings(facts)
    .filter(({ code }) => code !== "backup/RestoreTestOverdue")
    .map((finding) => readFacts<BackupFacts>(finding.facts).name);
  return sources.some(({ source, reading }) => findLastSuccess(reading) !== undefined && !faulty.includes(source.name));
}

function summarizeFault(facts: ReadinessFacts, lastAtMs: number): Message {
  return listBackupFindings(facts).some(({ code }) => code === "backup/Overdue")
    ? createMessage("readiness/short.overdue", { ageMs: facts.nowMs - lastAtMs })
    : createMessage("readiness/short.backup-faulty");
}

function listFaults(facts: ReadinessFacts): readonly FoundRisk[] {
  const { cluster } = facts;
  return listBackupFindings(facts).map((finding) => ({
    identity: [finding.code, finding.subject],
    findings: [finding],
    level: "watch",
    problem: createMessage("readiness/risk.backup-faulty", {
      source: readFacts<BackupFacts>(finding.facts).name ?? "",
    }),
    reasons: [describeFinding(facts, finding)],
    fix: createFix(cluster, createMessage("readiness/fix.repair-backup", { name: cluster.name }), {
      advice: [describeFinding(facts, finding, "remedy")],
      opens: backupsTab,
    }),
  }));
}

/** One backup elsewhere is enough. */
function listSharedDiskRisks(cluster: Cluster, sources: readonly BackupStatus[]): readonly FoundRisk[] {
  const filled = sources.filter(({ reading }) => findLastSuccess(reading) !== undefined);
  if (filled.length === 0 || filled.some(({ reading }) => reading?.sharesDataDisk !== true)) return [];
  const risk: FoundRisk = {
    identity: "same-disk",
    level: "watch",
    problem: createMessage("readiness/risk.same-disk"),
    reasons: filled.map(({ source: { location, node } }) =>
      createMessage("readiness/backup.same-disk", { location, node }),
    ),
    fix: createFix(cluster, createMessage("readiness/fix.copy-backup", { name: cluster.name }), { opens: backupsTab }),
  };
  return [risk];
}

function describeSearch({ cluster, assessment, backupSearch }: ReadinessFacts): Verdict {
  const { name } = cluster;
  if (backupSearch === null || backupSearch.problem !== undefined)
    return leaveUnanswered(
      cluster,
      createMessage("readiness/risk.backup-unread"),
      backupSearch ? [backupSearch.problem] : [],
    );
  const { candidates, problems } = backupSearch.value;
  if (candidates.length > 0) {
    const risk: FoundRisk = {
      identity: "unconfirmed",
      level: "watch",
      problem: createMessage("readiness/risk.backup-unconfirmed"),
      reasons: candidates.map(({ source }) => describeBackupSource(source)),
      fix: createFix(cluster, createMessage("readiness/fix.confirm-backup", { name }), {
        command: formatCommand("backups", "discover", name),
        opens: backupsTab,
      }),
    };
    return { answer: "unknown", summary: createMessage("readiness/short.unconfirmed"), risks: [risk] };
  }
  if (assessment.nodes.some(({ reachability }) => reachability.state !== "reachable"))
    return leaveUnanswered(cluster, createMessage("readiness/risk.backup-unread"), problems);
  const risk: FoundRisk = {
    identity: "none",
    level: "watch",
    problem: createMessage("readiness/risk.no-backup"),
    reasons: [createMessage("readiness/backup.searched"), ...problems],
    fix: createFix(cluster, createMessage("readiness/fix.back-up", { name }), {
      advice: [createMessage("readiness/fix.back-up.how")],
      command: `${formatCommand("backups", "discover", name)} BACKUP-HOST`,
      opens: backupsTab,
    }),
  };
  const answer = problems.length > 0 ? "unknown" : "no";
  return { answer, summary: createMessage("readiness/short.none-found"), risks: [risk] };
}
