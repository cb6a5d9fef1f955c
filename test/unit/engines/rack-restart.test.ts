import { expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { kafka } from "../../../main/engines/kafka";
import { replayCase } from "../../../tools/record/case";

const nameAll = (conditions) =>
  conditions.map(({ code, facts }) => `${code.split("holds.")[1]}${facts.member ? `:${facts.member}` : ""}`).join(" ");

/** Lists the preconditions of each stop and the postconditions of each start. */
function planByRack(anyEngine, target, changeSnapshot) {
  return anyEngine.open((engine) => {
    const snapshot = changeSnapshot(engine.reading.snapshot(replayCase(engine, "healthy")));
    const recovery = engine.recovery.actions.find(({ action }) => action.endsWith("/rolling-restart-by-rack"));
    expect(recovery.blockers(snapshot)).toEqual([]);
    const { steps, blockers, goal } = recovery.plan(snapshot, target);
    const turns = steps
      .filter(({ rollingMember }) => rollingMember !== undefined)
      .map(({ rollingMember, starts, preconditions, postconditions }) =>
        starts
          ? `start ${rollingMember}: ${nameAll(postconditions)}`
          : `stop ${rollingMember}: ${nameAll(preconditions)}`,
      );
    return { turns, blockers: blockers.map(({ code }) => code), goal: nameAll(goal) };
  });
}

const shareCassandraRack = (snapshot) => ({
  ...snapshot,
  ringMembers: snapshot.ringMembers.map((one) => ({
    ...one,
    details: { ...one.details, rack: one.node.member === "cs3" ? "b" : "a" },
  })),
});

it("waits for a Cassandra rack as a whole, and refuses a level that needs one of its nodes", () => {
  expect(planByRack(cassandra, "ONE", shareCassandraRack)).toEqual({
    turns: [
      "stop cs1: rack-spared",
      "start cs1: serves:cs1 serves:cs2 all-up",
      "stop cs2: rack-spared runs:cs1",
      "start cs2: serves:cs1 serves:cs2 all-up",
      "stop cs3: rack-spared",
      "start cs3: serves:cs3 all-up",
    ],
    blockers: [],
    goal: "all-up",
  });
  expect(planByRack(cassandra, "QUORUM", shareCassandraRack).blockers).toEqual(["cassandra/rows-at-risk"]);
});

it("restarts Kafka's controllers singly, and refuses a rack that a partition needs", () => {
  const shareRack = ({ layout, ...snapshot }) => ({
    ...snapshot,
    layout: { ...layout, brokers: layout.brokers.map((one) => ({ ...one, rack: "a" })) },
  });
  expect(planByRack(kafka, "all", shareRack)).toEqual({
    turns: [
      "stop k1: rack-spared",
      "start k1: serves:k1 serves:k2 serves:k3 none-lacking",
      "stop k2: rack-spared runs:k1",
      "start k2: runs:k2",
      "stop k3: rack-spared runs:k1 runs:k2",
      "start k3: serves:k1 serves:k2 serves:k3 none-lacking",
      "stop q2: none-lacking majority-without:q2 writes-without:q2",
      "start q2: serves:q2 none-lacking",
      "stop q3: none-lacking majority-without:q3 writes-without:q3",
      "start q3: serves:q3 none-lacking",
      "stop q1: none-lacking majority-without:q1 writes-without:q1",
      "start q1: serves:q1 none-lacking",
    ],
    blockers: ["kafka/partitions-depend"],
    goal: "none-lacking serves:k1 serves:k2 serves:k3 serves:q1 serves:q2 serves:q3 preferred-lead",
  });
});
