import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { warnOfEndedWork } from "../../../../main/engines/shared/safety/work-in-flight";
import { computePlanFingerprint, describePlanChange } from "../../../../main/recovery/runner/plan/fingerprint";
import { parseSnapshots } from "../../../../main/engines/elasticsearch/recovery/safety/work-in-flight";

const backup = (ageMs: number) => ({ kind: "backup", name: "pg_dump, backup@10.0.0.9", ageMs });
const transaction = (ageMs: number) => ({ kind: "transaction", name: "PID 812 (month_end, app)", ageMs });
const warnOfStop = (reading) =>
  warnOfEndedWork({ readWorkInFlight: () => [reading] }, null, [{ stops: "a" }], () => null);

function planStop(...work) {
  const plan = { risk: "R2", steps: [], warnings: warnOfStop({ kind: "value", value: work }) };
  return { ...plan, fingerprint: computePlanFingerprint({ clusterId: "c" }, plan, []) };
}

it("names a parallel backup once, and only the long transactions", () => {
  expect(planStop(transaction(2_000)).warnings).toEqual([]);
  expect(planStop(backup(900), backup(1_000), transaction(40_000)).warnings).toMatchObject([
    { code: "safety/warning.ends-backup", facts: { member: "a", ageMs: 1_000 }, consequences: ["work-ended now"] },
    { code: "safety/warning.ends-transactions", facts: { count: 1 }, consequences: ["work-ended now"] },
  ]);
});

it("does not take a failed reading for an idle server", () => {
  expect(warnOfStop({ kind: "not-there", reason: createMessage("load/sessions-hidden") })).toMatchObject([
    { code: "safety/warning.work-unread", facts: { checked: "a", checkProblem: "load/sessions-hidden" } },
  ]);
});

it("keeps an approval while work ages, but not when a backup starts", () => {
  expect(describePlanChange(planStop(backup(1_000)), planStop(backup(90_000), transaction(40_000)))).toBeNull();
  expect(describePlanChange(planStop(), planStop(backup(1_000)))?.code).toBe("safety/work.backup-started");
});

it.each([
  ["a switchover", "a", { promotes: "b" }, ["demotion", "promotion", "new-leader"]],
  ["an election", "a", { replacesByElection: "a" }, ["demotion", "new-leader", "new-leader"]],
  ["another shard's switchover", "a", { promotes: "x" }, []],
  ["a failover", null, { promotes: "b" }, []],
])("asks each member about its part in %s", (_, leader, change, parts) => {
  const facts = {
    listTakeoverGroups: () => [{ leader, candidates: [{ member: "b" }, { member: "c" }] }],
    readWorkInFlight: (_snapshot, { kind }) => [{ kind: "value", value: [{ ...backup(1), name: kind }] }],
  };
  expect(warnOfEndedWork(facts, null, [{}, change], () => null).map((one) => one.facts.name)).toEqual(parts);
});

it("counts an Elasticsearch snapshot only on the nodes that still copy a shard", () => {
  const response = `HTTP/1.1 200 OK\n\n{"snapshots":[{"snapshot":"night","repository":"nas","stats":{"time_in_millis":30277},"indices":{"my.index":{"shards":{"0":{"stage":"STARTED","node":"8npY"}}}}}]}`;
  expect(parseSnapshots(response, "8npY")).toEqual([{ kind: "backup", name: "_snapshot/nas/night", ageMs: 30_277 }]);
  expect(parseSnapshots(response, "other")).toEqual([]);
  expect(parseSnapshots(response.replace("STARTED", "DONE"), "8npY")).toEqual([]);
});

it.each([
  ["a short job", [{ kind: "job", ageMs: 29_999 }], []],
  ["a job of 30 seconds", [{ kind: "job", ageMs: 30_000 }], [{ code: "safety/warning.ends-jobs" }]],
  ["a job of unknown age", [{ kind: "job", ageMs: null }], [{ code: "safety/warning.ends-jobs" }]],
  ["an old backup", [backup(90_000)], [{ facts: { age: "safety/work.running-for", ageMs: 90_000 } }]],
  ["a backup of unknown age", [{ kind: "backup", ageMs: null }], [{ facts: { age: "safety/work.running" } }]],
  ["two long transactions", [transaction(30_000), transaction(50_000)], [{ facts: { count: 2, ageMs: 50_000 } }]],
])("what a stop says of %s", (_, work, warnings) => {
  const value = work.map((one, at) => ({ ...one, name: `work ${at}` }));
  expect(warnOfStop({ kind: "value", value })).toMatchObject(warnings);
});

it("asks only the server whose clients are disconnected, and says nothing before its answer", () => {
  const asked = [];
  const readWorkInFlight = (_snapshot, interruption) => (asked.push(interruption), [null]);
  expect(warnOfEndedWork({ readWorkInFlight }, null, [{}, { disconnects: "a" }], () => null)).toEqual([]);
  expect(asked).toEqual([{ member: "a", kind: "disconnect" }]);
});
