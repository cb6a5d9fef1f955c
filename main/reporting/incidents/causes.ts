import { createMessage } from "../../../contract/i18n/message";
import { listExitedMembers, selectExitCauseLines } from "../../../contract/logic/exit-cause";
import { getFindingCause, getFindingMessage, isServerFailure } from "../../../contract/logic/findings";
import { nameOutage } from "../../../contract/logic/statements/incident";
import { listFindingSpans } from "../../../contract/logic/timeline";
import { hasFindingTrait } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import { getDiagnosis, isProved, quoteCause } from "../../../contract/logic/diagnoses";
import type { Cause } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import { intervalsOverlap } from "../../../contract/model/history/event-history";
import type { IncidentLogLine, IncidentStatement } from "../../../contract/model/history/incident";
import type { LogLine } from "../../../contract/model/logs";
import { type IncidentContext, type IncidentPart, dependsOn, incidentSpreadMs } from "./group";

/** A failure, or a change of configuration, is dated when it is noticed, which can be just after the outage. */
export const noticeDelayMs = 30_000;
const maxLogLines = 12;
const maxCauses = 6;

/** Lists the servers and hosts that had failed when an outage was detected. Those that failed last come first. */
export function listFailures({ history, outage }: IncidentPart): readonly Finding[] {
  if (outage.severity === "slow" || (outage.cause !== null && hasFindingTrait(outage.cause, "past-event"))) return [];
  const start = { fromMs: outage.firstSignMs, untilMs: outage.fromMs + noticeDelayMs };
  // A lost host can be noticed after a short outage has ended, but the first poll shows a stopped process.
  const isLaterStop = ({ finding, fromMs }: { finding: Finding; fromMs: number }): boolean =>
    finding.kind === "stopped" && outage.severity !== "takeover" && outage.end === "over" && fromMs >= outage.untilMs;
  return listFindingSpans({ episodes: history.episodes.filter((one) => intervalsOverlap(one, start)) })
    .filter((span) => isServerFailure(span.finding) && !span.wasExplainedByRun && !isLaterStop(span))
    .map(({ finding, fromMs }) => ({ ...finding, firstSeenAt: fromMs }))
    .toSorted((one, other) => Number(isOldFailure(outage, one)) - Number(isOldFailure(outage, other)));
}

/** A server that was down long before can have left no redundancy, but it did not set off the outage. */
export function isOldFailure({ firstSignMs }: IncidentPart["outage"], { firstSeenAt }: Finding): boolean {
  return firstSeenAt < firstSignMs - noticeDelayMs;
}

export function describeCauses(context: IncidentContext): IncidentStatement[] {
  const { parts, affected } = context.incident;
  const [root] = parts;
  const { outage } = root;
  const failures = listFailures(root).slice(0, maxCauses);
  const isExplained = failures.some((one) => !isOldFailure(outage, one));
  const findings = [...(isExplained || outage.cause === null ? [] : [outage.cause]), ...failures];
  const dependents = [...parts, ...affected].filter((one) => dependsOn(one, root)).map(({ cluster }) => cluster.name);
  const spread = createMessage("incident/dependents", {
    name: root.cluster.name,
    names: formatNameList([...new Set(dependents)]),
  });
  return [
    ...findings.map((finding) => describeFailure(context, finding)),
    ...listProvedCauses(root).map(({ message, quotes }): IncidentStatement => ({
      level: "critical",
      messages: [message],
      quotes,
    })),
    ...listLikelyCauses(root).map((cause): IncidentStatement => ({
      level: "degraded",
      messages: [quoteCause(cause)],
      quotes: cause.quotes,
    })),
    ...(dependents.length === 0 ? [] : [{ level: "degraded" as const, messages: [spread] }]),
  ];
}

/** Lists what the investigations of an outage's findings proved at the time. */
export function listProvedCauses(part: IncidentPart): readonly Cause[] {
  const { outage } = part;
  const failures = listFailures(part).filter((one) => !isOldFailure(outage, one));
  // A replica that lost its source is investigated too, and finds only the failure that is listed already.
  const roots = [...failures, ...(outage.cause === null ? [] : [outage.cause])];
  // A symptom's own cause is dropped when its root has one.
  const isExplained = failures.length > 0 || roots.some((one) => listOwnProofs(one).length > 0);
  const findings = isExplained ? roots : [...roots, ...outage.consequences];
  const causes = findings.flatMap(listOwnProofs);
  return [...new Map(causes.map((one) => [JSON.stringify(one.message), one])).values()].slice(0, maxCauses);
}

function listOwnProofs({ level, diagnosis }: Finding): readonly Cause[] {
  return (diagnosis?.causes ?? []).filter((one) => isProved(one) && (level !== "unknown" || one.isWeakness === true));
}

/** Without a proof, the incident has the likely cause that `status` showed. */
function listLikelyCauses(part: IncidentPart): readonly Cause[] {
  const { cause, consequences } = part.outage;
  if (cause === null || listProvedCauses(part).length > 0) return [];
  return (getDiagnosis(cause, [cause, ...consequences])?.causes ?? []).filter((one) => !isProved(one)).slice(0, 1);
}

function describeFailure({ incident, record, has }: IncidentContext, finding: Finding): IncidentStatement {
  const { outage } = incident.parts[0];
  const { level, subject } = finding;
  const title = getFindingMessage(finding, has);
  if (isServerFailure(finding) && isOldFailure(outage, finding))
    return { level, messages: [createMessage("incident/cause.earlier", { at: finding.firstSeenAt }), title] };
  // A lost host's finding says "may" and asks for a check. The change of leader has answered both.
  if (outage.confirmedBy !== undefined && level === "unknown") {
    const message =
      subject.kind === "node"
        ? createMessage("incident/cause.host-lost", { node: subject.node })
        : nameOutage(outage, has);
    return { level: "critical", messages: [message] };
  }
  const isInvestigated = finding.diagnosis?.causes.some(isProved) === true;
  const exit = record.exits.find(({ member }) => subject.kind === "member" && member === subject.member);
  const details = isInvestigated ? [] : [finding.reason, getFindingCause(finding, has), exit?.message];
  return { level, messages: [title, ...details.filter((one) => one != null)] };
}

/**
 * Selects the lines that explain an exit, and the first line of each kind that shows the outage on each server. Other
 * warnings are left out: being written at about that time does not connect them with it.
 */
export function selectIncidentLogLines(lines: readonly LogLine[], part: IncidentPart): IncidentLogLine[] {
  const { fromMs, runs, lastGoodPollMs, firstSignMs } = part.outage;
  const untilMs = Math.min(
    fromMs + noticeDelayMs,
    ...runs.map(({ approvedAt }) => approvedAt).filter((atMs) => atMs > fromMs),
  );
  const near = lines.filter(({ at }) => at !== null && at >= fromMs - incidentSpreadMs && at <= untilMs);
  const exitLines = listExitedMembers(listFailures(part)).flatMap((name) =>
    selectExitCauseLines(near.filter(({ member }) => member === name)),
  );
  const signs = near.filter(
    ({ at, explanation }) =>
      (at ?? 0) >= (lastGoodPollMs ?? firstSignMs) && (explanation?.level === "critical" || explanation?.noticesLoss),
  );
  const firsts = new Map(signs.toReversed().map((line) => [`${line.member} ${line.explanation?.code}`, line]));
  const chosen = new Set([...exitLines, ...firsts.values()].slice(0, maxLogLines));
  return near
    .filter((line) => chosen.has(line))
    .map((line) => ({
      member: line.member,
      atMs: line.at ?? fromMs,
      text: line.text.slice(0, 500),
      code: line.explanation?.code ?? null,
      ...(exitLines.includes(line) && { isCause: true as const }),
    }));
}
