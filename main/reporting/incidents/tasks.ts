import { createMessage } from "../../../contract/i18n/message";
import { isSameFinding, listFindingsCausedBy, listRootCauseFindings } from "../../../contract/logic/findings";
import { refusesClients } from "../../../contract/logic/service";
import { hasChangedLeader, isRedirectConfirmed } from "../../../contract/logic/statements/client-redirect";
import {
  findChecklistRun,
  hasLostLead,
  listChecklist,
  listRedirectTasks,
  wasPolledAfter,
} from "../../../contract/logic/checklist";
import { listFindingTasks } from "../../../contract/logic/finding-tasks";
import { listFindingSpans } from "../../../contract/logic/timeline";
import type { Finding } from "../../../contract/model/health";
import type { IncidentTask } from "../../../contract/model/history/incident";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { IncidentContext, IncidentPart } from "./group";
import { getActionFacts } from "./summary";

/** Lists what is left to do. Clients come first, because they cannot write until they reach the new leader. */
export function listIncidentTasks(context: IncidentContext): IncidentTask[] {
  const { parts } = context.incident;
  const lastParts = [...new Map(parts.map((part) => [part.cluster, part])).values()];
  return [
    ...parts.flatMap((part) => listRedirects(context, part)),
    ...lastParts.flatMap((part) => listRepairs(context, part)),
  ];
}

function listRedirects(
  { record }: IncidentContext,
  { runs, outage, cluster: { clusterId }, current }: IncidentPart,
): readonly IncidentTask[] {
  const last = runs
    .filter(hasChangedLeader)
    .toSorted((one, other) => one.approvedAt - other.approvedAt)
    .at(-1);
  if (last === undefined || !outage.runs.includes(last)) return [];
  const hasSteppedDown = current !== null && hasLostLead(current, last.target, last);
  return hasSteppedDown || isRedirectConfirmed(record.notes, last) ? [] : listRedirectTasks(clusterId, last);
}

function listRepairs(context: IncidentContext, part: IncidentPart): readonly IncidentTask[] {
  const {
    cluster: { clusterId, name },
    outage,
    current,
    history,
  } = part;
  const { has } = context;
  // No other action is suggested beside an unfinished run: starting the old leader during a failover would do harm.
  const open = outage.runs.find(
    ({ state, endedAt, needsAcknowledgement }) => endedAt === null || (state === "in-doubt" && needsAcknowledgement),
  );
  if (open !== undefined)
    return [
      {
        kind: "run",
        clusterId,
        level: "watch",
        acts: [],
        messages: [
          createMessage("incident/task.run", getActionFacts(open, has)),
          createMessage(open.state === "in-doubt" ? "report/decide-doubt" : "report/decide-running"),
        ],
      },
    ];
  if (current === null)
    return outage.aftermathUntilMs < history.untilMs
      ? []
      : [
          {
            kind: "finding",
            clusterId,
            level: "unknown",
            acts: [],
            messages: [createMessage("incident/task.unread", { name })],
          },
        ];
  if (!wasPolledAfter(current, outage.runs))
    return [
      {
        kind: "finding",
        clusterId,
        level: "unknown",
        acts: [],
        messages: [createMessage("incident/task.unread", { name })],
      },
    ];
  const failover = findChecklistRun(current, part.runs);
  // The redirect is listed above, for as long as the incident's notes do not confirm it.
  if (failover !== null && outage.runs.includes(failover))
    return listChecklist({ assessment: current, change: failover, runs: part.runs, isRedirected: true, has });
  const own = listFindingSpans(history).filter(
    (span) =>
      span.fromMs <= outage.aftermathUntilMs &&
      span.end !== "over" &&
      (span.fromMs >= outage.fromMs || span.finding.level !== "watch"),
  );
  const isOwn = (one: Finding): boolean => own.some(({ finding }) => isSameFinding(finding, one));
  const isOngoing = outage.end === "lasts";
  const isLeft = (root: Finding): boolean =>
    [root, ...listFindingsCausedBy(root, current.findings)].some(isOwn) || (isOngoing && isRefusal(root));
  const tasks = listFindingTasks(current, listRootCauseFindings(current.findings).filter(isLeft), has);
  if (tasks.length > 0 || !isOngoing) return tasks;
  // Slow and failing requests are measured over a minute, so a command's single poll does not show them.
  const measured = own.filter(({ finding, end }) => end === "lasts" && hasFindingTrait(finding, "measured"));
  const findings = measured.map(({ finding }) => finding).filter(isRefusal);
  return listFindingTasks({ ...current, findings }, findings, has);
}

function isRefusal(finding: Finding): boolean {
  return finding.level !== "watch" && refusesClients(finding);
}
