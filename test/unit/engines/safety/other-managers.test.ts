import { expect, it } from "vitest";
import { warnOfFailedCheck } from "../../../../main/engines/shared/safety/failed-check";
import {
  assessHaManagers,
  createHaManagersProbe,
  listHaManagers,
} from "../../../../main/engines/shared/safety/other-managers";
import { ParseError, ValueUnavailableError } from "../../../../main/remote/probe/probe";
import { listEffectKinds, say } from "./builders";

const createProbe = () =>
  createHaManagersProbe([
    { name: "pacemaker-controld" },
    { name: "efm", interpreter: { name: "java", argument: "efm.jar" } },
  ]);

it("looks for a process name as the kernel cuts it, and for a JVM by its argument", () => {
  expect(createProbe().ask.script).toMatch(/in pacemaker-contr\) .* in java\*\) .*\*efm\.jar\*\)/s);
});

it.each([
  ["seen\n", []],
  ["manager repmgrd\nmanager repmgrd\nmanager efm\nseen\n", ["repmgrd", "efm"]],
  ["manager repmgrd\nhidden\n", ["repmgrd"]],
])("reads %j as %j", (text, managers) => {
  expect(createProbe().parse(text)).toEqual(managers);
});

it.each([
  ["hidden\n", ValueUnavailableError],
  ["manager repmgrd\n", ParseError],
  ["", ParseError],
])("does not take %j for a complete list", (text, error) => {
  expect(() => createProbe().parse(text)).toThrow(error);
});

const host = (node, value, state = "reachable") => ({
  node,
  reachability: { state },
  managers: value === null ? { kind: "failed" } : { kind: "value", value },
});

it.each([
  ["none runs", [host("a", [])], [], []],
  ["one runs", [host("a", ["efm"]), host("a", ["efm"])], ["second-leader"], [say("running", { managers: "efm (a)" })]],
  ["processes are hidden", [host("a", []), host("b", null)], [], [say("unchecked", { nodes: "b" })]],
  ["a host is unreachable", [host("a", null, "unreachable")], [], []],
])("what a plan says of other failover tools if %s", (_, hosts, kinds, warnings) => {
  const plan = assessHaManagers(hosts, { running: "running", unchecked: "unchecked" });
  expect(listEffectKinds(plan)).toEqual(kinds);
  expect(plan.warnings).toMatchObject(warnings);
});

it("lists each tool of the readable hosts once", () => {
  expect(listHaManagers([host("a", ["efm"]), host("b", null), host("c", ["efm"])])).toEqual(["efm"]);
});

it("warns of a check only if its reading has failed", () => {
  const warn = (kind) => warnOfFailedCheck("safety/check.events", "a", kind && { kind, reason: say("ssh/deadline") });
  expect(warn("failed")).toMatchObject([say("safety/check-failed", { checked: "a", checkProblem: "ssh/deadline" })]);
  expect([null, "value", "not-there"].flatMap(warn)).toEqual([]);
});
