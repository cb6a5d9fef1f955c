import { expect, it } from "vitest";
import type { Cluster } from "../../../contract/model/inventory";
import { catalogues } from "../../../main/catalogue";
import { engines } from "../../../tools/setup/all-engines";
import { renderHtmlReport } from "../../../main/report/html";
import { formatJsonReport } from "../../../main/report/json";
import { buildReport } from "../../../main/report/build-report";
import { anonymiseReports } from "../../../main/report/anonymise";
import { listCaseNames, readCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";

/** Builds a report for a recorded case, with an operator name and with hosts that are reached by their own names. */
function buildCaseReport(engine: string, name: string) {
  const { members } = readCase(engine, name);
  const nodes = [...new Set(members.map(({ member }) => member.node))];
  const cluster: Cluster = {
    clusterId: "case",
    name: "orders-pg",
    engine,
    nodes: nodes.map((node) => ({ node, login: { host: `${node}.prod.example.com`, user: "wanda" } })),
    members: members.map(({ member }) => member),
    addedAt: 0,
  };
  const found = engines.find(({ id }) => id === engine);
  const assessment = found!.open((opened) => assessCase(opened, name));
  return buildReport({
    cluster,
    assessment: { ...assessment, name: cluster.name },
    past: { fromMs: 0, untilMs: 0, watched: [], episodes: [], missingBeforeMs: null, problem: null },
    changes: { sinceMs: 0, joined: [], left: ["gone-7"], others: [] },
    mutes: [],
    runs: [],
    journalHead: "",
    journalProblem: null,
    evidence: [],
    generatedAt: 0,
    operator: "wanda",
    appVersion: "0",
    language: "en",
  });
}

it.each(engines.map(({ id }) => id))(
  "an anonymised %s report keeps all findings but no host name, address or user name",
  (engine) => {
    for (const name of listCaseNames(engine)) {
      const report = buildCaseReport(engine, name);
      const [shared] = anonymiseReports([report]) as [typeof report];
      const hidden = ["orders-pg", "wanda", "example", "gone-7", ...report.cluster.nodes.map(({ node }) => node)];
      for (const text of [
        renderHtmlReport(shared, catalogues.en).replaceAll(/<style>.*?<\/style>|<[^>]+>|[Ff]or example/gs, " "),
        formatJsonReport(shared),
      ]) {
        const left = hidden.filter((one) => text.includes(one) && new RegExp(`(?<![\\w-])${one}(?![\\w-])`).test(text));
        expect([name, left, text.match(/\b198\.18\.\d+\.\d+\b/)?.[0]]).toEqual([name, [], undefined]);
      }
      expect(shared.assessment.findings.map(({ code, level }) => [code, level])).toEqual(
        report.assessment.findings.map(({ code, level }) => [code, level]),
      );
    }
  },
);
