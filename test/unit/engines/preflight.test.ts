import { describe, expect, it } from "vitest";
import { chooseRecoveryDryRunScenarios } from "../../../main/recovery/preflight/checks";
import type { AnyEngine } from "../../../main/engines/api/engine";
import { engines } from "../../../tools/setup/all-engines";
import { parseProbeResponse } from "../../../main/remote/probe/run-probes";
import { createSnapshotConditionChecker } from "../../../main/recovery/runner/execute/observe";
import { replayCase, type ResponseModifier } from "../../../tools/record/case";

/**
 * Returns the blocker codes of each trial plan, by recovery. A trial without blockers must have steps and satisfy its
 * own assumptions.
 */
function planTrials(
  engine: AnyEngine,
  name: string,
  alter?: ResponseModifier,
): Record<string, readonly (readonly string[])[]> {
  return engine.open((opened) =>
    Object.fromEntries(
      chooseRecoveryDryRunScenarios(opened, replayCase(opened, name, alter)).map(({ action, trials, blockers }) => {
        const recovery = opened.recovery.actions.find((one) => one.action === action);
        const results = trials.map(({ target, snapshot }) => {
          const own = recovery?.targets(snapshot).find((one) => one.target === target);
          if (recovery === undefined || own === undefined) return ["not offered"];
          const objections = [...recovery.blockers(snapshot), ...own.blockers];
          if (objections.length > 0) return objections.map(({ code }) => code);
          const plan = recovery.plan(snapshot, target, {}, findNothing);
          const unfounded = createSnapshotConditionChecker(opened, snapshot).missing(plan.assumptions);
          const late = [...(plan.blockers ?? []), ...(unfounded === null ? [] : [unfounded])];
          return plan.steps.length === 0 ? ["no steps"] : late.map(({ code }) => code);
        });
        return [action, [...results, ...blockers.map(({ code }) => [code])]];
      }),
    ),
  );
}

/** A recording has no responses to the lookups of a plan, so each one finds nothing. */
function findNothing(node, probe) {
  return parseProbeResponse(probe, probe.ask.kind === "mysql" ? "[]" : "", () => ({ node }));
}

function findEngine(id: string): AnyEngine {
  const engine = engines.find((one) => one.id === id);
  if (engine === undefined) throw new Error(`no engine ${id}`);
  return engine;
}

/**
 * Blockers caused by the recordings themselves: Redis's replicas had connected only seconds earlier, and the other
 * recordings predate probes or settings that recoveries need.
 */
const ofRecording = [
  "redis-cluster/failover: redis-cluster/linked-lately",
  "redis-cluster/rolling-restart: redis-cluster/linked-lately",
  "cassandra/clean-up: probe/not-told",
  "cassandra/replace-node: probe/not-told",
  "elasticsearch/drain-node: probe/unreadable",
  "etcd/replace-member: etcd/directory-not-seen",
  "hdfs/take-over: hdfs/lock-unread",
  "hdfs/take-over: hdfs/no-tool",
  "patroni/reinitialize: patroni/refill.untested",
  "patroni/reinitialize: patroni/refill.space-unknown",
  "patroni/reinitialize: probe/unreadable",
  "patroni/reinitialize: connections/untried",
  "postgresql/start-primary: postgresql/data-directory-closed",
];

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("preflight of a healthy $id", ({ engine }) => {
  it("declares routine recoveries that exist", () => {
    const routine = engine.open(({ recovery }) => recovery.preflight?.routine ?? []);
    expect(routine).not.toEqual([]);
    expect(routine.filter((action) => !engine.recoveries.includes(action))).toEqual([]);
  });

  it("finds nothing missing", () => {
    const blocked = Object.entries(planTrials(engine, "healthy")).flatMap(([action, trials]) =>
      trials.flat().map((code) => `${action}: ${code}`),
    );
    expect(blocked.filter((line) => !ofRecording.includes(line))).toEqual([]);
  });

  it("plans every start and every failover", () => {
    const trials = planTrials(engine, "healthy");
    const needed = engine.open(({ recovery }) =>
      recovery.actions.filter(({ action, automatic }) => automatic?.kind === "start" || action.endsWith("/failover")),
    );
    expect(needed.map(({ action }) => action).filter((action) => trials[action]?.length === 0)).toEqual([]);
  });
});

describe("preflight", () => {
  it("plans PostgreSQL's failover for each standby, and the ways to rejoin the old primary", () => {
    expect(planTrials(findEngine("postgresql"), "healthy")).toMatchObject({
      "postgresql/failover": [[], []],
      "postgresql/failover-on-attestation": [[], []],
      "postgresql/start-standby": [[], []],
      "postgresql/rejoin-as-standby": [[]],
      "postgresql/rewind-to-primary": [[]],
      "postgresql/drop-slot": [],
    });
  });

  it.each([
    "patroni/failover",
    "redis-cluster/forced-failover",
    "redis-cluster/takeover",
    "redis-sentinel/failover-after-loss",
    "etcd/replace-member",
    "cassandra/replace-node",
    "hdfs/take-over",
  ])("simulates the outage that %s addresses", (action) => {
    expect(planTrials(findEngine(action.split("/")[0] ?? ""), "healthy")[action]?.length).toBeGreaterThan(0);
  });

  it("reports an unsupported version for every recovery except starting a stopped member", () => {
    const trials = planTrials(findEngine("etcd"), "healthy", (raw) => raw.replaceAll("3.4.23", "3.7.0"));
    const blocked = ["discover/version-not-recovered"];
    expect(trials["etcd/restart-member"]).toEqual([blocked, blocked, blocked, [], [], []]);
    expect(trials["etcd/clear-no-space"]?.flat()).toContain(blocked[0]);
  });
});
