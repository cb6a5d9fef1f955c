import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runCommand } from "../../../main/app/cli/command";
import type { CommandDeps } from "../../../main/app/cli/context";
import {
  startEmbeddedCluster,
  describeMissingPrerequisite,
  type EmbeddedCluster,
} from "../../../tools/lab/embedded/embedded-cluster";

const missing = process.env.CI === "true" ? null : describeMissingPrerequisite();
const patiently = { timeout: 120_000, interval: 100 };

// Each test continues with the cluster state left by the previous test, so tests cannot be retried individually.
describe.skipIf(missing !== null)(`recoveries from the terminal ${missing ?? ""}`, () => {
  let lab: EmbeddedCluster;
  let data: string;
  const children: ChildProcess[] = [];
  const withPaths = (argv: string[]) => [...argv, "--data", data, "--ssh-config", lab.sshConfigPath];

  async function evenkeel(line: string, more: Partial<CommandDeps> = {}, onLine = (_line: string) => {}) {
    const lines: string[] = [];
    const out = (text: string) => {
      lines.push(text);
      onLine(text);
    };
    const parts = { version: "0", defaultDirectory: data, out, err: () => {}, ...more };
    const code = await runCommand(withPaths(line.split(" ")), parts);
    return { code, out: lines.join("\n") };
  }
  const json = async (line: string) => {
    const { code, out } = await evenkeel(`${line} --json`);
    return { code, ...JSON.parse(out) };
  };

  /** Starts the CLI in a separate process. */
  function start(line: string) {
    const entry = resolve(import.meta.dirname, "../../../main/app/cli/index.ts");
    const command = [process.execPath, "--import", "tsx", entry, ...withPaths(line.split(" "))];
    // As on a terminal, both streams share one file. Two pipes could be read in either order.
    const child = spawn("/bin/sh", ["-c", 'exec "$@" 2>&1', "sh", ...command]);
    children.push(child);
    let text = "";
    child.stdout.on("data", (piece) => (text += String(piece)));
    const exited = once(child, "close").then(([code]) => code);
    const waitFor = (pattern: RegExp) => expect.poll(() => text, patiently).toMatch(pattern);
    return { child, exited, waitFor, text: () => text };
  }

  const lastRun = async () => (await json("runs demo")).runs[0];
  const acknowledge = async () => expect((await evenkeel(`runs acknowledge ${(await lastRun()).runId}`)).code).toBe(0);
  const primary = async () => (await lab.primary())?.name;

  beforeAll(async () => {
    lab = await startEmbeddedCluster();
    data = mkdtempSync(join(tmpdir(), "evenkeel-terminal-"));
    expect(await evenkeel("add keel-1 --name demo")).toMatchObject({ code: 0 });
  });
  afterAll(async () => {
    for (const child of children) child.kill("SIGKILL");
    await lab.stop();
    rmSync(data, { recursive: true, force: true });
  });

  it("shows the status and the available actions", async () => {
    const { out } = await evenkeel("status demo");
    expect(out).toMatch(
      /^CLUSTER +ENGINE +HEALTH +BALANCE +CONSISTENCY .*\ndemo +postgresql +(ok|warning) +\w+ +ok +3 +2\s/,
    );
    expect(out).toMatch(/^keel-1 +keel-1 +primary /m);
    expect((await evenkeel("check demo")).out).toMatch(
      /^EVENKEEL (OK|WARNING) - demo: [^|\n]+ \| members=3;;;0 .*hosts_reachable=3;;;0;3 failures_tolerated=2 /,
    );
    const { actions } = await json("actions demo");
    expect(actions).toContainEqual(
      expect.objectContaining({ name: "switchover", target: "keel-2", isAvailable: true }),
    );
    const failovers = actions.filter(({ name }) => name === "failover");
    expect(failovers[0]).toMatchObject({ isAvailable: false, blockers: [{ text: expect.any(String) }] });
    expect(await json("failover demo keel-2 --yes")).toMatchObject({ code: 1, outcome: "refused", run: null });
  });

  it("sends nothing for a dry run, a wrong confirmation, a wrong fingerprint or no answer", async () => {
    await lab.psql("keel-1", "CREATE TABLE sold AS SELECT 42 AS id");
    await expect.poll(() => lab.psql("keel-2", "SELECT id FROM sold"), patiently).toEqual([{ id: 42 }]);
    await lab.killPrimary();
    expect((await evenkeel("status demo")).out).toMatch(/\n {2}(?:Cause|Likely cause): /);
    const dryRun = await evenkeel("failover demo keel-2 --dry-run");
    expect(dryRun).toEqual({
      code: 0,
      out: expect.stringMatching(/Promote keel-2\n.*\n +\| [^]*--fingerprint [0-9a-f]{64}$/),
    });
    const input = { isTerminal: true, read: () => Promise.resolve("yes") };
    for (const [flags, more] of [
      ["", { input }],
      [` --fingerprint ${"0".repeat(64)}`, {}],
      ["", {}],
    ] as const) {
      const { code, out } = await evenkeel(`failover demo keel-2${flags}`, more);
      expect([code, out]).toEqual([1, expect.stringContaining("Refused. No commands were sent.")]);
    }
    expect([await primary(), await json("runs")]).toEqual([undefined, { code: 0, runs: [], total: 0, operations: [] }]);
  });

  it("fails over after the typed confirmation, and finishes although its terminal hangs up", async () => {
    const { plan } = await json("failover demo keel-2 --dry-run");
    const { child, waitFor, exited, text } = start("failover demo keel-2 --reason drill");
    await waitFor(/to run this plan: $/);
    expect(await json("runs undo none")).toMatchObject({ code: 3 });
    expect(await json("recover demo start-primary keel-1 --dry-run")).toMatchObject({ code: 0, outcome: "planned" });
    expect(await json("patch keel-2 --command true --yes")).toMatchObject({
      code: 1,
      blockers: [{ code: "cli/other-command-running" }],
    });
    expect(text()).toMatch(
      /^Plan for demo: .*\n {2}Data at risk +None\n.*synchronous_commit.*\n {2}Interruption +Ends the outage\n/,
    );
    expect(text()).toMatch(/Promote keel-2 \(on keel-2, as \w+; cannot be undone\)\n +\| \S*pg_ctl promote /);
    expect(text()).not.toContain("Done when:");
    child.stdin.write("?\n");
    await waitFor(/Promote keel-2\n.*\n +\| [^]*to run this plan: $/);
    child.stdin.write(`${plan.confirmation}\n`);
    await waitFor(/Run \w{8} started/);
    child.stdout.destroy();
    child.kill("SIGHUP");
    expect(await exited).toBe(0);
    expect([await primary(), await lab.psql("keel-2", "SELECT id FROM sold")]).toEqual(["keel-2", [{ id: 42 }]]);
    const { run } = await json(`runs show ${(await lastRun()).runId.slice(0, 8)}`);
    expect(run).toMatchObject({ state: "done", reason: "drill", fingerprint: plan.fingerprint });
  });

  it("rejoins the old primary by fingerprint, although the verified failover is not acknowledged", async () => {
    expect(await lastRun()).toMatchObject({ needsAcknowledgement: true });
    const { plan } = await json("recover demo rejoin-as-standby --dry-run");
    expect(JSON.stringify(plan)).not.toContain("may-have-diverged");
    const rejoined = await json(`recover demo rejoin-as-standby keel-1 --fingerprint ${plan.fingerprint}`);
    expect(rejoined).toMatchObject({ code: 0, outcome: "done" });
    const streaming = await lab.psql(
      "keel-2",
      "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'",
    );
    expect(streaming).toContainEqual({ application_name: "keel-1" });
    await acknowledge();
  });

  it("runs, stops, undoes and acknowledges through a running watch", async () => {
    const watch = start("watch");
    await watch.waitFor(/^\[\w+\] demo/m);
    let id = "";
    let stop: ReturnType<typeof evenkeel> | undefined;
    const showProgress = (line: string | null) => {
      if (/^ {2}\d\. Stop .*: sent/.test(line ?? "")) stop ??= evenkeel(`runs stop ${id}`);
    };
    const stopped = await evenkeel("switchover demo keel-1 --yes", { showProgress }, (line) => {
      id = /^Run (\w{8}) started/.exec(line)?.[1] ?? id;
    });
    const numbers = stopped.out.match(/^ {2}\d+\. /gm) ?? [];
    expect([numbers.length > 1, numbers]).toEqual([true, [...new Set(numbers)]]);
    expect([stopped.code, await stop]).toEqual([2, { code: 0, out: `Run ${id} will stop after its current step.` }]);
    expect(stopped.out).toContain(`evenkeel runs undo ${id}`);
    expect(lab.isRunning("keel-2")).toBe(false);

    expect(await json(`runs undo ${id} --yes`)).toMatchObject({ code: 0, outcome: "undone" });
    expect(await primary()).toBe("keel-2");
    await acknowledge();
    expect((await json(`runs show ${id}`)).run.events.map(({ kind }) => kind)).toEqual([
      "approved",
      "stop-asked",
      "undo-approved",
      "acknowledged",
    ]);
    await watch.waitFor(/^\[undone\] demo: /m);
    watch.child.kill("SIGTERM");
    expect(await watch.exited).toBe(0);
    expect((await evenkeel(`verify-audit ${join(data, "journal.log")}`)).code).toBe(0);
  });

  it("reports a run that was killed: in runs, in check, and when watch starts", async () => {
    const killed = start("recover demo restart-server keel-3 --yes");
    await expect
      .poll(() => readFileSync(join(data, "journal.log"), "utf8"), patiently)
      .toMatch(/"postgresql\/restart-server".*"state":"sent"/);
    killed.child.kill("SIGKILL");
    await killed.exited;
    const journal = readFileSync(join(data, "journal.log"));
    const { runId, state } = await lastRun();
    expect(["in-doubt", "stopped"]).toContain(state);
    expect((await evenkeel("check demo")).out).toContain(`evenkeel runs show ${runId.slice(0, 8)}`);
    expect(readFileSync(join(data, "journal.log")).equals(journal)).toBe(true);
    const watch = start("watch");
    await watch.waitFor(
      new RegExp(`^\\[urgent\\] demo: Run ${runId.slice(0, 8)} \\(Restart keel-3\\).*\\n {2}1\\. `, "m"),
    );
    watch.child.kill("SIGTERM");
    expect(await watch.exited).toBe(0);
  });
});
