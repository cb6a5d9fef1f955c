import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../../contract/model/inventory";
import { catalogues } from "../../../../main/catalogue";
import { engines } from "../../../../tools/setup/all-engines";
import { renderHtmlReport } from "../../../../main/reporting/report/html";
import { formatJsonReport } from "../../../../main/reporting/report/json";
import { buildReport } from "../../../../main/reporting/report/build-report";
import { anonymiseReports } from "../../../../main/reporting/report/anonymise";
import { listCaseNames, readCase } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/evaluate-case";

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
      const [shared] = anonymiseReports([report], catalogues.en) as [typeof report];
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

describe("a typed name is replaced", () => {
  const base = () => buildCaseReport("postgresql", listCaseNames("postgresql")[0]);
  const share = (cluster, facts = {}, rest = {}) => {
    const report = base();
    const findings = [{ code: "logs/NewError", level: "watch", facts }];
    const changed = { cluster: { ...report.cluster, ...cluster }, assessment: { ...report.assessment, findings } };
    return anonymiseReports([{ ...report, ...changed, ...rest }], catalogues.en)[0];
  };

  it.each(["prod/acme", "postgresql/acme", "订单库", "acme (eu), old", 'a"cme', "o'acme", "Acme+", "2031"])(
    "if it is %s",
    (name) => {
      const quoted = { json: JSON.stringify(`x\n${name}`), url: encodeURIComponent(name), loud: name.toUpperCase() };
      const { cluster, assessment } = share(
        { name },
        { name, unit: `pg@${name}.service`, slot: `${name}_1`, ...quoted },
      );
      expect([cluster.name, assessment.findings[0].facts]).toEqual([
        "cluster-1",
        {
          ...{ name: "cluster-1", unit: "pg@cluster-1.service", slot: "cluster-1_1" },
          ...{ json: '"x\\ncluster-1"', url: "cluster-1", loud: "cluster-1" },
        },
      ]);
    },
  );

  it("if it is a standard account, but not in paths", () => {
    const { cluster, assessment } = share({ name: "postgres" }, { path: "/run/postgres", account: "postgres" });
    expect([cluster.name, assessment.findings[0].facts]).toEqual([
      "cluster-1",
      { path: "/run/postgres", account: "postgres" },
    ]);
  });

  it("without breaking an address or one of Evenkeel's words", () => {
    const { cluster, assessment } = share(
      { name: "10", environment: "production" },
      { peer: "10.9.8.7" },
      { operator: "production" },
    );
    expect([cluster.environment, assessment.findings[0].facts.peer]).toEqual([
      "production",
      expect.stringMatching(/^address-\d+$/),
    ]);
  });

  it("wherever a user can type one", () => {
    const shared = share(
      {
        nodes: [{ node: "n", login: { host: "acme1.example.org", identityFile: "/home/acme2/id" } }],
        backups: [{ name: "barman", tool: "barman", node: "n", location: "acme4", account: "acme5" }],
        importantJobs: [{ name: "acme6 nightly", owner: "acme7" }],
        jobGroups: [{ name: "acme12 *" }],
        clientCheck: { query: { user: "acme8", database: "shop", statement: "select 'acme9'" } },
        windows: [{ node: null, operator: "ops/acme10", reason: "ask acme11" }],
      },
      {
        peer: "acme1",
        reason: "ask acme11",
        late: {
          code: "jobs/Late",
          facts: { job: "acme13", owner: "acme14", holders: "acme15 (acme16, acme17), acme18 (acme16)" },
        },
      },
    );
    expect(JSON.stringify(shared).match(/acme\d+/g)).toBeNull();
  });
});

it("an anonymised report has none of the clients that a finding lists as its largest parts", () => {
  const report = buildCaseReport("postgresql", "healthy");
  const title = { code: "parts/connections", facts: {} };
  const parts = [{ title, unit: "count", total: 9, parts: [{ name: "payroll@desk7 (ledger)", amount: 9 }] }];
  const findings = [{ code: "postgresql/ConnectionsNearLimit", facts: {}, parts, diagnosis: { parts } }];
  const anonymous = anonymiseReports([{ ...report, assessment: { ...report.assessment, findings } }], catalogues.en);
  expect(JSON.stringify(anonymous)).not.toMatch(/payroll|desk7|ledger/);
});
