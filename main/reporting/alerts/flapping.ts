import { identifyFinding, isCrash, isFindingSeenOnlyOnce, isProbablyDown } from "../../../contract/logic/findings";
import { compareSeverity } from "../../../contract/logic/level";
import { listProblems, type OpenProblem } from "../../../contract/logic/problems";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";

/** A finding that has appeared recently, and when. */
export interface FindingEpisodes {
  /** The gravest form of the finding in its last episode, and in the two gravest episodes before that. */
  readonly last: Finding;
  readonly earlier: readonly Finding[];
  readonly startTimes: readonly number[];
  readonly isPresent: boolean;
  /** Stays set until the finding has not recurred for a whole window. */
  readonly isFlapping: boolean;
}

export const flappingWindowMs = 15 * 60_000;
const flappingEpisodeCount = 3;

/** Doubts and warnings are each counted apart. Two of them would otherwise make the next real fault a flapping one. */
export function identifyEpisode(finding: Finding): string {
  const isDoubt = finding.level === "unknown" && !isFindingSeenOnlyOnce(finding) && finding.isCorroborated !== true;
  return `${identifyFinding(finding)} ${isDoubt} ${finding.level === "watch"}`;
}

/** Work, an orderly stop and the end of another problem come and go for a reason. An event has its own count. */
function mayFlap({ root, symptoms, heldBy }: OpenProblem): boolean {
  const exits = [root, ...symptoms].flatMap(({ exit }) => exit ?? []);
  const wasShutDown = exits.length > 0 && exits.every((exit) => exit === "orderly");
  return heldBy === undefined && !wasShutDown && !hasFindingTrait(root, "past-event");
}

/** Moments in which a host could not be read do not add up to an outage, unless its peers had lost it too. */
export function rateEpisode(finding: Finding): Finding["level"] {
  return isProbablyDown(finding) ? "critical" : finding.level;
}

function sortGravestFirst(findings: readonly Finding[]): Finding[] {
  return findings.toSorted((one, other) => compareSeverity(rateEpisode(one), rateEpisode(other)));
}

/** Returns the gravest form that two episodes have had. One episode that is worse than the others is no flapping. */
export function findRecurringForm({ last, earlier }: FindingEpisodes): Finding {
  const [, second = last] = sortGravestFirst([...earlier, last]);
  return second;
}

/** Counts every appearance of a problem, including those too short to be confirmed. */
export function updateEpisodes(before: readonly FindingEpisodes[], assessment: Assessment): readonly FindingEpisodes[] {
  const { findings, takenAt } = assessment;
  const present = new Set(findings.map(identifyEpisode));
  const episodes = new Map(before.map((one) => [identifyEpisode(one.last), one]));
  for (const problem of listProblems(assessment).filter(mayFlap)) {
    const key = identifyEpisode(problem.headline);
    episodes.set(key, addAppearance(episodes.get(key), problem, takenAt));
  }
  return [...episodes]
    .map(([key, one]) => ({ ...one, isPresent: present.has(key) }))
    .filter(({ isPresent, startTimes }) => isPresent || startTimes.some((at) => takenAt - at < flappingWindowMs));
}

function addAppearance(known: FindingEpisodes | undefined, problem: OpenProblem, takenAt: number): FindingEpisodes {
  const { headline, startedAt } = problem;
  const seen: Finding = isFindingSeenOnlyOnce(headline)
    ? { ...headline, level: "degraded", reason: undefined }
    : headline;
  if (known === undefined)
    return { last: seen, earlier: [], startTimes: [takenAt], isPresent: true, isFlapping: false };

  // A server that crashes at each start has one problem, although its finding comes and goes.
  const isContinued = known.isPresent || (isCrash(seen.exit) && startedAt <= (known.startTimes.at(-1) ?? 0));
  const recent = known.startTimes.filter((at) => takenAt - at < flappingWindowMs);
  const startTimes = isContinued ? recent : [...recent, takenAt];
  const [gravest = seen] = sortGravestFirst([seen, known.last]);
  return {
    last: isContinued ? gravest : seen,
    earlier: isContinued ? known.earlier : sortGravestFirst([known.last, ...known.earlier]).slice(0, 2),
    startTimes,
    isPresent: true,
    isFlapping: startTimes.length >= (known.isFlapping ? 1 : flappingEpisodeCount),
  };
}
