import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { activityRetentionMs } from "../../../../contract/model/activity";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import { buildActivityDocument } from "../../../monitor/activity/activity-document";
import { createReportFormatter } from "../../../reporting/report/formatter";
import { printActivity } from "../activity-text";
import {
  type CommandContext,
  fetchFreshAssessment,
  rejectInvalidValue,
  resolveClusterId,
  sendCoreRequest,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { addTranslatedText, getKnownMessages, printTable } from "../output";
import { parseTimeZone } from "./report-command";

const maxDays = activityRetentionMs / 86_400_000;

/** With a server and no period it asks that server, and otherwise it reads the record. */
export const activityCommand: CliCommandUsingBackend = {
  name: "activity",
  arguments: "[cluster] [server]",
  assumesOnlyCluster: true,
  options: ["since", "until", "time-zone"],
  examples: ["activity orders --since 3h", "activity orders db-1 --since 9h --until 8h", "activity orders db-1"],
  access: "read",
  run: (context, [name = "", member], options) =>
    member !== undefined && options.since === undefined && options.until === undefined
      ? showLoadNow(context, name, member)
      : showActivity(context, name, member, options),
};

function parseWindow({ since = "1h", until }: ParsedCliOptions, nowMs: number): TimeInterval {
  const fromMs = nowMs - parseDurationMs("--since", since, maxDays, "load/expected.period");
  if (until === undefined) return { fromMs, untilMs: nowMs };
  const untilMs = nowMs - parseDurationMs("--until", until, maxDays, "load/expected.until");
  return fromMs < untilMs ? { fromMs, untilMs } : rejectInvalidValue("--until", until, "load/expected.until");
}

/** Exits with 1 if the period has no record, or if the record has stopped. */
async function showActivity(
  context: CommandContext,
  name: string,
  member: string | undefined,
  options: ParsedCliOptions,
): Promise<number> {
  const { language } = context;
  const window = parseWindow(options, Date.now());
  const formatter = createReportFormatter({ language, timeZone: parseTimeZone(options) }, getKnownMessages(language));
  const clusterId = await resolveClusterId(context, name);
  const report = await sendCoreRequest(context, "activity:read", { clusterId, member, window });
  const addText = (one: Message) => addTranslatedText({ ...context, translate: formatter.translateMessage }, one);
  context.data({
    ...report,
    headline: addText(report.headline),
    details: report.details.map(addText),
    changes: report.changes.map((one) => ({ ...one, text: addText(one.text) })),
    lists: report.lists.map((one) => ({ ...one, title: addText(one.title) })),
  });
  printActivity(context, buildActivityDocument(report, formatter));
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const shapes = fleet.find((one) => one.clusterId === clusterId)?.shapes;
  if (shapes === "off" || shapes === "undecided")
    context.deps.out(formatter.translate(`probe/shapes.${shapes}`, { name }));
  return report.state === "unread" ? 1 : 0;
}

/** Exits with 1 if a table could not be read. */
async function showLoadNow(context: CommandContext, name: string, member: string): Promise<number> {
  const { deps, translate, language } = context;
  const { clusterId } = await fetchFreshAssessment(context, name);
  const load = await sendCoreRequest(context, "load:read", { clusterId, member });
  context.data(load);
  for (const { title, columns, rows, problem } of load.tables) {
    deps.out(translate(title));
    if (rows.length === 0) deps.out(translate(problem ?? createMessage("load/empty")));
    else
      printTable(context, [
        columns.map(({ name: code }) => translate({ code, facts: {} })),
        ...rows.map((row) =>
          row.map((cell, at) =>
            cell === null ? "-" : formatValueWithUnit(cell, columns[at]?.unit ?? "text", language),
          ),
        ),
      ]);
    deps.out("");
  }
  return load.tables.some(({ problem }) => problem !== null) ? 1 : 0;
}
