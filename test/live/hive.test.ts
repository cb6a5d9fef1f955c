import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { hive } from "../../main/engines/hive";
import { buildHiveSqlScript } from "../../tools/lab/clusters/hive";
import { buildMysqlCommand } from "../../tools/lab/clusters/mysql-host";
import { openLabConsole, summarizeRun, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { awaitCause } from "./causes/await-cause";
import { createCaseRecorder } from "./record-case";
import { expectNoTracesOn } from "./traces/traces";

const why = checkLabRequirements("hive");
const withinMs = 180_000;

/** Leaves out the findings about the hosts, which share a busy machine. */
const listFindings = ({ findings }: Assessment): readonly string[] =>
  findings.map(({ code }) => code.replace("hive/", "")).filter((code) => !/^(linux|assess)\//.test(code));

describe.skipIf(why !== null)(`Hive on the lab ${why ?? ""}`, { timeout: 600_000 }, () => {
  let lab: Lab;
  let app: LabConsole;
  const record = createCaseRecorder(hive, "4.0.1", () => ({ lab, console: app }));
  const runSql = (...statements: string[]) => lab.run("hv3", buildHiveSqlScript("hv1", ...statements));
  const setSafeMode = (mode: string) => lab.run("hv1", `runuser -u hdfs -- hdfs dfsadmin -safemode ${mode}`);
  const waitUntilHealthy = () => app.until((seen) => listFindings(seen).length === 0, withinMs);
  const waitFor = async (...names: string[]) => {
    const { findings } = await app.until((seen) => names.every((name) => listFindings(seen).includes(name)), withinMs);
    return findings.find(({ code }) => code.endsWith(names[0]));
  };
  const recover = async (action: string, target: string) =>
    expect(summarizeRun(await app.recover(`hive/${action}`, target))).toBe("done");

  beforeAll(async () => {
    lab = await startLab("hive");
    app = openLabConsole(lab.sshConfigPath);
  }, 600_000);
  afterAll(async () => {
    await app.close();
    await lab.stop();
  });

  it("live: hive / A: finds both metastores and HiveServer2s from one host, and keeps no password", async () => {
    const { clusters, problems } = await app.discover("hv3");
    const found = clusters.filter(({ engine }) => engine === "hive");
    expect(problems).toEqual([]);
    expect(found.map(({ members }) => members.map(({ member }) => member).sort())).toEqual([
      ["hv2:hiveserver2", "hv2:metastore", "hv3:hiveserver2", "hv3:metastore"],
    ]);
    expect(found[0].members.find(({ member }) => member === "hv2:metastore").settings).toMatchObject({
      database: "mysql://hv1:3306/hive",
      fileSystem: "hdfs://hv1:8020",
      control: "systemd:hive-metastore.service",
      logFile: "/var/log/hive/metastore.log",
    });
    expect(JSON.stringify(found)).not.toContain("dba-secret");
    await app.keep(found[0], "hive");
  });

  it("live: hive / B: a healthy cluster tolerates the loss of one server of each kind", async () => {
    const { tolerances, consistency } = await waitUntilHealthy();
    expect(tolerances.map(({ tolerates }) => tolerates).slice(0, 2)).toEqual([1, 1]);
    expect(consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds", "holds"]);
    await record("healthy", "No fault; polled twice.");
  });

  it("live: hive / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "hive");
  });

  it("live: hive / restart-daemon: replaces a frozen metastore", async () => {
    await lab.faults.hang("hv2", "hive-metastore");
    await waitFor("DaemonHung");
    await record("server-hung", "A metastore was stopped by SIGSTOP.", () => pause(500));
    await recover("restart-daemon", "hv2:metastore");
    await waitUntilHealthy();
  });

  it("live: hive / safe-mode: names HDFS when no session can be opened", { tags: ["recording"] }, async () => {
    await setSafeMode("enter");
    try {
      expect(await waitFor("NoHiveServer", "RequestsFail")).toMatchObject({ level: "critical" });
      await awaitCause(app, "hive/log.hdfs-safe-mode");
      await record("safe-mode", "HDFS was put into safe mode.");
    } finally {
      await setSafeMode("leave");
    }
  });

  it("live: hive / compactions: reports a queue that no worker serves", async () => {
    await runSql(
      "create table orders (id int) stored as orc tblproperties ('transactional'='true')",
      "alter table orders compact 'major'",
    );
    // The real queue entry is made two hours older.
    await lab.run(
      "hv1",
      buildMysqlCommand("UPDATE hive.COMPACTION_QUEUE SET CQ_ENQUEUE_TIME = CQ_ENQUEUE_TIME - 7200000"),
    );
    await app.restart();
    expect((await waitFor("CompactionsWait")).facts).toMatchObject({ count: 1, tables: "default.orders" });
    await awaitCause(app, "hive/cause.no-worker");
    await record("compaction-queued", "A compaction was requested two hours ago, and no worker is configured.");
    await lab.run("hv1", buildMysqlCommand("DELETE FROM hive.COMPACTION_QUEUE"));
    await app.restart();
  });

  it("live: hive / wrong-port: a member on a wrong port is not called stopped", { tags: ["recording"] }, async () => {
    for (const [name, port, finding] of [
      ["refused", 2999, "NotListening"],
      ["garbled", 22, "DaemonNotRead"],
    ] as const) {
      await app.change("hv3:metastore", { port });
      expect((await waitFor(finding)).facts).toMatchObject({ member: "hv3:metastore" });
      await record(name, `The port of one metastore was set to ${port}.`);
    }
    await app.change("hv3:metastore", { port: 9083 });
  });

  it("live: hive / rolling-restart: restarts every server, a metastore that was started by hand with its new hive-env.sh", async () => {
    await lab.run(
      "hv2",
      `systemctl disable --now hive-metastore; cd /home/hive
runuser -u hive -- setsid -f /opt/hive/bin/hive --service metastore </dev/null >/dev/null 2>&1`,
    );
    const listListeners = () => lab.run("hv2", "ss -Hltn sport = :9083");
    await expect.poll(listListeners, { timeout: 200_000, interval: 2_000 }).toContain("LISTEN");
    await app.ask("cluster:forget", { clusterId: (await app.read()).clusterId });
    // Host hv1 has only Hive's database.
    await app.findAndKeep("hv1", "hive");
    expect(app.cluster().members).toHaveLength(4);
    await lab.run("hv2", "echo 'export HADOOP_HEAPSIZE=300' >/etc/hive/conf/hive-env.sh");
    await waitUntilHealthy();
    await recover("rolling-restart", "all");
    expect(await lab.run("hv2", "pgrep -u hive -af proc_metastore")).toContain("-Xmx300m");
    expect(await runSql("show databases")).toContain("default");
    expect(await app.explained()).toContain("hive/log.started");
  });

  it("live: hive / database-down: names the dead MariaDB primary as the cause", { tags: ["recording"] }, async () => {
    const { clusters } = await app.discover("hv1");
    const cluster = clusters.find(({ engine }) => engine === "mysql");
    const { clusterId } = await app.ask("discovery:keep", { name: "metadata", cluster });
    await lab.run("hv1", "systemctl stop mariadb");
    const { findings } = await app.until(async (seen) => {
      await app.ask("cluster:refresh", { clusterId });
      return listFindings(seen).includes("platform/DependencyDown");
    }, withinMs);
    expect(findings[0].facts).toMatchObject({ root: "metadata" });
    await record("database-down", "The primary of the metastore's database was stopped.", () => pause(500));
    await lab.run("hv1", "systemctl start mariadb");
    await waitUntilHealthy();
  });

  it("live: hive / stop-cluster: stops the servers, also with one host switched off", async () => {
    await lab.faults.switchOff("hv2");
    await waitFor("DaemonNotRead");
    await record("one-node-silent", "One host was switched off.");
    await recover("stop-cluster", "all");
    expect((await lab.attempt("hv3", "pgrep -u hive java")).stdout).toBe("");
    await record("servers-stopped", "One host is switched off, and the servers on the other were stopped.");
  });

  it("live: hive / start-cluster: starts the servers of the host that is left, and a client finds its table", async () => {
    await recover("start-cluster", "all");
    expect(await runSql("show tables")).toContain("orders");
  });
});
