import type { Assessment } from "../../contract/model/assessment";
import type { Mute } from "../../contract/model/mutes";
import { getGalleryTimeMs } from "./clock";
import { addExampleBackups } from "./example-backups";
import type { GalleryOptions } from "./options";
import { buildCaseAssessment } from "./recorded-fleet";

/**
 * Simulates the assessment at an earlier time by removing findings that started later. Returns null if all findings
 * started later, because no earlier state is recorded.
 */
export function getHistoricalAssessment(clusterId: string, atMs: number): Assessment | null {
  const now = buildCaseAssessment(clusterId, getGalleryTimeMs());
  const findings = now.findings.filter(({ firstSeenAt }) => firstSeenAt <= atMs);
  return findings.length < now.findings.length && findings.length === 0
    ? null
    : { ...now, takenAt: atMs - 20_000, findings, recoveries: [] };
}

/** Returns a notification mute for one example cluster, and null for all others. */
export function getFakeMute(clusterId: string): Mute | null {
  const fromMs = getGalleryTimeMs() - 600_000;
  return clusterId === "redis-cluster/limits"
    ? {
        clusterId,
        fromMs,
        untilMs: fromMs + 8 * 3_600_000,
        operator: "ops",
        reason: "INC-4402, more memory has been ordered",
      }
    : null;
}

export function getLastAssessment(clusterId: string, options: GalleryOptions): Assessment | null {
  if (options.read === "not-yet") return null;
  if (options.hasBackups) return addExampleBackups(getCurrentAssessment(clusterId, options));
  return options.read === "long-ago"
    ? buildCaseAssessment(clusterId, getGalleryTimeMs() - 2 * 3_600_000)
    : getCurrentAssessment(clusterId, options);
}

/**
 * Returns the current assessment. To show the state after a completed failover to pg-2, it reuses the recording of a
 * stopped standby with the server names rotated by one.
 */
export function getCurrentAssessment(clusterId: string, { run, clusterIds, isUnverified }: GalleryOptions): Assessment {
  const assessment = buildCaseAssessment(clusterId, getGalleryTimeMs());
  if (isUnverified) return assessment;
  if (run !== "done" || clusterId !== clusterIds[0] || clusterId !== "postgresql/primary-killed") return assessment;
  const stopped = JSON.stringify(buildCaseAssessment("postgresql/standby-stopped", getGalleryTimeMs()));
  const rotated = stopped.replace(/\bpg-([123])\b|_pg_([123])\b/g, (name, one?: string, other?: string) =>
    name.replace(/\d/, String((Number(one ?? other) % 3) + 1)),
  );
  return { ...(JSON.parse(rotated) as Assessment), clusterId, name: assessment.name };
}
