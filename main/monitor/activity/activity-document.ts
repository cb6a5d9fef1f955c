import { createMessage, type Language, type Message, type MessageCode } from "../../../contract/i18n/message";
import { formatMean, listMeasures } from "../../../contract/logic/activity-text";
import { waitKinds } from "../../../contract/model/activity";
import type { ActivityList, ActivityReport } from "../../../contract/model/activity-report";

/** The first row has the headings, and the first column the names. */
export type TextTable = readonly (readonly string[])[];

/** An activity report as plain text, from which the terminal's output and an incident's exports are laid out. */
export interface ActivityDocument {
  readonly lines: readonly string[];
  readonly tables: readonly TextTable[];
  readonly notes: readonly string[];
}

interface Formatter {
  readonly language: Language;
  readonly translateMessage: (one: Message) => string;
  readonly translate: (code: MessageCode, facts?: Message["facts"]) => string;
  readonly moment: (atMs: number) => string;
  readonly timeZone: string;
}

export function buildActivityDocument(report: ActivityReport, formatter: Formatter): ActivityDocument {
  const { translate, translateMessage, moment, timeZone } = formatter;
  const changes = report.changes.flatMap(({ atMs, text, definition }) => [
    [translateMessage(text), moment(atMs)],
    ...(definition === undefined ? [] : [[`  ${definition}`, ""]]),
  ]);
  // The headline names a single one.
  const troubles = report.troubles.length > 1 ? report.troubles : [];
  const tables = [
    tabulateFigures(report, formatter),
    [[translate("load/changes"), translate("load/noticed")], ...changes],
    ...report.lists.map((list) => tabulateList(list, formatter)),
    [
      [translate("load/troubles"), translate("load/from")],
      ...troubles.map(({ fromMs, untilMs }) => [
        translate("load/lasted", { lengthMs: untilMs - fromMs }),
        moment(fromMs),
      ]),
    ],
  ];
  const notes = [
    ...(report.source?.notes ?? []),
    ...(report.period === null ? [] : [createMessage("load/zone", { timeZone })]),
  ];
  return {
    lines: [report.headline, ...report.details].map(translateMessage),
    tables: tables.filter((rows) => rows.length > 1),
    notes: notes.map(translateMessage),
  };
}

function tabulateFigures(report: ActivityReport, { translate, moment, language }: Formatter): TextTable {
  const { period, calm, source } = report;
  if (period === null || source === null) return [];
  const both = calm === null ? [period] : [calm, period];
  const waits = waitKinds.filter((wait) => both.some((one) => wait in one.waits));
  return [
    [source.member, ...both.map((one) => translate(one === calm ? "load/calm" : "load/period"))],
    [translate("load/from"), ...both.map(({ fromMs }) => moment(fromMs))],
    [translate("load/until"), ...both.map(({ untilMs }) => moment(untilMs))],
    ...listMeasures(report).map(({ field, label, unit }) => [
      translate(label),
      ...both.map((one) => formatMean(one[field], unit, language)),
    ]),
    ...waits.map((wait) => [
      `  ${translate(`load/wait.${wait}`)}`,
      ...both.map((one) => formatMean(one.activeSessions === null ? null : (one.waits[wait] ?? 0), "count", language)),
    ]),
  ];
}

function tabulateList(
  { title, columns, rows }: ActivityList,
  { translate, translateMessage, language }: Formatter,
): TextTable {
  const body = rows.map(({ name, note, values }) => {
    const label = typeof name === "string" ? name : translateMessage(name);
    const cells = values.map((one, at) => {
      const format = (value: number | null): string => formatMean(value, columns[at]?.unit ?? "count", language);
      return one.change === null
        ? format(one.value)
        : `${format(one.value)} (${translate("load/was", { value: format(one.calm) })})`;
    });
    return [note === undefined ? label : `${label} (${translateMessage(note)})`, ...cells];
  });
  return [
    [translateMessage(title), ...columns.map(({ name }) => translateMessage({ code: name, facts: {} }))],
    ...body,
  ];
}
