import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { listRepairs } from "../../../../contract/logic/diagnoses";
import { getFindingMessage, listDistinctRootCauses } from "../../../../contract/logic/findings";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { buildTrayStatusSummary } from "../../../../main/reporting/alerts/attention";
import { catalogues } from "../../../../main/catalogue";
import { engines } from "../../../../tools/setup/all-engines";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { assessCase, rebuildProblems } from "../../../../tools/record/evaluate-case";
import { fakeCluster } from "../../../support/fake-service";

describe.each([
  ["postgresql", "primary-host-gone"],
  ["mysql", "leader-unseen"],
])("%s, when the primary's host is unreachable", (engine, recording) => {
  const unseen = engines.find(({ id }) => id === engine).open((one) => assessCase(one, recording));
  const reason = { code: "ssh/lost-to-peers", facts: { node: "db-1", peers: "db-2, db-3" } };
  // An assessment of a recording has no findings about hosts.
  const host = {
    ...{ code: "linux/NodeUnreachable", level: "unknown", subject: { kind: "node", node: "db-1" } },
    ...{ facts: {}, reason, evidence: [], firstSeenAt: 0, explainedBy: null },
  };
  const lost = rebuildProblems({ ...unseen, findings: [...unseen.findings, host] }, { isUpstreamLost: true });
  const action = `${engine}/failover-on-attestation`;
  const withObjections = (objections) => ({
    ...lost,
    recoveries: lost.recoveries.map((one) => (one.action === action ? { ...one, objections } : one)),
  });

  it("offers nothing while only this computer has lost it", () => {
    const row = buildClusterSummary(fakeCluster, unseen, null);
    expect(row.level).not.toBe("critical");
    expect(row.act).toBeNull();
  });

  it("is shown as probably down, with the evidence and the failover, once its peers have lost it too", () => {
    const row = buildClusterSummary(fakeCluster, withObjections([]), null);
    expect(row).toMatchObject({ level: "critical", status: { health: "critical" }, act: { action } });
    expect(row.worstFinding.reason).toEqual(reason);
    const title = getFindingMessage(row.worstFinding, () => true);
    expect(formatMessage(catalogues.en, "en", title)).toBe("db-1 is probably down.");
    expect(formatMessage(catalogues["zh-CN"], "zh-CN", title)).toBe("db-1 很可能已宕机。");
    expect(listDistinctRootCauses(lost.findings).map(({ code }) => code)).not.toContain(host.code);
    expect(buildTrayStatusSummary([row], lost.takenAt, catalogues.en, "en").level).toBe("critical");
  });

  it("gives the one reason that blocks the failover", () => {
    const objections = [{ code: "fake/still-replicates", facts: {} }];
    const blocked = withObjections(objections);
    const row = buildClusterSummary(fakeCluster, blocked, null);
    expect(row.act).toBeNull();
    expect(listSuggestedActions(row.worstFinding, blocked.findings, blocked.recoveries)).toMatchObject([
      { action, objections },
    ]);
  });
});

it.each(["ssh/connection-refused", "ssh/login-refused"])(
  "does not advise starting a host that answered: %s",
  (code) => {
    const host = {
      code: "linux/NodeUnreachable",
      level: "unknown",
      facts: { node: "db-1" },
      reason: { code, facts: {} },
    };
    const repairs = listRepairs(host, null, (one) => one in catalogues.en);
    expect(repairs.map((one) => formatMessage(catalogues.en, "en", one))).toEqual(["Restore SSH access to db-1."]);
  },
);
