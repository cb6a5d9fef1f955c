import type { Interruption } from "../../../contract/model/leader-change";
import { type TimeInterval, intervalsOverlap } from "../../../contract/model/history/event-history";
import {
  type Incident,
  type PeriodSummary,
  sumOverlapMs,
  wasRecoveryRunningAt,
} from "../../../contract/model/history/period";
import type { RunRecord } from "../../../contract/model/recovery";
import { isDowntime } from "../../../contract/logic/service-history";

export interface PeriodDowntime {
  /** The confirmed downtime, planned or not. Approved stops are not part of it. */
  readonly downMs: number;
  /** The same, for the time at the critical level. */
  readonly criticalMs: number;
  readonly plannedMs: number;
  readonly intervals: readonly TimeInterval[];
}

function getMeasuredMs(interruption: Interruption | undefined): number | null {
  if (interruption?.state !== "measured") return null;
  return interruption.isBelowResolution ? 0 : interruption.durationMs;
}

/** Returns the planned outages that the polls saw during these runs. */
export function listPolledPauses({ planned = [] }: PeriodSummary, runs: readonly RunRecord[]): readonly Incident[] {
  return planned.filter((outage) => runs.some((run) => wasRecoveryRunningAt(run, outage.fromMs)));
}

/** A rehearsal measures its interruptions more exactly than the polls, which may miss them, so its figures replace theirs. */
export function measureDowntime(period: PeriodSummary): PeriodDowntime {
  const rehearsed = period.between.runs.filter(({ handover }) => getMeasuredMs(handover?.interruption) !== null);
  const measured = rehearsed.map(({ approvedAt, handover }) => ({
    fromMs: approvedAt,
    untilMs: approvedAt + (getMeasuredMs(handover?.interruption) ?? 0),
  }));
  const replaced = listPolledPauses(period, rehearsed);
  const correctionMs = sumOverlapMs(measured, period) - sumDownMs(replaced);
  const replacedCriticalMs = replaced.reduce((sum, one) => sum + one.criticalMs, 0);
  const polled = (period.levels ?? []).filter(
    (one) => isDowntime(one) && !replaced.some((outage) => intervalsOverlap(outage, one)),
  );
  return {
    downMs: period.unavailableMs + period.partialMs + correctionMs,
    criticalMs: period.levelMs.critical + sumOverlapMs(measured, period) - replacedCriticalMs,
    plannedMs: sumDownMs(period.planned ?? []) + correctionMs,
    intervals: [...polled, ...measured].map(({ fromMs, untilMs }) => ({
      fromMs: Math.max(fromMs, period.fromMs),
      untilMs: Math.min(untilMs, period.untilMs),
    })),
  };
}

export function sumDownMs(outages: readonly Incident[]): number {
  return outages.reduce((sum, one) => sum + (one.downMs ?? one.criticalMs), 0);
}

/** A cluster can be critical and serve every client, as with a disk that is nearly full. */
export function isOutage({ criticalMs, downMs }: Incident): boolean {
  return criticalMs === 0 || downMs !== 0;
}

/** Measures the unplanned downtime below the critical level, which belongs to no incident. */
export function measureMinorOutagesMs({ unavailableMs, partialMs, incidents, planned = [] }: PeriodSummary): number {
  return Math.max(0, unavailableMs + partialMs - sumDownMs([...incidents, ...planned]));
}
