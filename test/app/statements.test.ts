import { MantineProvider } from "@mantine/core";
import { createElement, type ReactElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, it, vi } from "vitest";
import { computeImbalanceThresholds } from "../../contract/logic/balance-limits";
import { catalogues } from "../../main/catalogue";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { buildReport } from "../../main/reporting/report/build-report";
import { renderHtmlReport } from "../../main/reporting/report/html";
import { buildIncidentDetails } from "../../main/reporting/incidents/details";
import { renderIncidentHtml } from "../../main/reporting/incidents/html";
import { findIncidentRecord, groupIncidents } from "../../main/reporting/incidents/group";
import { TranslatorContext, createTranslator } from "../../renderer/i18n/translator";
import { BackupsPage } from "../../renderer/views/backups/backups-page";
import { buildBalanceBars } from "../../renderer/views/balance/balance-model";
import { BalancePage } from "../../renderer/views/balance/balance-page";
import { ClusterHealthTab } from "../../renderer/views/cluster/overview";
import { ConsistencyPage } from "../../renderer/views/consistency/consistency-page";
import { groupFleetByStatus } from "../../renderer/views/fleet/fleet-model";
import { FleetHeadline } from "../../renderer/views/fleet/headline";
import { LogsView } from "../../renderer/views/logs/logs-view";
import { MetricsSection } from "../../renderer/views/metrics/metrics-section";
import { RecoveryView } from "../../renderer/views/recovery/recovery-view";
import { buildFakeEventHistory } from "../../tools/gallery/recorded-core";
import { buildCaseAssessment, buildCaseCluster, listRecordedClusterIds } from "../../tools/gallery/recorded-fleet";
import { JobsPage } from "../../renderer/views/workloads/jobs-page";
import { ConsumersSection } from "../../renderer/views/workloads/consumers-section";

// Renders every recorded case on every tab, in the report and as an incident, and compares the statements.

const nowMs = Date.UTC(2026, 0, 5, 12);

vi.hoisted(() =>
  vi.stubGlobal("navigator", { userAgent: "", platform: "" }).stubGlobal("localStorage", { getItem: () => null }),
);
vi.mock("../../renderer/state/clock", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  useTimeDerivedValue: (compute: (atMs: number) => unknown) => compute(nowMs),
  useNow: () => nowMs,
}));

const translator = createTranslator(catalogues.en, "en");

function render(element: ReactElement): string {
  return renderToStaticMarkup(
    createElement(
      MantineProvider,
      { withCssVariables: false, withGlobalClasses: false },
      createElement(TranslatorContext, { value: translator }, element),
    ),
  );
}

function toText(html: string): string {
  return html
    .replace(/<style.*?<\/style>/gs, "")
    .replace(/<[^>]+>/g, " ")
    .replaceAll("&quot;", '"')
    .replace(/&#(x?[\da-f]+);/g, (_all, code: string) => String.fromCodePoint(Number(`0${code}`)))
    .replace(/\s+/g, " ");
}

function renderCase(clusterId: string) {
  const [cluster, assessment] = [buildCaseCluster(clusterId), buildCaseAssessment(clusterId, nowMs)];
  const past = buildFakeEventHistory(clusterId, nowMs - 86_400_000, nowMs);
  const report = buildReport({
    cluster,
    assessment,
    past,
    changes: null,
    mutes: [],
    runs: [],
    journalHead: "",
    journalProblem: null,
    evidence: [],
    generatedAt: nowMs,
    operator: "ops",
    appVersion: "",
    language: "en",
  });
  const summary = buildClusterSummary(cluster, assessment, null);
  const tabs = {
    overview: render(createElement(ClusterHealthTab, { assessment, atMs: null })),
    balance: render(createElement(BalancePage, { assessment })),
    consistency: render(createElement(ConsistencyPage, { assessment })),
    jobs: render(createElement(JobsPage, { assessment })),
    consumers: render(createElement(ConsumersSection, { assessment })),
    metrics: render(createElement(MetricsSection, { assessment, metric: null })),
    backups: render(createElement(BackupsPage, { assessment, isLive: true })),
    logs: render(createElement(LogsView, { assessment, atMs: null })),
    recovery: render(createElement(RecoveryView, { assessment, wanted: null })),
  };
  const incidents = groupIncidents([{ cluster: summary, history: past, runs: [], current: assessment }]).map(
    (incident) =>
      renderIncidentHtml(
        buildIncidentDetails({ incident, record: findIncidentRecord([], incident), has: translator.has }, null, []),
        catalogues.en,
        { language: "en", timeZone: "UTC" },
      ),
  );
  const fleet = render(
    createElement(FleetHeadline, { groups: groupFleetByStatus([summary], [summary.level]), isRead: true }),
  );
  return {
    assessment,
    pages: { ...tabs, fleet, report: renderHtmlReport(report, catalogues.en), incident: incidents.join("") },
  };
}

type RenderedCase = ReturnType<typeof renderCase>;

const readBannerLevel = (html: string): string => /class="incident[^"]*" data-level="(\w+)"/.exec(html)?.[1] ?? "";

function checkTies({ assessment, pages }: RenderedCase): void {
  const isSplit = pages.consistency.includes("Competing leaders") || /Fence \S+…/.test(toText(pages.consistency));
  for (const { claim, witnesses } of assessment.consistency.witnesses) {
    const values = witnesses.flatMap(({ says }) => (says.state === "known" ? [says.value] : []));
    const hasMajority = values.some((value) => values.filter((one) => one === value).length * 2 > values.length);
    if (new Set(values).size < 2 || (hasMajority && !isSplit)) continue;
    const isOfClaim = (html: string): boolean => toText(html).trim().startsWith(translator.t(claim));
    const row = pages.consistency.split('class="facts agreement"')[1]?.split("<tr>").find(isOfClaim)?.split("</tr>")[0];
    expect.soft(row, claim).toMatch(/No majority|a majority proves nothing/);
    expect.soft(row, claim).not.toMatch(/agrees \(/);
    expect
      .soft(
        pages.report
          .split("<h3>")
          .findLast((part) => isOfClaim(part) && part.includes("servers disagree"))
          ?.split("</table>")[0],
        claim,
      )
      .not.toContain("✔");
  }
}

function checkSummaries({ pages }: RenderedCase): void {
  const levels = [readBannerLevel(pages.balance), readBannerLevel(pages.consistency)];
  expect
    .soft(
      [...pages.report.matchAll(/class="aspect (\w+)"/g)].map(([, level]) => level),
      "the report rates as the tabs do",
    )
    .toEqual(levels);
  if (levels.some((level) => level !== "ok" && level !== "unknown")) {
    expect.soft(readBannerLevel(pages.overview), "Health is green beside a problem").not.toBe("ok");
    expect.soft(toText(pages.fleet).trim()).not.toBe("All clusters are healthy");
    expect.soft(pages.report.includes("No problems found"), "the report finds no problem").toBe(false);
  }
  if (levels[1] === "ok")
    expect.soft(/≠|row-problem/.exec(pages.consistency)?.[0], "a problem under a green banner").toBeUndefined();
}

function checkTense({ pages }: RenderedCase): void {
  const [firstPage = ""] = pages.report.split("</header>").map(toText);
  const isCritical = readBannerLevel(pages.overview) === "critical";
  expect.soft(firstPage.includes("Critical now"), "the report's headline").toBe(isCritical);
  if (!/Critical now|Probably down now/.test(firstPage)) return;
  expect
    .soft(firstPage)
    .not.toMatch(
      /was critical|Clients were refused|would cause an outage|without an outage|No outages|Resolved|None was found/,
    );
  expect.soft(toText(pages.incident)).toContain("Ongoing.");
  expect.soft(toText(pages.incident)).not.toMatch(/Nothing (?:was lost|is left)/);
  const [, offers = ""] = /class="below card acts"(.*?)<\/section>/s.exec(pages.overview) ?? [];
  for (const [, action = ""] of offers.matchAll(/aria-label="Plan: ([^"]+)"/g))
    expect.soft(firstPage.replaceAll(" →", ":"), "an offer of the window").toContain(toText(action));
}

function checkCards({ assessment, pages }: RenderedCase): void {
  const [, count] = /(\d+) servers? can take over/.exec(pages.overview) ?? [];
  if (count !== undefined)
    expect.soft(pages.overview.match(/cut heir"/g)?.length, "candidates in the topology").toBe(Number(count));
  if (pages.overview.includes("can still take over"))
    expect.soft(count, "a takeover is promised beside none").toBeDefined();
  expect
    .soft(/member successor" data-level="(?!ok)\w+/.exec(pages.overview)?.[0], "a green server with a warning")
    .toBeUndefined();
  for (const balance of assessment.balances.filter(({ verdict }) => verdict === "balanced" || verdict === "skewed")) {
    const limits = computeImbalanceThresholds(balance);
    for (const { member, value, isOutside } of buildBalanceBars(balance))
      if (value !== null && limits?.high != null)
        expect
          .soft(isOutside, `${balance.measure} of ${member} against its band`)
          .toBe(value > limits.high || value < (limits.low ?? 0));
  }
  for (const [name, html] of Object.entries(pages))
    expect
      .soft(
        /.{0,60}(?:\b(?:ui|report|incident)\/[a-z][\w.-]+|\bNaN\b|\bundefined\b|\(not reported\)|\{\{)/.exec(
          toText(html),
        )?.[0],
        name,
      )
      .toBeUndefined();
}

it.each(listRecordedClusterIds())("the statements about %s agree", (clusterId) => {
  const rendered = renderCase(clusterId);
  for (const check of [checkTies, checkSummaries, checkTense, checkCards]) check(rendered);
});
