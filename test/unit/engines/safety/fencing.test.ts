import { expect, it } from "vitest";
import { planMemberFencing } from "../../../../main/engines/shared/safety/fencing";
import { listEffectKinds, say } from "./builders";

const systemd = "systemd:mysql.service";
const plain = 'plain:["/usr/sbin/mysqld"] /var/lib/mysql';
const [lock, end] = ["lock", "end"].map((name) => ({ title: say(name) }));
const shorten = (messages) => messages.map(({ code }) => code.replace(/^mysql\/\w+\./, ""));

/** `manager` changes the state of a service manager that restarts after two seconds. Null makes it unreadable. */
function plan(control, manager, options = {}, memberState = { kind: "stopped" }) {
  const value = { restartsAfterMs: 2_000, startsAtBoot: false, mayStop: "yes", ...manager };
  const serviceManager = manager === null ? { kind: "failed" } : { kind: "value", value };
  const memberConfig = { settings: { control, account: "mysql" } };
  return planMemberFencing("mysql", { member: "p", node: "h", memberConfig, memberState, serviceManager }, options);
}

it.each([
  ["stops the service", systemd, {}, {}, ["keepDown"], ["kept-down"], 0],
  ["stops it with a password", systemd, { mayStop: "asks" }, {}, ["keepDown"], ["kept-down"], 0],
  ["watches a service whose state is unread", systemd, null, {}, ["keepDown"], ["stopped"], 65_000],
  ["need not watch a locked server", systemd, null, { lock }, ["lock", "keepDown"], ["stopped"], 0],
  ["locks before it stops", systemd, {}, { end, lock }, ["lock", "end", "keepDown"], ["kept-down"], 0],
  ["only locks without the right to stop", systemd, { mayStop: "no" }, { lock }, ["lock"], ["stopped"], 0],
  ["leaves a process that nothing restarts", plain, { restartsAfterMs: null }, {}, [], ["stopped"], 0],
  ["leaves a process that its peers demote", plain, {}, { isDemotedByOthers: true }, [], [], 0],
  ["does so too if its start is unknown", "", {}, { isDemotedByOthers: true }, [], [], 0],
])("a fence %s", (_, control, manager, options, steps, goal, watchMs) => {
  const fence = plan(control, manager, options);
  expect([shorten(fence.steps.map(({ title }) => title)), shorten(fence.goal), fence.watchMs]).toEqual([
    steps,
    goal,
    watchMs,
  ]);
  expect(listEffectKinds(fence)).toEqual([]);
});

it.each([
  ["a service that the login may not stop", systemd, { mayStop: "no" }, {}, 2_000],
  ["such a service, even if its peers demote it", systemd, { mayStop: "no" }, { isDemotedByOthers: true }, 2_000],
  ["a process that something may restart", plain, { restartsAfterMs: "unknown" }, {}, 60_000],
  ["a process of which nothing is known", plain, null, {}, 60_000],
])("a second leader is possible with %s, and the run watches for longer", (_, control, manager, options, delayMs) => {
  expect(plan(control, manager, options)).toMatchObject({
    steps: [],
    effects: [{ kind: "second-leader", message: { facts: { delayMs } } }],
    watchMs: delayMs + 5_000,
  });
});

it.each([
  [{ startsAtBoot: true }, {}, ["may-be-started"]],
  [null, {}, ["may-be-started"]],
  [{ startsAtBoot: false }, {}, []],
  [{ startsAtBoot: true }, { lock }, []],
])("whether the fence of the service %j with %j warns of a reboot", (manager, options, warnings) => {
  expect(shorten(plan(systemd, manager, options).warnings)).toEqual(warnings);
});

it("expects proof that a service is kept down only if its state can be read", () => {
  const listProofs = (manager) => shorten(plan(systemd, manager).steps[0].postconditions);
  expect([listProofs({}), listProofs(null)]).toEqual([["kept-down"], ["stopped"]]);
});

it("kills a hung server through its service manager, or else as its own account", () => {
  const listSteps = (manager) => plan(systemd, manager, {}, { kind: "hung", pid: 812 }).steps;
  const title = say("mysql/step.kill", { member: "p", pid: 812 });
  expect(listSteps({ mayStop: "no" })).toMatchObject([{ title, effect: { command: { runAs: "mysql" } } }]);
  expect(JSON.stringify(listSteps({ mayStop: "no" }))).not.toContain("systemctl");
  expect(listSteps({})).toMatchObject([{ title }]);
  expect(JSON.stringify(listSteps({}))).toContain("systemctl");
});
