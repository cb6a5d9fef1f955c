import { setImmediate } from "node:timers/promises";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { RequestOutput, RequestName, RequestInput } from "../../../../contract/ipc/channels";
import type { RunRecord } from "../../../../contract/model/recovery";
import { runCommand } from "../../../../main/app/cli/command";
import { systemClock } from "../../../../main/base/clock";
import { createCore } from "../../../../main/app/core/core";
import type { BackendApi } from "../../../../main/base/ipc/port";
import { openJournal } from "../../../../main/recovery/runner/journal/journal";
import { unavailableKeyStorage } from "../../../../main/base/store/secrets";
import { writeRecord } from "../../../../tools/lab/saved-state";
import "../../../../tools/setup/all-engines";

const leftInDoubt: RunRecord = {
  runId: "left",
  clusterId: "etcd",
  clusterName: "etcd",
  action: "etcd/defragment",
  target: "etcd",
  risk: "R1",
  state: "in-doubt",
  fingerprint: "f",
  operator: "operator",
  reason: "",
  approvedAt: 1,
  endedAt: 2,
  lease: null,
  leaseId: null,
  origin: [],
  goal: [],
  steps: [],
  acts: [],
  verdict: null,
  undoObstacle: null,
  byHand: null,
  needsAcknowledgement: true,
  wayBackEndedBy: null,
  acknowledgement: null,
};

/**
 * The core's data files may be corrupt or from another version. Features that do not depend on the affected file must
 * still work.
 */
describe("core startup", () => {
  let directory: string;
  let core: BackendApi | null;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-start-"));
    writeFileSync(join(directory, "ssh_config"), "");
    core = null;
  });
  afterEach(async () => {
    await close();
    rmSync(directory, { recursive: true });
  });

  async function close(): Promise<void> {
    await core?.close();
    core = null;
  }

  function open(mayRecover = true): BackendApi {
    core = createCore({
      userDataDirectory: directory,
      version: "0.0.0",
      electron: "none",
      shell: {
        keyStorage: unavailableKeyStorage,
        chooseSavePath: () => Promise.resolve(null),
        chooseOpenPath: () => Promise.resolve(join(directory, "hosts.conf")),
        printPdf: null,
      },
      sshConfigPath: join(directory, "ssh_config"),
      interactive: false,
      watch: false,
      mayRecover,
    });
    return core;
  }

  async function ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> {
    const reply = await core?.handle(name, argument);
    if (reply?.ok !== true) throw new Error(`${name}: ${JSON.stringify(reply)}`);
    return reply.value;
  }

  /** Saves one cluster per engine, each with a single host that refuses connections. */
  function keep(...engines: readonly string[]): void {
    const clusters = engines.map((engine) => ({
      clusterId: engine,
      name: engine,
      engine,
      nodes: [{ node: engine, login: { host: "127.0.0.1", port: 1 } }],
      members: [{ member: engine, node: engine, settings: {} }],
      addedAt: 0,
    }));
    writeRecord(directory, "inventory", clusters);
  }

  async function evenkeel(...argv: readonly string[]): Promise<{ code: number; out: string[]; err: string[] }> {
    const out: string[] = [];
    const err: string[] = [];
    const code = await runCommand([...argv, "--ssh-config", join(directory, "ssh_config")], {
      version: "0.0.0",
      defaultDirectory: directory,
      out: (line) => void out.push(line),
      err: (line) => void err.push(line),
    });
    return { code, out, err };
  }

  it("continues monitoring with a corrupt journal, and reports why recoveries are disabled", async () => {
    keep("etcd");
    writeFileSync(join(directory, "journal.log"), "not what was written\n");
    const refused = { ok: false, sentence: { code: "recovery/journal-damaged", facts: { line: 1 } } };
    const plan = { clusterId: "etcd", action: "etcd/move-leader", target: "etcd" };
    expect(await open().handle("recovery:plan", plan)).toMatchObject(refused);
    expect(await ask("recovery:journal", undefined)).toMatchObject({
      barred: refused.sentence,
      problem: refused.sentence,
    });
    await ask("cluster:refresh", { clusterId: "etcd" });
    expect(await ask("cluster:read", { clusterId: "etcd" })).toMatchObject({ level: "unknown" });
    expect(await ask("recovery:runs", { clusterId: "etcd" })).toEqual([]);
    const { code, out } = await evenkeel("check", "etcd");
    expect([code, out[0]]).toEqual([3, expect.stringMatching(/^EVENKEEL UNKNOWN - etcd: /)]);
    expect(out[0]).toContain("Evenkeel cannot run recoveries.");
  });

  it("reports the corrupt journal as the blocker when it prevents an open run from being resolved", async () => {
    keep("etcd");
    writeFileSync(join(directory, "hosts.conf"), "Host etcd\n  HostName 127.0.0.1\n");
    const journal = openJournal(join(directory, "journal.log"), systemClock);
    journal.write(leftInDoubt);
    journal.close();
    const clusterId = "etcd";
    open();
    const preview = await ask("hosts:preview-import", { format: "ssh-config" });
    const change = { clusterId, nodes: ["etcd"], change: { user: "ops" } };
    const importId = preview?.importId ?? "";
    const codes = async (): Promise<readonly string[]> => {
      const replies = [
        await core?.handle("logins:change", change),
        await core?.handle("hosts:accept-import", { importId }),
        await core?.handle("cluster:forget", { clusterId }),
      ];
      return replies.map((reply) => (reply?.ok === false ? reply.sentence.code : "done"));
    };
    expect(await codes()).toEqual(["request/login-recovering", "request/import-recovering", "request/run-open"]);
    await close();
    appendFileSync(join(directory, "journal.log"), "not what was written\n");
    open();
    const again = (await ask("hosts:preview-import", { format: "ssh-config" }))?.importId ?? "";
    expect(again).not.toBe("");
    const damaged = { ok: false, sentence: { code: "recovery/journal-damaged", facts: { line: 2 } } };
    expect(await core?.handle("logins:change", change)).toMatchObject(damaged);
    expect(await core?.handle("hosts:accept-import", { importId: again })).toMatchObject(damaged);
    expect(await core?.handle("cluster:forget", { clusterId })).toMatchObject(damaged);
    expect(await core?.handle("recovery:acknowledge", { runId: "left", note: "seen" })).toMatchObject(damaged);
    await close();
    // The app is responsible for resolving the run, so the command line still tells the user to wait for that.
    open(false);
    expect(await core?.handle("logins:change", change)).toMatchObject({
      sentence: { code: "request/login-recovering" },
    });
  });

  it("continues monitoring if the journal cannot be opened", async () => {
    keep("etcd");
    mkdirSync(join(directory, "journal.log"));
    const reply = await open().handle("recovery:plan", {
      clusterId: "etcd",
      action: "etcd/defragment",
      target: "etcd",
    });
    expect(reply).toMatchObject({ ok: false, sentence: { code: "recovery/journal-unwritable" } });
    expect(await ask("fleet:read", undefined)).toHaveLength(1);
    expect(await ask("recovery:runs", { clusterId: "etcd" })).toEqual([]);
    await close();
    open(false);
    expect(await ask("recovery:runs", { clusterId: "etcd" })).toEqual([]);
  });

  it("shows a cluster with an unsupported engine as unknown, with the reason, and monitors the other clusters", async () => {
    keep("etcd", "futuredb");
    open();
    const unread = await ask("fleet:read", undefined);
    expect(unread.map(({ clusterId, level }) => [clusterId, level])).toEqual([
      ["etcd", "unknown"],
      ["futuredb", "unknown"],
    ]);
    for (const clusterId of ["etcd", "futuredb"]) await ask("cluster:refresh", { clusterId });
    const read = await ask("cluster:read", { clusterId: "futuredb" });
    expect(read).toMatchObject({
      level: "unknown",
      engine: "futuredb",
      members: [{ member: "futuredb", level: "unknown" }],
    });
    expect(read?.findings).toContainEqual(
      expect.objectContaining({
        code: "assess/EngineUnknown",
        level: "unknown",
        subject: { kind: "cluster" },
        reason: { code: "request/engine-unknown", facts: { engine: "futuredb" } },
      }),
    );
    // The hosts of that cluster are still monitored normally.
    expect(read?.findings.map(({ subject }) => subject)).toContainEqual({ kind: "node", node: "futuredb" });
    const plan = { clusterId: "futuredb", action: "futuredb/x", target: "futuredb" };
    expect(await core?.handle("recovery:plan", plan)).toMatchObject({ ok: true, value: { state: "refused" } });
    for (const [language, said] of [
      ["en", "does not support the engine futuredb"],
      ["zh-CN", "不支持引擎 futuredb"],
    ] as const) {
      const { code, out } = await evenkeel("check", "futuredb", "--language", language);
      expect([code, out.join("\n")]).toEqual([3, expect.stringContaining(said)]);
      expect(out[0]).toMatch(/^EVENKEEL UNKNOWN - futuredb: /);
    }
    expect((await evenkeel("check", "etcd")).out[0]).toMatch(/^EVENKEEL UNKNOWN - etcd: /);
  });

  it.each([
    ["en", "EVENKEEL UNKNOWN - Evenkeel cannot use the data directory"],
    ["zh-CN", "EVENKEEL UNKNOWN - Evenkeel 无法使用数据目录"],
  ])("the command line prints the startup error on its first line: %s", async (language, first) => {
    const data = join(directory, "ssh_config", "below-a-file");
    const { code, out, err } = await evenkeel("check", "etcd", "--data", data, "--language", language);
    expect([code, out.length, err]).toEqual([3, 1, []]);
    expect(out[0]).toContain(first);
    expect(out[0]).toContain(data);
  });

  const corrupt = (hasCopy = false) => {
    if (!hasCopy) rmSync(join(directory, "state-copy.sqlite"), { force: true });
    writeFileSync(join(directory, "state.sqlite"), garbage);
  };
  const garbage = "not a database".repeat(100);
  const summarize = async (): Promise<readonly string[]> =>
    (await ask("damage:read", undefined)).map(({ sentence }) => sentence.code);

  it("stays read-only after its settings were corrupted, with or without a backup, until the user changes that", async () => {
    for (const isCopyGood of [true, false]) {
      open();
      await ask("preferences:write", { ...(await ask("preferences:read", undefined)), cycleSeconds: 7 });
      await close();
      corrupt(isCopyGood);
      const code = `store/damaged.${isCopyGood ? "copy-before" : "nothing"}`;
      const cycleSeconds = isCopyGood ? 7 : 5;
      for (let start = 1; start <= 3; start += 1) {
        open();
        expect(await ask("preferences:read", undefined)).toMatchObject({ readOnly: true, cycleSeconds });
        expect(await summarize()).toEqual(start < 3 ? [code] : []);
        // Acknowledging the corruption does not turn off read-only mode.
        if (start === 2)
          for (const { damageId } of await ask("damage:read", undefined)) await ask("damage:acknowledge", { damageId });
        await close();
      }
      open();
      const now = await ask("preferences:read", undefined);
      await ask("preferences:write", { ...now, readOnly: false });
      await close();
      open();
      expect((await ask("preferences:read", undefined)).readOnly).toBe(false);
      await close();
    }
  });

  it("reports a corrupt inventory in the window and on the command line until the user acknowledges it", async () => {
    keep("etcd");
    corrupt();
    for (const [language, said] of [
      ["en", "had no copy"],
      ["zh-CN", "没有副本"],
    ] as const) {
      const { code, out, err } = await evenkeel("check", "etcd", "--language", language);
      expect([code, out, err]).toEqual([3, [expect.stringContaining(said)], [expect.stringContaining(said)]]);
      // The unknown cluster may have been in the corrupt inventory.
      expect(out[0]).toMatch(/^EVENKEEL UNKNOWN - (There is no cluster etcd|清单中没有集群 etcd).*state\.sqlite/);
    }
    open();
    const [damage, ...others] = await ask("damage:read", undefined);
    expect([damage?.file, others]).toEqual(["state.sqlite", []]);
    expect(readFileSync(String(damage?.sentence.facts.aside), "utf8")).toBe(garbage);
    for (const damageId of ["../state.sqlite", "state.sqlite"]) await ask("damage:acknowledge", { damageId });
    expect(await summarize()).toEqual(["store/damaged.nothing"]);
    expect(await ask("damage:acknowledge", { damageId: damage?.damageId ?? "" })).toEqual([]);
    expect((await evenkeel("check", "etcd")).out[0]).toMatch(/^EVENKEEL UNKNOWN - There is no cluster etcd/);
  });

  it("reports a mistyped cluster only as unknown once the inventory is rewritten, even if the corruption is unacknowledged", async () => {
    keep("etcd");
    corrupt();
    expect((await evenkeel("list")).err).toHaveLength(1);
    keep("zookeeper");
    const { out, err } = await evenkeel("check", "zokeeper");
    expect(out).toEqual([expect.stringMatching(/^EVENKEEL UNKNOWN - There is no cluster zokeeper(?!.*corrupt)/)]);
    expect(err).toEqual([expect.stringContaining("had no copy")]);
  });

  it("reports corruption on a headless computer until it is acknowledged on the command line", async () => {
    keep("etcd");
    corrupt();
    for (const seen of [[], ["--damage-seen"]]) {
      const { code, err } = await evenkeel("list", ...seen);
      expect([code, err]).toEqual([0, [expect.stringContaining("had no copy")]]);
    }
    expect(await evenkeel("list", "--damage-seen")).toEqual({ code: 0, out: [], err: [] });
    open();
    expect(await summarize()).toEqual([]);
    for (const language of ["en", "zh-CN"])
      expect((await evenkeel("help", "--all", "--language", language)).out[0]).toContain("list [--damage-seen]");
  });

  it("immediately reports a file that is corrupted while the core is running", async () => {
    keep("etcd", "zookeeper");
    const copy = readFileSync(join(directory, "state.sqlite"));
    const received: string[] = [];
    open().onEvent((name) => void received.push(name));
    await ask("cluster:forget", { clusterId: "zookeeper" });
    // The copy does not include the latest change yet.
    writeFileSync(join(directory, "state-copy.sqlite"), copy);
    corrupt(true);
    await setImmediate();
    expect((await ask("fleet:read", undefined)).map(({ clusterId }) => clusterId)).toEqual(["etcd", "zookeeper"]);
    expect(received).toContain("damage:changed");
    expect(await summarize()).toEqual(["store/damaged.copy-before"]);
  });
});
