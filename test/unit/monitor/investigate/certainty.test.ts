import { expect, it } from "vitest";
import { findWayBack, getDiagnosis, listCures, listRepairs } from "../../../../contract/logic/diagnoses";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { diagnosisSchema } from "../../../../contract/model/diagnosis";
import { describeRecovery } from "../../../../main/reporting/alerts/next-step";
import { createCause } from "../../../../main/engines/shared/investigate/causes";
import { diagnose } from "../../../../main/monitor/investigate/diagnose";
import { unchanged } from "../../../support/inquiry";

const likely = createCause("investigate/error.io", {}, { certainty: "likely", recoveries: [] });
const proved = createCause("investigate/disk-full", {}, { recoveries: [] });
const ruledOut = [{ code: "investigate/process-runs", facts: {} }];

async function investigate(...results) {
  const checks = results.map((result) => () => Promise.resolve(result));
  const diagnosis = await diagnose(
    { nowMs: 0, servers: [], finding: { level: "degraded", subject: { kind: "cluster" }, facts: {} } },
    checks,
    unchanged,
  );
  const finding = { code: "etcd/MemberBehind", level: "degraded", facts: {}, explainedBy: null, diagnosis };
  const shown = getDiagnosis(finding, [finding]);
  return { ...shown, cures: listCures(finding), repairs: listRepairs(finding, shown, () => true) };
}

it("the checks go on after a likely cause, and a proved one replaces it", async () => {
  expect(await investigate({ causes: [likely], ruledOut }, { causes: [proved] })).toMatchObject({
    causes: [proved],
    ruledOut: [],
    cures: [],
    repairs: [proved.repair],
  });
});

it("a likely cause withdraws no recovery, and its repair stands alone", async () => {
  expect(await investigate({ causes: [likely] }, { ruledOut })).toMatchObject({
    causes: [likely],
    cures: null,
    repairs: [likely.repair],
  });
});

it("a stored cause without a certainty stays proved", () => {
  const stored = { takenAt: 0, causes: [proved], ruledOut: [], unread: [], lastErrors: [], changes: [] };
  expect(listCures({ diagnosis: diagnosisSchema.parse(stored) })).toEqual([]);
});

it("a cause that all servers have stands once, and leaves the way back to service", () => {
  const outage = { code: "mysql/NoQuorum", level: "critical", facts: {}, explainedBy: null };
  const stopped = ["a", "b", "c"].map((member) => {
    const causes = [createCause("investigate/error.memory", { member }, { commands: [{ node: member, text: "x" }] })];
    const diagnosis = { takenAt: 0, causes, ruledOut: [], unread: [], lastErrors: [], changes: [] };
    const subject = { kind: "member", member };
    return { ...outage, code: "mysql/ServerStopped", kind: "stopped", subject, explainedBy: outage.code, diagnosis };
  });
  const findings = [outage, ...stopped];
  const { causes } = getDiagnosis(outage, findings);
  expect(causes.map(({ message }) => message.facts)).toEqual([{ member: "a" }, { members: "b, c" }]);
  expect(causes.flatMap(({ commands }) => commands.map(({ node }) => node))).toEqual(["a", "b", "c"]);
  expect(findWayBack(outage, findings, () => true)).toMatchObject({ code: "mysql/NoQuorum.remedy" });
  expect(findWayBack(stopped[0], findings, () => true)).toBeNull();
});

it("no recovery is suggested while the cause is being sought", () => {
  const finding = { code: "x/Down", level: "critical", facts: {}, subject: { kind: "cluster" }, explainedBy: null };
  const offer = { answers: [finding.code], objections: [], targets: [{ target: "a", objections: [] }] };
  const offers = ["start", "failover"].map((trait) => ({ ...offer, action: trait, traits: [trait] }));
  const suggest = (...all) => listSuggestedActions(all[0], all, offers).map(({ action }) => action);
  expect(suggest(finding)).toEqual(["start", "failover"]);
  expect(suggest({ ...finding, isInvestigating: true })).toEqual([]);

  const stopped = { ...finding, code: "x/Stopped", explainedBy: finding.code, isInvestigating: true };
  expect(suggest(finding, stopped)).toEqual([]);
  expect(describeRecovery(finding, { name: "shop", findings: [finding, stopped], recoveries: offers })).toMatchObject({
    facts: { command: "evenkeel status shop" },
  });
  expect(suggest({ ...finding, diagnosis: { causes: [] } }, stopped)).toEqual(["start", "failover"]);
});
