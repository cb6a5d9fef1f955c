import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { type Message, createMessage } from "../../../../contract/i18n/message";
import { describeNoIncidents } from "../../../../contract/logic/own-faults";
import { joinClauses } from "../../../../contract/logic/statements/incident";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { incidentFormats } from "../../../../contract/model/history/incident";
import { createReportFormatter } from "../../../reporting/report/formatter";
import { type IncidentDocument, buildIncidentDocument } from "../../../reporting/incidents/export";
import { printActivity } from "../activity-text";
import {
  type CommandContext,
  failCommand,
  parseChoice,
  resolveClusterId,
  sampleClusters,
  sendCoreRequest,
} from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { parseDurationMs } from "../duration";
import { refreshSuggestions } from "../next-steps";
import { getKnownMessages, addTranslatedText, printTable } from "../output";
import { inferReportFormat, parseTimeZone } from "./report-command";

const listIncidentsCommand: CliCommandUsingBackend = {
  name: "incidents list",
  arguments: "[cluster]",
  options: ["since", "time-zone"],
  examples: ["incidents list orders --since 90d"],
  access: "inspect",
  run: async (context, [name], options) => {
    const { language, deps } = context;
    const { translate, translateMessage, at, length } = createReportFormatter(
      { language, timeZone: parseTimeZone(options) },
      getKnownMessages(language),
    );
    const fromMs = Date.now() - parseDurationMs("--since", options.since ?? "30d", 400, "cli/expected.incident-period");
    const clusterId = name === undefined ? null : await resolveClusterId(context, name);
    const { incidents, problems } = await sendCoreRequest(context, "incidents:list", { clusterId, fromMs });
    context.data({
      incidents: incidents.map((one) => ({
        ...one,
        title: addTranslatedText(context, one.title),
        summary: one.summary.map((clause) => addTranslatedText(context, clause)),
      })),
      problems: problems.map((one) => addTranslatedText(context, one)),
    });
    const headings = [
      "incident/column.id",
      "incident/detected",
      "incident/column.duration",
      "incident/column.state",
      "incident/column.clusters",
      "report/happened",
    ] as const;
    const rows = incidents.map(({ incidentId, detectedMs, lengthMs, state, clusters, summary }) => [
      incidentId,
      at(detectedMs),
      length(lengthMs),
      translate(`incident/state.${state}`),
      formatNameList(clusters.map((one) => one.name)),
      joinClauses(summary.map(translateMessage), language),
    ]);
    if (rows.length > 0) printTable(context, [headings.map((code) => translate(code)), ...rows]);
    else deps.out(translateMessage(await explainNoIncidents(context, problems)));
    for (const problem of problems) deps.err(translateMessage(problem));
    return 0;
  },
};

async function resolveIncidentId(context: CommandContext, id: string): Promise<string> {
  if (id !== "last") return id;
  const { incidents, problems } = await sendCoreRequest(context, "incidents:list", { clusterId: null, fromMs: 0 });
  return incidents[0]?.incidentId ?? failCommand(context, await explainNoIncidents(context, problems));
}

async function explainNoIncidents(context: CommandContext, problems: readonly Message[]): Promise<Message> {
  return describeNoIncidents(problems, await sendCoreRequest(context, "damage:read", undefined));
}

function printDocument(
  context: CommandContext,
  { title, subtitle, headline, sections, activity }: IncidentDocument,
): void {
  const lines = sections.flatMap(({ heading, rows }) => [
    "",
    heading,
    ...rows.flatMap(({ label, text, quoted }) => [
      ...(label === "" ? text : `${label}  ${text}`).split("\n").map((line) => `  ${line}`),
      ...(quoted === undefined ? [] : quoted.split("\n").map((line) => `    | ${line}`)),
    ]),
  ]);
  for (const line of [title, headline, subtitle, ...lines]) context.deps.out(line);
  if (activity !== undefined)
    printActivity(context, { ...activity, lines: ["", activity.heading, ...activity.lines], notes: [] });
}

export const incidentCommands: readonly CliCommandUsingBackend[] = [
  { ...listIncidentsCommand, name: "incidents", examples: ["incidents", "incidents orders"] },
  listIncidentsCommand,
  {
    name: "incidents show",
    arguments: "<incident>",
    options: ["out", "time-zone"],
    examples: ["incidents show last", "incidents show 20260412-022317-9f3a --out incident.html"],
    access: "inspect",
    run: async (context, [id = ""], options) => {
      const { language, files } = context;
      const timeZone = parseTimeZone(options);
      const path = options.out === undefined || options.out === "-" ? null : resolve(options.out);
      const format = parseChoice("--out", inferReportFormat(path ?? ""), incidentFormats);
      if (path !== null && !existsSync(dirname(path)))
        return failCommand(context, createMessage("cli/no-directory", { directory: dirname(path) }));
      const { incidentId, clusters } = await sendCoreRequest(context, "incident:read", {
        incidentId: await resolveIncidentId(context, id),
      });
      await sampleClusters(
        context,
        clusters.map(({ clusterId }) => clusterId),
      );
      for (const { clusterId } of clusters) await refreshSuggestions(context, clusterId);
      if (path !== null) {
        files.savePath = path;
        await sendCoreRequest(context, "incident:export", { incidentId, format, language, timeZone });
        context.data({ path, format });
        context.deps.out(context.translate(createMessage("cli/written", { path })));
        return 0;
      }
      const incident = await sendCoreRequest(context, "incident:read", { incidentId, inspects: ["logs", "loss"] });
      context.data({ incident });
      printDocument(context, buildIncidentDocument(incident, getKnownMessages(language), { language, timeZone }));
      return 0;
    },
  },
  {
    name: "incidents note",
    arguments: "<incident> [text]",
    options: ["redirected"],
    examples: ['incidents note last "The disk controller was replaced."', "incidents note last --redirected"],
    access: "read",
    run: async (context, [id = "", text = ""], { redirected }) => {
      const incidentId = await resolveIncidentId(context, id);
      const changed = await sendCoreRequest(context, "incident:note", {
        incidentId,
        text,
        confirmsRedirect: redirected,
      });
      context.deps.out(context.translate(createMessage("incident/note-saved", { id: incidentId })));
      if (changed !== undefined) context.deps.out(context.translate(createMessage("incident/note-changed", changed)));
      return 0;
    },
  },
];
