import { beforeEach, describe, expect, it } from "vitest";
import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import type { AutoRecoveryPolicy, AutoRecoveryRecord } from "../../../contract/model/automatic";
import { engines } from "../../../main/engine/registry";
import type { ExitReason } from "../../../main/engine/shared/how-ended";
import { createAutoRecoveryScheduler, type AutoRecoveryScheduler } from "../../../main/core/automatic/scheduler";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { buildClusterSummary } from "../../../main/core/summary";
import { findAutoRecoveryBlocker, chooseAutoRecovery } from "../../../main/recovery/automatic/policy";
import { updateFailoverReadiness, type FailoverReadiness } from "../../../main/recovery/automatic/failover-readiness";
import { assessCase } from "../../../tools/record/judged";
import type { Alter } from "../../../tools/record/case";
import { fakeCluster } from "../../support/fake-service";
import { withFinding } from "../store/assessments";
import { world, type World } from "./world";

const all: AutoRecoveryPolicy = { fence: "on", start: "on", rejoin: "on", "fail-over": "on" };

function recorded(id: string, name: string, alter?: Alter): Assessment {
  const engine = engines.find((one) => one.id === id);
  if (engine === undefined) throw new Error(`there is no engine ${id}`);
  return engine.open((one) => assessCase(one, name, alter));
}

type Around = Parameters<typeof findAutoRecoveryBlocker>[1];
const finding = { firstSeenAt: 0 } as Parameters<typeof findAutoRecoveryBlocker>[0]["finding"];
const heldOn = (assessment: Assessment, more: Partial<Around> = {}): string | undefined =>
  findAutoRecoveryBlocker({ kind: "start", finding }, { assessment, fleet: [], runs: [], ready: null, nowMs: 0, ...more })?.code;

describe("what may start by itself", () => {
  it.each([
    ["patroni", "leader-killed", "patroni/restart-patroni", "t1"],
    ["etcd", "leader-killed", "etcd/restart-member", "e3"],
    ["kafka", "leader-killed", "kafka/restart-server", "q1"],
    ["hdfs", "datanode-killed", "hdfs/restart-daemon", "h3:datanode"],
    ["yarn", "leader-killed", "yarn/restart-daemon", "y1:resourcemanager"],
    ["cassandra", "node-killed", "cassandra/restart-node", "cs3"],
    ["zookeeper", "leader-killed", "zookeeper/restart-server", "z3"],
    ["redis-cluster", "replica-killed", "redis-cluster/start-node", "r5"],
    ["redis-sentinel", "replica-stopped", "redis-sentinel/start-member", "s1:6379"],
    ["postgresql", "primary-killed", "postgresql/start-primary", "pg-1"],
    ["postgresql", "standby-stopped", "postgresql/start-standby", "pg-3"],
  ])("is the start of a member of %s that was killed: %s", (engine, name, action, target) => {
    const assessment = recorded(engine, name);
    expect(chooseAutoRecovery(assessment, all)).toMatchObject({ action, target });
    expect(chooseAutoRecovery(assessment, {})).toBeNull();
    expect(heldOn(assessment)).toBeUndefined();
  });

  it("fences a leader only once another has its key", () => {
    expect(chooseAutoRecovery(recorded("patroni", "split-view"), all)).toMatchObject({
      action: "patroni/fence-old-leader",
      target: "t2",
    });
    expect(chooseAutoRecovery(recorded("patroni", "leader-hung"), all)).toBeNull();
  });

  it.each<readonly [string, Alter]>([
    ["began an empty cluster", (raw) => raw.replaceAll(/"timeline": \d+/g, '"timeline": 1')],
    ["was promoted during a pause", (raw, probe) => (probe === "cluster" ? raw.replace("{", '{"pause": true, ') : raw)],
    [
      "is named by one of two",
      (raw, probe, member) => (probe === "cluster" && member === "t1" ? raw.replace('"leader"', '"replica"') : raw),
    ],
  ])("fences nobody for a primary that %s", (_, alter) => {
    const seen = recorded("patroni", "split-view", alter);
    expect(seen.findings.map(({ code }) => code)).toContain("patroni/TwoPrimaries");
    expect(chooseAutoRecovery(seen, all)).toBeNull();
  });

  it("is nothing where all is well, in every engine", () => {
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
  ])("waits for a person where several members of %s stopped: %s", (engine, name) => {
    expect(heldOn(recorded(engine, name))).toBe("recovery/held.several-down");
  });

  it("waits while a host cannot be reached, and while another cluster went down just now", () => {
    const assessment = recorded("zookeeper", "leader-killed");
    const reason = { code: "ssh/unreachable", facts: {} };
    const reachability = { state: "unreachable", reason, since: 0 } as const;
    const unseen = { node: "z9", address: "", level: "unknown" as const, transport: null, figures: [], reachability };
    expect(heldOn({ ...assessment, nodes: [unseen] })).toBe("recovery/held.hosts-silent");
    const other = (takenAt: number): ClusterSummary =>
      buildClusterSummary({ ...fakeCluster, clusterId: "one" }, withFinding(takenAt, "critical"), null);
    expect(heldOn(assessment, { fleet: [other(0)], nowMs: 1_000 })).toBe("recovery/held.others-down");
    // It is down still, hours later.
    const still = { ...other(3_600_000), worstFinding: other(0).worstFinding };
    expect(heldOn(assessment, { fleet: [still], nowMs: 3_600_000 })).toBe("recovery/held.others-down");
    expect(heldOn(assessment, { fleet: [other(3_600_000)], nowMs: 3_600_000 })).toBeUndefined();
  });
});

describe("a failover by itself", () => {
  const killed = recorded("postgresql", "primary-killed");
  const [healthy, unseen] = [recorded("postgresql", "healthy"), recorded("postgresql", "primary-host-gone")];
  const behind = (bytes: number): Assessment =>
    recorded("postgresql", "healthy", (raw) =>
      raw.replace(/("write_bytes":")(\d+)/, (_, name: string, at: string) => `${name}${Number(at) + bytes}`),
    );
  const unfed = recorded("postgresql", "healthy", (raw) => raw.replace(/("receiver_status":)"streaming"/, "$1null"));
  /** Of a primary that is found dead after these looks. */
  const heldAfter = (...looks: readonly Assessment[]): string | undefined => {
    const planRequest = chooseAutoRecovery(killed, { "fail-over": "on" });
    if (planRequest === null) throw new Error("no failover would help");
    const ready = [...looks, killed].reduce<FailoverReadiness | null>(updateFailoverReadiness, null);
    return findAutoRecoveryBlocker(planRequest, { assessment: killed, fleet: [], runs: [], ready, nowMs: 0 })?.code;
  };

  it("begins where a standby was close behind right before the fault", () => {
    expect(heldAfter(healthy)).toBeUndefined();
    expect(heldAfter(unfed, behind(2 ** 20))).toBeUndefined();
    // The last look may have caught the fault halfway.
    expect(heldAfter(healthy, unfed)).toBeUndefined();
    expect(heldAfter(healthy, unseen, unseen, unseen)).toBeUndefined();
  });

  it.each<readonly [string, readonly Assessment[]]>([
    ["no standby received anything", [healthy, unfed, unfed]],
    ["all were far behind", [healthy, behind(2 ** 25), behind(2 ** 25)]],
    ["a slot told of a standby that is not known", [recorded("postgresql", "slot-inactive")]],
    ["nobody saw the primary at work", []],
    ["the desktop slept since it did", [{ ...healthy, takenAt: -3_600_000 }]],
  ])("is left to a person where %s", (_, looks) => {
    expect(heldAfter(...looks)).toBe("recovery/held.loss-unknown");
  });
});

describe("a recovery that a person allowed", () => {
  let here: World;
  let desk: AutoRecoveryScheduler;
  let records: AutoRecoveryRecord[];
  let calls: string[];
  let ended: ExitReason;
  let isOff: boolean;
  let mode: "on" | "dry-run" | null;
  let isFull: boolean;
  let isMaintained: boolean;
  let crashedAt = 0;

  const stopped = (level: "critical" | "unknown" | null = "critical"): Assessment => {
    const seen = withFinding(here.clock.nowMs(), level);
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
  /** Reads so often, with the time of a cycle between. */
  const look = async (times: number, level?: "unknown" | null): Promise<void> => {
    for (let at = 0; at < times; at += 1) {
      await desk.seen(stopped(level));
      for (let beat = 0; beat < 10; beat += 1) {
        here.clock.pass(500);
        here.trust.beat();
      }
      await here.idle();
    }
  };
  const told = (): readonly string[] => records.map(({ what, reason }) => (reason === null ? what : reason.code));

  beforeEach(() => {
    here = world([{ name: "a", undo: "by" }]);
    [records, calls, ended, isOff, mode, isFull, isMaintained] = [[], [], "crashed", false, "on", false, false];
    desk = open();
  });

  const missing = { state: "missing", reason: createMessage("probe/fault"), evidence: "" } as const;
  const open = (): AutoRecoveryScheduler =>
    createAutoRecoveryScheduler({
      clock: here.clock,
      runner: here.runner,
      log: {
        append: (record) => {
          if (isFull) throw Object.assign(new Error("full"), { sentence: { code: "store/unwritable", facts: {} } });
          records.push(record);
        },
        records: () => records,
      },
      clusterOf: () => ({ ...fakeCluster, automatic: mode === null ? {} : { start: mode } }),
      fleet: () => [],
      isOff: () => isOff,
      isMaintained: () => isMaintained,
      howEnded: () => Promise.resolve(ended),
      spoken: (error) => (error as { readonly sentence?: Message }).sentence ?? createMessage("probe/fault"),
      reasonOf: ({ finding }) => finding.code,
      upcoming: () => {},
      call: (_cluster, said) => calls.push(...said.map(({ code }) => code)),
    });

  it("is told of first, then begins through the runner, and is marked as nobody's own", async () => {
    await look(1);
    expect(here.service.sends).toEqual([]);
    expect(desk.read({ ...fakeCluster, automatic: all }).upcoming).toMatchObject({ target: "n1", heldBy: null });
    await look(8);
    expect(here.service.sends).toEqual(["turn on a"]);
    expect(here.last()).toMatchObject({ isAutomatic: true, state: "done", operator: "Evenkeel (operator)" });
    expect(told()).toEqual(["announced", "began"]);
    desk.told(here.last());
    // Who acknowledges it is not called again.
    desk.told(here.last());
    expect(calls).toEqual(["request/by-itself-soon", "request/by-itself-done"]);
  });

  it("only says what it would do in a dry run, once", async () => {
    mode = "dry-run";
    await look(20);
    expect([told(), here.service.sends, here.journal.lines]).toEqual([["announced", "would"], [], []]);
  });

  it("does not begin once a person said no, nor where it is over before", async () => {
    await look(2);
    desk.stop("fake");
    await look(10);
    expect(told()).toEqual(["announced", "stopped"]);
    await look(3, null);
    await look(2);
    // One reading that does not show it is none of its end.
    await look(1, null);
    await look(1);
    await look(2, null);
    expect(told()).toEqual(["announced", "stopped", "over", "announced", "over"]);
    expect(here.service.sends).toEqual([]);
  });

  it.each(["asked", "kept-down", "starting", "untold"] as const)(
    "leaves alone what somebody left down: %s",
    async (how) => {
      ended = how;
      await look(30);
      expect([told(), here.service.sends]).toEqual([["announced", `recovery/ended.${how}`], []]);
    },
  );

  it("begins no more once a person said no, or it is not allowed any more, however far it is", async () => {
    await look(5);
    here.service.onLook = () => desk.stop("fake");
    await look(5);
    expect([told(), here.service.sends]).toEqual([["announced", "stopped"], []]);
  });

  it("remembers a no where the app was started anew, and while nothing tells that it is over", async () => {
    await look(2);
    desk.stop("fake");
    // A host that is not reached shows nothing, and that is no end.
    const seen = stopped(null);
    const hidden = { ...seen, members: seen.members.map((one) => ({ ...one, role: missing })) };
    for (let at = 0; at < 5; at += 1) await desk.seen(hidden);
    desk = open();
    await look(20);
    expect([told(), here.service.sends]).toEqual([["announced", "stopped"], []]);
  });

  it("is announced anew after the desktop slept, and after something held it back", async () => {
    await look(5);
    desk.distrust();
    await look(5);
    expect(here.service.sends).toEqual([]);
    ended = "starting";
    await look(20);
    ended = "crashed";
    calls.splice(0);
    while (calls.length === 0) await look(1);
    expect([calls, here.service.sends]).toEqual([["request/by-itself-soon"], []]);
    await look(8);
    expect(here.service.sends).toEqual(["turn on a"]);
  });

  it("sees that it happened again after one good reading, and then waits for a person to have looked", async () => {
    await look(9);
    await look(1, null);
    crashedAt += 1;
    here.service.switches["a"] = false;
    await look(9);
    expect(told()).toEqual(["announced", "began", "over", "announced", "recovery/cooldown"]);
  });

  it("takes its notice back where it does not begin after all, and says why", async () => {
    ended = "asked";
    await look(30);
    expect(calls).toEqual(["request/by-itself-soon", "request/by-itself-waits", "recovery/ended.asked"]);
  });

  it("gives no notice of what is held back from the first", async () => {
    await look(9);
    await look(3, null);
    here.service.switches["a"] = false;
    calls.splice(0);
    await look(1);
    expect([calls, desk.upcoming()["fake"]?.heldBy?.code]).toEqual([[], "recovery/cooldown"]);
  });

  it("gives notice anew after a colleague's run kept it out", async () => {
    here.options.heldFor = "a colleague's";
    await look(9);
    expect(told()).toEqual(["announced", "recovery/lease-held"]);
    here.options.heldFor = null;
    calls.splice(0);
    for (let looks = 0; looks < 30 && calls.length + here.service.sends.length === 0; looks += 1) await look(1);
    expect([calls, here.service.sends]).toEqual([["request/by-itself-soon"], []]);
    await look(8);
    expect(here.service.sends).toEqual(["turn on a"]);
  });

  it("is no longer to come once it is not allowed, and gets its whole notice when it is again", async () => {
    await look(2);
    mode = null;
    await look(10);
    expect(desk.upcoming()).toEqual({});
    mode = "on";
    await look(5);
    expect(here.service.sends).toEqual([]);
  });

  it("does not begin on a notice that was given before a long doubt", async () => {
    await look(2);
    await look(20, "unknown");
    expect(desk.upcoming()["fake"]?.heldBy?.code).toBe("recovery/held.in-doubt");
    await look(5);
    expect(here.service.sends).toEqual([]);
    await look(4);
    expect(here.service.sends).toEqual(["turn on a"]);
  });

  it("does not pass over for ever what once ended badly", async () => {
    await look(9);
    await look(3, null);
    desk.told({ ...here.last(), state: "failed" });
    here.runner.acknowledge(here.last().runId, "seen");
    await look(2, null);
    here.service.switches["a"] = false;
    await look(9);
    expect(here.service.sends).toHaveLength(2);
  });

  it("does nothing while all of it is switched off", async () => {
    isOff = true;
    await look(10);
    expect([told(), here.service.sends]).toEqual([[], []]);
  });

  it("does nothing that cannot be put on record, and says so once", async () => {
    isFull = true;
    await look(10);
    expect([calls, here.service.sends]).toEqual([["store/unwritable"], []]);
  });

  it("rests for an hour after it acted, and is a person's after the second time in a day", async () => {
    await look(9);
    await look(3, null);
    here.service.switches["a"] = false;
    await look(9);
    expect(told().slice(2)).toEqual(["over", "announced", "recovery/cooldown"]);
    expect(here.service.sends).toHaveLength(1);
    here.runner.acknowledge(here.last().runId, "seen");
    await look(20);
    expect(here.service.sends).toHaveLength(2);
    here.runner.acknowledge(here.last().runId, "seen");
    await look(3, null);
    here.service.switches["a"] = false;
    await look(9);
    expect(told().at(-1)).toBe("recovery/for-a-person");
    expect(here.service.sends).toHaveLength(2);
  });
});
