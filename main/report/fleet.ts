import type { Level } from "../../contract/model/health";
import { bySeverity, levelOf } from "../../contract/logic/level";
import { isMostlyUnwatched, levelOfPeriod } from "../../contract/model/period";
import type { Report } from "../../contract/model/report";
import { say } from "../../contract/i18n/format-message";
import { sentence, type Catalogue, type Code, type Fact } from "../../contract/i18n/message";
import { frontAsHtml } from "./front-as-html";
import { frontOf, sumCriticalMs, type Front } from "./front";
import { lengthOf } from "./front-words";
import { documentOf, escape, marks, pageOf } from "./html-page";
import { reportAsJson } from "./as-json";
import { reportAsMarkdown, text } from "./as-markdown";

/** The summary page of a multi-cluster report: an overall conclusion and one row per cluster, most severe first. */
interface FleetFront {
  readonly title: string;
  readonly level: Level;
  readonly answer: string;
  readonly rows: readonly { readonly report: Report; readonly front: Front }[];
}

function fleetFront(reports: readonly Report[], catalogue: Catalogue, unread: readonly string[]): FleetFront {
  const language = reports[0]?.language ?? "en";
  const tell = (code: Code, facts?: Readonly<Record<string, Fact>>): string =>
    say(catalogue, language, sentence(code, facts));
  const rows = reports
    .map((report) => ({ report, front: frontOf(report, catalogue) }))
    .toSorted((one, other) => bySeverity(one.front.level, other.front.level));
  const hit = reports.filter(({ period }) => period.incidents.length > 0);
  const criticalMs = hit.reduce((sum, { period }) => sum + sumCriticalMs(period.incidents), 0);
  const unwatched = reports.filter(({ period }) => isMostlyUnwatched(period)).length;
  const answer =
    hit.length === 0
      ? tell("report/fleet.none", { all: reports.length })
      : tell("report/fleet.some", { count: hit.length, all: reports.length, length: lengthOf(criticalMs, language) });
  const untold = reports.filter(
    ({ period }) => period.fearedMs > 0 || (levelOfPeriod(period) === "unknown" && !isMostlyUnwatched(period)),
  ).length;
  const doubts = [
    ...(untold === 0 ? [] : [tell("report/fleet.untold", { count: untold })]),
    ...(unwatched === 0 ? [] : [tell("report/fleet.unwatched", { count: unwatched })]),
    ...(unread.length === 0 ? [] : [tell("report/fleet.unread", { names: unread.join(", ") })]),
  ];
  return {
    title: tell("report/fleet"),
    level: levelOf([...rows.map(({ front }) => front), ...unread.map(() => ({ level: "unknown" }) as const)]),
    answer: [answer, ...doubts].join(" "),
    rows,
  };
}

/**
 * Renders the multi-cluster summary, followed by each cluster's summary page without details or evidence. `unread`
 * lists the clusters that have no data yet.
 */
export function fleetAsHtml(reports: readonly Report[], catalogue: Catalogue, unread: readonly string[]): string {
  const { title, level, answer, rows } = fleetFront(reports, catalogue, unread);
  const lines = rows.map(
    ({ report, front }) =>
      `<tr><th>${marks[front.level]} ${escape(report.assessment.name)}</th><td>${escape(front.answer)}</td><td>${marks[report.levelNow]} ${escape(front.now)}</td></tr>`,
  );
  const pages = rows.map(({ report, front }) => frontAsHtml(pageOf(report, catalogue), front));
  return documentOf(
    reports[0]?.language ?? "en",
    title,
    `<header><h1>${escape(title)}</h1><p>${escape(rows[0]?.front.period ?? "")}</p>
<p class="answer ${level}"><span>${marks[level]}</span> ${escape(answer)}</p><table><tbody>${lines.join("")}</tbody></table></header>
${pages.join("\n")}`,
  );
}

export function fleetAsMarkdown(reports: readonly Report[], catalogue: Catalogue, unread: readonly string[]): string {
  const { title, answer, rows } = fleetFront(reports, catalogue, unread);
  return [
    `# ${text(title)}\n\n**${text(answer)}**\n`,
    ...rows.map(({ report }) => reportAsMarkdown(report, catalogue)),
  ].join("\n");
}

/** Formats several reports as one JSON document. Each report has its own digest, as in a single-cluster export. */
export function fleetAsJson(reports: readonly object[], unread: readonly string[]): string {
  return `{"reports":[${reports.map((one) => reportAsJson(one).trimEnd()).join(",")}],"unread":${JSON.stringify(unread)}}\n`;
}
