import { describe, expect, it } from "vitest";
import { hadoop2Home } from "../../../tools/lab/clusters/hadoop-2";
import { summarizeRun } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { awaitCause } from "./await-cause";
import { configurationDirectory, useHadoopSite } from "./hadoop-site";

const why = checkLabRequirements("hadoop-2");

describe.skipIf(why !== null)(`Causes in YARN ${why ?? ""}`, { timeout: 300_000 }, () => {
  const site = useHadoopSite("yarn", {
    ho1: ["namenode", "secondarynamenode", "datanode", "nodemanager"],
    ho2: ["datanode"],
  });
  const request = (method, path, body) =>
    site.run(
      "ho1",
      `curl -sSf -X ${method} 'ho1:8088/ws/v1/cluster/apps${path}?user.name=hadoop' ${body ? `--json '${JSON.stringify(body)}'` : ""}`,
    );
  const end = (id) => request("PUT", `/${id}/state`, { state: "KILLED" });
  async function submit(name, memory, { command = "sleep 600", queue = "default" } = {}) {
    const id = JSON.parse(await request("POST", "/new-application"))["application-id"];
    await request("POST", "", {
      "application-id": id,
      "application-name": name,
      "application-type": "YARN",
      queue,
      resource: { memory, vCores: 1 },
      "am-container-spec": { commands: { command } },
    });
    return id;
  }
  let large;
  const set = (name, value) => site.set("ho2", "yarn-site.xml", `yarn.nodemanager.${name}`, value);

  it("live: yarn / no-address: names the setting that a NodeManager lacks, and restarts it once that is set", async () => {
    await site.run("ho2", `sed -i /yarn.resourcemanager.hostname/d ${configurationDirectory}/yarn-site.xml`);
    await set("resource.memory-mb", 2048);
    await set("disk-health-checker.interval-ms", 2_000);
    for (const [name, value] of Object.entries({
      queues: "default,other",
      "default.capacity": 50,
      "other.capacity": 50,
    }))
      await site.set("ho1", "capacity-scheduler.xml", `yarn.scheduler.capacity.root.${name}`, value);
    await Promise.all([site.restart("ho1", "resourcemanager"), site.restart("ho2", "nodemanager")]);
    const { cause, commands } = await awaitCause(site.app, "yarn/cause.local-address", 120_000);
    expect(cause).toContain("0.0.0.0:8031");
    // For the next test. Once a NodeManager has registered, the ResourceManager rejects what is larger.
    large = await submit("large", 4096);
    await site.addProperty("ho2", "yarn-site.xml", commands[0].text);
    await awaitCause(site.app, "yarn/cause.old-address");
    const run = await site.app.recover("yarn/restart-daemon", "ho2:nodemanager");
    expect([summarizeRun(run), run.steps[0].step.title.code]).toEqual(["done", "yarn/step.killUnconnected"]);
  });

  it("live: yarn / master-too-large: compares the ApplicationMaster with the largest NodeManager", async () => {
    await awaitCause(site.app, "yarn/cause.too-large").finally(() => end(large));
  });

  it("live: yarn / accepted: tells a queue's limit, taken memory and a silent ApplicationMaster apart", async () => {
    const silent = await submit("silent", 2048, {
      command: "echo ERROR no licence server > $LOG_DIRS/stderr; sleep 600",
    });
    const limited = await submit("limited", 1024);
    const starved = await submit("starved", 1024, { queue: "other" });
    // The finding is about the application that has waited longest. The first counts only from the next poll.
    const limit = await awaitCause(site.app, "yarn/cause.master-limit").finally(() => end(limited));
    expect(limit.repair).toContain("maximum-am-resource-percent");
    const taken = await awaitCause(site.app, "yarn/cause.memory-taken").finally(() => end(starved));
    expect(taken.cause).toContain("starved");
    const { quotes } = await awaitCause(site.app, "yarn/cause.master-silent").finally(() => end(silent));
    expect(quotes).toEqual(["ERROR no licence server"]);
  });

  it("live: yarn / logs-fill-disk: names the container logs that make a NodeManager unhealthy", async () => {
    const logs = `${hadoop2Home}/logs/userlogs`;
    await site.run(
      "ho2",
      `mount -t tmpfs -o size=20m,mode=777 logs ${logs}; mkdir ${logs}/application_1_0001; head -c 19M /dev/zero > ${logs}/application_1_0001/stdout`,
    );
    const shown = await awaitCause(site.app, "yarn/cause.disk-limit").finally(() => site.run("ho2", `umount ${logs}`));
    expect(shown.cause).toContain("the container logs of ho2:nodemanager");
  });

  it("live: yarn / nodemanager-too-small: names the setting for which the ResourceManager rejected it", async () => {
    await set("resource.memory-mb", 512);
    await site.restart("ho2", "nodemanager");
    await awaitCause(site.app, "yarn/log.too-small", 120_000);
  });

  it("live: yarn / aux-service: names a misspelt auxiliary service", async () => {
    await set("aux-services", "mapreduce.shuffle");
    await site.restart("ho2", "nodemanager");
    await awaitCause(site.app, "yarn/log.aux-service", 120_000);
  });
});
