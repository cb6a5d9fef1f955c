// The one rule for the limits of all engines.
import { readFacts } from "../../../../contract/i18n/facts";
import { listAllFindings } from "../../../../contract/logic/acceptance";
import { buildLimitSeriesId, computeUsedRatio, selectFullestLimits } from "../../../../contract/logic/limits";
import { groupBy } from "../../../../contract/logic/lists";
import type { Assessment } from "../../../../contract/model/assessment";
import type { LimitFacts } from "../../../../contract/model/finding-facts";
import type {
  ClusterLimits,
  LimitReading,
  LimitUse,
  MeasuredLimit,
  UnreadLimit,
} from "../../../../contract/model/limits";
import type { CommonFindingGroup } from "../../../engines/api/findings";
import type { DetectedProblem } from "../../../engines/api/rules";

const dayMs = 86_400_000;
const urgentWithinMs = 2 * dayMs;

type PreviousPoll = Pick<Assessment, "findings" | "accepted"> & { readonly limits?: ClusterLimits | undefined };

export interface LimitContext {
  readonly previous: PreviousPoll | null;
  readonly nowMs: number;
  /** The cluster's threshold `limit-use`. */
  readonly thresholds: readonly number[];
  forecast(series: string, usedRatio: number): LimitUse["forecast"];
}

type TrackedLimit = MeasuredLimit & Pick<LimitUse, "forecast" | "grewAtMs">;

export interface AssessedLimits {
  readonly summary: ClusterLimits;
  readonly tracked: readonly TrackedLimit[];
  readonly unread: readonly (UnreadLimit & { readonly wasReported: boolean })[];
  readonly context: LimitContext;
}

export function assessLimits(readings: readonly LimitReading[], context: LimitContext): AssessedLimits {
  const tracked = selectFullestLimits(readings).map((one) => trackLimit(one, context));
  const failures = readings.filter((one) => "reason" in one);
  const unread = groupBy(failures, ({ kind, grant }) => JSON.stringify([kind, grant])).map(([first]) => ({
    ...first,
    wasReported: wasReported(first, readings, context.previous),
  }));
  const summary = {
    fullest: tracked.map(({ kind, subject, used, limit, forecast, grewAtMs, evidence }) => {
      return { kind, subject, used, limit, forecast, grewAtMs, evidence };
    }),
    unread: unread.map((one) => ({
      kind: one.kind,
      reason: one.reason,
      wasReported: one.wasReported,
      ...(one.grant !== undefined && { grant: { member: one.member, statement: one.grant } }),
    })),
  };
  return { summary, tracked, unread, context };
}

function trackLimit(now: MeasuredLimit, context: LimitContext): TrackedLimit {
  const before = context.previous?.limits?.fullest.find((one) => one.kind === now.kind && one.subject === now.subject);
  const hasGrown = before !== undefined && now.used > before.used;
  return {
    ...now,
    forecast: isReached(now) ? null : context.forecast(buildLimitSeriesId(now), computeUsedRatio(now)),
    grewAtMs: hasGrown ? context.nowMs : (before?.grewAtMs ?? null),
  };
}

/** Returns true if a subject with a finding went missing when the reading began to fail. A reading may also fail in part. */
function wasReported({ kind }: UnreadLimit, readings: readonly LimitReading[], previous: PreviousPoll | null): boolean {
  if (previous === null) return false;
  const before = previous.limits?.unread.find((one) => one.kind === kind);
  const measured = readings.filter((one) => "used" in one).filter((one) => one.kind === kind);
  // A reading that is always partial would otherwise stay unknown for good.
  if (before !== undefined && measured.length > 0) return false;
  const reported = listAllFindings(previous).filter(({ facts }) => readFacts<LimitFacts>(facts).use === `${kind}.use`);
  return (
    before?.wasReported === true ||
    reported.some(({ facts }) => !measured.some(({ subject }) => subject === readFacts<LimitFacts>(facts).subject))
  );
}

function isReached({ used, limit }: MeasuredLimit): boolean {
  return used >= limit;
}

function describeUse(one: MeasuredLimit): DetectedProblem {
  const { kind, subject, used, limit, command, member } = one;
  const texts = { limitKind: kind, use: `${kind}.use`, effect: `${kind}.effect`, raise: `${kind}.raise` };
  return {
    subject: { kind: "object", object: `${subject} (${kind.slice(kind.lastIndexOf(".") + 1)})`, member },
    facts: {
      ...one.facts,
      ...texts,
      subject,
      used,
      limit,
      ...(command !== undefined && { command }),
    } satisfies LimitFacts,
    evidence: [one.evidence],
    ...(typeof one.parts === "object" && { parts: [one.parts] }),
  };
}

function describeReached(one: MeasuredLimit): DetectedProblem {
  if (one.isWarningOnly !== true) return describeUse(one);
  return { ...describeUse(one), level: "watch", consequences: ["some-clients-refused eventually"] };
}

/** Only a subject that grew in the last day can pass the second threshold: one that stands still needs nobody at night. */
function describeApproach(one: TrackedLimit, { thresholds: [warnFrom = 1], nowMs }: LimitContext): DetectedProblem {
  const { forecast, grewAtMs, isWarningOnly = false } = one;
  const isGrowing = !isWarningOnly && grewAtMs !== null && nowMs - grewAtMs < dayMs;
  const ratio = computeUsedRatio(one);
  const problem = { ...describeUse(one), measured: { "limit-use": isGrowing ? ratio : Math.min(ratio, warnFrom) } };
  if (forecast === null) return problem;
  return {
    ...problem,
    facts: { ...problem.facts, ...forecast, headline: "limit/Near.forecast" },
    level: !isWarningOnly && forecast.inMs < urgentWithinMs ? "degraded" : "watch",
  };
}

function describeUnread({ kind, member, evidence }: UnreadLimit): DetectedProblem {
  return {
    subject: { kind: "object", object: kind, member },
    facts: { limitKind: kind, member },
    evidence: [evidence],
  };
}

export const limitFindings = {
  "limit/Reached": {
    level: "degraded",
    traits: ["whole-cluster"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: ({ tracked }) => tracked.filter(isReached).map(describeReached),
  },
  "limit/Near": {
    level: "watch",
    thresholds: ["limit-use"],
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
    find: ({ tracked, context }) =>
      tracked.filter((one) => !isReached(one)).map((one) => describeApproach(one, context)),
  },
  // A failed reading must not turn a reported limit green. Any other is left to readiness.
  "limit/Unread": {
    level: "unknown",
    consequences: [],
    find: ({ unread }) =>
      groupBy(
        unread.filter((one) => one.wasReported),
        ({ kind }) => kind,
      ).map(([one]) => ({ ...describeUnread(one), unconfirmedReason: one.reason })),
  },
} satisfies CommonFindingGroup<AssessedLimits>;
