import { describe, it } from "vitest";
import { createFlinkClient } from "../../../tools/lab/clusters/flink-job";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

describe.skipIf(checkLabRequirements("flink") !== null)("failed steps in flink", { timeout: 600_000 }, () => {
  // The counting job is the client, and a checkpoint is its write.
  const site = useSite("flink", "flink", "f1", (lab) =>
    createRetryingClient(["f1"], (host) => createFlinkClient(lab.run, host).waitForCheckpoint()),
  );

  it("live: flink / restart-daemon: survives the failure of each step", () =>
    failEveryStep(site, { action: "flink/restart-daemon", role: /standby$/ }));
});
