import type { Assessment } from "../../contract/model/assessment";
import type { Backup, BackupStatus } from "../../contract/model/backups";
import type { Finding } from "../../contract/model/health";
import { listRules } from "../../main/engines/api/findings";
import { backupFindings } from "../../main/monitor/assess/backups";

const hourMs = 3_600_000;

/** Adds two generated sources with a fortnight of nightly backups: one with a gap in its WAL, one with a truncated dump. */
export function addExampleBackups(assessment: Assessment): Assessment {
  const { takenAt } = assessment;
  const sources = (["pgbackrest", "dump"] as const).map((tool): BackupStatus => {
    const isDump = tool === "dump";
    const backups = Array.from({ length: 14 }, (_, days): Backup => {
      const at = takenAt - (20 + 24 * days) * hourMs;
      const state = isDump && days === 0 ? "truncated" : !isDump && days === 5 ? "failed" : "usable";
      return {
        label: `orders-${new Date(at).toISOString().slice(0, 10)}`,
        at,
        state,
        sizeBytes: 4e9,
        isIncremental: !isDump && days % 7 !== 6,
        detail: "",
      };
    });
    return {
      source: {
        name: tool,
        tool,
        node: "pg-1",
        location: isDump ? "/srv/dumps/orders-*" : "main",
        account: "postgres",
        everyMs: 24 * hourMs,
      },
      problem: null,
      evidence: null,
      reading: {
        readAt: takenAt,
        backups,
        recoveryPointAt: takenAt - (isDump ? 44 : 7) * hourMs,
        missingLog: isDump ? null : "00000001000000040000002B",
        strayTimeline: null,
        sharesDataDisk: isDump,
        scheduledOn: ["pg-1"],
        unscheduledLeader: null,
      },
    };
  });
  const findings = listRules(backupFindings).flatMap((rule) =>
    rule.find(sources).map(({ subject, facts }): Finding => ({
      code: rule.code,
      level: "watch",
      subject,
      facts,
      evidence: [],
      firstSeenAt: takenAt - hourMs,
      explainedBy: null,
    })),
  );
  return { ...assessment, level: "watch", findings, backups: { tools: assessment.backups?.tools ?? [], sources } };
}
