import { expect, it } from "vitest";
import {
  cannotConnect,
  isHostCutOff,
  isHostReached,
  isPortBlocked,
} from "../../../../main/remote/probe/parse/connection-outcomes";
import { classifyDialError } from "../../../../main/remote/probe/test-connections";
import { SshError } from "../../../../main/remote/ssh/ssh-error";

const failWith = (problem) => new SshError("dial-refused", "a", { target: "b:1", problem });

it.each([
  ["Connection refused", "refused"],
  ["No route to host", "no-route"],
  ["Network is unreachable", "no-route"],
  ["Network unreachable", "no-route"],
  ["Host is down", "no-route"],
  ["Connection timed out", "unanswered"],
  ["Name or service not known", "unresolved"],
  ["Name does not resolve", "unresolved"],
  ["open failed", "unknown"],
])("sshd's reason %j means %s", (problem, outcome) => {
  expect(classifyDialError(failWith(problem))).toBe(outcome);
});

it("a ban on forwarding and a fault of Evenkeel's own connection are no verdicts on the address", () => {
  const errors = ["forwarding-refused", "deadline", "link-lost"].map((kind) => new SshError(kind, "a"));
  expect(errors.map(classifyDialError)).toEqual(["forbidden", "unknown", "unknown"]);
});

it.each([
  ["connected", [isHostReached]],
  ["refused", [isHostReached, isPortBlocked, cannotConnect]],
  ["no-route", [isHostCutOff, isPortBlocked, cannotConnect]],
  ["unanswered", [isHostCutOff, isPortBlocked, cannotConnect]],
  ["unresolved", [cannotConnect]],
  ["forbidden", []],
  ["unknown", []],
])("%s proves no more than it shows", (outcome, expected) => {
  const claims = [isHostReached, isHostCutOff, isPortBlocked, cannotConnect];
  expect(claims.filter((holds) => holds(outcome))).toEqual(expected);
});
