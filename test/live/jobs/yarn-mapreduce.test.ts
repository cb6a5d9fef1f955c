import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { useJobSite } from "./site";

describe.skipIf(checkLabRequirements("yarn-mapreduce") !== null)("MapReduce jobs", { timeout: 600_000 }, () => {
  const site = useJobSite(
    "yarn-mapreduce",
    "mr1",
    "yarn",
    () => `mkdir /tmp/in; cd /tmp/in; echo ten >bad
runuser -u yarn -- hdfs dfs -put /tmp/in /in`,
  );

  it("live: yarn / job-aggregated-log: an important job that fails is reported, with its task's error from the log server", async () => {
    await site.mark("daily");
    await site.lab.run("mr1", "! parse-job daily /in/bad /out >/dev/null 2>&1");
    await site.waitForRun("daily", {
      failure: { sign: "code", error: expect.stringMatching(/^java.lang.NumberFormat/) },
    });
    const { findings } = await site.app.until((now) => now.findings.some(({ code }) => code === "jobs/Failed"));
    expect(findings.find(({ code }) => code === "jobs/Failed")).toMatchObject({
      level: "degraded",
      facts: { job: "daily" },
    });
  });
});
