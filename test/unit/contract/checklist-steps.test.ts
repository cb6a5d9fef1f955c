import { expect, it } from "vitest";
import {
  findChecklistRun,
  listAwayLeaders,
  listChecklist,
  listChecklistSteps,
} from "../../../contract/logic/checklist";
import { buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

const read = (id: string) => ({ ...buildCaseAssessment(`postgresql/${id}`, 0), takenAt: 10_000, tookMs: 0 });
const stopped = read("old-primary-stopped");
const old = stopped.members.find(({ roleTraits }) => roleTraits?.includes("stopped"));
const { member, node } = old;
const withOld = (assessment, changes) => ({
  ...assessment,
  members: assessment.members.map((one) => (one.member === member ? { ...one, ...changes } : one)),
});
const lost = withOld({ ...stopped, findings: [] }, { role: { state: "missing" }, roleTraits: [], level: "unknown" });

const done = {
  state: "done",
  verdict: null,
  goal: [],
  steps: [{ step: { title: {}, postconditions: [] }, endedAt: 2 }],
};
const change = {
  ...{ state: "done", verdict: null, goal: [], steps: [], approvedAt: 1, endedAt: 2, target: "successor" },
  traits: ["failover"],
  deferredFences: [{ member, node }],
  comparisons: [{ member, successor: "successor", unit: "transactions", count: 8, doubts: [] }],
};
const later = (trait: string, changes = {}) => ({
  ...done,
  approvedAt: 3,
  endedAt: 4,
  target: member,
  traits: [trait],
  ...changes,
});
const fence = later("none");
const file = { code: "team/save.done", facts: { path: "/var/tmp/lost", node } };
const save = later("saves-writes", { steps: [{ endedAt: 4, result: file }] });
const toInput = (assessment, runs) => ({
  assessment,
  change,
  runs: [change, ...runs],
  isRedirected: true,
  has: () => false,
});

it.each([
  ["its host is away", lost, [], ["open+", "open", "open"]],
  [
    "it is being fenced",
    withOld(stopped, { roleTraits: ["leads"] }),
    [{ ...fence, endedAt: null, state: "running" }],
    ["running", "open", "open"],
  ],
  ["no poll has followed its fence", { ...stopped, takenAt: 1 }, [fence], ["done", "open", "open"]],
  ["it is fenced", stopped, [fence], ["done", "open+", "open+"]],
  ["its writes are saved", stopped, [fence, save], ["done", "done", "open+"]],
  ["it was rewound without a save", stopped, [fence, later("rewind")], ["done", "skipped", "done"]],
])("an old leader's steps keep their places when %s", (_when, assessment, runs, states) => {
  const steps = listChecklistSteps(toInput(assessment, runs));
  expect(steps.map(({ name }) => name)).toEqual(["return", "save", "rejoin"]);
  expect(steps.map(({ state, task }) => state + (task === undefined ? "" : "+"))).toEqual(states);
});

it("leaves out what the old leader's absence causes", () => {
  const slot = read("slot-inactive").findings.find(({ traits }) => traits?.includes("run-effect"));
  const tasks = listChecklist(toInput({ ...lost, findings: [slot] }, []));
  expect(tasks.map(({ messages }) => messages[0].code)).toEqual(["incident/task.host"]);
});

it("is over for a server that has replicated since, and failed again", () => {
  expect(listAwayLeaders(stopped, change, [])).toEqual([member]);
  expect(listAwayLeaders(withOld(stopped, { lastLag: { bytes: 0, ms: 0, atMs: 5 } }), change, [])).toEqual([]);
});

it("ends when the new leader is probably down, but not when it is merely unread", () => {
  const steps = [{ ...done.steps[0], promotes: member }];
  const promotion = { ...change, target: member, steps, acts: [], needsAcknowledgement: true };
  const suspicion = { level: "unknown", mayBeCritical: true };
  expect(findChecklistRun(lost, [promotion])).toBe(promotion);
  expect(findChecklistRun({ ...lost, findings: [suspicion] }, [promotion])).toBeNull();
});

it("does not say that an old leader with the start check may accept writes", () => {
  const steps = [member, "successor"].map((one) => ({ step: { title: { facts: { member: one } } }, endedAt: 0 }));
  const [task] = listChecklist(toInput(lost, [later("start-check", { approvedAt: 0, target: "all", steps })]));
  expect(task.messages[1].code).toBe("incident/task.host.guarded");
});
