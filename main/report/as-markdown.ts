import type { Report } from "../../contract/model/report";
import type { Catalogue, Code } from "../../contract/i18n/message";
import { visible } from "../../contract/logic/visible";
import { frontOf, type Row } from "./front";

/** Formats the report's summary page as Markdown, for a ticket, wiki or chat. */
export function reportAsMarkdown(report: Report, catalogue: Catalogue): string {
  const front = frontOf(report, catalogue);
  const { period, answer, notes, incidents, between, others, changes, now, risks, decisions } = front;
  const head = (code: Code): string => `## ${text(catalogue[code] ?? "")}`;
  const row = ({ since, length, what, more }: Row): string =>
    [`- **${text(since)}**, ${text(length)}: ${text(what)}`, ...more.map((one) => `  - ${text(one)}`)].join("\n");
  return `${[
    `# ${text(report.assessment.name)}`,
    text(period),
    `**${text(answer)}** ${text(now)}`,
    ...[...front.caveats, ...notes].map(text),
    ...(incidents.length === 0 ? [] : [incidents.map(row).join("\n")]),
    ...(between.length === 0 ? [] : [head("report/between"), between.map(({ what }) => `- ${text(what)}`).join("\n")]),
    head("report/balance"),
    text(front.balance.text),
    head("report/consistency"),
    text(front.consistency.text),
    head("report/risks"),
    risks.map((one) => `- ${text(one)}`).join("\n"),
    head("report/decide"),
    decisions.length === 0
      ? text(catalogue["report/decide-nothing"] ?? "")
      : decisions.map(({ what, toDo }) => `- **${text(what)}** ${text(toDo)}`).join("\n"),
    ...(others.length === 0 ? [] : [head("report/others"), others.map(row).join("\n")]),
    ...(changes === null ? [] : [`## ${text(changes.title)}`, changes.lines.map((one) => `- ${text(one)}`).join("\n")]),
    text(front.made),
  ].join("\n\n")}\n`;
}

/** Escapes Markdown syntax and removes newlines, because the text may contain untrusted names from hosts. */
export function text(said: string): string {
  return visible(said)
    .replaceAll("\n", " ")
    .replace(/[\\`*_[\]<>#|~]/g, (character) => `\\${character}`);
}
