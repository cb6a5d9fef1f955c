// A month of ordinary work with three real faults, on a fake clock. `test/live/month` plays such a month on a lab.
import { describe, expect, it } from "vitest";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import {
  addFindings,
  changeState,
  describeRun,
  endRun,
  openWindows,
  readState,
  startFakeWatch,
} from "../../../support/fake-watch";
import { combineFaults } from "../../../support/recorded-faults";

const dayMs = 86_400_000;
const findStopped = ({ assessment }) => assessment.members.find((one) => hasRoleTrait(one, "stopped"));

describe.each([
  ["postgresql", "standby-stopped", "primary-killed", "one-node-unreachable"],
  ["mysql", "replica-stopped", "leader-killed", "one-node-silent"],
])("a month of %s", (engine, ...names) => {
  const [replicaDown, leaderDown, hostDown] = names.map((name) => readState(`${engine}/${name}`));
  const healthy = combineFaults(replicaDown, []);
  const [replica, leader] = [findStopped(replicaDown), findStopped(leaderDown)];
  const orderly = { [replica.member]: "orderly", [leader.member]: "orderly" };
  const bothDown = changeState(addFindings(leaderDown, replicaDown.assessment.findings), {
    members: leaderDown.assessment.members.map((one) => (one.member === replica.member ? replica : one)),
  });

  function runFor(watch, seconds, state, member, terms) {
    const run = describeRun(member, watch.nowMs, terms);
    watch.pass(seconds, state, { runs: [run], exits: orderly });
    return { runs: [endRun(run, watch.nowMs)] };
  }
  const inWindow = (watch, nodes, terms) => ({ windows: openWindows(nodes, watch.nowMs, terms), exits: orderly });
  const hosts = healthy.assessment.members.map(({ node }) => node);

  /** Each day plays its event, and may return what is known after it. */
  const days = {
    "an approved restart": (watch) => runFor(watch, 45, replicaDown, replica.member, { traits: ["start"] }),
    "an approved switchover": (watch) =>
      runFor(watch, 20, leaderDown, leader.member, { traits: ["switchover"], risk: "R2", target: replica.member }),
    "an hour of maintenance": (watch) => void watch.pass(3_600, replicaDown, inWindow(watch, [replica.node])),
    "a restart of the leader in the cluster's window": (watch) =>
      void watch.pass(120, leaderDown, inWindow(watch, hosts, { isRecurring: true })),
    "an orderly restart that nobody declared": (watch) => void watch.pass(10, replicaDown, { exits: orderly }),
    "an orderly restart of the leader": (watch) => void watch.pass(10, leaderDown, { exits: orderly }),
    "a replica's host is lost": (watch) => void watch.pass(300, hostDown),
    "a replica crashes between two polls": (watch) => {
      watch.pass(5, healthy, { pids: { [replica.member]: 100 } });
      watch.pass(5, healthy, { pids: { [replica.member]: 101 }, exits: { [replica.member]: "out-of-memory" } });
    },
    "the leader crashes during a replica's maintenance": (watch) => {
      const known = inWindow(watch, [replica.node]);
      watch.pass(60, replicaDown, known);
      watch.pass(120, bothDown, { ...known, exits: { [leader.member]: "killed" } });
      watch.pass(60, replicaDown, known);
    },
  };

  it("sends the three faults once each, and nothing for the work", () => {
    const watch = startFakeWatch({ confirms: true });
    const sent = [];
    for (const [name, play] of [1, 2, 3].flatMap(() => Object.entries(days))) {
      const before = watch.listFired().length;
      watch.pass(60, healthy);
      watch.pass(1_000, healthy, play(watch));
      sent.push(
        ...watch
          .listFired()
          .slice(before)
          .map(({ level }) => `${name}: ${level}`),
      );
      expect([name, watch.listOpen()]).toEqual([name, []]);
      watch.nowMs += dayMs;
    }
    const faults = [
      "a replica's host is lost: degraded",
      "a replica crashes between two polls: degraded",
      "the leader crashes during a replica's maintenance: critical",
    ];
    expect(sent).toEqual([...faults, ...faults, ...faults]);
    expect(watch.listIncidents().filter(({ severity }) => severity === "critical")).toHaveLength(3);
  });
});
