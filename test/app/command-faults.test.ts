// Injects faults into a command that the built app runs without a display.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { electronProgram } from "../../tools/setup/electron-runtime.mjs";
import { writeRecord } from "../../tools/lab/saved-state";

const directory = mkdtempSync(join(tmpdir(), "evenkeel-faults-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** The cluster's host is unreachable, which a report can describe too. */
function printReport(name: string, injection: string) {
  const members = [{ member: "kv", node: "kv", settings: { port: 6379, announced: "kv:6379" } }];
  const nodes = [{ node: "kv", login: { host: "kv" } }];
  const cluster = { clusterId: "kv", name: "kv", engine: "redis-replication", nodes, members, addedAt: 0 };
  const [preload, config, pdf] = [".cjs", ".config", ".pdf"].map((suffix) => join(directory, name + suffix));
  writeRecord(directory, "inventory", [cluster]);
  writeFileSync(config, "Host *\n  ProxyCommand false\n  IdentityAgent none\n", { mode: 0o600 });
  writeFileSync(preload, injection);
  const switches = ["--no-sandbox", "--ozone-platform=headless", "--disable-gpu", "--log-level=3", "-r", preload];
  const command = ["report", "kv", "--out", pdf, "--data", directory, "--ssh-config", config];
  const { status, signal, stdout, stderr, error } = spawnSync(
    electronProgram(),
    [...switches, ".", "--evenkeel-command", "--", ...command],
    {
      env: { PATH: process.env.PATH, HOME: directory, TMPDIR: directory },
      encoding: "utf8",
      timeout: 200_000,
      killSignal: "SIGKILL",
    },
  );
  expect(error).toBeUndefined();
  return {
    ending: status ?? signal,
    output: stdout + stderr,
    pdf: existsSync(pdf) ? readFileSync(pdf, "latin1") : null,
  };
}

describe.runIf(process.platform === "linux")("a PDF from the command line", () => {
  it("is printed without a display", () => {
    expect(printReport("sound", "")).toMatchObject({ ending: 0, pdf: expect.stringMatching(/^%PDF-/) });
  });

  it("ends with the way out if creating the window blocks Electron", () => {
    const block = "() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)";
    expect(printReport("blocked", `require("electron").app.on("browser-window-created", ${block});`)).toEqual({
      ending: "SIGKILL",
      output: expect.stringMatching(/had not printed the PDF after 30 seconds.*--format html/s),
      pdf: null,
    });
  });
});

it("exits with 3 on an unhandled rejection, even where the runtime would only warn of it", () => {
  const preload = join(directory, "reject.cjs");
  writeFileSync(preload, 'setImmediate(() => Promise.reject(new Error("injected")));');
  const argv = [
    "--unhandled-rejections=warn",
    "-r",
    preload,
    "out/main/cli.cjs",
    "watch",
    "--data",
    join(directory, "empty"),
  ];
  expect(spawnSync(process.execPath, argv, { encoding: "utf8", timeout: 60_000 })).toMatchObject({
    status: 3,
    stdout: expect.stringContaining("EVENKEEL UNKNOWN - injected"),
  });
});
