import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createPasswordFilePrompter } from "../../../main/credentials/password-file";

async function ask(text, question, mode = 0o600) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-passwords-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "passwords");
  writeFileSync(path, text, { mode });
  const problems = [];
  const prompter = createPasswordFilePrompter(
    { ask: () => Promise.resolve({ kind: "refuse" }) },
    { EVENKEEL_PASSWORD_FILE: path },
    () => ["orders"],
    ({ code }) => problems.push(code),
  );
  const asked = { kind: "engine-password", engine: "PostgreSQL", user: "postgres", node: "n", target: "t", attempt: 1 };
  const answer = await prompter.ask({ ...asked, ...question });
  return answer.secret ?? problems[0] ?? "not answered";
}

it.each([
  ["\uFEFF# comment\r\n\r\nbilling:*:*:no\r\norders:postgresql:postgres:a:b\\c \r\n", {}, "a:b\\c "],
  ["*:redis:default:r", { engine: "Redis", user: "" }, "r"],
  ["*:*:*:x", { attempt: 2 }, "not answered"],
  ["*:*:*:x", { kind: "sudo-password" }, "not answered"],
  ["*:sudo:*:s", { kind: "sudo-password" }, "s"],
  ["*:*:*:x", { kind: "password" }, "not answered"],
  ["only a password", {}, "alerts/password-line-invalid"],
])("the password file %j responds to the prompt %j with %j", async (text, question, expected) => {
  expect(await ask(text, question)).toBe(expected);
});

it("ignores a password file that other accounts can read, and reports the reason", async () => {
  expect(await ask("*:*:*:x", {}, 0o644)).toBe("alerts/password-file-exposed");
});
