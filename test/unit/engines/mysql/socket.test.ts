import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildMysqlLogin } from "../../../../main/engines/mysql/settings";

const socket = "/run/mysqld/mysqld.sock";
const other = "0000000000000000: 00000003 00000000 00000000 0001 03 31336\n";
const listener = `0000000000000000: 00000002 00000000 00010000 0001 01 31337 ${socket}\n`;

/** The kernel skips a line only by chance, so each read of its table gets the next of `tables` instead. */
function locate(shell, tables) {
  const cwd = mkdtempSync(join(tmpdir(), "evenkeel-sockets-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  tables.forEach((text, at) => writeFileSync(join(cwd, String(at + 1)), text));
  const { target } = buildMysqlLogin({ socket, peerAccount: "root", control: "", user: "root" });
  const script = target.relay.locate.replace("/proc/self/net/unix", '"$(echo >>reads; grep -c "" reads)"');
  return execFileSync(shell, ["-c", script], { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim();
}

it.runIf(process.platform === "linux").each([
  ["is listed", [other + listener, other + listener], "/"],
  ["is skipped by one read", [other, listener], "/"],
  ["follows one with a line break in its name", [`${other.trim()} @a\nb\n${listener}`], "/"],
  ["is gone", [other, other], ""],
])("tells whether the server listens if its socket %s", (_case, tables, expected) => {
  expect([locate("/bin/sh", tables), locate("bash", tables)]).toEqual([expected, expected]);
});
