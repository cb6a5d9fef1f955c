import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { hbase } from "../../main/engines/hbase";
import { buildHbaseClientScript, startHbaseWriter } from "../../tools/lab/clusters/hbase";
import { openLabConsole, summarizeRun, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { awaitCause } from "./causes/await-cause";
import { createCaseRecorder } from "./record-case";
import { listOpenDrift } from "./verify/helpers";
import { expectNoTracesOn } from "./traces/traces";

const why = checkLabRequirements("hbase");
const withinMs = 180_000;

/** Leaves out the findings about the hosts, which share a busy machine, and the spread of so few regions. */
const listFindings = ({ findings }: Assessment): readonly string[] =>
  findings
    .map(({ code }) => code.replace("hbase/", ""))
    .filter((code) => !/^(linux|assess)\/|RegionsUneven/.test(code));

describe.skipIf(why !== null)(`HBase on the lab ${why ?? ""}`, { timeout: 600_000 }, () => {
  let lab: Lab;
  let app: LabConsole;
  const record = createCaseRecorder(hbase, "2.6.4", () => ({ lab, console: app }));
  const runClient = (...commands: string[]) => lab.run("hb3", buildHbaseClientScript(...commands));
  const waitUntilHealthy = () => app.until((seen) => listFindings(seen).length === 0, withinMs);
  const waitFor = async (...names: string[]) => {
    const { findings } = await app.until((seen) => names.every((name) => listFindings(seen).includes(name)), withinMs);
    return findings.find(({ code }) => code === `hbase/${names[0]}`);
  };
  const recover = async (action: string, target: string, risk: string, runMs?: number) => {
    const answer = await app.plan(`hbase/${action}`, target);
    expect(answer.state === "planned" ? answer.plan.risk : answer.objections).toBe(risk);
    const run = await app.ended(await app.approve(answer), runMs);
    expect(summarizeRun(run)).toBe("done");
    return run;
  };
  /** Reads from the server itself, whose bean can be 15 seconds old. */
  const listRegions = async (host: string) => {
    const bean = await lab.run(
      host,
      "curl -s 'localhost:16030/jmx?qry=Hadoop:service=HBase,name=RegionServer,sub=Regions'",
    );
    return [...new Set(bean.match(/(?<=_region_)[\da-f]+/g))].sort();
  };

  beforeAll(async () => {
    lab = await startLab("hbase");
    app = openLabConsole(lab.sshConfigPath);
  }, 600_000);
  afterAll(async () => {
    await app.close();
    await lab.stop();
  });

  it("live: hbase / A: finds the Masters and RegionServers from one RegionServer", async () => {
    const { clusters, problems } = await app.discover("hb3");
    const found = clusters.filter(({ engine }) => engine === "hbase");
    expect(problems).toEqual([]);
    expect(found.map(({ members }) => members.map(({ member }) => member))).toEqual([
      ["hb1:master", "hb2:master", "hb2:regionserver", "hb3:regionserver"],
    ]);
    expect(found[0].members[0].settings).toMatchObject({
      port: 16_000,
      zooKeepers: "hb1:2181",
      rootDirectory: "hdfs://hb1:8020/hbase",
      control: "systemd:hbase-master.service",
    });
    await app.keep(found[0], "hbase");
  });

  it("live: hbase / B: a healthy cluster tolerates the loss of a Master or a RegionServer", async () => {
    await app.until(({ tolerances }) => tolerances.every(({ tolerates }) => tolerates === 1));
    const seen = await waitUntilHealthy();
    expect(seen.consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds"]);
    await record("healthy", "No fault; polled twice.");
  });

  it("live: hbase / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "hbase");
  });

  it("live: hbase / failover: the backup Master takes over, and the old one returns as a backup", async () => {
    await recover("failover", "hb1:master", "R2", 240_000);
    expect(await lab.run("hb1", "curl -s hb2:16010/api/v1/admin/cluster_metrics")).toMatch(
      /"master_name":\{"server_name":"hb2,.*"backup_master_names":\[\{"server_name":"hb1,/,
    );
  });

  it("live: hbase / rolling-restart: a client keeps writing, and each server gets its regions back", async () => {
    const before = await listRegions("hb3");
    expect(before).not.toEqual([]);
    const writer = await startHbaseWriter(lab.run);
    await recover("rolling-restart", "all", "R2");
    expect(await writer.stop()).toMatch(/^\d+ written/);
    expect(await writer.readBack()).toMatch(/^[1-9]\d+ acknowledged, 0 missing/);
    await expect.poll(() => listRegions("hb3"), { timeout: 30_000 }).toEqual(before);
    expect(await app.explained()).toContain("hbase/log.became-active");
    await waitUntilHealthy();
    expect(await listOpenDrift(app)).toEqual([]);
  });

  it("live: hbase / assign-regions: opens a closed region, and leaves a disabled table alone", async () => {
    await runClient("unassign orders 1", "create idle 2", "disable idle", "balancer off");
    expect((await waitFor("RegionsClosed", "BalancerOff")).facts).toMatchObject({ table: "orders", count: 1 });
    await record("regions-closed", "One region was unassigned, a table disabled and the balancer turned off.");
    await recover("assign-regions", "orders", "R1");
    await recover("run-balancer", "all", "R2");
    await waitUntilHealthy();
  });

  it("live: hbase / return-regionserver: a server that was left marked as draining takes regions again", async () => {
    const zooKeeper = (command: string) =>
      lab.run(
        "hb1",
        `java -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.ZooKeeperMain ${command} 2>&1`,
      );
    const [name] = /hb3,\d+,\d+/.exec(await zooKeeper("ls /hbase/rs"));
    await zooKeeper(`create /hbase/draining/${name}`);
    // The list is read rarely, and at once after a start of Evenkeel.
    await app.restart();
    expect((await waitFor("RegionServerDraining")).facts).toMatchObject({ member: "hb3:regionserver" });
    await recover("return-regionserver", "hb3:regionserver", "R1");
    expect(await zooKeeper("ls /hbase/draining")).toMatch(/^\[\]$/m);
  });

  it("live: hbase / server-hung: reports the regions of a frozen server, and quotes the pause that ends it", async () => {
    await lab.faults.hang("hb2", "hbase-regionserver");
    await waitFor("DaemonHung", "RegionsRecovering");
    await record("server-hung", "A RegionServer was stopped by SIGSTOP.", () => pause(500));
    await app.until((seen) => !listFindings(seen).includes("RegionsRecovering"), withinMs);
    await lab.faults.resume("hb2", "hbase-regionserver");
    expect((await awaitCause(app, "hbase/cause.pause")).quotes[0]).toContain("pause of approximately");
    await record("server-stopped", "A RegionServer aborted after a pause.");
    await recover("restart-daemon", "hb2:regionserver", "R2");
    await recover("run-balancer", "all", "R2");
    await expect.poll(() => listRegions("hb2"), { timeout: 30_000 }).not.toEqual([]);
    await waitUntilHealthy();
  });

  it("live: hbase / wrong-port: a member on a wrong port is unread, not stopped", { tags: ["recording"] }, async () => {
    for (const [name, httpPort] of [
      ["refused", 2999],
      ["garbled", 22],
    ] as const) {
      await app.change("hb3:regionserver", { httpPort });
      expect((await waitFor("DaemonNotRead")).facts).toMatchObject({ member: "hb3:regionserver" });
      await record(name, `The web port of one RegionServer was set to ${httpPort}.`);
    }
    await app.change("hb3:regionserver", { httpPort: 16_030 });
  });

  it(
    "live: hbase / host-gone: a RegionServer on a powered-off host is dead for the Master, but not proven stopped",
    { tags: ["recording"] },
    async () => {
      await lab.faults.switchOff("hb3");
      expect((await waitFor("RegionServerDead", "DaemonNotRead")).facts).toMatchObject({ member: "hb3:regionserver" });
      await record("one-node-silent", "The host of one RegionServer was switched off.");
      await lab.faults.switchOn("hb3");
      await waitUntilHealthy();
    },
  );

  it("live: hbase / start-cluster: one approval restores every acknowledged row after a power cut", async () => {
    const { clusterId } = await app.read();
    const keepBelow = async (cluster) => (await app.ask("discovery:keep", { name: cluster.engine, cluster })).clusterId;
    const { clusters } = await app.discover("hb1");
    const hdfsId = await keepBelow(clusters.find(({ engine }) => engine === "hdfs"));
    await keepBelow(clusters.find(({ engine }) => engine === "zookeeper"));
    const answer = await app.ask("recovery:plan", {
      clusterId: hdfsId,
      action: "hdfs/save-namespace",
      target: "hb1:namenode",
    });
    expect
      .soft(answer.state === "planned" && answer.plan.warnings.map(({ code }) => code))
      .toContain("platform/warning.dependents");

    const hosts = lab.hosts.map(({ name }) => name);
    const disable = "cd /etc/systemd/system/multi-user.target.wants && rm -f zookeeper* hadoop* hbase*";
    await Promise.all(hosts.map((host) => lab.run(host, disable)));
    const writer = await startHbaseWriter(lab.run);
    await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
    await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
    await app.until(({ members }) => members.every(({ role }) => role.state === "known"));
    await record("all-stopped", "All hosts lost power, and no server started at the boot.");

    const { planId, fingerprint } = await app.ask("platform:plan", { clusterId, direction: "start" });
    await app.ask("platform:approve", { planId, fingerprint, typed: "start platform", reason: "" });
    const readRun = () => app.ask("platform:read", { clusterId });
    await expect.poll(async () => (await readRun()).state, { timeout: 400_000, interval: 1_000 }).not.toBe("running");
    expect((await readRun()).stages).toMatchObject(
      ["zookeeper", "hdfs", "hbase"].map((name) => ({ name, state: "done" })),
    );
    expect(await writer.readBack()).toMatch(/^[1-9]\d+ acknowledged, 0 missing/);
  });

  it("live: hbase / recover-unknown-servers: starts a cluster whose logs and Master data were deleted", async () => {
    // A disabled table keeps its last servers in the Master's list for ever.
    const rows = (await runClient("create retired 2", "disable retired", "count orders")).trim().split("\n").at(-1);
    await recover("stop-cluster", "all", "R2");
    await lab.run("hb1", "runuser -u hdfs -- hdfs dfs -rm -r -skipTrash /hbase/WALs /hbase/MasterData");
    await Promise.all([
      lab.run("hb1", "systemctl start hbase-master"),
      ...["hb2", "hb3"].map((host) => lab.run(host, "systemctl start hbase-regionserver")),
    ]);
    await waitFor("RegionsOnUnknownServers");
    await record("unknown-servers", "The WAL directories and MasterData were deleted while the cluster was stopped.");
    // The servers of the other regions are known only once hbase:meta is open.
    const isLeft = (seen: Assessment) => listFindings(seen).includes("RegionsOnUnknownServers");
    do await recover("recover-unknown-servers", "all", "R3");
    while (
      isLeft(await app.until((seen) => isLeft(seen) || !/Master|Regions/.test(listFindings(seen).join()), withinMs))
    );
    expect((await runClient("count orders")).trim()).toBe(rows);
  });

  it("live: hbase / region-hole: reports a region that hbase:meta has lost", { tags: ["recording"] }, async () => {
    await runClient("forget orders 4");
    expect((await waitFor("RegionHoles")).facts).toMatchObject({ count: 1 });
    await record("region-hole", "One region's row was deleted from hbase:meta.");
  });
});
