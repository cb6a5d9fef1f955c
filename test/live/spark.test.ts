import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { createSparkJob, sparkClasses, sparkVersions } from "../../tools/lab/clusters/spark";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useSparkSite } from "./spark/site";
import { listOpenDrift } from "./verify/helpers";
import { expectNoTracesOn } from "./traces/traces";
import { buildJarScript } from "./jobs/site";
import { hasRoleTrait } from "../../contract/logic/traits";

const why = checkLabRequirements("spark");
const file = "/opt/spark/conf/spark-defaults.conf";

describe.skipIf(why !== null)(`Spark on the lab ${why ?? ""}`, { timeout: 400_000 }, () => {
  const site = useSparkSite("spark", sparkVersions.newest);
  const job = createSparkJob(site.run, "sp1");

  it("live: spark / A: finds the masters and workers from one worker", async () => {
    const { clusters, problems } = await site.console.discover("sp3");
    const found = clusters.filter(({ engine }) => engine === "spark");
    expect(problems).toEqual([]);
    expect(found.map(({ members }) => members.map(({ member }) => member))).toEqual([
      ["sp1:master", "sp2:master", "sp2:worker", "sp3:worker"],
    ]);
    expect(found[0].members[0].settings).toMatchObject({
      port: 8080,
      zooKeepers: "sp3:2181",
      control: "systemd:spark-master.service",
    });
    await site.console.keep(found[0], "spark");
  });

  it("live: spark / B: a healthy cluster tolerates the loss of a master or a worker", async () => {
    const seen = await site.console.until(({ tolerances }) => tolerances.every(({ tolerates }) => tolerates === 1));
    expect(seen.consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds", "holds", "holds"]);
    await site.waitUntilHealthy();
  });

  it("live: spark / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(site.lab, "spark");
  });

  it("live: spark / failover: the standby takes over the workers", async () => {
    await site.recover("failover", "sp1:master");
    expect(JSON.parse(await site.run("sp2", "curl -s sp2:8080/json/"))).toMatchObject({
      status: "ALIVE",
      aliveworkers: 2,
    });
  });

  it("live: spark / rolling-restart: a job keeps computing correct sums, also on a worker that was started by hand", async () => {
    const start = `setsid -w /opt/spark/sbin/spark-daemon.sh start ${sparkClasses.worker} 1 spark://sp1:7077,sp2:7077`;
    await site.run(
      "sp3",
      `systemctl disable --now spark-worker 2>&1; runuser -l spark -c 'export SPARK_HOME=/opt/spark; ${start}'`,
    );
    await job.submit();
    await job.waitForSum();
    await site.rediscover("sp3");
    await site.waitUntilHealthy();
    await site.record("healthy", "No fault, with one application; polled twice.");
    await site.recover("rolling-restart", "all");
    expect(await job.waitForSum()).toEqual(["500500"]);
    expect(await site.console.explained()).toContain("spark/log.became-active");
  });

  it("live: spark / master-hung: replaces a frozen master under the job", async () => {
    await site.lab.faults.hang("sp1", "spark-master");
    await site.waitForFinding("DaemonHung");
    await site.record("leader-hung", "The active master was stopped by SIGSTOP.", () => pause(500));
    await site.recover("restart-daemon", "sp1:master");
    expect(await job.waitForSum()).toEqual(["500500"]);
  });

  it("live: spark / decommission-worker: the job moves to the other worker, which must stay", async () => {
    await site.recover("decommission-worker", "sp3:worker");
    await site.record("worker-decommissioned", "One worker was decommissioned.");
    await site.expectRefusal("decommission-worker", "sp2:worker", "spark/last-worker");
    await site.recover("restart-daemon", "sp3:worker");
    expect(await job.waitForSum()).toEqual(["500500"]);
    await site.kill("sum");
  });

  it(
    "live: spark / worker-cut-off: reports an old heartbeat, then the lost registration",
    { tags: ["recording"] },
    async () => {
      const { node } = (await site.waitUntilHealthy()).members.find((one) => hasRoleTrait(one, "leads"));
      const socket = await site.run("sp3", `ss -Htn state established dst ${node} dport = 7077`);
      await site.lab.faults.cutConnection("sp3", Number(/:(\d+)\s/.exec(socket)[1]));
      try {
        expect(await site.waitForFinding("WorkerHeartbeatOld")).toMatchObject({ member: "sp3:worker" });
        await site.waitForFinding("WorkerNotRegistered");
        await site.record("worker-cut-off", "A firewall drops one worker's packets to the active master.");
      } finally {
        await site.lab.faults.healPorts("sp3");
      }
      await site.recover("restart-daemon", "sp3:worker");
    },
  );

  it("live: spark / second-master: refuses to start a master outside the election, and ends a split", async () => {
    expect.soft(await listOpenDrift(site.console)).toEqual([]);
    await site.run("sp1", `systemctl stop spark-master; sed -i s/ZOOKEEPER/NONE/ ${file}`);
    expect.soft(await listOpenDrift(site.console)).toEqual(["between-servers spark.deploy.recoveryMode"]);
    await site.expectRefusal("restart-daemon", "sp1:master", "spark/no-common-election");
    await site.record("standby-stopped", "The standby was stopped, and its recovery mode set to NONE.");
    await site.run("sp1", "systemctl start spark-master");
    await site.waitForFinding("TwoActiveMasters");
    await site.record("split-view", "A second master was started without a recovery mode.");
    await site.run("sp1", `sed -i s/NONE/ZOOKEEPER/ ${file}`);
    await site.recover("restart-daemon", "sp1:master");
    await site.waitUntilHealthy();
  });

  it("live: spark / wrong-port: a member on a wrong port is unread, not stopped", { tags: ["recording"] }, async () => {
    for (const [name, port] of [
      ["refused", 2999],
      ["garbled", 22],
    ] as const) {
      await site.console.change("sp3:worker", { port });
      expect(await site.waitForFinding("DaemonNotRead")).toMatchObject({ member: "sp3:worker" });
      await site.record(name, `The port of one worker was set to ${port}.`);
    }
    await site.console.change("sp3:worker", { port: 8081 });
  });

  it("live: spark / zookeeper-lost: names ZooKeeper as the cause, and starts the platform in order", async () => {
    const { clusterId } = await site.rediscover("sp1");
    const cluster = (await site.console.discover("sp3")).clusters.find(({ engine }) => engine === "zookeeper");
    const zooKeeper = {
      clusterId: (await site.console.ask("discovery:keep", { name: "coordinator", cluster })).clusterId,
    };
    await site.run("sp3", "systemctl stop zookeeper");
    await site.waitForFinding("NoZooKeeper");
    await site.console.until(async ({ findings }) => {
      await site.console.ask("cluster:refresh", zooKeeper);
      return findings.some(({ code, facts }) => code === "platform/DependencyDown" && facts.root === "coordinator");
    });
    await site.record("quorum-lost", "ZooKeeper was stopped, and the active master exited.");
    await site.recover("stop-cluster", "all", "R3");
    expect
      .soft(JSON.stringify(await site.console.ask("platform:plan", { clusterId, direction: "start" })))
      .toMatch(/zookeeper\/start-cluster.*spark\/start-cluster/);
    await site.run("sp3", "systemctl start zookeeper");
    await site.recover("start-cluster", await site.findTarget("start-cluster"));
  });

  it("live: spark / job-runs: a driver and its application are one run, whose error is shown without its values", async () => {
    await site.run("sp1", buildJarScript("NightlyJob", "/opt/spark/jars"));
    await site.run(
      "sp1",
      `cd /tmp; runuser -u spark -- /opt/spark/bin/spark-submit --name billing --deploy-mode cluster --conf spark.cores.max=1 \\
        --class NightlyJob /mnt/shared/NightlyJob.jar >/tmp/billing.out 2>&1`,
    );
    const { failure } = await site.waitForFailedRun("billing");
    expect(failure).toMatchObject({ sign: "code", error: expect.stringContaining("NumberFormatException") });
    expect(failure.error).not.toContain("ann@");
    const { clusterId } = await site.console.read();
    const { jobs } = await site.console.ask("jobs:read", { clusterId, search: "billing" });
    expect(jobs.flatMap(({ runs }) => runs)).toHaveLength(1);
  });

  it(
    "live: spark / host-gone: a master on a powered-off host is unread, not stopped",
    { tags: ["recording"] },
    async () => {
      await site.lab.faults.switchOff("sp1");
      expect(await site.waitForFinding("DaemonNotRead")).toMatchObject({ member: "sp1:master" });
      await site.record("one-node-silent", "The host of one master was switched off.");
    },
  );
});
