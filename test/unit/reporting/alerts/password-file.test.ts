import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { createPasswordFilePrompter, readPasswordFile } from "../../../../main/fleet/credentials/password-file";
import { createPasswordCache } from "../../../../main/fleet/credentials/passwords";
import { describeUnmatchedLines } from "../../../../main/fleet/credentials/unmatched-passwords";

function openFile(text, mode = 0o600) {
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
  return { path, prompter, problems };
}

async function ask(text, question, mode) {
  const { prompter, problems } = openFile(text, mode);
  const asked = { kind: "engine-password", engine: "PostgreSQL", user: "postgres", node: "n", target: "t", attempt: 1 };
  const answer = await prompter.ask({ ...asked, ...question });
  return answer.secret ?? problems[0] ?? "not answered";
}

it.each([
  ["\uFEFF# comment\r\n\r\nbilling:*:*:no\r\norders:postgresql:postgres:a:b\\c \r\n", {}, "a:b\\c "],
  [Buffer.from("\uFEFF*:*:*:密码\r\n", "utf16le"), {}, "密码"],
  ["*:redis:default:r", { engine: "Redis", user: "" }, "r"],
  ["*:*:*:x", { attempt: 2 }, "not answered"],
  ["*:*:*:x", { kind: "sudo-password" }, "not answered"],
  ["*:sudo:*:s", { kind: "sudo-password" }, "s"],
  ["*:*:*:x", { kind: "password" }, "not answered"],
  [Buffer.from("*:*:*:Größe", "latin1"), {}, "alerts/password-file-not-text"],
  ["only a password", {}, "alerts/password-line-invalid"],
])("the password file %j responds to the prompt %j with %j", async (text, question, expected) => {
  expect(await ask(text, question)).toBe(expected);
});

it("ignores a password file that other accounts can read, and reports the reason", async () => {
  expect(await ask("*:*:*:x", {}, 0o644)).toBe("alerts/password-file-exposed");
});

it("takes up a corrected password, and tries a wrong one only once", async () => {
  const { path, prompter } = openFile("*:*:*:first");
  const cache = createPasswordCache(prompter, () => "orders", prompter.lookUp);
  const offered = [];
  const poll = async (right) => {
    for (const node of ["a", "b", "c", "a", "b", "c"]) {
      const attempt = await cache.take(node, { service: "MySQL", user: "m", target: { kind: "socket", path: "/s" } });
      attempt.settle(attempt.secret === null ? null : attempt.secret === right);
      if (attempt.secret !== null && attempt.secret !== right) offered.push(attempt.secret);
      if (node === "c" && attempt.secret === right) return "read";
      if (node === "c" && offered.length > 0 && !attempt.wasRejected) return "rejection not named";
    }
    return "blind";
  };
  expect([await poll("first"), await poll("second"), await poll("second")]).toEqual(["read", "blind", "blind"]);
  writeFileSync(path, "*:*:*:mistyped");
  expect([await poll("second"), await poll("second")]).toEqual(["blind", "blind"]);
  writeFileSync(path, "*:*:*:second");
  expect(await poll("second")).toBe("read");
  expect(offered).toEqual(["first", "mistyped"]);
});

it.each([
  ["has its accounts again", true, "first"],
  ["still rejects it", false, null],
])("tries a password that had worked once more after a pause, on a server that %s", async (_, isRight, lastOffer) => {
  const { prompter } = openFile("*:*:*:first");
  const cache = createPasswordCache(prompter, () => "orders", prompter.lookUp);
  const clock = vi.spyOn(performance, "now");
  onTestFinished(() => clock.mockRestore());
  const logIn = async (atMinutes, isAccepted) => {
    clock.mockReturnValue(atMinutes * 60_000);
    const attempt = await cache.take("a", { service: "MySQL", user: "m", target: { kind: "socket", path: "/s" } });
    attempt.settle(isAccepted);
    return attempt.secret;
  };
  await logIn(0, true);
  await logIn(10, false);
  expect([await logIn(10, isRight), await logIn(11, isRight)]).toEqual([null, null]);
  expect([await logIn(12, isRight), await logIn(60, isRight)]).toEqual(["first", lastOffer]);
});

it("offers unattended work only a password that has worked", async () => {
  const cache = createPasswordCache(openFile("*:*:*:first").prompter, () => "orders");
  const login = { service: "MySQL", user: "m", target: { kind: "socket", path: "/s" } };
  expect((await cache.withoutPrompts("orders").take("a", login)).secret).toBeNull();
  (await cache.take("a", login)).settle(true);
  expect((await cache.withoutPrompts("orders").take("b", login)).secret).toBe("first");
});

it("does not give sudo a password that it has rejected", async () => {
  const { path, prompter } = openFile("*:sudo:*:old");
  const prompt = { kind: "sudo-password", node: "n", user: "ops", attempt: 1 };
  (await prompter.ask(prompt)).reportResult(false);
  expect(await prompter.ask(prompt)).toEqual({ kind: "refuse" });
  writeFileSync(path, "*:sudo:*:new");
  expect(await prompter.ask(prompt)).toMatchObject({ secret: "new" });
});

it("names the lines that match nothing", async () => {
  const { path } = openFile("db-1:5432:shop:app:x\n*:postgres:app:x\norder:MySQL:app:x\norders:MySQL:app:x");
  const { entries } = await readPasswordFile({ EVENKEEL_PASSWORD_FILE: path });
  expect(describeUnmatchedLines(entries, ["orders"])).toEqual([
    { code: "alerts/password-line-pgpass", facts: { line: 1 } },
    { code: "alerts/password-line-service", facts: { line: 2, service: "PostgreSQL" } },
    { code: "alerts/password-line-cluster", facts: { line: 3 } },
  ]);
});
