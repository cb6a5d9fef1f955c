import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { getDiagnosis } from "../../../../contract/logic/diagnoses";
import { judgeService } from "../../../../contract/logic/service";
import { assessPoll } from "../../../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../../../main/monitor/problems/build";
import { catalogues } from "../../../../main/catalogue";
import { etcd } from "../../../../main/engines/etcd";
import { hostMonitoringEngine } from "../../../../main/engines/registry";
import { createMetricHistoryCache } from "../../../../main/monitor/poll/metric-history-cache";
import { extractMetricSamples } from "../../../../main/base/store/metric-samples";
import { replayCase } from "../../../../tools/record/case";
import { ask, dayMs, say } from "../../operations/readiness/facts";

const source = { kind: "elasticsearch/limit.fields", member: "e1", evidence: "e1/e1/status" };
const use = (used, more = {}) => ({ ...source, subject: "audit", used, limit: 1_000, command: "RAISE", ...more });
const unread = (more = {}) => ({ ...source, reason: createMessage("probe/answered-status", { status: 500 }), ...more });
const series = "limit/elasticsearch/limit.fields/audit";

/** Assesses a healthy cluster whose engine reports these limits. */
function poll(limits, more = {}) {
  const engine = etcd.open((one) => one);
  return buildProblemsAlone(
    assessPoll({
      cluster: { clusterId: "c", name: "c", engine: "etcd", nodes: [], members: [] },
      engine: { ...engine, activity: { ...engine.activity, limits: () => limits } },
      members: replayCase(engine, "healthy"),
      host: hostMonitoringEngine.open((one) => one),
      ...{ transports: new Map(), hosts: [], evidence: [], previous: null, cycle: 1, takenAt: 0, tookMs: 0 },
      staleAfter: () => 0,
      ...more,
    }),
  );
}

const list = ({ findings }) => findings.map(({ level, code }) => `${level} ${code}`);
const word = ({ findings }, part?) => say(getFindingMessage(findings[0], (code) => code in catalogues.en, part));

describe("a limit", () => {
  it.each([
    [use(799), [], "all"],
    [use(800), ["watch limit/Near"], "all"],
    [use(999), ["watch limit/Near"], "all"],
    [use(1_000), ["degraded limit/Reached"], "part"],
    [use(0, { limit: 0 }), ["degraded limit/Reached"], "part"],
    [use(1_000, { isWarningOnly: true }), ["watch limit/Reached"], "all"],
  ])("is judged by a single poll (%#)", (limit, findings, service) => {
    expect(list(poll([limit]))).toEqual(findings);
    expect(judgeService(poll([limit]))).toBe(service);
  });

  it("names its subject, its effect and the command", () => {
    expect(word(poll([use(900)]))).toBe(
      "Index audit has 900 of at most 1,000 mapped fields. At the limit, documents with a new field are refused.",
    );
    expect(word(poll([use(1_000)]), "remedy")).toMatch(/raise the limit: RAISE$/);
  });

  it("is degraded past the second threshold for a day after it grew", () => {
    const grown = poll([use(960)], { previous: poll([use(959)]) });
    expect(list(poll([use(960)], { previous: grown, takenAt: dayMs - 1 }))).toEqual(["degraded limit/Near"]);
    expect(list(poll([use(960)], { previous: grown, takenAt: dayMs }))).toEqual(["watch limit/Near"]);
  });

  it("follows the threshold, which cannot hide one that is reached", () => {
    const thresholds = [{ name: "limit-use", clusterId: "c", limits: [1, 1] }];
    expect(list(poll([use(999), use(1_000, { subject: "b" })], { thresholds }))).toEqual(["degraded limit/Reached"]);
  });

  it.each([
    [0.05, "watch", "8 d"],
    [0.25, "degraded", "1 d"],
  ])("that grows by %d a day is forecast from its stored series", async (perDay, level, time) => {
    expect(extractMetricSamples(poll([use(600)])).get(series)).toBe(0.6);
    const means = [0, 1, 2, 3].map((daysAgo) => ({ daysAgo, mean: 0.6 - perDay * daysAgo, coverage: 1 }));
    const loadHistory = createMetricHistoryCache(
      { nowMs: () => 0, monotonicMs: () => 0 },
      {
        days: (_id, wanted) => Promise.resolve(new Map(wanted.includes(series) ? [[series, means]] : [])),
        hours: () => Promise.resolve(new Map()),
      },
    );
    const history = await loadHistory("c", () => ({ members: [], nodes: [], limits: [use(600)] }));
    const seen = poll([use(600)], { past: { ...history, last: new Map() } });
    expect(list(seen)).toEqual([`${level} limit/Near`]);
    expect(word(seen)).toContain(`will reach the limit in about ${time}`);
  });

  it("is reported once, and among thousands that only warn", () => {
    const idle = Array.from({ length: 5_000 }, (_, at) => use(2_000, { subject: `old-${at}`, isWarningOnly: true }));
    const findings = list(poll([...idle, use(1_000), use(1_000, { member: "e2" })]));
    expect(findings).toEqual([...Array(10).fill("watch limit/Reached"), "degraded limit/Reached"]);
  });

  it("that cannot be read is unknown only if it was reported before", () => {
    expect(list(poll([unread()], { previous: poll([use(500)]) }))).toEqual([]);
    const lost = poll([unread()], { previous: poll([use(1_000)]) });
    expect(list(poll([unread()], { previous: lost }))).toEqual(["unknown limit/Unread"]);
    expect(list(poll([use(500)], { previous: lost }))).toEqual([]);
  });

  it("keeps its command if the failing requests have a cause of their own", () => {
    const [reached] = poll([use(1_000)]).findings;
    const diagnosis = { causes: [{ message: unread().reason }], ruledOut: [], unread: [], lastErrors: [] };
    const failing = { ...reached, code: "assess/RequestsFailing", explainedBy: reached.code, diagnosis };
    expect(getDiagnosis(reached, [reached, failing])).toBeNull();
  });

  it("that the login may not read leaves the cluster healthy, unless it was reported before", () => {
    const closed = [unread({ grant: "GRANT IT" }), unread({ grant: "GRANT MORE" })];
    expect(list(poll(closed))).toEqual([]);
    expect(list(poll(closed, { previous: poll([use(900)]) }))).toEqual(["unknown limit/Unread"]);
  });
});

describe("readiness", () => {
  const askWith = (readings) => {
    const { findings, limits } = poll(readings);
    return ask("host-loss", "etcd/healthy", ({ assessment }) => ({ assessment: { ...assessment, findings, limits } }));
  };

  it("has one risk for a kind of limit, with each subject's command", () => {
    const { said, risks, fix } = askWith([use(900), use(850, { subject: "b", command: "RAISE B" })]);
    expect(said).toMatch(/^yes/);
    expect(risks).toEqual([expect.stringContaining("watch: A limit is near or reached: mapped fields")]);
    expect(fix.advice.map(say)).toEqual([expect.stringMatching(/RAISE$/), expect.stringMatching(/RAISE B$/)]);
  });

  it("names what was not read", () => {
    expect(askWith([unread()]).details).toContain("The limits on mapped fields could not all be read.");
    const { risks, fix } = askWith([unread({ grant: "GRANT IT" }), unread({ grant: "GRANT IT" })]);
    expect(risks).toEqual([expect.stringContaining("It is not known how close")]);
    expect(fix.advice.map(say)).toEqual(["Grant the right on e1: GRANT IT"]);
  });
});
