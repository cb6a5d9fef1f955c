import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { redact } from "../../../contract/logic/redact";
import { mayOldLeaderReturn } from "../../../contract/logic/start-check";
import { buildCheckScript } from "../../../main/engine/shared/start/peer-check/script";
import { replayCase } from "../../../tools/record/case";
import { openEngine } from "./redis-support";

it.each([
  ["true", ["fine", "fine"], true],
  ["true", ["fine", "replaced"], false],
  ["true", ["", "replaced"], false],
  ["false", ["replaced"], true],
])("a server that would lead: %s, and hears %j, starts: %s", (leads, answers, starts) => {
  const functions = `would_lead() { ${leads}; }; ask() { [ -n "$2" ] && echo "$2"; }`;
  const script = buildCheckScript({ functions, peers: answers.map((answer) => ["it's a peer", answer]) }, "root");
  expect(spawnSync("sh", ["-c", script]).status === 0).toBe(starts);
});

it.each(["postgresql", "mysql", "redis-replication"])("%s: the check is valid shell code without a secret", (id) => {
  const engine = openEngine(id);
  const { steps } = engine.recoveries
    .find(({ traits = [] }) => traits.includes("start-check"))
    .plan(engine.snapshot(replayCase(engine, "healthy")), "all");
  expect(steps).toHaveLength(3);
  const { command, prerequisites } = steps[0].effect;
  for (const script of [command.stdin, command.argv[2], prerequisites[0].command.argv[2]]) {
    expect(String(spawnSync("sh", ["-n", "-c", script]).stderr)).toBe("");
    expect(redact(script)).toBe(script);
  }
});

it.each([
  [null, null, true],
  ["start-check", null, false],
  ["removes-start-check", null, true],
  [null, ["yes", 1], false],
  ["start-check", ["no", 1], false],
  ["start-check", ["no", 3], true],
  ["start-check", ["unknown", 3], false],
  ["removes-start-check", ["yes", 1], true],
])("after the run %s at time 2 and the answer %j, the old leader may return: %s", (trait, said, expected) => {
  const runs = trait === null ? [] : [{ state: "done", traits: [trait], approvedAt: 2, endedAt: 2 }];
  const readiness =
    said === null ? undefined : { checkedAt: said[1], answers: [{ question: "old-leader", answer: said[0] }] };
  expect(mayOldLeaderReturn(runs, readiness)).toBe(expected);
});
