import { describe, expect, it } from "vitest";
import { listSuggestedActions, selectTopSuggestedActions } from "../../../contract/logic/suggested-actions";
import { listDownMembers, listRootCauseFindings } from "../../../contract/logic/findings";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { engines } from "../../../tools/setup/all-engines";
import { catalogues } from "../../../main/catalogue";
import { listCaseNames } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";

function listActionLabels(engine: string, name: string, of = listSuggestedActions): readonly string[] {
  const found = engines.find(({ id }) => id === engine)!;
  const { findings, recoveries } = found.open((opened) => assessCase(opened, name));
  return of(listRootCauseFindings(findings)[0]!, findings, recoveries).map(
    ({ action, target, objections }) => `${objections.length === 0 ? "" : "not "}${action.split("/")[1]} ${target}`,
  );
}

describe("the suggested actions for a finding", () => {
  it("list available actions first, then blocked actions with their reasons", () => {
    expect(listActionLabels("postgresql", "primary-killed")).toEqual([
      "start-primary pg-1",
      "failover pg-2",
      "failover-on-attestation pg-2",
      "not rejoin-as-standby pg-1",
      "not rewind-to-primary pg-1",
      "not rebuild-from-primary pg-1",
      "not point-at-primary pg-2",
    ]);
    expect(listActionLabels("postgresql", "standby-stopped")[0]).toBe("start-standby pg-3");
    expect(listActionLabels("redis-cluster", "master-killed")[0]).toBe("forced-failover r5");
  });

  it("omit follow-up actions from the short list, and omit data-loss actions if a safe one exists", () => {
    expect(listActionLabels("postgresql", "primary-killed", selectTopSuggestedActions)).toEqual([
      "start-primary pg-1",
      "failover pg-2",
    ]);
    expect(listActionLabels("redis-cluster", "majority-killed", selectTopSuggestedActions).join()).toMatch(
      /(?<!not )takeover/,
    );
  });

  it("do not answer a fenced server with the start of the cluster", () => {
    const { findings, recoveries } = engines
      .find(({ id }) => id === "etcd")
      .open((one) => assessCase(one, "quorum-lost"));
    const stopped = findings.find(({ kind }) => kind === "stopped");
    const isStartSuggested = (one) =>
      listSuggestedActions(one, [one], recoveries).some(({ action }) => action === "etcd/start-cluster");
    expect([stopped, { ...stopped, facts: { fencedAt: 1 } }].map(isStartSuggested)).toEqual([true, false]);
  });

  it("do not answer a stopped server with the start of another, which may be in maintenance", () => {
    const engine = engines.find(({ id }) => id === "postgresql");
    const { findings, recoveries } = engine.open((opened) => assessCase(opened, "standby-stopped"));
    const [stopped] = listRootCauseFindings(findings);
    const start = recoveries.find(({ action }) => action === "postgresql/start-standby");
    const ofOther = { ...start, targets: [{ target: "pg-2", objections: [] }] };
    expect(listSuggestedActions(stopped, [stopped], [ofOther])).toEqual([]);
  });

  it("cancel no statements that are slow because of a fault with its own repair", () => {
    const subject = { kind: "member", member: "m" };
    const cause = { message: { code: "investigate/disk-full", facts: {} }, repair: { code: "x", facts: {} } };
    const stalled = { code: "mysql/WritesStalled", level: "critical", subject, facts: {}, explainedBy: null };
    const slow = {
      ...stalled,
      code: "assess/RequestsSlow",
      traits: ["measured"],
      facts: { culprit: "app", member: "m" },
      explainedBy: stalled.code,
    };
    const targets = [{ target: "app (m)", objections: [] }];
    const cancel = { action: "mysql/cancel-statements", answers: [slow.code], objections: [], targets };
    const count = (root) => listSuggestedActions(root, [root, slow], [cancel]).length;
    expect([count(stalled), count({ ...stalled, diagnosis: { causes: [cause] } })]).toEqual([1, 0]);
  });

  it("target the finding's own subject", () => {
    const assess = (engine: string, name: string) =>
      engines.find(({ id }) => id === engine)!.open((opened) => assessCase(opened, name));
    const shards = assess("redis-cluster", "majority-killed");
    const lost = shards.findings.filter(({ code }) => code === "redis-cluster/ShardWithoutMaster");
    const targetsOf = (action: string) =>
      lost.map(
        (one) => listSuggestedActions(one, [one], shards.recoveries).find((act) => act.action === action)?.target,
      );
    expect(targetsOf("redis-cluster/start-node")).toEqual(["r1", "r2"]);
    expect(targetsOf("redis-cluster/takeover")).toEqual(["r5", "r6"]);

    const slots = assess("postgresql", "slot-left-over");
    const left = slots.findings.find(({ code }) => code === "postgresql/SlotLeftOver")!;
    const dropped = (targets: readonly string[]) =>
      listSuggestedActions(
        left,
        [left],
        [
          {
            ...slots.recoveries.find(({ action }) => action === "postgresql/drop-slot")!,
            targets: targets.map((target) => ({ target, objections: [] })),
          },
        ],
      ).map(({ target }) => target);
    expect(dropped(["other", "left", "left (pg-3)"])).toEqual(["left (pg-3)"]);
    expect(dropped(["other"])).toEqual([]);
  });

  it("are empty for an unconfirmed finding without a confirmed symptom", () => {
    for (const engine of engines)
      for (const name of ["one-node-silent", "garbled"]) {
        const { findings, recoveries } = engine.open((opened) => assessCase(opened, name));
        const doubts = findings.filter(({ level }) => level === "unknown");
        for (const doubt of doubts) expect(listSuggestedActions(doubt, doubts, recoveries)).toEqual([]);
      }
  });

  it("have a title with the target and a description of the effect, in both languages", () => {
    const codes = engines.flatMap(({ recoveries }) => recoveries.flatMap((code) => [`${code}.on`, `${code}.effect`]));
    for (const catalogue of Object.values(catalogues))
      expect(codes.filter((code) => catalogue[code] === undefined)).toEqual([]);
  });
});

describe("an outage that stopped servers have caused", () => {
  /** Lists the suggested starts and restarts of servers that are not down, with or without the findings about those that are. */
  function listNeedlessRestarts({ findings, recoveries }, isInMaintenance: boolean): readonly string[] {
    const down = listDownMembers(findings);
    const shown = findings.filter((one) => !isInMaintenance || listDownMembers([one]).length === 0);
    const restarts = recoveries.filter(
      (offer) => hasRecoveryTrait(offer, "start") && offer.targets.some(({ target }) => down.includes(target)),
    );
    return shown
      .filter(({ subject, level }) => subject.kind === "cluster" && level === "critical")
      .flatMap((outage) => listSuggestedActions(outage, shown, restarts))
      .filter(({ target, objections }) => objections.length === 0 && !down.includes(target))
      .map(({ action, target }) => `${action} ${target}`);
  }

  it.each(engines.map((one) => [one.id, one]))("is not answered with the restart of a survivor: %s", (id, engine) => {
    const needless = listCaseNames(id).flatMap((name) => {
      const assessment = engine.open((opened) => assessCase(opened, name));
      // The survivor may come first in the list of servers.
      const reversed = assessment.recoveries.map((offer) => ({ ...offer, targets: offer.targets.toReversed() }));
      return [assessment, { ...assessment, recoveries: reversed }]
        .flatMap((one) => [...listNeedlessRestarts(one, false), ...listNeedlessRestarts(one, true)])
        .map((one) => `${name}: ${one}`);
    });
    expect(needless).toEqual([]);
  });
});
