// The texts are those of sudo-rs 0.2.13. test/integration/ssh/sudo.test.ts runs the machine's own sudo.
import { expect, it } from "vitest";
import {
  createSudoError,
  isSudoPasswordRequired,
  removeSudoPrompts,
  wasSudoPasswordAccepted,
} from "../../../../main/remote/ssh/shell/sudo";

const required = "sudo: interactive authentication is required\n";
const failed = "\nsudo: Authentication failed, try again.\n";

it("asks for a password when sudo-rs requires one", () => {
  expect(isSudoPasswordRequired(required)).toBe(true);
});

it.each([
  [required, "sudo-password-missing"],
  [failed, "sudo-password-wrong"],
  ["sudo: I'm sorry ops. I'm afraid I can't do that\n", "sudo-not-allowed"],
])("classifies %j", (stderr, kind) => {
  expect(createSudoError("db-1", "ops", { argv: ["id"] }, stderr).kind).toBe(kind);
});

it("forgets a password that sudo-rs rejected", () => {
  const stderr = `${failed}${failed}\nsudo: Authentication required but not attempted\nno password was accepted\n`;
  expect(wasSudoPasswordAccepted({ ending: { kind: "exited", code: 1 }, stderr })).toBe(false);
});

it("removes the frame of its prompt from a command's output", () => {
  expect(removeSudoPrompts("[sudo: 5f0c?] Password: \nwarning", "5f0c")).toBe("warning");
});
