// A symptom ends with its cause, although the polls show it a little longer. A repair must not raise an alert.
import {
  identifyFinding,
  isFindingSeenOnlyOnce,
  isServerFailure,
  isSymptom,
  mayBeOutage,
} from "../../../contract/logic/findings";
import { listProblems } from "../../../contract/logic/problems";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Hold } from "../../../contract/model/problem";
import type { Cover, ProblemMemory } from "./memory";
import { spreadMs } from "./reach";
import type { Scene } from "./scene";
import { explainsMeasurement, isRefusal } from "./symptoms";

/** How long a symptom may outlast its cause, while servers start, reconnect and catch up. */
export const outlastMs = { failure: 15_000, outage: 30_000, other: 60_000 };
/** A measurement covers a minute, and ends after half a minute without trouble. */
const fadingMs = 90_000;

/** A server logs an error up to this long after the last poll that showed its cause. */
const lastLineDelayMs = 10_000;
/** The finding about an error ends within this time after its last line. */
const errorMemoryMs = 15 * 60_000;

/** Drops what a problem that has ended left in the measurements and the logs. Such a finding must last on its own. */
export function dropLeftovers(findings: readonly Finding[], { memory, assessment }: Scene): readonly Finding[] {
  const recent = memory.refusals.filter(({ atMs }) => assessment.takenAt - atMs < fadingMs);
  const isLeftover = (one: Finding): boolean => {
    const explainedAtMs = memory.explainedErrors.get(identifyFinding(one)) ?? -Infinity;
    if ((one.felt?.lastLineMs ?? Infinity) <= explainedAtMs + lastLineDelayMs) return true;
    return recent.some(({ finding }) => explainsMeasurement(finding, one));
  };
  return findings.filter((one) => isSymptom(one) || !isLeftover(one));
}

export function findAftermath(root: Finding, { memory, assessment }: Scene): Hold | undefined {
  const cover = memory.covers.get(identifyFinding(root));
  if (cover === undefined || assessment.takenAt - cover.atMs >= getOutlastMs(root)) return undefined;
  if (cover.isFromWarning === true && mayBeOutage(root)) return undefined;
  return { kind: "aftermath", ...(cover.work && { work: cover.work }) };
}

function getOutlastMs(finding: Finding): number {
  if (mayBeOutage(finding)) return outlastMs.outage;
  return isServerFailure(finding) ? outlastMs.failure : outlastMs.other;
}

export function rememberCauses(assessment: Assessment, { memory }: Scene): ProblemMemory {
  const { findings, takenAt } = assessment;
  if (findings.length + memory.covers.size + memory.refusals.length + memory.explainedErrors.size === 0) return memory;
  const current = findings.filter(isRefusal).map((finding) => ({ finding, atMs: takenAt }));
  const recent = memory.refusals.filter(({ atMs }) => takenAt - atMs < fadingMs);
  const refusals = new Map([...recent, ...current].map((one) => [identifyFinding(one.finding), one]));
  const explainedErrors = new Map([
    ...[...memory.explainedErrors].filter(([, atMs]) => takenAt - atMs < errorMemoryMs),
    ...findings
      .filter((one) => one.felt?.basis === "log" && isSymptom(one))
      .map((one) => [identifyFinding(one), takenAt] as const),
  ]);
  const covers = updateCovers(memory.covers, assessment);
  return { ...memory, covers, refusals: [...refusals.values()], explainedErrors };
}

function updateCovers(before: ProblemMemory["covers"], assessment: Assessment): ProblemMemory["covers"] {
  const { findings, takenAt } = assessment;
  const present = new Set(findings.map(identifyFinding));
  // A symptom cannot be seen while its cluster is starting and unreadable, and shows once more before it ends.
  const isInDoubt = findings.some(({ mayBeCritical }) => mayBeCritical);
  const covers = new Map<string, Cover>();
  for (const [key, cover] of before)
    if (takenAt - cover.atMs < spreadMs)
      covers.set(key, isInDoubt && !present.has(key) ? { ...cover, atMs: takenAt } : cover);

  for (const { symptoms, headline, heldBy } of listProblems(assessment))
    for (const symptom of symptoms) {
      // Only a page can stand for an outage, and a finding that has an alert of its own needs no cover.
      const needsPage = mayBeOutage(symptom) || isFindingSeenOnlyOnce(symptom);
      const isCovered = symptom !== headline && (headline.level === "critical" || !needsPage);
      // A problem that is itself waiting to end covers nothing, or two could take turns for ever.
      if (!isCovered || heldBy?.kind === "aftermath" || hasFindingTrait(symptom, "measured")) continue;
      const isFromWarning = !mayBeOutage(headline);
      covers.set(identifyFinding(symptom), { atMs: takenAt, work: heldBy?.work, isFromWarning });
    }
  return covers;
}
