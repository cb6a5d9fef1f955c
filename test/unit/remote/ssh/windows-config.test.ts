import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { resolveLogin } from "../../../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../../../main/remote/ssh/config/ssh-config";

const desktop = { platform: "win32", homeDirectory: "C:\\Users\\ops", user: "ops", environment: {} } as const;

it.each([
  ["", { identityAgent: "\\\\.\\pipe\\openssh-ssh-agent" }],
  ["IdentityAgent none", { identityAgent: null }],
  [String.raw`IdentityAgent "\\.\pipe\pageant.ops"`, { identityAgent: String.raw`\\.\pipe\pageant.ops` }],
  ["IdentityAgent //./pipe/pageant.ops", { identityAgent: String.raw`\\.\pipe\pageant.ops` }],
  [String.raw`IdentityFile ~\.ssh\key`, { identityFiles: [String.raw`C:\Users\ops\.ssh\key`] }],
  ["IdentityFile __PROGRAMDATA__/ssh/key", { identityFiles: [String.raw`C:\ProgramData\ssh\key`] }],
  [String.raw`UserKnownHostsFile NUL /dev/null \\.\NUL`, { userKnownHostsFiles: [] }],
  ["\uFEFFPort 2222\r\n", { port: 2222 }],
  [Buffer.from("\uFEFFPort 2222\r\n", "utf16le"), { port: 2222 }],
])("ssh_config on Windows: %j", async (content, expected) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-config-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "config"), content);
  expect(resolveLogin(await readSshConfig(join(directory, "config"), desktop), { host: "db" })).toMatchObject(expected);
});
