import { describe, expect, it } from "vitest";
import { buildHighAvailabilitySettings, flinkVersions, getFlinkHome } from "../../../../tools/lab/clusters/flink-host";
import { buildSwitchScript, createFlinkClient } from "../../../../tools/lab/clusters/flink-job";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { driveRecoveries } from "../../flink/recovery-console";
import { flinkSiteRecipe, installOnOneHost } from "../../installations/flink-site";
import { openSite } from "../../installations/site";

const version = flinkVersions.newest;

describe.skipIf(checkLabRequirements(flinkSiteRecipe) !== null)("A standalone Flink 2 application", () => {
  it(
    "is started only while high availability holds its job, and is otherwise resubmitted",
    { timeout: 400_000 },
    async () => {
      const site = await openSite(flinkSiteRecipe);
      const [host] = site.hosts;
      await site.run(
        host,
        `cd ${getFlinkHome(version)}; cp count.jar lib/zz-count.jar
systemd-run --quiet --uid zookeeper java -Xmx64m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false \
  -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.ZooKeeperServerMain 2181 /var/lib/zookeeper`,
      );
      const settings = {
        ...buildHighAvailabilitySettings(version, `${host.name}:2181`, "file:///mnt/shared/flink"),
        "high-availability.zookeeper.path.execution-plans": "/plans",
      };
      await installOnOneHost(
        site,
        version,
        settings,
        "standalone-job.sh start-foreground -j CountingJob -Dexecution.checkpointing.interval=2s",
      );
      const flink = createFlinkClient(site.lab.run, host.name);
      await flink.waitForCheckpoint();
      const app = site.openConsole();
      await app.findAndKeep(host.name, "flink");
      const { recover, describePlan, readRefusal, keepState } = driveRecoveries(() => ({ app, flink }));
      const jobManager = `${host.name}:jobmanager`;
      const submitCommand = '/opt/flink/bin/standalone-job.sh start -j CountingJob -s "$SAVEPOINT" $JOB_OPTIONS';
      const removed = { submitCommand: 'flink run-application -s "$SAVEPOINT" count.jar' };
      expect.soft(await describePlan("restart-job", "count", removed)).toMatch(/^Flink 2.*run-application/);

      await keepState(async () => {
        await site.run(
          host,
          "systemctl kill -s KILL jobmanager; while systemctl -q is-active jobmanager; do sleep 0.2; done",
        );
        expect
          .soft(await readRefusal("resubmit-job", "count", { submitCommand }))
          .toMatch(/for up to 30 s|may still hold count/);
        expect.soft((await recover("restart-daemon", jobManager)).risk).toBe("R2");
      });

      await keepState(async () => {
        await app.read();
        await site.run(host, buildSwitchScript("fail-for-good", true));
        await site.waitFor(host, "! systemctl is-active jobmanager");
        await site.run(host, buildSwitchScript("fail-for-good", false));
        expect.soft(await describePlan("restart-daemon", jobManager)).toMatch(/^R3.*resubmit the job instead/);
        await recover("resubmit-job", "count", { submitCommand });
      });
    },
  );
});
