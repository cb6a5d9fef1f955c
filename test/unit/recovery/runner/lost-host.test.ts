import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createPendingFencingWatcher } from "../../../../main/operations/automatic/fence-watcher";
import { openLastLeaderStore } from "../../../../main/monitor/poll/leader-store";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { engines } from "../../../../tools/setup/all-engines";
import { listPendingFences } from "../../../../main/recovery/runner/journal/deferred-fences";
import { updateFailoverReadiness } from "../../../../main/monitor/poll/failover-readiness";
import { chooseAutoRecovery, findAutoRecoveryBlocker } from "../../../../main/operations/automatic/policy";
import { assessCase } from "../../../../tools/record/evaluate-case";
import { createFakeClock } from "../../../support/fake-clock";
import { fakeCluster } from "../../../support/fake-service";
import { createRunnerHarness } from "./runner-harness";
import { openStateIn } from "../../../support/stores";

const assess = (name: string) => engines.find(({ id }) => id === "postgresql").open((one) => assessCase(one, name));
const [healthy, killed] = ["healthy", "primary-killed"].map(assess);
const lostNode = "pg-1";
/** This case was recorded under other host names, and an assessment of a recording lists no hosts. */
const gone = {
  ...JSON.parse(JSON.stringify(assess("primary-host-gone")).replaceAll(/"p(\d)"/g, '"pg-$1"')),
  nodes: [{ node: lostNode, level: "unknown", figures: [], reachability: { state: "unreachable" } }],
};

describe("the automatic kind power-off", () => {
  const action = "postgresql/failover-on-attestation";
  const lose = ({ isCorroborated = true, canPowerOff = [lostNode] } = {}) => ({
    ...gone,
    findings: gone.findings.map((one) => (one.mayBeCritical && isCorroborated ? { ...one, isCorroborated } : one)),
    recoveries: gone.recoveries.map((one) => (one.action === action ? { ...one, canPowerOff } : one)),
  });
  const allowed = { "power-off": "on" };
  const findBlocker = (more = {}) =>
    findAutoRecoveryBlocker(chooseAutoRecovery(lose(), allowed), {
      ...{ assessment: lose(), fleet: [], runs: [], ready: updateFailoverReadiness(null, healthy), nowMs: 0 },
      ...more,
    })?.code;

  it("needs its own permission, a fencing command, and peers that cannot reach the host either", () => {
    expect(chooseAutoRecovery(lose(), allowed)).toMatchObject({ action, powersOff: lostNode });
    expect(findBlocker()).toBeUndefined();
    expect(chooseAutoRecovery(lose(), { "fail-over": "on", fence: "on" })).toBeNull();
    expect(chooseAutoRecovery(lose({ canPowerOff: [] }), allowed)).toBeNull();
    expect(chooseAutoRecovery(lose({ isCorroborated: false }), allowed)).toBeNull();
  });

  it("waits if the loss is unknown, the leader has changed, or another cluster lost another host", () => {
    expect(findBlocker({ ready: null })).toBe("recovery/held.loss-unknown");
    expect(findBlocker({ nowMs: 3_600_000 })).toBe("recovery/held.loss-unknown");
    const standby = gone.members.find(({ node }) => node !== lostNode).member;
    const ready = { ...updateFailoverReadiness(null, healthy), member: standby };
    expect(findBlocker({ ready })).toBe("recovery/held.loss-unknown");
    const other = { ...buildClusterSummary(fakeCluster, gone, null), reachableNodeCount: 2 };
    expect(findBlocker({ fleet: [{ ...other, nodes: ["a", "b", "c"] }] })).toBe("recovery/held.others-down");
    expect(findBlocker({ fleet: [{ ...other, nodes: ["a", "b", lostNode] }] })).toBeUndefined();
  });

  it("accepts an R3 plan only if it powers off the permitted host", async () => {
    const harness = createRunnerHarness([{ name: "a", undo: "by" }]);
    const plan = { ...(await harness.plan()), risk: "R3" };
    const isAccepted = (powersOff, permitted) =>
      harness.runner.explainManualApproval({ ...plan, powersOff }, { powersOff: permitted }) === null;
    expect(isAccepted("n1", "n1")).toBe(true);
    expect([
      isAccepted("n1", undefined),
      isAccepted(undefined, "n1"),
      isAccepted("n2", "n1"),
      isAccepted(undefined, undefined),
    ]).not.toContain(true);
  });
});

describe("the memory of leaders", () => {
  it("keeps the readiness across a restart, but trusts no copy", () => {
    const directory = mkdtempSync(join(tmpdir(), "evenkeel-leaders-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const { clusterId } = healthy;
    const open = (state = openStateIn(directory)) => openLastLeaderStore(state);
    for (const assessment of [healthy, { ...healthy, takenAt: 5 }, killed]) {
      const state = openStateIn(directory);
      open(state).note({ ...assessment, clusterId });
      state.close();
    }
    expect(open().findReadiness(clusterId)).toMatchObject({ member: "pg-1", seenAt: 5 });
    writeFileSync(join(directory, "state.sqlite"), "");
    expect(open().findReadiness(clusterId)).toBeNull();
  });
});

describe("a deferred fence", () => {
  const [member, node] = ["n1", "n1"];
  const promotion = { step: { undo: { kind: "none" } }, state: "kept" };
  const failover = {
    ...{ runId: "failover", clusterId: "fake", target: "successor", state: "done", endedAt: 1, steps: [promotion] },
    deferredFences: [{ action: "fake/fence", member, node }],
  };

  it("is pending from the promotion until another recovery completes on its member", () => {
    expect(listPendingFences([failover])).toMatchObject([{ member }]);
    expect(listPendingFences([{ ...failover, state: "in-doubt" }])).toHaveLength(1);
    expect(listPendingFences([{ ...failover, steps: [{ ...promotion, state: "skipped" }] }])).toEqual([]);
    expect(listPendingFences([failover, { target: member, state: "done", endedAt: 2, steps: [] }])).toEqual([]);
  });

  /** Watches a host that answers as `answers` says, once for each attempt. */
  async function watch(answers, { records = [], isOff = false, state = "done" } = {}) {
    const clock = createFakeClock();
    const [runs, urgent, pauses] = [[failover], [], []];
    const watcher = createPendingFencingWatcher({
      clock,
      log: { records: () => records, append: (record) => records.push(record) },
      getCluster: () => ({ ...fakeCluster, members: [{ member, node, settings: {} }] }),
      isOff: () => isOff,
      listPending: () => listPendingFences(runs),
      complete: () => Promise.resolve([]),
      describeError: (error) => ({ code: String(error), facts: {} }),
      translate: ({ code }) => code,
      call: (_cluster, messages, isUrgent) => isUrgent && urgent.push(messages.at(-1).code),
      tryConnect: () =>
        Promise.resolve({ kind: answers[pauses.length], reason: { code: "ssh/login-refused", facts: {} } }),
      pause: (ms) => {
        clock.pass(ms);
        if (pauses.push(ms) === answers.length) watcher.close();
        return Promise.resolve();
      },
      runner: {
        runs: () => runs,
        planDeferredFence: () =>
          Promise.resolve(
            runs.length > 1 && state === "done"
              ? { state: "refused", objections: [{ code: "recovery/nothing-to-do" }] }
              : { state: "planned", plan: {} },
          ),
        approveAutomatically: () =>
          Promise.resolve({ runId: runs.push({ fencesFor: "failover", target: member, state, steps: [] }) }),
        ended: () => Promise.resolve({ state, steps: [], verdict: null }),
      },
    });
    await watcher.watch("fake");
    return { fenceCount: runs.length - 1, records, urgent, pauses };
  }

  it("runs once when the host answers, and not again after a restart", async () => {
    const first = await watch(["silent", "silent", "ready", "ready", "ready"]);
    expect(first).toMatchObject({ fenceCount: 1, pauses: [1_000, 1_000, 1_000], urgent: [] });
    expect(await watch(["ready"], { records: first.records })).toMatchObject({ fenceCount: 0, pauses: [] });
  });

  it("tries five times a second while the host boots, but for no longer than 20 seconds", async () => {
    const { pauses } = await watch(["silent", ...Array(102).fill("booting")]);
    expect(pauses).toEqual([1_000, ...Array(100).fill(200), 1_000, 1_000]);
  });

  it("backs off from a host that refuses the login, and notifies once", async () => {
    const { pauses, urgent } = await watch(Array(8).fill("refused"));
    expect(pauses.map((ms) => ms / 1_000)).toEqual([1, 2, 4, 8, 16, 32, 60, 60]);
    expect(urgent).toEqual(["ssh/login-refused"]);
  });

  it("notifies instead of running if automatic recovery is off, and stops after five failed runs", async () => {
    const answers = Array(30).fill("ready");
    expect(await watch(answers, { isOff: true })).toMatchObject({
      fenceCount: 0,
      urgent: ["recovery/fence-held"],
    });
    const failing = await watch(answers, { state: "failed" });
    expect([failing.fenceCount, failing.urgent.at(-1)]).toEqual([5, "request/fence-attempts-failed"]);
  });
});

it.each([
  ["as a leader", true, "in-doubt"],
  ["in another role", false, "done"],
])("a failover's wait gives way only to a fence: the replaced leader returns %s", async (_how, leads, state) => {
  const harness = createRunnerHarness(
    [
      { name: "new", undo: "none" },
      { name: "old", undo: "none", isLong: true, isFencedLater: true },
    ],
    { "new runs": true, "new leads": true, "old runs": true, "old leads": leads },
  );
  const { service } = harness;
  service.faults.set("turn on old", "zero-without-effect");
  service.onLook = (poll) => (service.switches.old = poll > 60);
  const run = await harness.run();
  expect([run.state, listPendingFences([run]).length]).toEqual([state, 1]);
});
