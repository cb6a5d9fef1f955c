import { describe, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";
import { failEveryRehearsalStep, failEveryStep, useSite } from "./harness";

describe.skipIf(checkLabRequirements("yarn") !== null)("failed steps in yarn", { timeout: 600_000 }, () => {
  const site = useSite("yarn", "yarn", "y1", (lab) =>
    createRetryingClient(["y1", "y2"], (host) =>
      lab.run(
        host,
        `curl -sSf -m 5 -X POST http://${host}:8088/ws/v1/cluster/apps/new-application | grep application-id`,
      ),
    ),
  );

  it("live: yarn / failover: survives the failure of each step of a rehearsal", () => failEveryRehearsalStep(site));

  it("live: yarn / restart-daemon: survives the failure of each step", () =>
    failEveryStep(site, { action: "yarn/restart-daemon", role: /standby$/ }));
});
