import { createMessage } from "../../../contract/i18n/message";
import { getLocalTimeZone } from "../../../contract/i18n/time-zone";
import { hideQuotedCommands, listSavedCommands } from "../../../contract/logic/custom-commands";
import { redactAll } from "../../../contract/logic/redact";
import { countSecondLeaderRows, readIncidentActivity } from "./activity";
import { readIncidentCharts } from "./charts";
import { buildIncidentDetails, listHistoryProblems } from "./details";
import { formatIncidentMarkdown } from "./export";
import { groupIncidents, type IncidentPart } from "./group";
import { listReplacedLeaders } from "./losses";
import { summarizeIncident } from "./summary";
import { writeFileAtomically } from "../../base/store/write-file";
import { catalogues } from "../../catalogue";
import { requirePdfPrinter } from "../report/pdf-printer";
import type { Services } from "../../services";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { createNote, describeChangedNote, requireNoteText } from "./notes";
import { collectIncidentLogs, measureIncidentLosses } from "./inspect";
import { createIncidentContext, readClusterPasts, readIncident, updateIncidentRecord } from "./read-pasts";
import { maxAftermathMs } from "../../../contract/logic/history/outages";
import type { IncidentStatement } from "../../../contract/model/history/incident";

type IncidentHandlers = Pick<
  IpcRequestHandlers,
  "incidents:list" | `incident:${"read" | "note" | "export"}` | "recovery:plan"
>;

/** Creates the handlers for incidents. It extends planning, which is the last chance to measure what a rewind erases. */
export function createIncidentHandlers(
  deps: Services,
  others: Pick<IpcRequestHandlers, "logs:read" | "recovery:plan">,
): IncidentHandlers {
  async function listSince(clusterId: string | null, fromMs: number) {
    const isChosen = (id: string): boolean => clusterId === null || id === clusterId;
    const pasts = await readClusterPasts(deps, isChosen, { fromMs, untilMs: deps.clock.nowMs() });
    const incidents = groupIncidents(pasts).filter(({ parts, affected }) =>
      [...parts, ...affected].some(({ cluster }) => isChosen(cluster.clusterId)),
    );
    // All clusters share one file, and so its problems.
    const problems = pasts.flatMap(({ history }) => listHistoryProblems(history));
    return { incidents, problems: [...new Map(problems.map((one) => [JSON.stringify(one), one])).values()] };
  }

  async function describeSecondLeader(part: IncidentPart): Promise<readonly IncidentStatement[]> {
    const count = await countSecondLeaderRows(deps.activity, part);
    const facts = { count, member: part.outage.secondLeader?.member ?? "" };
    return count === 0 ? [] : [{ level: "critical", messages: [createMessage("incident/loss.second-leader", facts)] }];
  }

  const readDetails: IncidentHandlers["incident:read"] = async ({ incidentId, inspects = [] }) => {
    const before = await readIncident(deps, incidentId);
    const problems = await Promise.all([
      inspects.includes("logs") ? collectIncidentLogs(deps, others["logs:read"], before) : [],
      inspects.includes("loss") ? measureIncidentLosses(deps, before, { repeats: true }) : [],
    ]);
    const incident = inspects.length === 0 ? before : await readIncident(deps, incidentId);
    const { clusterId } = incident.parts[0].cluster;
    const assessment = deps.monitor.latest(clusterId);
    const charts =
      assessment &&
      (await readIncidentCharts(incident, assessment, deps.clock.nowMs(), (series, fromMs) =>
        deps.history.read(clusterId, series, fromMs, deps.monitor.pauseMs()),
      ));
    const activity = await readIncidentActivity(deps, incident).catch((error: unknown) => {
      problems.push([createMessage("load/copy-unreadable", { problem: String(error) })]);
      return null;
    });
    const details = redactAll(
      buildIncidentDetails(
        createIncidentContext(deps, incident),
        charts,
        [...problems.flat(), deps.runner.journalProblem()].filter((one) => one !== null),
      ),
    );
    const losses = [...details.losses, ...(await describeSecondLeader(incident.parts[0]))];
    return { ...details, losses, ...(activity !== null && { activity }) };
  };

  return {
    "incidents:list": async ({ clusterId, fromMs }) => {
      const { incidents, problems } = await listSince(clusterId, fromMs);
      return {
        incidents: redactAll(incidents.map((one) => summarizeIncident(createIncidentContext(deps, one)))),
        problems,
      };
    },
    "incident:read": readDetails,
    "incident:note": async ({ incidentId, text, confirmsRedirect }) => {
      if (!confirmsRedirect) requireNoteText(text);
      const note = { ...createNote(deps, text), ...(confirmsRedirect && { confirmsRedirect }) };
      const incident = await readIncident(deps, incidentId);
      await updateIncidentRecord(deps, incident, ({ notes }) => ({ notes: [...notes, note] }));
      if (confirmsRedirect)
        for (const { cluster } of incident.parts) deps.monitor.confirmClientsMoved(cluster.clusterId);
      return describeChangedNote(note, text);
    },
    "incident:export": async ({ incidentId, format, language, timeZone = getLocalTimeZone() }) => {
      const print = format === "pdf" ? requirePdfPrinter(deps.core) : null;
      const incident = await readIncident(deps, incidentId);
      const path = await deps.core.shell.chooseSavePath(`incident-${incident.incidentId}.${format}`);
      if (path === null) return null;
      const details = hideQuotedCommands(
        await readDetails({ incidentId, inspects: ["logs", "loss"] }),
        deps.inventory.read().flatMap(listSavedCommands),
      );
      const write = format === "md" ? formatIncidentMarkdown : (await import("./html")).renderIncidentHtml;
      const text = write(details, catalogues[language], { language, timeZone });
      writeFileAtomically(path, print === null ? text : await print(text));
      return { path };
    },
    "recovery:plan": async (planRequest) => {
      const { clusterId, action, target } = planRequest;
      const cluster = deps.inventory.read().find((one) => one.clusterId === clusterId);
      const traits = cluster === undefined ? [] : deps.getEngineForCluster(cluster).listRecoveryTraits(action);
      if (traits.includes("rewind") || traits.includes("rebuild")) {
        const { incidents } = await listSince(clusterId, deps.clock.nowMs() - maxAftermathMs);
        const incident = incidents.find(({ parts }) =>
          parts.flatMap(listReplacedLeaders).some(({ member }) => member === target),
        );
        // A repair does not wait for its post-mortem. The incident then says that the loss is not known.
        if (incident !== undefined)
          await measureIncidentLosses(deps, incident, { repeats: false }).catch((error: unknown) =>
            deps.debugLog.note("incident", { problem: String(error) }),
          );
      }
      return others["recovery:plan"](planRequest);
    },
  };
}
