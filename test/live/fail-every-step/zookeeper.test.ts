import { describe, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

describe.skipIf(checkLabRequirements("zookeeper") !== null)("failed steps in zookeeper", { timeout: 600_000 }, () => {
  const site = useSite("zookeeper", "zookeeper", "z1", (lab) =>
    createRetryingClient(["z1"], (host) =>
      lab.run(host, "/usr/share/zookeeper/bin/zkCli.sh -server z1,z2,z3 create -s /written 2>&1 | grep '^Created'"),
    ),
  );

  it("live: zookeeper / move-leadership: survives the failure of each step", () =>
    failEveryStep(site, { action: "zookeeper/move-leadership" }));

  it("live: zookeeper / restart-server: survives the failure of each step", () =>
    failEveryStep(site, { action: "zookeeper/restart-server" }));
});
