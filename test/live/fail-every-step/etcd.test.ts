import { describe, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

describe.skipIf(checkLabRequirements("etcd") !== null)("failed steps in etcd", { timeout: 600_000 }, () => {
  const site = useSite("etcd", "etcd", "e1", (lab) =>
    createRetryingClient(["e1", "e2", "e3"], (host) =>
      lab.run(host, "ETCDCTL_API=3 etcdctl --command-timeout 2s put a b"),
    ),
  );

  it("live: etcd / move-leader: survives the failure of each step", () =>
    failEveryStep(site, { action: "etcd/move-leader" }));

  it("live: etcd / restart-member: survives the failure of each step", { tags: ["core"] }, () =>
    failEveryStep(site, { action: "etcd/restart-member" }),
  );
});
