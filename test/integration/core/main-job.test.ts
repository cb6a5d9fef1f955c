import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { RequestOutput, RequestName, RequestInput } from "../../../contract/ipc/channels";
import { listMemberRoleChanges } from "../../../contract/model/maintenance";
import type { PlanResponse, RunRecord } from "../../../contract/model/recovery";
import type { Report } from "../../../contract/model/history/report";
import { runCommand } from "../../../main/app/cli/command";
import { createCore } from "../../../main/app/core/core";
import type { BackendApi } from "../../../main/base/ipc/port";
import { unavailableKeyStorage } from "../../../main/base/store/secrets";
import {
  describeMissingPrerequisite,
  startEmbeddedCluster,
  type EmbeddedCluster,
} from "../../../tools/lab/embedded/embedded-cluster";
import "../../../tools/setup/all-engines";

const missing = process.env.CI === "true" ? null : describeMissingPrerequisite();

describe.skipIf(missing !== null)(`the main workflow on a real cluster ${missing ?? ""}`, () => {
  let lab: EmbeddedCluster;
  let core: BackendApi;
  let directory: string;
  let clusterId: string;
  let reportPath: string;
  /** A hook that runs while the user is choosing where to save a report. */
  let whileChoosing: () => Promise<unknown> = () => Promise.resolve();

  beforeAll(async () => {
    lab = await startEmbeddedCluster();
    directory = mkdtempSync(join(tmpdir(), "evenkeel-core-"));
    reportPath = join(directory, "report.html");
    core = open();
  });

  /** Creates a core on the shared data directory, as the app does at each start. */
  function open(): BackendApi {
    return createCore({
      userDataDirectory: directory,
      version: "0.0.0",
      electron: "none",
      shell: {
        keyStorage: unavailableKeyStorage,
        chooseSavePath: () => whileChoosing().then(() => reportPath),
        chooseOpenPath: () => Promise.resolve(null),
        printPdf: null,
      },
      sshConfigPath: lab.sshConfigPath,
      interactive: false,
      watch: false,
      mayRecover: true,
    });
  }

  afterAll(async () => {
    await core.close();
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  async function ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(`${name}: ${reply.kind} ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  }

  async function read(): Promise<Assessment> {
    await ask("cluster:refresh", { clusterId });
    const assessment = await ask("cluster:read", { clusterId });
    if (assessment === null) throw new Error("nothing was read");
    return assessment;
  }

  function recover(action: string, target: string): Promise<RunRecord> {
    return executeRun(ask("recovery:plan", { clusterId, action, target }));
  }

  async function executeRun(planned: Promise<PlanResponse>): Promise<RunRecord> {
    const answer = await planned;
    if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
    const { planId, fingerprint, confirmation } = answer.plan;
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    const started = await ask("recovery:approve", { planId, fingerprint, typed, reason: "a test" });
    for (;;) {
      const run = (await ask("recovery:runs", { clusterId })).find(({ runId }) => runId === started.runId);
      if (run !== undefined && run.endedAt !== null) return run;
      await pause(200);
    }
  }

  async function evenkeel(...argv: readonly string[]): Promise<readonly [number, ...string[]]> {
    const out: string[] = [];
    const code = await runCommand([...argv, "--data", directory, "--ssh-config", lab.sshConfigPath], {
      version: "0.0.0",
      defaultDirectory: directory,
      out: (line) => void out.push(line),
      err: (line) => void out.push(line),
    });
    return [code, ...out];
  }

  const codes = (assessment: Assessment): readonly string[] => assessment.findings.map(({ code }) => code);
  const roles = (assessment: Assessment): readonly unknown[] =>
    assessment.members.map(({ member, role }) => [member, role.state === "known" ? role.value : "missing"]);

  it("discovers all three servers from one host", async () => {
    const found = await ask("discovery:start", { discoveryId: "one", login: { host: "keel-2" } });
    expect(found.problems).toEqual([]);
    expect(found.clusters.map(({ members }) => members.map(({ member }) => member))).toEqual([
      ["keel-1", "keel-2", "keel-3"],
    ]);
    const [cluster] = found.clusters;
    if (cluster === undefined) throw new Error("no cluster");
    ({ clusterId } = await ask("discovery:keep", { name: "demo", cluster }));
  });

  it("reports the cluster as healthy and shows which primary each server reports", async () => {
    const assessment = await read();
    // The hosts are this machine, whose load average of 15 minutes outlasts the tests before this one.
    const loads = assessment.findings.filter(({ code }) => code === "linux/LoadHigh");
    for (const { facts } of loads) expect(facts.load).toBeCloseTo(loadavg()[2], 0);
    expect(assessment.findings).toEqual(loads);
    expect(assessment.level).toBe(loads.length > 0 ? "watch" : "ok");
    expect(roles(assessment)).toEqual([
      ["keel-1", "postgresql/role.primary"],
      ["keel-2", "postgresql/role.standby"],
      ["keel-3", "postgresql/role.standby"],
    ]);
    expect(assessment.consistency.witnesses.map(({ claim, verdict }) => [claim, verdict])).toEqual([
      ["postgresql/claim.primary", "holds"],
      ["postgresql/claim.timeline", "holds"],
      ["postgresql/claim.systemIdentifier", "holds"],
    ]);
    expect(assessment.tolerances[0]).toMatchObject({ needs: 1, has: 3, tolerates: 2 });
  });

  it("reports on the command line whether a host may be stopped, and what to do first", async () => {
    const mayStop = (host: string): ReturnType<typeof evenkeel> => evenkeel("may-stop", host);
    // The embedded cluster's data is in the temporary directory, so none of its servers would come back.
    const losesData = (host) => expect.stringMatching(`^\\[warning] demo: ${host} keeps data `);
    expect(await mayStop("keel-1")).toEqual([
      1,
      "EVENKEEL WARNING - keel-1: Stopping this host would require manual intervention.",
      "demo: do this first: Switch over to keel-2",
      losesData("keel-1"),
      "[warning] demo: keel-1: writes stop until an operator fails over to keel-2",
      "Clusters that refer to this host by a different name were not checked.",
    ]);
    expect(await mayStop("keel-3")).toEqual([
      1,
      "EVENKEEL WARNING - keel-3: Stopping this host would require manual intervention.",
      losesData("keel-3"),
      "[ok] demo: keel-3: the other servers keep serving",
      "Clusters that refer to this host by a different name were not checked.",
    ]);
    expect((await mayStop("keel-4"))[0]).toBe(3);
  });

  it("puts a host in maintenance, from the command line", async () => {
    const [code, line] = await evenkeel("maintenance", "keel-1", "--for", "2h", "--reason", "kernel update");
    expect([code, line]).toEqual([0, expect.stringMatching(/^keel-1 is in maintenance until .* \(kernel update\)\.$/)]);
    expect(codes(await read())).toContain("assess/InMaintenance");
  });

  it("refuses a failover while there is a primary", async () => {
    const answer = await ask("recovery:plan", { clusterId, action: "postgresql/failover", target: "keel-2" });
    expect(answer).toMatchObject({ state: "refused" });
  });

  it("switches over to a named standby and verifies the result with fresh readings", async () => {
    const run = await recover("postgresql/switchover", "keel-2");
    expect(run.verdict).toEqual({ code: "recovery/verified", facts: {} });
    expect(run.state).toBe("done");
    expect((await lab.primary())?.name).toBe("keel-2");
    await ask("recovery:acknowledge", { runId: run.runId, note: "seen" });
    expect((await read()).findings.filter(({ level }) => level === "critical")).toEqual([]);
  });

  it("lists what changed during maintenance and how to restore it", async () => {
    const [work] = await ask("maintenance:list", undefined);
    const seen = await read();
    expect(listMemberRoleChanges(work!, [seen])).toMatchObject([
      {
        member: "keel-1",
        before: "postgresql/role.primary",
        act: { action: "postgresql/switchover", target: "keel-1" },
      },
    ]);
    expect(await ask("maintenance:end", { node: "keel-1" })).toEqual([]);
    expect(codes(await read())).not.toContain("assess/InMaintenance");
  });

  it("reports critical when the primary is killed, promotes exactly one standby and rejoins the old primary", async () => {
    const [senders] = await lab.psql("keel-2", "SELECT string_agg(pid::text, ' ') AS pids FROM pg_stat_replication");
    await lab.psql("keel-2", `COPY (SELECT WHERE false) TO PROGRAM 'kill -STOP ${String(senders?.["pids"])}'`);
    await lab.psql("keel-2", "CREATE TABLE unsent AS SELECT 'salvaged' AS outcome");
    await lab.killPrimary();
    // A killed server's child processes survive briefly, and the first poll gives only an unconfirmed finding.
    let lost = await read();
    while (lost.level !== "critical") lost = await read();
    expect(lost.findings.find(({ code }) => code === "postgresql/NoPrimary")?.facts).toMatchObject({ gone: "keel-2" });

    const failover = await recover("postgresql/failover", "keel-3");
    expect([failover.state, failover.verdict]).toEqual(["done", { code: "recovery/verified", facts: {} }]);
    expect((await lab.primary())?.name).toBe("keel-3");
    expect(await lab.psql("keel-3", "TABLE unsent")).toEqual([{ outcome: "salvaged" }]);
    await ask("recovery:acknowledge", { runId: failover.runId, note: "seen" });

    const rejoin = await recover("postgresql/rejoin-as-standby", "keel-2");
    expect([rejoin.state, rejoin.verdict]).toEqual(["done", { code: "recovery/verified", facts: {} }]);
    expect(roles(await read())).toEqual([
      ["keel-1", "postgresql/role.standby"],
      ["keel-2", "postgresql/role.standby"],
      ["keel-3", "postgresql/role.primary"],
    ]);
  });

  it("stops a switchover once the old primary is down, and rolls it back after an app restart", async () => {
    // The last run was verified, so this one needs no acknowledgement of it.
    expect((await ask("recovery:runs", { clusterId })).at(-1)?.needsAcknowledgement).toBe(true);
    const unsubscribe = core.onEvent((name, payload) => {
      const run = payload as RunRecord;
      if (name === "run:changed" && run.state === "running" && run.steps[1]?.state === "sent")
        void ask("recovery:stop", { runId: run.runId });
    });
    const stopped = await recover("postgresql/switchover", "keel-1");
    unsubscribe();
    expect([stopped.state, stopped.verdict?.code]).toEqual(["stopped", "recovery/stopped"]);
    expect(stopped.steps.map(({ state }) => state)).toEqual([
      "kept",
      "kept",
      ...stopped.steps.slice(2).map(() => "skipped"),
    ]);
    expect(lab.isRunning("keel-3")).toBe(false);

    await core.close();
    core = open();
    const { runId } = stopped;
    const undone = await executeRun(ask("recovery:plan-undo", { runId }));
    expect([undone.state, undone.verdict]).toEqual(["undone", { code: "recovery/verified-undone", facts: {} }]);
    expect((await lab.primary())?.name).toBe("keel-3");
    expect(undone.acts.map(({ kind }) => kind)).toEqual(["approved", "stop-asked", "undo-approved"]);
    await ask("recovery:acknowledge", { runId, note: "seen" });
  });

  it("points a standby at the primary and can undo the change", async () => {
    const connection = async (): Promise<string> =>
      String((await lab.psql("keel-1", "SHOW primary_conninfo"))[0]?.primary_conninfo);
    const nowhere = (await connection()).replace(/port=\d+/, "port=9");
    await lab.psql("keel-1", `ALTER SYSTEM SET primary_conninfo = '${nowhere}'`);
    await lab.psql("keel-1", "SELECT pg_reload_conf()");
    await expect.poll(async () => codes(await read()), { timeout: 30_000 }).toContain("postgresql/StandbyNotStreaming");

    const pointed = await recover("postgresql/point-at-primary", "keel-1");
    expect([pointed.state, pointed.risk, pointed.undoObstacle]).toEqual(["done", "R1", null]);
    const { runId } = pointed;
    const undone = await executeRun(ask("recovery:plan-undo", { runId }));
    expect([undone.state, await connection()]).toEqual(["undone", nowhere]);
    await ask("recovery:acknowledge", { runId, note: "seen" });

    const again = await recover("postgresql/point-at-primary", "keel-1");
    expect(again.state).toBe("done");
    await ask("recovery:acknowledge", { runId: again.runId, note: "seen" });
    expect(codes(await read())).not.toContain("postgresql/StandbyNotStreaming");
  });

  it("allows only one process to run recoveries; a second is read-only and names the journal's owner", async () => {
    const second = open();
    try {
      const reply = await second.handle("recovery:plan", {
        clusterId,
        action: "postgresql/restart-server",
        target: "keel-1",
      });
      expect(reply).toMatchObject({
        ok: false,
        sentence: { code: "recovery/journal-in-use", facts: { pid: process.pid } },
      });
      const runs = await second.handle("recovery:runs", { clusterId });
      expect(runs.ok && runs.value.length).toBe((await ask("recovery:runs", { clusterId })).length);
    } finally {
      await second.close();
    }
  });

  it("distinguishes a hung server from a stopped one", async () => {
    lab.hang("keel-1");
    try {
      // One timeout is not proof, so the read polls the server again before it returns.
      expect(codes(await read())).toContain("postgresql/ServerHung");
    } finally {
      lab.resume("keel-1");
    }
  });

  it("shows an in-doubt prepared transaction with its age and owner", async () => {
    await lab.psql("keel-3", "BEGIN; CREATE TABLE doubt (id int); PREPARE TRANSACTION 'order-17'");
    const table = (await read()).consistency.tables.find(({ name }) => name === "postgresql/table.prepared");
    expect(table?.rows.map(({ subject }) => subject)).toEqual(["order-17"]);
    await lab.psql("keel-3", "ROLLBACK PREPARED 'order-17'");
  });

  it("writes a report with the complete timeline", async () => {
    await read();
    await ask("report:export", { clusterId, format: "html", language: "en" });
    const html = readFileSync(reportPath, "utf8");
    for (const reported of ["Fail over", "Rejoin as standby", "pg_ctl promote", "done and verified", "keel-3"])
      expect(html).toContain(reported);
    expect(html).not.toMatch(/<script|https?:\/\//);
  });

  it("bases a report on a single reading, however long the user takes to choose a file name", async () => {
    const before = await read();
    whileChoosing = read;
    await ask("report:export", { clusterId, format: "json", language: "en" });
    const { report } = JSON.parse(readFileSync(reportPath, "utf8")) as { readonly report: Report };
    expect(report.assessment.cycle).toBe(before.cycle + 1);
    const takenAt = new Map(report.evidence.map((one) => [one.id, one.takenAt]));
    expect(report.assessment.evidence.map(({ id }) => takenAt.get(id))).toEqual(
      report.assessment.evidence.map((one) => one.takenAt),
    );
  });
});
