// Reads the problems of an assessment. It decides nothing: `main/monitor/problems` has.
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { Finding, FindingIdentity } from "../model/health";
import { intervalsOverlap, type EventHistory, type TimeInterval } from "../model/history/event-history";
import type { Problem } from "../model/problem";
import { getDiagnosis, quoteCause } from "./diagnoses";
import { getShortFindingMessage, identifyFinding, isProbablyDown, isSameFinding, mayBeOutage } from "./findings";
import { hasFindingTrait, hasTrait } from "./traits";
import { isServed } from "./service";

/** A problem with its findings in place of their identities. */
export interface OpenProblem extends Omit<Problem, "root" | "symptoms" | "headline"> {
  readonly root: Finding;
  readonly symptoms: readonly Finding[];
  readonly headline: Finding;
}

type ProblemSource = Pick<Assessment, "problems" | "findings" | "setAside" | "events">;

export function listProblems({ problems = [], findings, setAside, events = [] }: ProblemSource): OpenProblem[] {
  if (problems.length === 0) return [];
  const byIdentity = new Map([...findings, ...setAside, ...events].map((one) => [identifyFinding(one), one]));
  const find = (identity: FindingIdentity): Finding | undefined => byIdentity.get(identifyFinding(identity));
  return problems.flatMap((problem) => {
    const [root, headline] = [find(problem.root), find(problem.headline)];
    if (root === undefined || headline === undefined) return [];
    return [{ ...problem, root, headline, symptoms: problem.symptoms.flatMap((one) => find(one) ?? []) }];
  });
}

export function findProblem({ problems = [] }: Pick<Assessment, "problems">, root: Finding): Problem | undefined {
  return problems.find((one) => isSameFinding(one.root, root));
}

/** Returns true if clients are refused or may be, or if the cluster is critical for a reason that lasts. */
export function isDisruption({ level, service, headline }: OpenProblem): boolean {
  if (level === "watch" || hasFindingTrait(headline, "past-event")) return false;
  return mayBeOutage(headline) || !isServed(service);
}

/** Returns the work that explains every disruption, null if some is unexplained, and undefined if there is none. */
export function findPlannedWork(assessment: ProblemSource): Message | null | undefined {
  const works = listProblems(assessment)
    .filter(isDisruption)
    .map(({ heldBy }) => heldBy?.work ?? null);
  return works.includes(null) ? null : works[0];
}

/** Says what a problem means for clients, or returns null if they notice nothing of it. */
export function describeClients(
  { service }: Pick<Problem, "service">,
  root: Finding,
  { engine, traits }: Pick<Assessment, "engine" | "traits">,
): Message | null {
  const lack = hasTrait(traits, `${engine}/title`, "no-data") ? "no-service" : "no-writes";
  if (service === "none") return createMessage(`problem/clients.${lack}`);
  if (isProbablyDown(root)) return createMessage(`problem/clients.probably-${lack}`);
  if (service === "part") return createMessage("problem/clients.some");
  if (service === "slow") return createMessage("problem/clients.slow");
  return service === "unknown" && mayBeOutage(root) ? createMessage("problem/clients.unknown") : null;
}

/** Names a problem and its cause as `status` does, for a page whose own figures do not show it. */
export function quoteProblem(root: Finding, findings: readonly Finding[], has: (code: string) => boolean): Message[] {
  const { code, facts } = getShortFindingMessage(root, has);
  const title = createMessage("investigate/open-problem", { ...facts, quotedProblem: code });
  return [title, ...(getDiagnosis(root, findings)?.causes ?? []).slice(0, 1).map(quoteCause)];
}

/** Lists the confirmed findings of a period as they were last recorded. Without a period, it lists those that are still open. */
export function listRecordedFindings({ episodes }: EventHistory, period?: TimeInterval): Finding[] {
  const own = episodes.filter((one) =>
    period === undefined ? one.end === "lasts" : intervalsOverlap(one, period, -1),
  );
  const findings = own.flatMap(({ told }) =>
    told.kind === "finding" && told.finding.level !== "unknown" ? told.finding : [],
  );
  return [...new Map(findings.map((one) => [identifyFinding(one), one])).values()];
}
