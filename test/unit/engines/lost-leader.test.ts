// What a process sees that starts during the outage, and so has no earlier poll.
import { describe, expect, it } from "vitest";
import { findEngineById } from "../../../main/engines/registry";
import { listLockReplacementBlockers } from "../../../main/engines/shared/safety/leader-lock";
import { replayCase } from "../../../tools/record/case";
import "../../../tools/setup/all-engines";

function replayFresh(id: string, recording: string, alter = (raw: string) => raw) {
  return findEngineById(id).open((engine) => {
    const members = replayCase(engine, recording, alter).map(({ previous: _previous, memory: _memory, ...one }) => one);
    const lost = members.filter(({ reachability }) => reachability.state !== "reachable");
    return {
      engine,
      snapshot: engine.reading.snapshot(members),
      lostHosts: new Set(lost.map((one) => one.memberConfig.node)),
    };
  });
}

it.each([
  ["postgresql", "primary-host-gone"],
  ["mysql", "leader-unseen"],
  ["hdfs", "host-lost"],
  ["yarn", "one-node-silent"],
])("%s lists the links from which to test the lost leader's host", (id, recording) => {
  const { engine, snapshot, lostHosts } = replayFresh(id, recording);
  expect(lostHosts.size).toBe(1);
  expect(new Set(engine.model.peerLinks(snapshot).map(({ to }) => to))).toEqual(lostHosts);
});

describe("YARN's takeover", () => {
  const manual = (raw: string) =>
    raw.replace(
      /("haZooKeeperConnectionState":")\w+/,
      "$1Could not find leader elector. Verify both HA and automatic failover are enabled.",
    );
  const standby = "y2:resourcemanager";
  function plan(alter: (raw: string) => string, recording = "one-node-silent") {
    const { engine, snapshot } = replayFresh("yarn", recording, alter);
    const takeOver = engine.recovery.actions.find(({ action }) => action === "yarn/take-over");
    const planned = takeOver.plan(snapshot, standby, {});
    const own = takeOver.targets(snapshot).flatMap(({ blockers }) => blockers);
    return {
      ...planned,
      refusals: [...takeOver.blockers(snapshot), ...own, ...planned.blockers].map(({ code }) => code),
    };
  }

  it("activates the standby on the operator's word if automatic failover is off", () => {
    expect(plan(manual)).toMatchObject({
      refusals: [],
      steps: [{ node: "y2", effect: { method: "transitionToActive" } }],
      effects: [{ kind: "second-leader", unlessOff: "y1" }],
    });
  });

  it("is refused if ZooKeeper elects, or if one is active", () => {
    expect(plan((raw) => raw).refusals).toContain("yarn/elected-automatically");
    expect(plan(manual, "healthy").refusals).toContain("yarn/already-active");
  });
});

it("lets an attestation replace a lock's holder only if the lock is free and nobody hears from that holder", () => {
  const say = (code: string) => () => ({ code, facts: {} });
  const wording = { takesWrites: say("writes"), isLocked: say("locked"), mayTakeWrites: say("unproven") };
  const lock = {
    holders: [null],
    seesFreeLock: [true],
    witnessCount: 2,
    memberCount: 3,
    writers: [],
    possibleWriters: ["a"],
  };
  const refuse = (change: object, isAttested = true) =>
    listLockReplacementBlockers({ lock, wording, unreachable: ["a"], receivers: [], ...change }, isAttested).map(
      ({ code }) => code,
    );
  expect(refuse({})).toEqual([]);
  expect(refuse({}, false)).toEqual(["unproven"]);
  expect(refuse({ unreachable: [] })).toEqual(["unproven"]);
  expect(refuse({ receivers: ["b"] })).toEqual(["safety/still-receives"]);
  expect(refuse({ lock: { ...lock, holders: ["a"] } })).toEqual(["locked"]);
});

it.each([
  ["etcd", "members"],
  ["zookeeper", "servers"],
])("%s without its majority tests each host that cannot be reached", (id, field) => {
  const { engine, snapshot } = replayFresh(id, "quorum-lost");
  const stopped = snapshot[field].filter(({ memberState }) => memberState.kind === "stopped");
  const lose = (one) => ({ ...one, reachability: { state: "unreachable" }, memberState: { kind: "unseen" } });
  const lost = { ...snapshot, [field]: snapshot[field].map((one) => (stopped.includes(one) ? lose(one) : one)) };
  expect([stopped.length, engine.model.peerLinks(snapshot)]).toEqual([2, []]);
  expect(engine.model.peerLinks(lost).map(({ to }) => to)).toEqual(stopped.map(({ node }) => node));
});

it.each([1, 3])("etcd has lost its quorum if all its %d members are stopped", (count) => {
  const { engine, snapshot } = replayFresh("etcd", "quorum-lost");
  const members = snapshot.members.slice(0, count).map((one) => ({ ...one, memberState: { kind: "stopped" } }));
  const find = (code) => engine.health.rules.find((rule) => rule.code === code).find({ members, listed: null });
  expect(find("etcd/NoLeader")).toEqual([]);
  expect(find("etcd/QuorumLost")).toMatchObject([{ facts: { voters: count, needs: (count + 1) / 2 } }]);
});
