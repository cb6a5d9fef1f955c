import { createHash } from "node:crypto";
import type { Balance } from "../../contract/model/balance";
import type { FactTable, WitnessTable } from "../../contract/model/consistency";
import type { Figure } from "../../contract/model/figure";
import { figureTables } from "../../contract/logic/figure-table";
import { formatUnit } from "../../contract/i18n/format";
import { chainUnder, worstFirst } from "../../contract/logic/findings";
import type { Finding, Level, NamedFigure } from "../../contract/model/health";
import type { RunRecord } from "../../contract/model/recovery";
import type { Report } from "../../contract/model/report";
import { sentence, type Catalogue } from "../../contract/i18n/message";
import { describesReplicas } from "../../contract/logic/verdicts";
import { frontOf } from "./front";
import { frontAsHtml, restAsHtml } from "./front-as-html";
import { documentOf, escape, marks, pageOf, type Page } from "./html-page";
import { drawBalance, drawStates, drawTopology } from "./pictures";

/**
 * Renders the full report as one printable HTML file without scripts or external resources. If `isOnPaper` is set, the
 * collapsible evidence sections are expanded.
 */
export function reportAsHtml(report: Report, catalogue: Catalogue, isOnPaper = false): string {
  const page = pageOf(report, catalogue);
  const { assessment } = report;
  const front = frontOf(report, catalogue);
  return assemble(page, [
    frontAsHtml(page, front),
    restAsHtml(page, front),
    findings(page, Infinity),
    section(page, "report/topology", drawTopology(page)),
    section(page, "report/tolerance", tolerances(page) + ifGone(page)),
    section(
      page,
      "report/members",
      figureTable(
        page,
        assessment.members.map((one) => ({
          name: one.member,
          level: one.level,
          figures: [{ name: "report/role", figure: one.role }, ...one.figures],
        })),
      ),
    ),
    section(
      page,
      "report/nodes",
      figureTable(
        page,
        assessment.nodes.map((one) => ({ name: one.node, level: one.level, figures: one.figures })),
      ),
    ),
    section(
      page,
      "report/consistency",
      `<p>${escape(front.consistency.text)}</p>${drawStates(page)}` +
        assessment.consistency.tables.map((one) => factTable(page, one)).join("") +
        assessment.consistency.witnesses.map((one) => witness(page, one)).join(""),
    ),
    section(page, "report/balance", `<p>${escape(front.balance.text)}</p>${balances(page, false)}`),
    section(page, "report/runs", runs(page)),
    section(page, "report/evidence", evidence(page, isOnPaper)),
    section(page, "report/limits", note(page, "report/limits-text")),
  ]);
}

/** Renders the summary used for the default PDF: a few pages without commands, raw responses or full metric tables. */
export function summaryAsHtml(report: Report, catalogue: Catalogue): string {
  const page = pageOf(report, catalogue);
  const front = frontOf(report, catalogue);
  const { journalProblem, assessment } = report;
  return assemble(page, [
    frontAsHtml(page, front),
    section(page, "report/topology", drawTopology(page)),
    assessment.findings.length === 0 ? "" : findings(page, maxSummaryFindings),
    section(page, "report/balance", `<p>${escape(front.balance.text)}</p>${balances(page, true)}`),
    section(
      page,
      "report/consistency",
      `<p>${escape(front.consistency.text)}</p>${drawStates(page)}${summarizeConsistency(page)}`,
    ),
    restAsHtml(page, front),
    section(
      page,
      "report/limits",
      (journalProblem === null ? "" : `<p class="missing">${page.said(journalProblem)}</p>`) +
        note(page, "report/limits-text") +
        note(page, "report/summary-only"),
    ),
  ]);
}

const maxSummaryFindings = 4;

function assemble(page: Page, parts: readonly string[]): string {
  const { report } = page;
  const digest = createHash("sha256").update(JSON.stringify(report)).digest("hex");
  const footer = `<footer>${page.said(sentence("report/journal", { head: report.journalHead }))}<br>Evenkeel ${escape(report.appVersion)} · SHA-256 ${digest}</footer>`;
  const title = `${report.assessment.name} · ${page.word("report/title")}`;
  return documentOf(report.language, title, [...parts, footer].join("\n"));
}

function findings(page: Page, max: number): string {
  const all = worstFirst(page.report.assessment.findings);
  const shown = all.slice(0, max).map((one) => finding(page, one));
  const rest = all.length > max ? `<p>${page.said(sentence("report/more", { count: all.length - max }))}</p>` : "";
  return section(page, "report/findings", all.length === 0 ? note(page, "report/no-findings") : shown.join("") + rest);
}

function section(page: Page, code: string, body: string): string {
  return `<section><h2>${page.word(code)}</h2>${body}</section>`;
}

function note(page: Page, code: string): string {
  return `<p>${page.word(code)}</p>`;
}

/** Renders the recovery runs, preceded by a warning if part of the journal could not be read. */
function runs(page: Page): string {
  const { runs: all, journalProblem } = page.report;
  const problem = journalProblem === null ? "" : `<p class="missing">${page.said(journalProblem)}</p>`;
  if (all.length === 0) return problem === "" ? note(page, "report/no-runs") : problem;
  return problem + all.map((one) => run(page, one)).join("");
}

function finding(page: Page, one: Finding): string {
  const since = formatUnit(one.firstSeenAt, "instant", page.report.language);
  const reason = one.reason === undefined ? "" : `<p class="missing">${page.said(one.reason)}</p>`;
  const explained = chainUnder(one, page.report.assessment.findings).map((other) => `<li>${page.finding(other)}</li>`);
  const folded =
    explained.length === 0 ? "" : `<p class="small">${page.word("report/explained")}</p><ul>${explained.join("")}</ul>`;
  return `<article class="${one.level}"><h3>${marks[one.level]} ${page.finding(one)}</h3>${reason}
<p>${page.finding(one, "meaning")} ${page.finding(one, "remedy")}</p>
${folded}<p class="small">${escape(one.code)} · ${page.said(sentence("report/since", { since }))}</p></article>`;
}

function tolerances(page: Page): string {
  const rows = page.report.assessment.tolerances.map(({ object, needs, has, tolerates }) => {
    const told = (value: number | null): string => (value === null ? page.word("report/unknown") : String(value));
    return `<tr><th>${page.said(object)}</th><td>${needs}</td><td>${told(has)}</td><td class="${tolerates !== null && tolerates <= 0 ? "critical" : ""}">${told(tolerates)}</td></tr>`;
  });
  const heads = ["report/object", "report/needs", "report/has", "report/tolerates"]
    .map((code) => `<th>${page.word(code)}</th>`)
    .join("");
  return `<table><thead><tr>${heads}</tr></thead><tbody>${rows.join("")}</tbody></table>`;
}

function ifGone({ report, said, word }: Page): string {
  const rows = report.assessment.ifGone.map(
    ({ member, level, outcome, notes = [] }) =>
      `<tr><th>${escape(member)}</th><td class="${level === "critical" ? "critical" : ""}">${[outcome, ...notes].map((one) => said(one)).join("<br>")}</td></tr>`,
  );
  return rows.length === 0 ? "" : `<h3>${word("report/if-gone")}</h3><table><tbody>${rows.join("")}</tbody></table>`;
}

/**
 * Creates the cell renderer for one table. Reasons for missing values become shared footnotes, because an unreachable
 * host has the same reason in every cell.
 */
function cellsOf(page: Page): { readonly cell: (figure: Figure) => string; readonly notes: () => string } {
  const reasons: string[] = [];
  const cell = (figure: Figure): string => {
    if (figure.state === "known") return `<td>${page.figure(figure)}</td>`;
    const reason = page.said(figure.reason);
    if (!reasons.includes(reason)) reasons.push(reason);
    const mark = `<sup>${reasons.indexOf(reason) + 1}</sup>`;
    return figure.state === "none"
      ? `<td>—${mark}</td>`
      : `<td><span class="missing">${page.word("report/unknown")}${mark}</span></td>`;
  };
  const notes = (): string =>
    reasons.map((reason, at) => `<p class="small"><sup>${at + 1}</sup> ${reason}</p>`).join("");
  return { cell, notes };
}

/** The maximum number of columns that fit on a page. Wider tables are split, and the row names are repeated. */
const mostColumns = 9;

function figureTable(
  page: Page,
  rows: readonly { name: string; level: Level; figures: readonly NamedFigure[] }[],
): string {
  const tables = figureTables(rows).flatMap((table) => {
    const parts = Math.max(1, Math.ceil(table.names.length / mostColumns));
    const across = Math.ceil(table.names.length / parts);
    const { cell, notes } = cellsOf(page);
    const shown = Array.from({ length: parts }, (_, part) => {
      const [from, until] = [part * across, (part + 1) * across];
      const heads = table.names.slice(from, until).map((name) => `<th>${page.word(name)}</th>`);
      const body = table.rows.map((row) => {
        const cells = row.figures.slice(from, until).map(({ figure }) => cell(figure));
        return `<tr><th>${marks[row.level]} ${escape(row.name)}</th>${cells.join("")}</tr>`;
      });
      return `<table><thead><tr><th></th>${heads.join("")}</tr></thead><tbody>${body.join("")}</tbody></table>`;
    });
    return [...shown, notes()];
  });
  return tables.join("");
}

function witness(page: Page, table: WitnessTable): string {
  const mark = (agrees: boolean | null): string => (agrees === null ? "?" : agrees ? "✔" : "✖");
  const rows = table.witnesses.map(
    (one) => `<tr><th>${escape(one.member)}</th><td>${page.figure(one.says)}</td><td>${mark(one.agrees)}</td></tr>`,
  );
  return `<h3>${page.word(table.claim)} — ${page.word(`report/verdict.${table.verdict}`)}</h3><table><tbody>${rows.join("")}</tbody></table>`;
}

function factTable(page: Page, table: FactTable): string {
  const incomplete = table.complete ? "" : `<p class="missing">${page.word("report/incomplete")}</p>`;
  if (table.rows.length === 0)
    return `<h3>${page.word(table.name)}</h3>${incomplete}${table.complete ? note(page, `${table.name}.empty`) : ""}`;
  const heads = table.columns.map(({ name }) => `<th>${page.word(name)}</th>`).join("");
  const { cell, notes } = cellsOf(page);
  const rows = table.rows.map((row) => `<tr><th>${escape(row.subject)}</th>${row.cells.map(cell).join("")}</tr>`);
  return `<h3>${page.word(table.name)}</h3>${incomplete}<table><thead><tr><th></th>${heads}</tr></thead><tbody>${rows.join("")}</tbody></table>${notes()}`;
}

/** Renders the balance charts. The summary shows only two, with skewed measures first. */
function balances(page: Page, isSummary: boolean): string {
  const all = page.report.assessment.balances;
  const uneven = all.filter(({ verdict }) => verdict === "skewed");
  return (isSummary ? [...new Set([...uneven, ...all])].slice(0, 2) : all)
    .map((one) => drawBalance(page, one) + (isSummary ? "" : shares(page, one)))
    .join("");
}

function shares(page: Page, one: Balance): string {
  const rows = one.shares.map(
    ({ member, amount }) => `<tr><th>${escape(member)}</th><td>${page.figure(amount)}</td></tr>`,
  );
  return `<table><tbody>${rows.join("")}</tbody></table><p class="small">${page.word("report/skew")}: ${page.figure(one.skew)}</p>`;
}

const maxSummaryRows = 10;

/** Renders the replica tables and one line per consistency check. */
function summarizeConsistency(page: Page): string {
  const { witnesses, tables } = page.report.assessment.consistency;
  const checks = witnesses.map(
    ({ claim, verdict }) => `<tr><td>${page.word(claim)}</td><td>${page.word(`report/verdict.${verdict}`)}</td></tr>`,
  );
  const replicas = tables
    .filter((table) => describesReplicas(table) && table.rows.length > 0)
    .map(
      (table) =>
        factTable(page, { ...table, rows: table.rows.slice(0, maxSummaryRows) }) + more(page, table.rows.length),
    );
  return `${replicas.join("")}<h3>${page.word("report/agreement")}</h3><table><tbody>${checks.join("")}</tbody></table>`;
}

function more(page: Page, count: number): string {
  return count <= maxSummaryRows
    ? ""
    : `<p>${page.said(sentence("report/more", { count: count - maxSummaryRows }))}</p>`;
}

function run(page: Page, one: RunRecord): string {
  const at = (time: number | null): string => (time === null ? "—" : formatUnit(time, "instant", page.report.language));
  const steps = one.steps.map(
    (step) =>
      `<li><b>${page.said(step.step.title)}</b> — ${page.word(`report/step.${step.state}`)} · ${at(step.startedAt)} – ${at(step.endedAt)}
<p class="small">${escape(step.step.node)} · ${step.step.isConnected === false ? page.said(sentence("report/as-configured", { login: step.step.reachedAs })) : escape(step.step.reachedAs)} · ${escape(step.step.runsAs)}</p><pre>${escape(step.step.shown)}</pre>${step.output === null || step.output === "" ? "" : `<pre>${escape(step.output)}</pre>`}${step.reason === null ? "" : `<p class="missing">${page.said(step.reason)}</p>`}</li>`,
  );
  const facts = {
    operator: one.operator,
    reason: one.reason === "" ? "—" : one.reason,
    when: at(one.approvedAt),
    end: at(one.endedAt),
  };
  return `<article><h3>${page.word(one.action)} → ${escape(one.target)} (${one.risk}) — ${page.word(`report/run.${one.state}`)}</h3>
<p>${page.said(sentence("report/run", facts))}${one.lease === null ? "" : ` ${page.said(one.lease)}`}</p><ol>${steps.join("")}</ol>${one.verdict === null ? "" : `<p><b>${page.said(one.verdict)}</b></p>`}<p class="small">${escape(one.runId)} · ${escape(one.fingerprint)}</p></article>`;
}

function evidence(page: Page, isOpen: boolean): string {
  return page.report.evidence
    .map((one) => {
      const digest = createHash("sha256").update(one.raw).digest("hex");
      const when = formatUnit(one.takenAt, "instant", page.report.language);
      const problem = one.problem === null ? "" : `<p class="missing">${page.said(one.problem)}</p>`;
      return `<details${isOpen ? " open" : ""}><summary>${escape(one.id)} · ${when} · ${formatUnit(one.tookMs, "duration", page.report.language)}</summary>${problem}<pre>${escape(one.ask)}</pre><pre>${escape(one.raw)}</pre><p class="small">SHA-256 ${digest}</p></details>`;
    })
    .join("");
}
