import type { Level } from "../../contract/model/health";
import { sentence } from "../../contract/i18n/message";
import type { Front, Row } from "./front";
import { escape, marks, type Page } from "./html-page";
import type { ToDo } from "./outlook";
import { drawTimeline } from "./pictures";

/** The maximum number of rows per list on the summary page. The CSV export contains all of them. */
const mostRows = 8;

/**
 * Renders the summary page: the period's health, incidents and recoveries, the current state, risks and pending
 * decisions.
 */
export function frontAsHtml(page: Page, front: Front): string {
  const { assessment, levelNow } = page.report;
  const verdict = (of: Level, said: string): string => `<p class="verdict ${of}"><span>${marks[of]}</span> ${said}</p>`;
  // Show the number of unknown checks next to the health level, because the level covers only the checks that could be
  // evaluated.
  const doubts = sentence("assess/unknowns", { count: assessment.unknowns });
  const unknowns = assessment.unknowns === 0 ? "" : ` ${verdict("unknown", page.said(doubts))}`;
  return `<header><p class="kind">${page.word("report/title")}</p><h1>${escape(assessment.name)}</h1>
<p>${escape(front.period)}</p><p class="answer ${front.level}"><span>${marks[front.level]}</span> ${escape(front.answer)}</p>
${drawTimeline(page)}${paragraphs(front.notes)}${happened(page, "report/happened", front.incidents)}${doneBetween(page, front)}
<h2>${page.word("report/now")}</h2>${verdict(levelNow, page.word(`report/level.${levelNow}`))}${unknowns}
${(["balance", "consistency"] as const).map((aspect) => `<p class="aspect ${front[aspect].level}">${marks[front[aspect].level]} <b>${page.word(`report/${aspect}`)}</b> · ${escape(front[aspect].text)}</p>`).join("")}
<h2>${page.word("report/risks")}</h2><ul>${front.risks.map((one) => `<li>${escape(one)}</li>`).join("")}</ul>
<h2>${page.word("report/decide")}</h2>${toDecide(page, front.decisions)}
<p class="small">${escape(front.made)}</p>${front.caveats.map((one) => `<p class="missing">${escape(one)}</p>`).join("")}</header>`;
}

/** Renders the first sections after the summary: other findings in the period, and changes since the last report. */
export function restAsHtml(page: Page, front: Front): string {
  return happened(page, "report/others", front.others) + changed(front);
}

function paragraphs(lines: readonly string[]): string {
  return lines.map((one) => `<p>${escape(one)}</p>`).join("");
}

function toDecide(page: Page, decisions: readonly ToDo[]): string {
  if (decisions.length === 0) return `<p>${page.word("report/decide-nothing")}</p>`;
  return `<ul>${decisions.map(({ what, toDo }) => `<li><b>${escape(what)}</b> ${escape(toDo)}</li>`).join("")}</ul>`;
}

function doneBetween(page: Page, { between }: Front): string {
  if (between.length === 0) return "";
  const items = between.slice(-mostRows).map(({ what }) => `<li>${escape(what)}</li>`);
  return `<h2>${page.word("report/between")}</h2>${leftOut(page, between.length - items.length)}<ul>${items.join("")}</ul>`;
}

function leftOut(page: Page, count: number): string {
  return count === 0 ? "" : `<p>${page.said(sentence("report/earlier", { count }))}</p>`;
}

function changed({ changes }: Front): string {
  if (changes === null) return "";
  return `<h2>${escape(changes.title)}</h2><ul>${changes.lines.map((one) => `<li>${escape(one)}</li>`).join("")}</ul>`;
}

function happened(page: Page, code: string, rows: readonly Row[]): string {
  if (rows.length === 0) return "";
  const cells = rows
    .slice(-mostRows)
    .map(
      ({ level, since, length, what, more }) =>
        `<tr><th>${marks[level]} ${escape(since)}</th><td class="length">${escape(length)}</td><td><b>${escape(what)}</b>${more.map((one) => `<br>${escape(one)}`).join("")}</td></tr>`,
    );
  return `<h2>${page.word(code)}</h2>${leftOut(page, rows.length - cells.length)}<table><tbody>${cells.join("")}</tbody></table>`;
}
