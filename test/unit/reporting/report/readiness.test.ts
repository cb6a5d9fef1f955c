import { parse } from "csv-parse/sync";
import { afterEach, describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { listOpenRisks } from "../../../../contract/logic/readiness";
import { readServiceReport } from "../../../../main/reporting/incidents/service-report";
import { runAsCaller } from "../../../../main/base/ipc/caller";
import { buildExampleReadiness } from "../../../../tools/gallery/example-readiness";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { openReportSite } from "./report-site";

const nowMs = Date.UTC(2026, 1, 1);
const clusterIds = ["postgresql/healthy", "etcd/healthy"];
const clusters = clusterIds.map(buildCaseCluster);
const [postgresql, etcd] = (await buildExampleReadiness(clusterIds, nowMs)).clusters;
const readiness = { kind: "readiness" };

let site;
afterEach(() => site.close());

function openSite(results = [postgresql, etcd]): void {
  site = openReportSite(clusters);
  site.state.readiness = results;
  for (const one of clusters) site.poll(one, buildCaseAssessment(one.clusterId, nowMs), nowMs);
}

function changeRisk(cluster, question: string, change: object) {
  return { ...cluster, risks: cluster.risks.map((one) => (one.question === question ? { ...one, ...change } : one)) };
}

describe("a report without history", () => {
  it("leads with the present state and readiness", async () => {
    openSite();
    const markdown = await site.write({ clusterId: etcd.clusterId });
    expect(markdown).toContain("**The cluster is healthy now. It would survive the loss of any one host.**");
    expect(markdown).toContain("| Healthy | Yes | Yes | None known |");
    expect(markdown).toMatch(/## Open risks\n.*stays down after a reboot\..* \| config: start e1 at boot \|/s);
    expect(await site.write({})).toContain("**2 of 2 clusters are healthy now. Both clusters would survive");
  });

  it("does not say that there is no risk if the check failed", async () => {
    openSite([]);
    site.deps.readiness.check = () => Promise.reject(new Error("no room"));
    const markdown = await site.write({ clusterId: etcd.clusterId });
    expect(markdown).toContain("| Healthy | Not known | Not known |");
    expect(markdown).toContain("Readiness was not checked.");
    await expect(site.write(readiness)).rejects.toMatchObject({ sentence: { facts: { problem: "no room" } } });
  });

  it.each(["primary-killed", "one-node-unreachable", "server-hung"])(
    "neither checks a cluster with %s nor shows an older result",
    async (name) => {
      openSite();
      const troubled = buildCaseAssessment(`postgresql/${name}`, nowMs);
      const findings = troubled.findings.map((one) => ({ ...one, firstSeenAt: nowMs }));
      site.poll(clusters[0], { ...troubled, findings }, nowMs);
      const request = { clusterId: postgresql.clusterId, format: "json" };
      expect(JSON.parse(await site.write(request)).report.readiness).toBeNull();
      site.state.readiness = [{ ...postgresql, checkedAt: nowMs }];
      expect(JSON.parse(await site.write(request)).report.readiness).toEqual(site.state.readiness[0]);
      await site.write({ ...request, format: "md" });
      expect(site.state.checked).toEqual([]);
    },
  );

  it("starts no check for a viewer, or for a CSV or JSON file", async () => {
    openSite();
    await runAsCaller({ role: "view", operator: "vera" }, () => Promise.all([site.write({}), site.write(readiness)]));
    await site.write({ format: "csv" });
    await site.write({ format: "json" });
    expect(site.state.checked).toEqual([]);
    await site.write({});
    expect(site.state.checked).toEqual(clusterIds);
  });
});

describe("the readiness report", () => {
  const acceptance = { reason: "=<b>rebuilt</b> | daily", operator: "wanda", at: nowMs, untilMs: nowMs + 86_400_000 };
  const accepted = changeRisk(etcd, "backup", { acceptance });

  it.each(["html", "pdf", "md"])("has the fixes with their commands and the accepted risks as %s", async (format) => {
    openSite([postgresql, accepted]);
    const text = await site.write({ ...readiness, format });
    for (const part of [
      "Both clusters would survive a host failure.",
      "systemctl enable etcd.service",
      "Accepted by wanda until 2026-02-02",
    ])
      expect(text).toContain(part);
    expect(text).not.toMatch(/<b>rebuilt|Back up config|readiness\/[a-z]/);
    expect(await site.write({ ...readiness, format, language: "zh-CN" })).not.toMatch(
      /Accepted|Answers|readiness\/[a-z]/,
    );
  });

  it("has a CSV row for every answer and every risk, and JSON with the whole result", async () => {
    openSite([postgresql, accepted]);
    const rows = parse(await site.write({ ...readiness, format: "csv" }), { bom: true, columns: true });
    expect(new Set(rows.map((row) => `${row.Cluster} ${row.Question}`)).size).toBe(2 * etcd.answers.length);
    expect(rows.flatMap((row) => row["Risk code"] || []).sort()).toEqual(
      [...postgresql.risks, ...etcd.risks].map(({ code }) => code).sort(),
    );
    expect(rows.find((row) => row["Accepted by"] === "wanda")["Reason for acceptance"]).toBe(`'${acceptance.reason}`);
    const { report } = JSON.parse(await site.write({ ...readiness, format: "json" }));
    expect(report).toMatchObject({ schema: "evenkeel-readiness/1", clusters: [postgresql, accepted] });
  });

  it.each([readiness, { clusterId: etcd.clusterId }])(
    "names nobody when anonymised, not even a dependency: %j",
    async (request) => {
      const reasons = [
        createMessage("readiness/loss.dependency", { link: "configured", name: "payroll", state: "stops" }),
        createMessage("readiness/loss.together", { nodes: "zk7, zk8 (+2)", kind: "rack", place: "frankfurt" }),
        createMessage("readiness/clients.reaches", { address: "db.example.org:5432" }),
      ];
      openSite([postgresql, changeRisk(accepted, "reboot", { reasons })]);
      const text = await site.write({ ...request, format: "json", isAnonymous: true });
      expect(text).toContain("readiness/loss.dependency");
      expect(text.match(/payroll|zk[78]|frankfurt|example\.org|wanda|\be1\b|"config"|pg-1/g)).toBeNull();
    },
  );
});

describe("a scheduled report", () => {
  const schedule = { frequency: "daily", hour: 0, timeZone: "UTC", targetPercent: 99.9 };
  const channel = { clusterIds: [], environments: [] };

  /** Sends a report for each result of etcd in turn, and returns what each says got worse. */
  async function listWorse(...results): Promise<readonly string[][]> {
    const deps = { ...site.deps, preferences: { read: () => ({ language: "en" }) } };
    const lines = [];
    let before = [];
    for (const result of results) {
      site.state.readiness = [postgresql, ...(result === null ? [] : [result])];
      const { report, risks } = await readServiceReport(deps, channel, schedule, nowMs, before);
      before = risks;
      expect(report.sections[0].heading).toBe("What got worse");
      lines.push(report.sections[0].lines);
    }
    return lines;
  }

  const nothing = ["Nothing since the previous report."];
  const sound = { ...etcd, risks: listOpenRisks(etcd).filter(({ question }) => question !== "reboot") };
  const reboot = ["config: e1 stays down after a reboot. To do: config: start e1 at boot."];
  const stayDown = (count: number) =>
    changeRisk(etcd, "reboot", {
      code: `reboot-${count}`,
      problem: createMessage("readiness/risk.stay-down", { members: "e1", count }),
    });

  it("names a new risk once, and not what was there before or got better", async () => {
    openSite();
    expect(await listWorse(sound, sound, etcd, etcd, sound)).toEqual([
      ["Risks are compared from the next scheduled report on."],
      ...[nothing, reboot, nothing, nothing],
    ]);
  });

  it("names a risk that grew or became critical, but not one that shrank", async () => {
    openSite();
    const [, ...later] = await listWorse(
      stayDown(2),
      stayDown(1),
      changeRisk(stayDown(1), "reboot", { level: "critical" }),
      stayDown(3),
    );
    expect(later).toEqual([nothing, reboot, [expect.stringContaining("stay down after a reboot")]]);
  });

  it("says that a cluster was not compared, and finds its old risks old afterwards", async () => {
    openSite();
    expect((await listWorse(etcd, null, etcd)).slice(1)).toEqual([
      ["Not compared with the previous report: config."],
      nothing,
    ]);
  });

  it("names a finding that the previous report did not have", async () => {
    openSite();
    const deps = { ...site.deps, preferences: { read: () => ({ language: "en" }) } };
    const { risks } = await readServiceReport(deps, channel, schedule, nowMs, []);
    site.poll(clusters[0], buildCaseAssessment("postgresql/standby-stopped", nowMs), nowMs);
    const { report } = await readServiceReport(deps, channel, schedule, nowMs, risks);
    expect(report.data.worse).toContainEqual({
      name: "catalog",
      kind: "finding",
      level: "degraded",
      text: "PostgreSQL is not running on pg-3.",
    });
  });
});
