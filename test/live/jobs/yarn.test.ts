import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { formatPrometheusMetrics } from "../../../main/alerts/prometheus";
import { buildClusterSummary } from "../../../main/inventory/summary";
import { sparkVersions } from "../../../tools/lab/clusters/spark";
import { listAvailableTargets, openLabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";

const source = readFileSync(new URL("./NightlyJob.java", import.meta.url), "utf8");
const home = `/opt/spark-${sparkVersions.oldest}`;
const listJobFindings = ({ findings }) => findings.filter(({ code }) => code.startsWith("jobs/"));

describe.skipIf(checkLabRequirements("spark-yarn") !== null)("Jobs on YARN", { timeout: 300_000 }, () => {
  let lab, app, clusterId;
  const submit = (name, args, options = "") =>
    lab.run(
      "sy1",
      `cd /tmp; runuser -u yarn -- env SPARK_HOME=${home} HADOOP_CONF_DIR=/etc/hadoop/conf ${home}/bin/spark-submit --name ${name} \\
        --class NightlyJob --conf spark.yarn.submit.waitAppCompletion=true ${options} /mnt/shared/nightly.jar ${args} >/tmp/${name}.out 2>&1; echo $?`,
    );
  const readRuns = async (search) =>
    (await app.ask("jobs:read", { clusterId, search })).jobs.flatMap(({ runs }) => runs);
  const poll = (read) => expect.poll(read, { timeout: 90_000, interval: 2_000 });

  beforeAll(async () => {
    lab = await startLab("spark-yarn");
    await lab.run(
      "sy1",
      `cd /tmp; cat >NightlyJob.java <<'END'\n${source}END
      java -m jdk.compiler/com.sun.tools.javac.Main -proc:none -nowarn --release 8 -cp "$(printf %s: ${home}/jars/*.jar)" -d classes NightlyJob.java
      java -m jdk.jartool/sun.tools.jar.Main --create --file /mnt/shared/nightly.jar -C classes .`,
    );
    app = openLabConsole(lab.sshConfigPath, undefined, true);
    ({ clusterId } = await app.findAndKeep("sy1", "yarn"));
  }, 600_000);
  afterAll(async () => {
    await app?.close();
    await lab?.stop();
  });

  it("live: yarn / job-failed: an important job pages with its cause until it succeeds, and an experiment is only listed", async () => {
    await app.ask("jobs:mark", { clusterId, job: { name: "billing-*" }, isImportant: true });
    await Promise.all([
      submit("billing-20270102", "read /mnt/shared/input"),
      submit("try", "parse", "--deploy-mode client"),
    ]);
    const seen = await app.until((now) => listJobFindings(now).length > 0, 90_000);
    const [finding] = listJobFindings(seen);
    expect(finding).toMatchObject({ code: "jobs/Failed", level: "degraded", facts: { job: "billing-*" } });
    expect(finding.diagnosis.causes).toMatchObject([{ message: { facts: { what: "jobs/sign.input" } } }]);
    const summary = buildClusterSummary({ ...app.cluster(), clusterId, name: "yarn" }, seen, null);
    expect(formatPrometheusMetrics([{ summary, assessment: seen }], [], seen.takenAt)).toMatch(
      /^evenkeel_job_failing\{.*name="billing-\*".*\} 1$/m,
    );
    await poll(() => readRuns("try")).toMatchObject([{ outcome: "unknown" }]);

    await lab.run("sy1", "echo 1 >/mnt/shared/input");
    expect((await submit("billing-20270102", "read /mnt/shared/input")).trim()).toBe("0");
    await app.until((now) => listJobFindings(now).length === 0, 90_000);
  });

  it("live: yarn / job-log: finds an error that is only in the container's log", async () => {
    const post = (path, body = {}) =>
      lab.run("sy1", `curl -sSf sy1:8088/ws/v1/cluster/apps${path} --json @- <<'END'\n${JSON.stringify(body)}\nEND`);
    const id = JSON.parse(await post("/new-application"))["application-id"];
    await post("", {
      "application-id": id,
      "application-name": "script",
      resource: { memory: 1024, vCores: 1 },
      "am-container-spec": { commands: { command: "python3 -c 'import billing' ><LOG_DIR>/stdout 2>&1" } },
    });
    await poll(() => readRuns(id)).toMatchObject([{ outcome: "failed" }]);
    expect(await readRuns(id)).toMatchObject([
      { attemptCount: 2, failure: { sign: "environment", error: expect.stringContaining("No module named") } },
    ]);
  });

  it("live: yarn / job-lost-node: shows the platform's problem beside the run, and keeps the runs that YARN forgets", async () => {
    const ending = submit("report", "sleep 200");
    await poll(() => readRuns("report")).toMatchObject([{ outcome: "running" }]);
    await app.ask("jobs:mark", { clusterId, job: { name: "report" }, isImportant: true });
    await app.until(({ importantJobs }) => importantJobs.some(({ isActive }) => isActive));
    // The poll lists the running applications at an interval of its own.
    const findTarget = (now) => listAvailableTargets(now, "yarn/kill-application")[0];
    const target = findTarget(await app.until((now) => findTarget(now) !== undefined, 90_000));
    const { plan } = await app.plan("yarn/kill-application", target);
    expect(plan.warnings).toContainEqual({ code: "jobs/plan-warning", facts: { names: "report" } });
    await lab.run("sy2", "systemctl stop hadoop-yarn-nodemanager");
    await ending;
    await poll(() => readRuns("report")).toMatchObject([{ outcome: "failed" }]);
    const [{ failure }] = await readRuns("report");
    expect(failure.side).not.toBe("job");
    expect(failure.meanwhile).toMatchObject([{ facts: { platformFinding: expect.stringMatching(/^yarn\//) } }]);

    await lab.run("sy1", "systemctl restart hadoop-yarn-resourcemanager");
    await app.restart();
    await app.read();
    expect((await readRuns("billing")).map(({ outcome }) => outcome)).toEqual(["succeeded", "failed"]);
  });

  it("live: yarn / job-archived: a history server that is a cluster of its own shows a failure in client mode", async () => {
    await lab.run("sy2", "systemctl start hadoop-yarn-nodemanager");
    const history = await app.findAndKeep("sy1", "spark");
    await submit("export", "parse", "--deploy-mode client");
    await poll(() => readRuns("export")).toMatchObject([{ outcome: "failed", failure: { sign: "code" } }]);
    await app.ask("cluster:forget", { clusterId: history.clusterId });
  });

  it("live: yarn / job-shared: with Spark saved too, a run is YARN's", async () => {
    const ending = submit("summary", "sleep 45", "--deploy-mode client");
    await poll(() => readRuns("summary")).toMatchObject([{ outcome: "running" }]);
    const spark = await app.findAndKeep("sy1", "spark");
    await app.ask("jobs:mark", { clusterId: spark.clusterId, job: { name: "summary" }, isImportant: true });
    const { listedBy, jobs } = await app.ask("jobs:read", { clusterId: spark.clusterId, search: "summary" });
    expect({ listedBy, jobs }).toMatchObject({ listedBy: { clusterId }, jobs: [{ kind: "important" }] });
    expect(listJobFindings(await app.read())).toEqual([]);
    await ending;
  });
});
