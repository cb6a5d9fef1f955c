import { expect, it } from "vitest";
import { verifyPrerequisite } from "../../../main/engines/shared/control/prerequisites";
import { SshError } from "../../../main/remote/ssh/ssh-error";

const blocker = { code: "postgresql/cannot-reach-primary", facts: {} };
const noRoute = "No route to host";

it.each([
  ["no target is reached twice", [noRoute, noRoute, noRoute, noRoute], [blocker]],
  ["one target answers", [noRoute, "Connection refused"], []],
  ["a target answers the second time", [noRoute, noRoute, "Connection refused", noRoute], []],
  ["sshd does not forward connections", ["open failed", "open failed"], []],
])("refuses a plan only on proof that the host is cut off: %s", async (_, problems, expected) => {
  const access = {
    read: () => Promise.resolve(),
    dial: () => Promise.reject(new SshError("dial-refused", "n1", { problem: problems.shift() })),
  };
  const targets = ["n2", "n3"].map((host) => ({ kind: "tcp", host, port: 5432 }));
  expect(await verifyPrerequisite(access, { kind: "reaches-any", targets, blocker: blocker })).toEqual(expected);
});

it.each([
  [0, [blocker]],
  [1, []],
  [127, []],
])("refuses a plan only if the command finds the obstacle: exit code %d", async (code, expected) => {
  const access = {
    ready: () => Promise.resolve(),
    state: () => ({ state: "ready", account: "root", isRoot: true }),
    run: () => Promise.resolve({ stdout: "", stderr: "", ending: { kind: "exited", code } }),
  };
  const needed = { kind: "finds-nothing", command: { argv: ["pg_waldump"] }, blocker };
  expect(await verifyPrerequisite(access, needed)).toEqual(expected);
});

const withoutSecret = { code: "mysql/login-not-read", facts: {} };

it.each([
  ["the login fails", "sesame\n", 0, [{ ...blocker, facts: { problem: "ERROR 1045 for sesame" } }]],
  ["the login works", "sesame\n", 1, []],
  ["the secret cannot be read", { code: "probe/secret-missing", facts: {} }, 1, [withoutSecret]],
])("tests a login with the secret on the standard input: %s", async (_, secret, code, expected) => {
  const access = {
    ready: () => Promise.resolve(),
    state: () => ({ state: "ready", account: "root", isRoot: true }),
    run: ({ stdin }) =>
      Promise.resolve({ stdout: `ERROR 1045 for ${stdin}`, stderr: "", ending: { kind: "exited", code } }),
  };
  const needed = { kind: "logs-in", command: { argv: ["mysql"] }, secretInput: {}, blocker, withoutSecret };
  expect(await verifyPrerequisite(access, needed, () => Promise.resolve(secret))).toEqual(expected);
});
