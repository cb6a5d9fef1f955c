import { expect, it } from "vitest";
import { listSuggestedActions } from "../../../../../contract/logic/suggested-actions";
import { redisClusterEngine } from "../../../../../main/engines/redis/cluster";
import { readResponse, replayCase } from "../../../../../tools/record/case";
import { assessAltered, listFindingCodes, listOfferedActions } from "../../../../support/altered";

const readId = (member) =>
  /([0-9a-f]{40}) \S+ myself/.exec(readResponse("redis-cluster", "healthy", member, "nodes"))[1];

/** Removes one node from the CLUSTER NODES output of all others, as CLUSTER FORGET does. */
const forget = (forgotten, id) => (raw, probe, member) =>
  probe === "nodes" && member !== forgotten
    ? JSON.stringify(JSON.parse(raw).replace(new RegExp(`^${id} .*\n`, "m"), ""))
    : raw;

const plan = (name, alter, action, target) =>
  redisClusterEngine.open((engine) =>
    engine.recovery.actions
      .find((one) => one.action === action)
      .plan(engine.reading.snapshot(replayCase(engine, name, alter)), target),
  );

it("reports a running node that the others have forgotten, and introduces it to each of them", () => {
  const alter = forget("r4", readId("r4"));
  const seen = assessAltered("redis-cluster", "healthy", alter);
  expect(listFindingCodes(seen)).toContain("redis-cluster/NodeForgotten");
  expect(listOfferedActions(seen).filter((one) => one.includes("meet-node"))).toEqual(["redis-cluster/meet-node r4"]);
  const [{ node, effect }] = plan("healthy", alter, "redis-cluster/meet-node", "r4").steps;
  expect([node, ...effect.calls.map(({ command }) => command[1])]).toEqual(["r4", ...Array(5).fill("MEET")]);
});

it("does not add a forgotten node back while it claims slots", () => {
  const { recoveries } = assessAltered("redis-cluster", "healthy", forget("r1", readId("r1")));
  expect(recoveries.find(({ action }) => action === "redis-cluster/meet-node").targets).toMatchObject([
    { target: "r1", objections: [{ code: "redis-cluster/forgotten-claims-slots" }] },
  ]);
});

it("does not wait for a forgotten node to join after its start", () => {
  const { members } = assessAltered("redis-cluster", "replica-killed", (raw) => raw);
  const { member } = members.find(({ role }) => role.value === "redis-cluster/role.stopped");
  const [id] = /[0-9a-f]{40}(?= \S+ slave,fail)/.exec(readResponse("redis-cluster", "replica-killed", "r1", "nodes"));
  const listGoals = (alter) =>
    plan("replica-killed", alter, "redis-cluster/start-node", member).goal.map(({ code }) => code);
  expect(listGoals((raw) => raw)).toEqual(["redis-cluster/holds.joined"]);
  expect(listGoals(forget(member, id))).toEqual(["redis-cluster/holds.serving"]);
});

it("suggests starting a stopped node before removing it", () => {
  const { findings, recoveries } = assessAltered("redis-cluster", "replica-killed", (raw) => raw);
  const failed = findings.find(({ code }) => code === "redis-cluster/PeerFailed");
  expect(listSuggestedActions(failed, findings, recoveries).map(({ action }) => action)).toEqual([
    "redis-cluster/start-node",
    "redis-cluster/forget-node",
  ]);
});
