import { beforeAll, describe, expect, it } from "vitest";
import { createSparkJob, sparkVersions } from "../../../tools/lab/clusters/spark";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { useSparkSite } from "../spark/site";
import { awaitCause } from "./await-cause";

const why = checkLabRequirements("spark-2");

describe.skipIf(why !== null)(`Causes in Spark ${why ?? ""}`, { timeout: 300_000 }, () => {
  const site = useSparkSite("spark-2", sparkVersions.oldest);
  const work = "/var/lib/spark/work";
  beforeAll(() => site.console.findAndKeep("so1", "spark"), 120_000);

  async function awaitCauseOfJob(name, options, code) {
    await createSparkJob(site.run, "so1", name).submit(options);
    return awaitCause(site.console, code, 120_000).finally(() => site.run("so1", `systemctl stop job-${name} || true`));
  }

  it("live: spark / driver-on-localhost: finds the driver's address in an executor's stderr", async () => {
    const shown = await awaitCauseOfJob(
      "local",
      "--conf spark.driver.host=localhost",
      "spark/cause.driver-on-loopback",
    );
    expect(shown.cause).toContain("localhost");
  });

  it("live: spark / jvm-option: quotes the option that the executors' Java rejects", async () => {
    const options = "--conf spark.executor.extraJavaOptions=-XX:+UseNoSuchGC";
    expect((await awaitCauseOfJob("option", options, "spark/cause.jvm-options")).quotes.join()).toContain(
      "UseNoSuchGC",
    );
  });

  it("live: spark / too-large: compares an executor with the largest worker", async () => {
    await awaitCauseOfJob("large", "--executor-memory 8g", "spark/misfit.memory");
  });

  it("live: spark / work-directory-full: gives a command that deletes only finished applications", async () => {
    await site.run(
      "so3",
      `mount -t tmpfs -o size=20m,mode=777 work ${work}; cd ${work}; mkdir app-20260101000000-0001 notes
       head -c 19M /dev/zero > app-20260101000000-0001/job.jar; touch -d yesterday *; mkdir app-20260101000000-0002`,
    );
    await site.rediscover("so1");
    const { commands } = await awaitCause(site.console, "spark/cause.finished");
    expect(await site.run("so3", `touch ${work}/*-0002; ${commands[0].text}; ls ${work}`)).toBe(
      "app-20260101000000-0002\nnotes\n",
    );
  });

  it("live: spark / master-on-loopback: names the entry in /etc/hosts, and then the restart", async () => {
    await site.run("so2", "systemctl stop spark-master");
    await awaitCause(site.console, "investigate/shut-down");
    await site.run(
      "so1",
      String.raw`cp /etc/hosts /root/hosts; sed "/\bso1\b/s/^\S*/127.0.1.1/" /root/hosts > /etc/hosts; systemctl restart spark-master`,
    );
    // A master that recovers its workers connects to them itself, so they fail only when they register again.
    await site.run("so1", "until curl -s so1:8080/json/ | grep -q 'status.*ALIVE'; do sleep 1; done");
    await Promise.all(["so2", "so3"].map((host) => site.run(host, "systemctl restart spark-worker")));
    expect((await awaitCause(site.console, "investigate/master.name-is-loopback", 180_000)).cause).toContain(
      "127.0.1.1",
    );
    await site.run("so1", "cat /root/hosts > /etc/hosts");
    await awaitCause(site.console, "investigate/master.still-on-loopback");
  });
});
