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
  UsageError,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { addTranslatedText, getKnownMessages, printTable } from "../output";
import { parseTimeZone } from "./report-command";
import { printSessions } from "./session-commands";

const maxDays = activityRetentionMs / 86_400_000;

/** With a server and no period it asks that server, and otherwise it reads the record. */
export const activityCommand: CliCommandUsingBackend = {
  name: "activity",
  arguments: "[cluster] [server]",
  assumesOnlyCluster: true,
  options: ["since", "until", "time-zone", "whole", "thorough"],
  examples: ["activity orders --since 3h", "activity orders db-1 --since 9h --until 8h", "activity orders db-1"],
  access: "inspect",
  run: (context, [name = "", member], options) => {
    if (member !== undefined && options.since === undefined && options.until === undefined)
      return showLoadNow(context, name, member, options);
    const misplaced = (["whole", "thorough"] as const).find((one) => options[one]);
    if (misplaced) throw new UsageError([createMessage("sessions/needs-server", { option: `--${misplaced}` })]);
    return showActivity(context, name, member, options);
  },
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

/** Exits with 1 if the sessions or a table could not be read. */
async function showLoadNow(
  context: CommandContext,
  cluster: string,
  member: string,
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate, language } = context;
  const { clusterId, name, hasSessions } = await fetchFreshAssessment(context, cluster);
  const sessions = hasSessions && (await context.core.handle("sessions:read", { clusterId, member }));
  if (sessions?.ok === true) {
    printSessions(context, name, sessions.value);
    deps.out("");
  }
  const load = await sendCoreRequest(context, options.whole ? "load:read-whole" : "load:read", {
    clusterId,
    member,
    isThorough: options.thorough,
  });
  const unread = sessions?.ok === false ? addTranslatedText(context, sessions.sentence) : null;
  context.data({ ...load, sessions: sessions?.ok === true ? sessions.value : null, sessionsProblem: unread });
  if (unread !== null) deps.out(`${unread.text}\n`);
  for (const { title, columns, rows, problem, note } of load.tables) {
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
    if (note !== undefined) deps.out(translate(note));
    deps.out("");
  }
  return unread !== null || load.tables.some(({ problem }) => problem !== null) ? 1 : 0;
}
