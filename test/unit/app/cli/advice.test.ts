import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { recoveryReadinessCommand } from "../../../../main/app/cli/subcommands/doctor-command";
import { actionsCommand } from "../../../../main/app/cli/subcommands/recover-commands";
import { catalogues } from "../../../../main/catalogue";
import { assessAltered } from "../../../support/altered";
import { autoRecoveryCommand } from "../../../../main/app/cli/subcommands/cluster-commands";

/** Runs a command against fixed replies of the core. */
async function run(command, replies) {
  const lines = [];
  let data;
  const all = { "fleet:read": [{ clusterId: "1", name: "orders" }], ...replies };
  const context = {
    core: { handle: (channel) => Promise.resolve({ ok: true, value: all[channel] }) },
    deps: { out: (line) => lines.push(line) },
    translate: (message) => formatMessage(catalogues.en, "en", message),
    styled: (line) => lines.push(line),
    data: (value) => (data = value),
  };
  const code = await command.run(context, ["orders"], {});
  return { code, text: lines.join("\n"), data };
}

it.each([
  [0o600, 0, []],
  [0o640, 1, ["alerts/password-file-exposed"]],
])("doctor checks a password file of mode %i although no password was needed", async (mode, exitCode, problems) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-doctor-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  const path = join(directory, "passwords");
  writeFileSync(path, "*:*:*:secret\n", { mode });
  vi.stubEnv("EVENKEEL_PASSWORD_FILE", path);
  const recoveries = [{ action: "etcd/defragment", status: "would-work", checks: [], reasons: [] }];
  const { code, text, data } = await run(recoveryReadinessCommand, {
    "cluster:read": { findings: [] },
    "preflight:run": { name: "orders", problems: [], recoveries },
    // A grant that only a verification needs is printed, and leaves the exit code alone.
    "verify:grants": [{ code: "verify/grant.on-primary", facts: { statements: "GRANT SELECT" } }],
  });
  expect(text).toContain("GRANT SELECT");
  expect([code, data.problems.map((one) => one.code), text.includes(path)]).toEqual([
    exitCode,
    problems,
    exitCode === 1,
  ]);
});

it("actions prints the risk in words, and keeps its code in JSON", async () => {
  const assessment = assessAltered("etcd", "healthy", (raw) => raw);
  const { text, data } = await run(actionsCommand, {
    "cluster:read": assessment,
    "preferences:read": { readOnly: true },
    "preflight:run": { recoveries: [] },
  });
  expect(text).toContain("may interrupt");
  expect(text).not.toMatch(/\bR[0-3]\b/);
  expect(data.actions.map(({ risk }) => risk)).toContain("R2");
});

it("actions does not list an action as available on a host where sudo forbids it", async () => {
  const assessment = assessAltered("postgresql", "healthy", (raw) => raw);
  const sudoers = "ops ALL=(root) NOPASSWD: /usr/bin/systemctl stop postgresql";
  const blockers = [{ code: "control/sudo-missing", facts: { account: "ops", node: "pg-2", sudoers } }];
  const checks = [
    { target: "pg-2", scenario: null, blockers },
    { target: "pg-3", scenario: null, blockers: [] },
  ];
  const { text, data } = await run(actionsCommand, {
    "cluster:read": assessment,
    "preferences:read": { readOnly: true },
    "preflight:run": { recoveries: [{ action: "postgresql/restart-server", checks }] },
  });
  const restarts = data.actions.filter(({ name }) => name === "restart-server");
  expect(restarts.map((row) => row.blockers.map(({ code }) => code))).toEqual([[], ["control/sudo-missing"], []]);
  expect(text.split("\n")).toContain(sudoers);
});

it("doctor warns of a blocked failover and gives its reason", async () => {
  const facts = { currentLeader: "a", member: "b", shortfall: "recovery/member-exited" };
  const finding = {
    code: "safety/FailoverBlocked",
    level: "degraded",
    facts,
    subject: { kind: "cluster" },
    explainedBy: null,
  };
  const { code, text } = await run(recoveryReadinessCommand, {
    "cluster:read": { findings: [finding] },
    "preflight:run": { name: "orders", problems: [], recoveries: [] },
    "verify:grants": [],
  });
  expect([code, text]).toEqual([1, expect.stringContaining("b exited")]);
});

it.each([
  ["0", 0],
  ["512KiB", 2 ** 19],
  ["1GiB", 2 ** 30],
  ["16", null],
  ["-1MiB", null],
  ["2000GiB", null],
])("automatic max-lag=%s", async (text, bytes) => {
  const lines = [];
  let maxLagBytes = null;
  const handle = (channel, argument) => {
    if (channel === "automatic:set-max-lag") maxLagBytes = argument.bytes;
    const value = channel === "fleet:read" ? [{ clusterId: "1", name: "orders" }] : { allowed: {}, maxLagBytes };
    return Promise.resolve({ ok: true, value });
  };
  const context = { core: { handle }, deps: { out: (line) => lines.push(line) }, data: () => undefined };
  const [{ status }] = await Promise.allSettled([autoRecoveryCommand.run(context, ["orders", `max-lag=${text}`], {})]);
  expect([status, maxLagBytes, lines.at(-1)]).toEqual(
    bytes === null ? ["rejected", null, undefined] : ["fulfilled", bytes, `max-lag\t${text}`],
  );
});
