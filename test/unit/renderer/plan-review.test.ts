import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { listApprovalDemands } from "../../../contract/logic/approval";
import { rankWarnings } from "../../../contract/logic/plan-facts";
import { catalogues } from "../../../main/catalogue";
import { foldWarnings } from "../../../renderer/views/recovery/lines-model";
import { buildRecordedPlan } from "../../../tools/gallery/recorded-plans";
import { buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

const forced = ["postgresql/primary-host-gone", "postgresql/failover-on-attestation", "p2"];
const start = ["mysql/leader-killed", "mysql/start-primary", "ma1"];

async function listDemands([clusterId, action, target], changes = {}) {
  const { plan } = await buildRecordedPlan(clusterId, action, target);
  const cluster = { ...buildCaseAssessment(clusterId, 0), name: "orders" };
  const { text, statements } = listApprovalDemands({ ...plan, ...changes }, cluster);
  return [text ?? "click", ...statements.map(({ code }) => code)];
}

describe("the window's confirmation", () => {
  it.each([
    [start, ["click"]],
    [["postgresql/standby-stopped", "postgresql/start-standby", "pg-3"], ["click"]],
    [["postgresql/healthy", "postgresql/restart-server", "pg-3"], ["orders"]],
    [["postgresql/healthy", "postgresql/switchover", "pg-2"], ["orders"]],
    [
      ["hdfs/host-lost", "hdfs/take-over", "h2:namenode"],
      ["orders", "ui/attest.off"],
    ],
    [forced, ["orders", "ui/attest.off"]],
    [
      ["kafka/last-copy-killed", "kafka/elect-unclean", "notes"],
      ["orders", "ui/attest.loss"],
    ],
  ])("of %j is %j", async (request, expected) => {
    expect(await listDemands(request)).toEqual(expected);
  });

  it("is more than a click for a start that may lose data, stops a server, or keeps being repeated", async () => {
    expect(await listDemands(start, { risk: "R3" })).toEqual(["orders", "ui/attest.loss"]);
    expect(await listDemands(start, { consequences: ["some-clients-refused during-run"] })).toEqual(["orders"]);
    const warnings = [{ code: "recovery/often", facts: { count: 2 } }];
    expect(await listDemands(start, { warnings })).toEqual(["orders", "ui/attest.repeat"]);
  });
});

describe.each(["en", "zh-CN"])("the lines of warnings in %s", (language) => {
  const catalogue = catalogues[language];
  const words = {
    has: (code) => code in catalogue,
    translateMessage: (one) => formatMessage(catalogue, language, one),
  };

  it("are fewer than a forced failover's warnings, and open to every word of them", async () => {
    const warnings = rankWarnings((await buildRecordedPlan(...forced)).plan);
    const rows = foldWarnings(words, warnings);
    const opened = rows.flatMap(({ line, details }) => [line, ...details]).join(language === "en" ? " " : "");
    expect(rows.length).toBeLessThan(warnings.length);
    expect(rows[0].level).toBe("critical");
    for (const { message } of warnings) expect(opened).toContain(words.translateMessage(message));
  });

  it("do not cut a warning of harm that has no short form", () => {
    const message = { code: "recovery/undo-attested", facts: {} };
    expect(foldWarnings(words, [{ level: "degraded", message }])[0].line).toBe(words.translateMessage(message));
  });

  it("use only the parameters of their warnings", () => {
    const listParams = (code) => catalogue[code].match(/(?<=\{\{)\w+/g) ?? [];
    for (const code of Object.keys(catalogue).filter((one) => `${one}.line` in catalogue))
      expect.soft(listParams(code), code).toEqual(expect.arrayContaining(listParams(`${code}.line`)));
  });
});

describe("a step's essential command", () => {
  const listSteps = async (...request) => (await buildRecordedPlan(...request)).plan.steps;

  it("is the promotion without its withdrawal", async () => {
    const { essence, shown } = (await listSteps("postgresql/healthy", "postgresql/switchover", "pg-2")).find(
      ({ title }) => title.code === "postgresql/step.promote",
    );
    expect(essence).toMatch(/^runuser -u \w+ -- \S+pg_ctl promote [^\n|]+$/);
    expect(shown.startsWith(`${essence} ||\n`)).toBe(true);
  });

  it("is absent from a plain command, which is shown whole", async () => {
    expect((await listSteps(...start)).at(-1)).not.toHaveProperty("essence");
  });
});
