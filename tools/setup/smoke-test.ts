// Checks an installed Evenkeel on any desktop, without a cluster. Usage: `tsx smoke-test.ts COMMAND APP [SWITCH...]`.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { version } from "../../package.json";
import { attachToApp } from "../../test/app/launch";
import { writeRecord } from "../lab/saved-state";

const [command = "", app = "", ...switches] = process.argv.slice(2);
const data = mkdtempSync(join(tmpdir(), "evenkeel-smoke-"));
try {
  checkCommand();
  await checkStandardInput();
  await checkWindow();
  console.log(`Evenkeel ${version} runs commands and opens its window.`);
} finally {
  rmSync(data, { recursive: true, force: true, maxRetries: 10 });
}

function checkCommand(): void {
  assert.deepEqual(run("--version"), [0, version]);
  const node = { node: "silent", login: { host: "127.0.0.1", port: 1 } };
  const settings = { host: "silent", dataDirectory: "/data", binDirectory: "/bin" };
  const members = [{ member: "silent", node: "silent", settings }];
  const cluster = { clusterId: "one", name: "silent", engine: "postgresql", nodes: [node], members, addedAt: 0 };
  writeRecord(data, "inventory", [cluster]);
  // On Windows, Electron would reject the arguments that follow a fingerprint.
  const [code, line] = run("check", "--accept-host-key", `SHA256:${"A".repeat(43)}`, "silent", "--data", data);
  assert.match(`${code} ${line}`, /^3 EVENKEEL UNKNOWN - silent: /);
  // A PDF report needs SQLite and Chromium.
  const report = join(data, "report.pdf");
  assert.deepEqual(run("report", "silent", "--format", "pdf", "--out", report, "--data", data), [
    0,
    `Written: ${report}`,
  ]);
  assert.match(readFileSync(report, "latin1"), /^%PDF-/);
}

/** Only `mcp` needs the app to pass its input on. */
async function checkStandardInput(): Promise<void> {
  const child = spawn(`"${command}" mcp --data "${data}"`, { shell: true, stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  const clientInfo = { name: "smoke-test", version };
  const send = (message: object): boolean => child.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
  send({ id: 1, method: "initialize", params: { protocolVersion: "2025-06-18", capabilities: {}, clientInfo } });
  let reply = "";
  for await (reply of createInterface({ input: child.stdout })) if (reply !== "") child.stdin.end();
  assert.match(reply, /"serverInfo":\{"name":"evenkeel"/);
  assert.deepEqual(await closed, [0, null]);
}

async function checkWindow(): Promise<void> {
  const window = await attachToApp(
    spawn(app, [...switches, "--remote-debugging-port=0", `--user-data-dir=${join(data, "app")}`]),
  );
  try {
    await window.page.getByRole("button", { name: "Add a cluster" }).waitFor({ timeout: 120_000 });
  } finally {
    await window.stop();
  }
}

function run(...args: string[]): readonly [number | null, string] {
  // The Windows launcher is a batch file, which only a shell can start.
  const { status, stdout, error } =
    process.platform === "win32"
      ? spawnSync([command, ...args].map((word) => `"${word}"`).join(" "), { shell: true, encoding: "utf8" })
      : spawnSync(command, args, { encoding: "utf8" });
  assert.ifError(error);
  return [status, stdout.trim()];
}
