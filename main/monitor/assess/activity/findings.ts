// Turns the verdicts on a cluster's servers into findings.
import { readFacts, type ErrorFacts } from "../../../../contract/i18n/facts";
import type { Message, MessageCode } from "../../../../contract/i18n/message";
import { mergeSpans } from "../../../../contract/logic/activity";
import { shorten } from "../../../../contract/logic/parts";
import type { ActivitySpan } from "../../../../contract/model/activity";
import type {
  FailureFacts,
  WordingFacts,
  OnsetFacts,
  SlownessFacts,
  OverloadFacts,
} from "../../../../contract/model/finding-facts";
import type { FeltTime, NamedMetric } from "../../../../contract/model/health";
import { unnamedError, type ServerActivity } from "../../../engines/api/activity";
import type { CommonFindingGroup } from "../../../engines/api/findings";
import type { EngineMember } from "../../../engines/api/member";
import type { DetectedProblem, FindingRule } from "../../../engines/api/rules";
import { checkClientErrors } from "../../../engines/shared/investigate/check-client-errors";
import { getTimeWithUnfinishedMs } from "./calm";
import type { ServerHistory } from "./history";
import type { Refusals } from "./refusals";
import type { Verdict } from "./verdict";

export interface JudgedServer {
  readonly server: ServerActivity;
  readonly verdict: Verdict;
  /** True if the same hour was as slow on earlier days. */
  readonly isRecurring: boolean;
  /** The clients' requests per second in the last polls. */
  readonly requestsPerSecond: number | null;
  readonly recent: Pick<ServerHistory, "steps" | "minutes">;
  /** What the counters show since the previous poll, if they were read in both. */
  readonly span?: ActivitySpan | undefined;
  readonly failingTime?: FeltTime | undefined;
}

type Description = Pick<DetectedProblem, "facts" | "level" | "traits" | "felt">;

const minRecurringDays = 2;

function createRule(describe: (judged: JudgedServer) => Description | undefined): FindingRule<readonly JudgedServer[]> {
  const find = (judged: JudgedServer): DetectedProblem[] => {
    const description = describe(judged);
    if (description === undefined) return [];
    const { member, unit, counters, sessions } = judged.server;
    const evidence = [...new Set([counters.evidence.id, (sessions ?? counters).evidence.id])];
    const facts = { ...description.facts, member, requests: unit };
    return [{ ...description, subject: { kind: "member", member }, facts, evidence }];
  };
  return (servers) => servers.flatMap(find);
}

export const activityFindings = {
  "assess/RequestsFailing": {
    level: "degraded",
    traits: ["measured"],
    consequences: ["some-clients-refused now"],
    checks: [checkClientErrors()],
    find: createRule(describeFailures),
  },
  "assess/RequestsSlow": {
    level: "degraded",
    traits: ["measured", "slowness"],
    consequences: ["some-clients-refused now"],
    checks: [],
    find: createRule(describeSlowness),
  },
  "assess/RollbacksRose": {
    level: "watch",
    traits: ["measured"],
    consequences: [],
    find: createRule(({ verdict: { doubtful } }) => doubtful && { facts: doubtful }),
  },
  "assess/LoginsFailing": {
    level: "watch",
    traits: ["measured"],
    consequences: [],
    checks: [checkClientErrors()],
    find: createRule(({ verdict }) => describeRefusals(verdict.refusedLogins)),
  },
  "assess/WritesFailing": {
    level: "watch",
    traits: ["measured"],
    consequences: [],
    checks: [],
    find: createRule(({ verdict }) => describeRefusals(verdict.refusedWrites)),
  },
  "assess/RequestsRejected": {
    level: "watch",
    traits: ["measured"],
    consequences: [],
    checks: [],
    find: createRule(({ verdict }) => describeRefusals(verdict.rejected)),
  },
  "assess/Overloaded": {
    level: "watch",
    traits: ["measured"],
    consequences: [],
    find: createRule(({ verdict: { overloaded } }) => overloaded && { facts: overloaded satisfies OverloadFacts }),
  },
  "assess/LostUnderLoad": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
    find: createRule(({ verdict: { lostUnderLoad: facts } }) => facts && { facts }),
  },
} satisfies CommonFindingGroup<readonly JudgedServer[]>;

function describeFailures({ server, verdict: { failing }, failingTime }: JudgedServer): Description | undefined {
  if (failing === undefined) return undefined;
  const error = readFacts<ErrorFacts>(failing.cause?.facts).error ?? unnamedError;
  const facts = {
    onsetAt: failing.sinceMs,
    share: failing.share,
    error: error === unnamedError ? "assess/error.unnamed" : error,
    ...(failing.target !== undefined && { headline: "assess/RequestsFailing.target", target: shorten(failing.target) }),
    ...(error === server.deadlockKind && {
      headline: "assess/RequestsFailing.deadlocks",
      remedy: "assess/cause.deadlocks.remedy",
    }),
    ...(failing.cause?.code === "assess/cause.table-gone" && {
      ...failing.cause.facts,
      headline: "assess/RequestsFailing.table-gone",
      remedy: "assess/cause.table-gone.remedy",
    }),
  } satisfies FailureFacts;
  const traits = readFacts<WordingFacts>(facts).remedy !== undefined ? (["states-cause"] as const) : [];
  return {
    facts,
    traits,
    level: failing.isSevere ? "critical" : "degraded",
    ...(failingTime && { felt: failingTime }),
  };
}

function describeRefusals(refusals: Refusals | undefined): Description | undefined {
  if (refusals === undefined) return undefined;
  const { sinceMs, ...facts } = refusals;
  return { facts: { ...facts, onsetAt: sinceMs } satisfies OnsetFacts };
}

function describeExtent({ isStalled, isQueue, victim, comparedAtMs }: NonNullable<Verdict["slow"]>): MessageCode {
  if (isStalled) return "assess/slow.stalled";
  if (comparedAtMs !== undefined) return "assess/slow.creep";
  if (isQueue) return "assess/slow.queue";
  return victim === null ? "assess/slow.server" : "assess/slow.victim";
}

function describeSlowness({ verdict: { slow }, isRecurring }: JudgedServer): Description | undefined {
  if (slow === undefined) return undefined;
  const { victim, timeMs, calmMs, isSevere } = slow;
  const cause: Message = slow.cause ?? { code: "assess/cause.none", facts: {} };
  // That some work has become slower says where the load is, and not why.
  const isOnlyLocated = cause.code === "assess/cause.slower-work";
  const facts = {
    culprit: "",
    ...cause.facts,
    ...(slow.cause === null && { headline: "assess/RequestsSlow.unexplained" }),
    ...(isOnlyLocated && { headline: "assess/RequestsSlow.located" }),
    likelyCause: cause.code,
    advice: `${cause.code}.remedy`,
    extent: describeExtent(slow),
    victim: shorten(victim ?? ""),
    timeMs,
    calmMs,
    ...(slow.comparedAtMs !== undefined && { comparedAt: slow.comparedAtMs }),
    isRecurring,
    onsetAt: slow.sinceMs,
  } satisfies SlownessFacts;
  const traits = slow.cause === null || isOnlyLocated ? [] : (["states-cause"] as const);
  const felt = { basis: "counters", fromMs: slow.sinceMs, untilMs: slow.endedMs ?? null } as const;
  if (isSevere) return { facts, traits, felt, level: "critical" };
  return { facts, traits, felt, level: isRecurring || slow.isSlight ? "watch" : "degraded" };
}

/** Each of `days` has the minutes around this time on an earlier day. A day that was slow throughout shows no habit. */
export function isRecurring(now: ActivitySpan, days: readonly (readonly ActivitySpan[])[]): boolean {
  const timeMs = getTimeWithUnfinishedMs(now) ?? Infinity;
  const wasAsSlow = (minutes: readonly ActivitySpan[]): boolean => {
    const slow = minutes.filter(({ troubles }) => troubles.includes("slow"));
    return (
      slow.length > 0 && slow.length < minutes.length && (getTimeWithUnfinishedMs(mergeSpans(slow)) ?? 0) >= timeMs / 2
    );
  };
  return days.filter(wasAsSlow).length >= minRecurringDays;
}

/** Gives each server's throughput metric the rate of its clients alone. */
export function applyClientRates(members: readonly EngineMember[], judged: readonly JudgedServer[]): EngineMember[] {
  const byMember = new Map(judged.map((one) => [one.server.member, one]));
  return members.map((entry) => {
    const { server, requestsPerSecond: value = null } = byMember.get(entry.member) ?? {};
    if (server?.rateFigure === undefined || value === null) return entry;
    const apply = (metric: NamedMetric): NamedMetric =>
      metric.name === server.rateFigure && metric.figure.state === "known"
        ? { ...metric, figure: { ...metric.figure, value } }
        : metric;
    return { ...entry, figures: entry.figures.map(apply) };
  });
}
