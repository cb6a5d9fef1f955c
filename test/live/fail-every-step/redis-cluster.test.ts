import { describe, it } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { startDrillClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

async function killMasterWithoutElection({ lab }, master: string) {
  const others = drillTargets["redis-cluster"].hosts.filter((host) => host !== master);
  const setNoFailover = (value: string) =>
    Promise.all(others.map((host) => lab.run(host, `redis-cli -e config set cluster-replica-no-failover ${value}`)));
  await setNoFailover("yes");
  await lab.faults.kill(master, "redis-server");
  return () => setNoFailover("no");
}

describe.skipIf(checkLabRequirements("redis-cluster") !== null)(
  "failed steps in redis-cluster",
  { timeout: 600_000 },
  () => {
    const site = useSite("redis-cluster", "redis-cluster", "r1", (lab) =>
      startDrillClient(lab, drillTargets["redis-cluster"]),
    );

    it("live: redis-cluster / restart-node: survives the failure of each step", () =>
      failEveryStep(site, { action: "redis-cluster/restart-node" }));

    it("live: redis-cluster / failover: survives the failure of each step", () =>
      failEveryStep(site, { action: "redis-cluster/failover" }));

    it("live: redis-cluster / forced-failover: survives the failure of each step", () =>
      failEveryStep(site, { action: "redis-cluster/forced-failover", causeOutage: killMasterWithoutElection }));
  },
);
