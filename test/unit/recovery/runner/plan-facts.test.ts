import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { describeMissingRollback, listPlanFacts, rankWarnings } from "../../../../contract/logic/plan-facts";
import { predictTopology } from "../../../../contract/logic/predict-topology";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import type { Plan } from "../../../../contract/model/recovery";
import type { Topology } from "../../../../contract/model/topology";
import { createWarning } from "../../../../contract/model/warning";
import { formatPlanSteps } from "../../../../main/app/cli/run-text";
import { warnOfFailedCheck } from "../../../../main/engines/shared/safety/failed-check";
import { addDeferredFenceWarnings } from "../../../../main/recovery/runner/plan/deferred-fence-warnings";
import { createRunnerHarness } from "./runner-harness";

const say = (text: string) => createMessage("fake/loses", { text });
const createPlan = (effects: readonly PlanEffect[] = []) =>
  createRunnerHarness([{ name: "promoted", undo: "none", effects }]).plan();
const listAnswers = (plan: Plan) => listPlanFacts(plan).map(({ answer }) => answer.code.replace("recovery/fact.", ""));

it("states the data at risk as the plan's effects do", async () => {
  const lost = await createPlan([{ kind: "known-loss", message: say("a"), lostCount: 19 }]);
  expect(listPlanFacts(lost)[0]).toMatchObject({ level: "critical", answer: { facts: { count: 19 } } });
  expect(listAnswers(await createPlan([{ kind: "unreplicated-writes", message: say("a") }]))[0]).toBe("unknown");
  expect(listAnswers({ ...(await createPlan()), risk: "R3" })[0]).toBe("unknown");
});

it("says that a plan cannot be undone only if nothing restores the earlier state", async () => {
  const plan = await createPlan();
  const steps = plan.steps.map((step) => ({ ...step, undo: { ...step.undo, isReversible: true as const } }));
  expect(listAnswers({ ...plan, traits: ["failover"] })).toEqual(["none", "ends-outage", "no"]);
  expect(listAnswers({ ...plan, traits: ["rejoin"] })).toEqual(["none", "only-target", "no"]);
  expect(listAnswers({ ...plan, traits: ["switchover", "pauses-writes"] })).toEqual([
    "none",
    "writes-pause",
    "switch-back",
  ]);
  expect(listAnswers({ ...plan, traits: ["cluster-stop"], steps })).toEqual(["none", "until-start", "separately"]);
  expect(listAnswers({ ...plan, traits: ["start"], steps })).toEqual(["none", "none", "separately"]);
  expect(listAnswers({ ...plan, traits: ["start"], steps, risk: "R3" })).toEqual(["unknown", "none", "no"]);
});

it.each([
  ["data-lost now", "switchover", "R3", ["unknown", "brief", "no"]],
  ["data-lost unchecked", "switchover", "R2", ["unknown", "brief", "switch-back"]],
  ["replication-stops now", "switchover", "R2", ["none", "brief", "no"]],
  ["work-ended now", "switchover", "R2", ["none", "ends-work", "switch-back"]],
  ["clients-refused now", "failover", "R2", ["none", "outlasts", "no"]],
  ["clients-refused during-run", "start", "R2", ["none", "writes-pause", "no"]],
  ["data-lost on-failure", "start", "R2", ["none", "none", "no"]],
])("derives the risk and facts from a warning of %s in a %s", async (consequence, trait, risk, answers) => {
  const warnings = [createWarning("fake/loses", [consequence])];
  const plan = await createRunnerHarness([{ name: "promoted", undo: "none", warnings }]).plan();
  expect([plan.risk, listAnswers({ ...plan, traits: [trait] })]).toEqual([risk, answers]);
});

it("confines the interruption of a job's kill to that job", async () => {
  const plan = { ...(await createPlan()), risk: "R3" as const };
  expect(listAnswers(plan)[1]).toBe("unknown");
  expect(listAnswers({ ...plan, traits: ["acts-on-row"] })[1]).toBe("only-target");
});

it("ranks a second leader above a doubt, and a doubt above a note", async () => {
  const kinds = ["interruption", "possible-loss", "second-leader"] as const;
  const plan = await createPlan(kinds.map((kind) => ({ kind, message: say(kind) })));
  expect(rankWarnings(plan).map(({ message }) => message.facts["text"])).toEqual(kinds.toReversed());
});

it.each([
  ["failover", ["b>c flows", "b>d unknown"], "left-out"],
  ["switchover", ["b>c flows", "b>d unknown", "b>a flows"], "replica"],
])(
  "predicts the links after a %s, with certainty only for the replicas that the plan names",
  async (trait, links, role) => {
    const members = ["a", "b", "c", "d"].map((member) => ({ member, figures: [], isSuccessor: false }));
    const before = ["b", "c", "d"].map((to) => ({ from: "a", to, state: "cut" as const, lag: null }));
    const topology: Topology = { groups: [{ title: null, members, links: before }] };
    const goal = [createMessage("fake/loses", { member: "c" })];
    const change = predictTopology(topology, [], {
      ...(await createPlan()),
      traits: [trait],
      target: "b",
      promotes: "b",
      goal,
    });
    expect(change?.after.links.map(({ from, to, state }) => `${from}>${to} ${state}`)).toEqual(links);
    expect(change?.roles.get("a")).toBe(role);
  },
);

it("warns of a check that failed, but not of one that does not apply", () => {
  const warn = (kind: "failed" | "not-there") =>
    warnOfFailedCheck("safety/check.events", "a", {
      kind,
      reason: createMessage("fake/exit-1"),
      evidence: {} as never,
    });
  expect([warn("failed"), warn("not-there")]).toMatchObject([[{ facts: { checkProblem: "fake/exit-1" } }], []]);
});

it("summarizes each step with its host and its command", async () => {
  const plan = await createPlan();
  const steps = ["Stop db-1", "Stop db-10"].map((text) => ({ ...plan.steps[0], node: "db-1", title: say(text) }));
  const translate = ({ code, facts }) =>
    facts.text ?? `${facts.title}${code.endsWith("step") ? ` @${facts.node}` : ""}`;
  expect(formatPlanSteps(translate, { ...plan, steps }, "titles").slice(2)).toEqual([
    "  1. Stop db-1 @db-1",
    "     | turn on promoted",
    "  2. Stop db-10 @db-1",
    "     | turn on promoted",
  ]);
});

it.each([
  ["failover", undefined],
  ["switchover", undefined],
  ["rejoin", undefined],
  ["start", true],
  ["cluster-stop", true],
])("the receipt of a %s says that it cannot be undone only if its plan did", async (trait, isReversible) => {
  const drafted = await createPlan();
  const steps = drafted.steps.map((step) => ({ ...step, undo: { ...step.undo, isReversible } }));
  const plan = { ...drafted, steps, traits: [trait] };
  const run = { ...plan, state: "done", steps: steps.map((step) => ({ step })) };
  const [first] = describeMissingRollback(run, steps[0].undo.reason);
  expect(first?.code === "ui/no-undo").toBe(listAnswers(plan)[2] === "no");
});

const install = (members, state = "done") => ({
  ...{ state, approvedAt: 1, target: "all", traits: ["start-check"] },
  steps: members.map((member) => ({ step: { title: { facts: { member } } } })),
});
const removal = (target) => ({ state: "done", approvedAt: 2, target, traits: ["removes-start-check"] });

it.each([
  ["was installed", [install(["a", "b"])], false],
  ["was removed from another server", [install(["a", "b", "c"]), removal("c")], false],
  ["was never installed", [], true],
  ["was removed", [install(["a", "b"]), removal("a")], true],
  ["failed to install", [install(["a", "b"], "failed")], true],
  ["does not know the successor", [install(["a", "c"])], true],
])("warns of an old leader's writes at boot as the journal says: the start check %s", (_what, runs, isWarned) => {
  const own = createWarning("postgresql/warning.starts-when-switched-on", [], { primary: "a" });
  const codes = addDeferredFenceWarnings([own], [{ member: "a", node: "a" }], runs, "b").map(({ code }) => code);
  expect(codes).toEqual(isWarned ? [own.code, "recovery/warning.fence-deferred"] : ["recovery/warning.fence-guarded"]);
});
