import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { verifyPrerequisite } from "../../../../main/engines/shared/control/prerequisites";
import { createValidatorCheck, listEditedFileChecks } from "../../../../main/engines/shared/start/next-start/checks";
import { buildWrongRoleStop } from "../../../../main/engines/shared/start/next-start/wrong-role";

/** Runs commands on this computer. */
const access = {
  ready: () => Promise.resolve(),
  state: () => ({ state: "ready", account: "db", isRoot: false }),
  run: ({ argv: [program, ...args] }) => {
    const { stdout, stderr, status } = spawnSync(program, args, { encoding: "utf8" });
    return Promise.resolve({ stdout, stderr, ending: { kind: "exited", code: status } });
  },
};
const member = {
  member: "a1",
  node: "a1",
  memberConfig: { settings: { control: "", account: "db" } },
  liveness: { kind: "value", value: { kind: "running", pid: process.pid } },
};

function createDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-start-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe.skipIf(process.platform !== "linux")("checks in a real shell", () => {
  it.each([
    ["echo 'bad: password=x on line 3' >&2", [{ facts: { problem: "password=[removed] on line 3" } }]],
    ["/no/such/validator", []],
  ])("a validator refuses only with a complaint: %s", async (script, expected) => {
    const check = createValidatorCheck(member, { argv: ["sh", "-c", script], complaint: /bad: (.+)/ });
    expect(await verifyPrerequisite(access, check)).toMatchObject(expected);
  });

  it("warns only about a file that is newer than the process", async () => {
    const directory = createDirectory();
    const paths = [-86_400, 60].map((offsetSeconds) => {
      const path = join(directory, String(offsetSeconds));
      writeFileSync(path, "");
      utimesSync(path, 0, Date.now() / 1_000 + offsetSeconds);
      return path;
    });
    const [check] = listEditedFileChecks(member, [...paths, join(directory, "absent")]);
    expect(await verifyPrerequisite(access, check)).toMatchObject([{ facts: { problem: paths[1] }, isWarning: true }]);
  });

  it("stops a server without a service manager that did not run when the plan was made", async () => {
    const mark = createDirectory();
    const { effect } = buildWrongRoleStop(
      member,
      { code: "stopped", facts: {} },
      { name: "cat", words: [mark], control: "" },
    );
    const server = spawn("cat", ["-", mark]);
    onTestFinished(() => void server.kill("SIGKILL"));
    server.stdin.write("ready");
    await once(server.stdout, "data");
    await access.run(effect.command);
    expect(await once(server, "exit")).toEqual([null, "SIGTERM"]);
  });
});
