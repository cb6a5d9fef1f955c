import { describe, it } from "vitest";
import { failEveryRehearsalStep, failEveryStep, useSite } from "./harness";
import { createSparkJob } from "../../../tools/lab/clusters/spark";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";

describe.skipIf(checkLabRequirements("spark-job") !== null)("failed steps in spark", { timeout: 600_000 }, () => {
  // The summing job is the client, and a correct sum is its write.
  const site = useSite("spark-job", "spark", "sp1", (lab) =>
    createRetryingClient(["sp1"], (host) => createSparkJob(lab.run, host).waitForSum()),
  );

  it("live: spark / failover: survives the failure of each step of a rehearsal", () => failEveryRehearsalStep(site));

  it("live: spark / restart-daemon: survives the failure of each step", () =>
    failEveryStep(site, { action: "spark/restart-daemon", role: /running$/ }));

  it("live: spark / decommission-worker: survives the failure of its step", () =>
    failEveryStep(site, { action: "spark/decommission-worker" }));

  it("live: spark / kill-application: survives the failure of its step", () =>
    failEveryStep(site, { action: "spark/kill-application" }));
});
