// Selects the problems that the platform had when a run failed.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { doesHarm, leadsTo } from "../../../contract/logic/consequences";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Finding } from "../../../contract/model/health";
import type { EventHistory } from "../../../contract/model/history/event-history";

/** A client retries for a while before it gives up, and a poll confirms a fault some seconds after it began. */
export const nearMs = { before: 60_000, after: 15_000 };
const maxProblemCount = 2;

export interface PlatformProblem {
  readonly message: Message;
  readonly isOutage: boolean;
}

/** `histories` cover the time around the run's end, for the clusters of its platform. */
export function listPlatformProblems(
  histories: readonly { readonly name: string; readonly episodes: EventHistory["episodes"] }[],
): PlatformProblem[] {
  const findings = histories.flatMap(({ name, episodes }) =>
    episodes.flatMap(({ told, fromMs }) => (told.kind === "finding" ? [{ name, fromMs, ...told.finding }] : [])),
  );
  const problems = findings
    .filter((one) => one.level !== "watch" && mayHarmRuns(one))
    .filter(({ subject, level }) => subject.kind !== "object" || level === "critical")
    .sort((one, other) => Number(isOutage(other)) - Number(isOutage(one)) || other.fromMs - one.fromMs);
  return problems
    .filter((one, index) => problems.findIndex(({ code }) => code === one.code) === index)
    .slice(0, maxProblemCount)
    .map(({ name, fromMs, code, facts, consequences }) => ({
      message: createMessage("jobs/meanwhile", {
        ...facts,
        platformName: name,
        platformAt: fromMs,
        platformFinding: code,
      }),
      isOutage: isOutage({ consequences }),
    }));
}

function isOutage(problem: Pick<Finding, "consequences">): boolean {
  return leadsTo(problem, "clients-refused now");
}

/** A mere risk, such as a lack of redundancy, does nothing to a run. */
export function mayHarmRuns(finding: Finding): boolean {
  const { level, causedBy, consequences = [] } = finding;
  if (level === "unknown" || causedBy != null || hasFindingTrait(finding, "about-job")) return false;
  return level === "critical" || finding.kind === "stopped" || consequences.length === 0 || doesHarm(finding, "now");
}
