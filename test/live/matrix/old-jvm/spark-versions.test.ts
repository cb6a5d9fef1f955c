import { describe, expect, it } from "vitest";
import { waitForOutput } from "../../../../tools/lab/clusters/cluster-recipe";
import { createSparkJob, sparkClasses, sparkStorage, sparkVersions } from "../../../../tools/lab/clusters/spark";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { useSparkSite } from "../../spark/site";

describe.skipIf(checkLabRequirements("spark") !== null).each([
  { recipe: "spark-2", version: sparkVersions.oldest, hosts: ["so1", "so2", "so3"] },
  { recipe: "spark", version: sparkVersions.newest, hosts: ["sp1", "sp2", "sp3"] },
])("Spark $version", { timeout: 400_000 }, ({ recipe, version, hosts }) => {
  const site = useSparkSite(recipe, version);
  const [first, second, third] = hosts;
  const isOldest = version === sparkVersions.oldest;
  const record = (name: string, what: string) => site.record(isOldest ? `${name}-2` : name, what);

  if (isOldest)
    it("live: spark / failover: the standby of Spark 2 takes over under a job, and no worker can be decommissioned", async () => {
      const job = createSparkJob(site.run, first, "steady");
      await job.submit();
      await site.console.findAndKeep(second, "spark");
      await job.waitForSum();
      await site.waitUntilHealthy();
      await site.recover("failover", `${first}:master`);
      expect(await job.waitForSum()).toEqual(["500500"]);
      await site.expectRefusal("decommission-worker", `${third}:worker`, "spark/decommission-too-old");
      await site.run(first, "systemctl stop job-steady");
    });

  it(
    "live: spark / application-faults: reports memory, fetch, stream and skew problems of a job",
    { tags: ["recording"] },
    async () => {
      const job = createSparkJob(site.run, first);
      await job.submit();
      await site.rediscover(second);
      await job.waitForSum();
      await site.waitUntilHealthy();
      for (const fault of ["out-of-memory", "lose-shuffle", "slow-query", "slow-batches", "skew"]) {
        await job.injectFault(fault);
        await waitForOutput(site.run, first, `sleep 1; test -e ${sparkStorage}/sum.fault || echo taken`, /^taken/);
      }
      await createSparkJob(site.run, first, "huge").submit("--executor-memory 8g");
      expect.soft(await site.waitForFinding("StageSkewed")).toMatchObject({ cause: "data", records: 986 });
      await record(
        "application-faults",
        "One job ran out of memory, lost shuffle files, fell behind and skewed. Another needs 8 GiB.",
      );
      const { findings } = await site.console.read();
      expect.soft(Object.fromEntries(findings.map(({ code, facts }) => [code, facts]))).toMatchObject({
        [isOldest ? "spark/ExecutorsLost" : "spark/ExecutorsOutOfMemory"]: { count: 1 },
        "spark/FetchFailures": { count: 4 },
        "spark/StreamFallsBehind": { streams: expect.stringContaining("DStream") },
        "spark/ApplicationDoesNotFit": { detail: "spark/misfit.memory" },
      });
      expect.soft(await site.console.explained()).toContain("spark/log.executor-memory");
      await site.kill("huge");
      await site.kill("sum");
      await site.run(first, "systemctl stop 'job-*'");
    },
  );

  it(
    "live: spark / by-hand: restarts hand-started daemons with file recovery under a job",
    { tags: ["recording"] },
    async () => {
      for (const host of hosts)
        await site.run(
          host,
          `systemctl disable --now spark-master spark-worker 2>&1
cd /opt/spark/conf; sed -i '/^spark.deploy/d; s/,${second}:7077//' spark-defaults.conf
echo 'SPARK_MASTER_OPTS="$SPARK_MASTER_OPTS -Dspark.deploy.recoveryMode=FILESYSTEM -Dspark.deploy.recoveryDirectory=/var/lib/spark/state"' >> spark-env.sh`,
        );
      // The package of Spark 2.4 has no sbin directory.
      const start = (host: string, daemon: keyof typeof sparkClasses, args = "") =>
        site.run(
          host,
          `runuser -l spark -c 'export SPARK_HOME=/opt/spark; ${
            isOldest
              ? `setsid nohup /opt/spark/bin/spark-class ${sparkClasses[daemon]} ${args} >/var/log/spark/${daemon}.out 2>&1 &`
              : `setsid -w /opt/spark/sbin/spark-daemon.sh start ${sparkClasses[daemon]} 1 ${args}`
          }'`,
        );
      await start(first, "master");
      await Promise.all([start(first, "history"), start(third, "worker", `spark://${first}:7077`)]);
      const job = createSparkJob(site.run, first, "kept");
      await job.submit("--total-executor-cores 1");
      await job.waitForSum();
      await site.rediscover(third);
      expect(site.console.cluster().members.map(({ member }) => member)).toEqual([
        `${first}:history`,
        `${first}:master`,
        `${third}:worker`,
      ]);
      await record("healthy-by-hand", "A master with file recovery, a worker and a history server, started by hand.");
      await site.waitUntilHealthy();
      await site.recover("rolling-restart", "all");
      expect(await job.waitForSum()).toEqual(["500500"]);
      expect(JSON.parse(await site.run(first, `curl -s ${first}:8080/json/`)).activeapps).toMatchObject([
        { name: "kept", cores: 1 },
      ]);
      expect(await site.console.explained()).toContain("spark/log.became-active");
      // A new console has cached no reading.
      await site.rediscover(third);
      const { clusterId, evidence } = await site.waitUntilHealthy();
      const readRaw = async (probe: string) =>
        (
          await site.console.ask("evidence:read", {
            clusterId,
            evidenceId: evidence.find(({ id }) => id.endsWith(probe)).id,
          })
        ).raw;
      const [, id] = /^executor \d+ (app-[\d-]+)$/m.exec(await readRaw("executors"));
      expect(await readRaw("openLogs")).toContain(`"${id}"`);
      expect(await readRaw("reports")).toContain('"writesEventLog":true');
    },
  );

  it(
    "live: spark / work-directory: reports a worker whose executors all fail, and does not stop it",
    { tags: ["recording"] },
    async () => {
      await site.run(third, "chmod 555 /var/lib/spark/work");
      await site.expectRefusal("restart-daemon", `${third}:worker`, "control/configuration-invalid");
      await createSparkJob(site.run, first, "doomed").submit();
      expect((await site.waitForFailedRun("doomed")).failure.sign).toBe("executors");
      await site.run(third, "chmod 755 /var/lib/spark/work");
      await createSparkJob(site.run, first, "looping").submit(
        "--conf spark.executor.extraJavaOptions=-javaagent:/missing.jar",
      );
      expect(await site.waitForFinding("ExecutorsFailing")).toMatchObject({ workers: `${third}:worker` });
      await record(
        "executors-failing",
        "One job met a work directory that is not writable, and another names a missing Java agent.",
      );
    },
  );
});
