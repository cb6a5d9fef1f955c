import { beforeEach, describe, expect, it } from "vitest";
import type { Assessment, ClusterSummary } from "../../../../contract/model/assessment";
import type { AutoRecoveryPolicy, AutoRecoveryRecord } from "../../../../contract/model/automatic";
import { engines } from "../../../../tools/setup/all-engines";
import type { ExitReason } from "../../../../main/engines/shared/process/exit-reason";
import {
  createAutoRecoveryScheduler,
  type AutoRecoveryScheduler,
} from "../../../../main/operations/automatic/scheduler";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { findAutoRecoveryBlocker, chooseAutoRecovery } from "../../../../main/operations/automatic/policy";
import { updateFailoverReadiness, type FailoverReadiness } from "../../../../main/monitor/poll/failover-readiness";
import { assessCase } from "../../../../tools/record/evaluate-case";
import type { ResponseModifier } from "../../../../tools/record/case";
import { fakeCluster } from "../../../support/fake-service";
import { buildFindingAssessment } from "../../base/store/sample-assessments";
import { createRunnerHarness, type RunnerHarness } from "./runner-harness";

const all: AutoRecoveryPolicy = { fence: "on", start: "on", rejoin: "on", "fail-over": "on" };

function recorded(id: string, name: string, alter?: ResponseModifier): Assessment {
  const engine = engines.find((one) => one.id === id);
  if (engine === undefined) throw new Error(`there is no engine ${id}`);
  return engine.open((one) => assessCase(one, name, alter));
}

type Around = Parameters<typeof findAutoRecoveryBlocker>[1];
const finding = { firstSeenAt: 0 } as Parameters<typeof findAutoRecoveryBlocker>[0]["finding"];
const getHoldReason = (assessment: Assessment, more: Partial<Around> = {}): string | undefined =>
  findAutoRecoveryBlocker(
    { kind: "start", finding },
    { assessment, fleet: [], runs: [], ready: null, nowMs: 0, ...more },
  )?.code;

describe("the automatic recovery policy", () => {
  it.each([
    ["patroni", "leader-killed", "patroni/restart-patroni", "t1"],
    ["etcd", "leader-killed", "etcd/restart-member", "e3"],
    ["kafka", "leader-killed", "kafka/restart-server", "q1"],
    ["hdfs", "datanode-killed", "hdfs/restart-daemon", "h3:datanode"],
    ["yarn", "leader-killed", "yarn/restart-daemon", "y1:resourcemanager"],
    ["cassandra", "node-killed", "cassandra/restart-node", "cs3"],
    ["zookeeper", "leader-killed", "zookeeper/restart-server", "z3"],
    ["elasticsearch", "node-stopped", "elasticsearch/restart-node", "es2"],
    ["redis-cluster", "replica-killed", "redis-cluster/start-node", "r5"],
    ["redis-sentinel", "replica-stopped", "redis-sentinel/start-member", "s1:6379"],
    ["postgresql", "primary-killed", "postgresql/start-primary", "pg-1"],
    ["postgresql", "standby-stopped", "postgresql/start-standby", "pg-3"],
  ])("starts a killed member of %s: %s", (engine, name, action, target) => {
    const assessment = recorded(engine, name);
    expect(chooseAutoRecovery(assessment, all)).toMatchObject({ action, target });
    expect(chooseAutoRecovery(assessment, {})).toBeNull();
    expect(getHoldReason(assessment)).toBeUndefined();
  });

  it("fences a leader only after another member holds the leader key", () => {
    expect(chooseAutoRecovery(recorded("patroni", "split-view"), all)).toMatchObject({
      action: "patroni/fence-old-leader",
      target: "t2",
    });
    expect(chooseAutoRecovery(recorded("patroni", "leader-hung"), all)).toBeNull();
  });

  it.each<readonly [string, ResponseModifier]>([
    ["initialized an empty cluster", (raw) => raw.replaceAll(/"timeline": \d+/g, '"timeline": 1')],
    ["was promoted during a pause", (raw, probe) => (probe === "cluster" ? raw.replace("{", '{"pause": true, ') : raw)],
    [
      "is named by only one of two members",
      (raw, probe, member) => (probe === "cluster" && member === "t1" ? raw.replace('"leader"', '"replica"') : raw),
    ],
  ])("does not fence a server because of a primary that %s", (_, alter) => {
    const seen = recorded("patroni", "split-view", alter);
    expect(seen.findings.map(({ code }) => code)).toContain("patroni/TwoPrimaries");
    expect(chooseAutoRecovery(seen, all)).toBeNull();
  });

  it("selects no recovery for a healthy cluster of any engine", () => {
    for (const { id } of engines) expect(chooseAutoRecovery(recorded(id, "healthy"), all)).toBeNull();
  });

  it.each([
    ["etcd", "quorum-lost"],
    ["kafka", "quorum-lost"],
    ["zookeeper", "quorum-lost"],
    ["hdfs", "quorum-lost"],
    ["cassandra", "rows-refused"],
    ["redis-cluster", "majority-killed"],
    ["redis-sentinel", "no-quorum"],
  ])("waits for the operator if several members of %s stopped: %s", (engine, name) => {
    expect(getHoldReason(recorded(engine, name))).toBe("recovery/held.several-down");
  });

  it("waits while a host is unreachable, or if another cluster has just gone down", () => {
    const assessment = recorded("zookeeper", "leader-killed");
    const reason = { code: "ssh/unreachable", facts: {} };
    const reachability = { state: "unreachable", reason, since: 0 } as const;
    const unreachable = {
      node: "z9",
      address: "",
      level: "unknown" as const,
      transport: null,
      figures: [],
      reachability,
    };
    expect(getHoldReason({ ...assessment, nodes: [unreachable] })).toBe("recovery/held.hosts-silent");
    const other = (takenAt: number): ClusterSummary =>
      buildClusterSummary({ ...fakeCluster, clusterId: "one" }, buildFindingAssessment(takenAt, "critical"), null);
    expect(getHoldReason(assessment, { fleet: [other(0)], nowMs: 1_000 })).toBe("recovery/held.others-down");
    // The other cluster is still down hours later.
    const still = { ...other(3_600_000), worstFinding: other(0).worstFinding };
    expect(getHoldReason(assessment, { fleet: [still], nowMs: 3_600_000 })).toBe("recovery/held.others-down");
    expect(getHoldReason(assessment, { fleet: [other(3_600_000)], nowMs: 3_600_000 })).toBeUndefined();
  });
});

describe("an automatic failover", () => {
  const killed = recorded("postgresql", "primary-killed");
  const [healthy, unreachable] = [recorded("postgresql", "healthy"), recorded("postgresql", "primary-host-gone")];
  const behind = (bytes: number): Assessment =>
    recorded("postgresql", "healthy", (raw) =>
      raw.replace(/("write_bytes":")(\d+)/, (_, name: string, at: string) => `${name}${Number(at) + bytes}`),
    );
  const unfed = recorded("postgresql", "healthy", (raw) => raw.replace(/("receiver_status":)"streaming"/, "$1null"));
  /** Returns the reason for holding back the failover if the primary is found dead after these polls. */
  const getHoldReasonAfter = (...pollCount: readonly Assessment[]): string | undefined => {
    const planRequest = chooseAutoRecovery(killed, { "fail-over": "on" });
    if (planRequest === null) throw new Error("no failover would help");
    const ready = [...pollCount, killed].reduce<FailoverReadiness | null>(
      (before, one) => updateFailoverReadiness(before, one),
      null,
    );
    return findAutoRecoveryBlocker(planRequest, { assessment: killed, fleet: [], runs: [], ready, nowMs: 0 })?.code;
  };

  it("starts if a standby had little lag just before the failure", () => {
    expect(getHoldReasonAfter(healthy)).toBeUndefined();
    expect(getHoldReasonAfter(unfed, behind(2 ** 20))).toBeUndefined();
    // The last poll may have run while the failure was in progress.
    expect(getHoldReasonAfter(healthy, unfed)).toBeUndefined();
    expect(getHoldReasonAfter(healthy, unreachable, unreachable, unreachable)).toBeUndefined();
  });

  it.each<readonly [string, readonly Assessment[]]>([
    ["no standby received anything", [healthy, unfed, unfed]],
    ["all were far behind", [healthy, behind(2 ** 25), behind(2 ** 25)]],
    ["a slot indicated an unknown standby", [recorded("postgresql", "slot-inactive")]],
    ["no poll saw the primary running", []],
    ["this computer has slept since the last such poll", [{ ...healthy, takenAt: -3_600_000 }]],
  ])("is left to the operator if %s", (_, pollCount) => {
    expect(getHoldReasonAfter(...pollCount)).toBe("recovery/held.loss-unknown");
  });
});

describe("an automatic recovery that the operator enabled", () => {
  let harness: RunnerHarness;
  let scheduler: AutoRecoveryScheduler;
  let records: AutoRecoveryRecord[];
  let calls: string[];
  let ended: ExitReason;
  let isOff: boolean;
  let mode: "on" | "dry-run" | null;
  let isFull: boolean;
  let isMaintained: boolean;
  let crashedAt = 0;

  const stopped = (level: "critical" | "unknown" | null = "critical"): Assessment => {
    const seen = buildFindingAssessment(harness.clock.nowMs(), level);
    const answers = seen.findings.map(({ code }) => code);
    const [target, offer] = [
      { target: "n1", objections: [] },
      { action: "fake/turn-all-on", risk: "R2", answers, objections: [] },
    ] as const;
    const recoveries = [{ ...offer, objections: [], targets: [{ ...target, objections: [] }] }];
    return {
      ...seen,
      clusterId: "fake",
      findings: seen.findings.map((one) => ({ ...one, firstSeenAt: crashedAt })),
      members: seen.members.map((one) => ({
        ...one,
        roleTraits: level === null ? [] : ["stopped"],
        role: {
          state: "known",
          value: `fake/role.${level === null ? "serving" : "stopped"}`,
          unit: "text",
          evidence: "",
        },
      })),
      recoveries: recoveries.map((one) => ({ ...one, byItself: { kind: "start", answers } })),
    };
  };
  /** Polls the given number of times, one cycle apart. */
  const poll = async (times: number, level?: "unknown" | null): Promise<void> => {
    for (let at = 0; at < times; at += 1) {
      await scheduler.seen(stopped(level));
      for (let beat = 0; beat < 10; beat += 1) {
        harness.clock.pass(500);
        harness.trust.beat();
      }
      await harness.idle();
    }
  };
  const listEvents = (): readonly string[] => records.map(({ what, reason }) => (reason === null ? what : reason.code));

  beforeEach(() => {
    harness = createRunnerHarness([{ name: "a", undo: "by" }]);
    [records, calls, ended, isOff, mode, isFull, isMaintained] = [[], [], "crashed", false, "on", false, false];
    scheduler = open(30);
  });

  const missing = { state: "missing", reason: createMessage("probe/fault"), evidence: "" } as const;
  const open = (noticeSeconds?: number): AutoRecoveryScheduler =>
    createAutoRecoveryScheduler({
      clock: harness.clock,
      runner: harness.runner,
      log: {
        append: (record) => {
          if (isFull) throw Object.assign(new Error("full"), { sentence: { code: "store/unwritable", facts: {} } });
          records.push(record);
        },
        records: () => records,
      },
      getCluster: () => ({ ...fakeCluster, noticeSeconds, automatic: mode === null ? {} : { start: mode } }),
      fleet: () => [],
      findReadiness: () => null,
      isOff: () => isOff,
      isMaintained: () => isMaintained,
      howEnded: () => Promise.resolve(ended),
      describeError: (error) => (error as { readonly sentence?: Message }).sentence ?? createMessage("probe/fault"),
      describeReason: ({ finding }) => finding.code,
      upcoming: () => {},
      call: (_cluster, reported) => calls.push(...reported.map(({ code }) => code)),
    });

  it("is announced first, then started through the runner and marked as automatic", async () => {
    await poll(1);
    expect(harness.service.sends).toEqual([]);
    expect(scheduler.read({ ...fakeCluster, automatic: all }).upcoming).toMatchObject({ target: "n1", heldBy: null });
    await poll(8);
    expect(harness.service.sends).toEqual(["turn on a"]);
    expect(harness.last()).toMatchObject({ isAutomatic: true, state: "done", operator: "Evenkeel (operator)" });
    expect(listEvents()).toEqual(["announced", "began"]);
    scheduler.onRunChanged(harness.last());
    // Acknowledging the run does not trigger another notification.
    scheduler.onRunChanged(harness.last());
    expect(calls).toEqual(["request/by-itself-soon", "request/by-itself-done"]);
  });

  it.each([
    [undefined, 1],
    [30, 6],
    [60, 12],
  ])("with a notice of %s seconds, starts after %i further polls", async (noticeSeconds, polls) => {
    scheduler = open(noticeSeconds);
    await poll(polls);
    expect(harness.service.sends).toEqual([]);
    await poll(1);
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("only reports its intended action, once, in dry-run mode", async () => {
    mode = "dry-run";
    await poll(20);
    expect([listEvents(), harness.service.sends, harness.journal.lines]).toEqual([["announced", "would"], [], []]);
  });

  it("does not start if the operator cancels it or the problem clears first", async () => {
    await poll(2);
    scheduler.stop("fake");
    await poll(10);
    expect(listEvents()).toEqual(["announced", "stopped"]);
    await poll(3, null);
    await poll(2);
    // A single reading without the finding does not mean that the problem has cleared.
    await poll(1, null);
    await poll(1);
    await poll(2, null);
    expect(listEvents()).toEqual(["announced", "stopped", "over", "announced", "over"]);
    expect(harness.service.sends).toEqual([]);
  });

  it.each(["asked", "kept-down", "starting", "untold"] as const)(
    "does not start a member that was stopped deliberately: %s",
    async (how) => {
      ended = how;
      await poll(30);
      expect([listEvents(), harness.service.sends]).toEqual([["announced", `recovery/ended.${how}`], []]);
    },
  );

  it("does not start if it is cancelled or disabled, even at the last moment", async () => {
    await poll(5);
    harness.service.onLook = () => scheduler.stop("fake");
    await poll(5);
    expect([listEvents(), harness.service.sends]).toEqual([["announced", "stopped"], []]);
  });

  it("stays cancelled across an app restart, until a reading shows that the problem has cleared", async () => {
    await poll(2);
    scheduler.stop("fake");
    // An unreachable host shows no finding, which does not mean that the problem has cleared.
    const seen = stopped(null);
    const hidden = { ...seen, members: seen.members.map((one) => ({ ...one, role: missing })) };
    for (let at = 0; at < 5; at += 1) await scheduler.seen(hidden);
    scheduler = open(30);
    await poll(20);
    expect([listEvents(), harness.service.sends]).toEqual([["announced", "stopped"], []]);
  });

  it("is announced again after the computer slept or after the recovery was held back", async () => {
    await poll(5);
    scheduler.distrust();
    await poll(5);
    expect(harness.service.sends).toEqual([]);
    ended = "starting";
    await poll(20);
    ended = "crashed";
    calls.splice(0);
    while (calls.length === 0) await poll(1);
    expect([calls, harness.service.sends]).toEqual([["request/by-itself-soon"], []]);
    await poll(8);
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("detects a recurrence after one healthy reading, and then waits for the operator's acknowledgement", async () => {
    await poll(9);
    await poll(1, null);
    crashedAt += 1;
    harness.service.switches["a"] = false;
    await poll(9);
    expect(listEvents()).toEqual(["announced", "began", "over", "announced", "recovery/cooldown"]);
  });

  it("withdraws its announcement with a reason if it does not start", async () => {
    ended = "asked";
    await poll(30);
    expect(calls).toEqual(["request/by-itself-soon", "request/by-itself-waits", "recovery/ended.asked"]);
  });

  it("is not announced if it is held back from the start", async () => {
    await poll(9);
    await poll(3, null);
    harness.service.switches["a"] = false;
    calls.splice(0);
    await poll(1);
    expect([calls, scheduler.upcoming()["fake"]?.heldBy?.code]).toEqual([[], "recovery/cooldown"]);
  });

  it("is announced again after another operator's run blocked it", async () => {
    harness.options.heldFor = "a colleague's";
    await poll(9);
    expect(listEvents()).toEqual(["announced", "recovery/lease-held"]);
    harness.options.heldFor = null;
    calls.splice(0);
    for (let pollCount = 0; pollCount < 30 && calls.length + harness.service.sends.length === 0; pollCount += 1)
      await poll(1);
    expect([calls, harness.service.sends]).toEqual([["request/by-itself-soon"], []]);
    await poll(8);
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("is no longer pending once disabled, and gets a full notice period when enabled again", async () => {
    await poll(2);
    mode = null;
    await poll(10);
    expect(scheduler.upcoming()).toEqual({});
    mode = "on";
    await poll(5);
    expect(harness.service.sends).toEqual([]);
  });

  it("does not start on an announcement made before a long period of unknown state", async () => {
    await poll(2);
    await poll(20, "unknown");
    expect(scheduler.upcoming()["fake"]?.heldBy?.code).toBe("recovery/held.in-doubt");
    await poll(5);
    expect(harness.service.sends).toEqual([]);
    await poll(4);
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("can run again after an earlier failed run was acknowledged", async () => {
    await poll(9);
    await poll(3, null);
    scheduler.onRunChanged({ ...harness.last(), state: "failed" });
    harness.runner.acknowledge(harness.last().runId, "seen");
    await poll(2, null);
    harness.service.switches["a"] = false;
    await poll(9);
    expect(harness.service.sends).toHaveLength(2);
  });

  it("does nothing while automatic recovery is turned off globally", async () => {
    isOff = true;
    await poll(10);
    expect([listEvents(), harness.service.sends]).toEqual([[], []]);
  });

  it("does not start if it cannot be logged, and reports this once", async () => {
    isFull = true;
    await poll(10);
    expect([calls, harness.service.sends]).toEqual([["store/unwritable"], []]);
  });

  it("has a one-hour cooldown, and is left to the operator after the second run in a day", async () => {
    await poll(9);
    await poll(3, null);
    harness.service.switches["a"] = false;
    await poll(9);
    expect(listEvents().slice(2)).toEqual(["over", "announced", "recovery/cooldown"]);
    expect(harness.service.sends).toHaveLength(1);
    harness.runner.acknowledge(harness.last().runId, "seen");
    await poll(20);
    expect(harness.service.sends).toHaveLength(2);
    harness.runner.acknowledge(harness.last().runId, "seen");
    await poll(3, null);
    harness.service.switches["a"] = false;
    await poll(9);
    expect(listEvents().at(-1)).toBe("recovery/for-a-person");
    expect(harness.service.sends).toHaveLength(2);
  });
});
