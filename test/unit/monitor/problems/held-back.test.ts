// Whatever holds an alert back has an end, and is at least as grave.
import { describe, expect, it } from "vitest";
import "../../../../tools/setup/all-engines";
import { addFindings, changeState, describeRun, readState, startFakeWatch } from "../../../support/fake-watch";
import { combineFaults } from "../../../support/recorded-faults";
import { causing, find, marked, part, say } from "./scenes";

const listFired = (watch, sinceMs = 0) =>
  watch
    .listFired()
    .filter(({ at }) => at >= sinceMs)
    .map(({ level, code, subject }) => `${level} ${code} ${subject}`.trim());

describe("an unfinished failover", () => {
  const away = readState("mysql/one-node-silent");
  const old = away.assessment.members.find(({ role }) => role.state === "missing");
  const known = { unfenced: [{ member: old.member, node: old.node, successor: "ma1" }] };
  const { findings } = readState("mysql/semi-sync-fell-back").assessment;
  const fallback = findings.filter(({ code }) => code === "mysql/SemiSyncFellBack");
  const isFallbackSent = (watch) => watch.listFired().some(({ code }) => code === "mysql/SemiSyncFellBack");

  it("does not hide the redundancy that is lost an hour later", () => {
    const watch = startFakeWatch().pass(3_600, away, known).pass(60, addFindings(away, fallback), known);
    expect(isFallbackSent(watch)).toBe(true);
  });

  it("stands for what was lost with it, although the old leader had been away for long", () => {
    const watch = startFakeWatch()
      .pass(3_600, away)
      .pass(10, away, known)
      .pass(600, addFindings(away, fallback), known);
    expect(isFallbackSent(watch)).toBe(false);
  });
});

describe("a replaced leader whose host is still off", () => {
  const calm = combineFaults(readState("postgresql/primary-host-gone"), []);
  const roles = {
    leads: { role: { state: "known", value: "primary" }, roleTraits: ["leads"] },
    replica: { role: { state: "known", value: "standby" }, roleTraits: ["replica"] },
    stopped: { role: { state: "known", value: "stopped" }, roleTraits: ["stopped"] },
    lost: { role: { state: "missing", reason: say("ssh/lost-to-peers") }, roleTraits: [] },
  };
  const suspected = { level: "unknown", mayBeCritical: true, reason: say("postgresql/not-all-seen") };
  const noPrimary = find("postgresql/NoPrimary", "critical", { kind: "cluster" }, marked("interruption"), suspected);
  const [first, second] = calm.assessment.members;

  /** Gives the servers these roles, in their order. */
  function describeCluster(...names) {
    const members = calm.assessment.members.map((one, at) => ({ ...one, ...roles[names[at] ?? "replica"] }));
    const lost = members.filter((_, at) => names[at] === "lost").map(({ node }) => node);
    const nodes = calm.assessment.nodes.map((one) =>
      lost.includes(one.node) ? { ...one, reachability: { state: "unreachable" } } : one,
    );
    const hostFindings = lost.map((node) =>
      find("linux/NodeUnreachable", "unknown", { kind: "node", node }, { reason: say("ssh/lost-to-peers", { node }) }),
    );
    const findings = [...(names.includes("leads") ? [] : [noPrimary]), ...hostFindings];
    return { ...changeState(calm, { members, nodes, findings }), isUpstreamLost: lost.length > 0 };
  }

  function replaceLeader(known) {
    const watch = startFakeWatch().pass(60, describeCluster("leads")).pass(60, describeCluster("lost"));
    expect(findOutage(watch).facts.lostHosts).toBe(first.node);
    return watch.pass(600, describeCluster("lost", "leads"), known);
  }

  const findOutage = (watch) => watch.assessment.findings.find(({ code }) => code === noPrimary.code);
  const unfenced = [{ member: first.member, node: first.node, successor: second.member }];

  describe.each([
    ["a failover", { unfenced }],
    ["an election", {}],
  ])("after %s", (_, known) => {
    it("does not put the failure of its successor in doubt", () => {
      const watch = replaceLeader(known);
      const failedAtMs = watch.nowMs;
      watch.pass(10, describeCluster("lost", "stopped"), known);
      expect(findOutage(watch).level).toBe("critical");
      expect(findOutage(watch).facts).not.toHaveProperty("lostHosts");
      expect(listFired(watch, failedAtMs)).toEqual(["critical postgresql/NoPrimary"]);
    });

    it("is not named when its successor's host is lost too", () => {
      const watch = replaceLeader(known).pass(10, describeCluster("lost", "lost"), known);
      expect(findOutage(watch)).toMatchObject({ level: "unknown", facts: { lostHosts: second.node } });
    });
  });

  it("is still the suspect of an outage that no successor has ended", () => {
    const watch = startFakeWatch().pass(60, describeCluster("leads")).pass(600, describeCluster("lost", "stopped"));
    expect(findOutage(watch)).toMatchObject({ level: "unknown", facts: { lostHosts: first.node } });
  });
});

describe("an outage that keeps coming and going", () => {
  const [healthy, down] = [readState("redis-replication/healthy"), readState("redis-replication/leader-killed")];

  function flap(seconds) {
    const watch = startFakeWatch({ confirms: true }).pass(60, healthy);
    for (let count = 0; count < 4; count += 1) watch.pass(seconds, down).pass(40, healthy);
    return watch;
  }

  it("pages at once when an episode is confirmed after unconfirmed ones", () => {
    const watch = flap(5);
    expect(listFired(watch)).toEqual(["degraded redis-replication/NoMasterFlapping"]);
    const failedAtMs = watch.nowMs;
    expect(listFired(watch.pass(10, down), failedAtMs)).toEqual(["critical redis-replication/NoMaster"]);
  });

  it("does not page for each brief episode once its flapping has paged", () => {
    const pages = ["NoMaster", "NoMaster", "NoMasterFlapping"].map((name) => `critical redis-replication/${name}`);
    expect(listFired(flap(20))).toEqual(pages);
  });
});

describe("a crash between two polls", () => {
  const healthy = readState("postgresql/healthy");
  const { member } = healthy.assessment.members.at(-1);
  const withPid = (pid, more) => ({ pids: { [member]: pid }, exits: { [member]: "killed" }, ...more });

  it("is sent although a run was once interrupted on that server", () => {
    const watch = startFakeWatch();
    const runs = [describeRun(member, watch.nowMs, { state: "done", endedAt: watch.nowMs + 5_000 })];
    watch.pass(60, healthy, withPid(1, { runs })).pass(10, healthy, withPid(2, { runs }));
    expect(listFired(watch)).toEqual([`degraded problem/Crashed ${member}`]);
  });

  it("is sent after a mute that outlasts its event, and that summary is withdrawn later", () => {
    const watch = startFakeWatch()
      .pass(60, healthy, withPid(1))
      .pass(1_800, healthy, withPid(2, { isMuted: true }));
    expect(listFired(watch)).toEqual([]);
    watch.pass(1_000, healthy, withPid(2));
    expect(watch.listEvents().map(({ type, code }) => `${type} ${code}`)).toEqual([
      "firing alerts/Missed",
      "withdrawn alerts/Missed",
    ]);
  });

  it("is sent alone after a short mute", () => {
    const watch = startFakeWatch()
      .pass(60, healthy, withPid(1))
      .pass(60, healthy, withPid(2, { isMuted: true }));
    expect(listFired(watch.pass(60, healthy, withPid(2)))).toEqual([`degraded problem/Crashed ${member}`]);
  });
});

describe("a backup source", () => {
  const healthy = readState("postgresql/healthy");
  const fault = (name, source, ...more) =>
    find(`backup/${name}`, "watch", part("", source), marked("backup-fault"), ...more);
  const broken = (name, source) => fault(name, source, causing("data-lost on-restore"));

  it("that is broken alerts a default channel once, and leaves the cluster's level alone", () => {
    const findings = [broken("Truncated", "dumps"), broken("NoneUsable", "dumps"), broken("Overdue", "barman")];
    const watch = startFakeWatch().pass(120, addFindings(healthy, findings));
    expect(listFired(watch)).toEqual(["degraded backup/NoneUsable /dumps", "degraded backup/Overdue /barman"]);
    expect(watch.assessment.level).toBe("watch");
  });

  it("that cannot be read alerts it after an hour", () => {
    const unread = addFindings(healthy, [fault("Unreadable", "dumps")]);
    const watch = startFakeWatch().pass(3_500, unread);
    expect(listFired(watch)).toEqual([]);
    expect(listFired(watch.pass(200, unread))).toEqual(["degraded backup/Unreadable /dumps"]);
  });
});
