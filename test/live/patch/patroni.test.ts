import { expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openNight } from "./night";

it.skipIf(checkLabRequirements("patroni") !== null)(
  "the host of Patroni's leader and an etcd member is taken out and returned",
  { timeout: 900_000, retry: 0 },
  async () => {
    const night = await openNight(["patroni"], []);
    const { lab, run, onAll } = night;
    const askLeader = "curl -s -o /dev/null -w '%{http_code}' localhost:8008/leader || :";
    const findLeader = async () => lab.hosts[(await onAll(askLeader)).indexOf("200")].name;
    const leader = await findLeader();

    expect((await run("patch", "take-out", leader, "--yes")).code).toBe(0);
    expect(await lab.run(leader, "cat /proc/[0-9]*/comm || :")).not.toMatch(/patroni|postgres|etcd/);
    expect(await findLeader()).not.toBe(leader);
    expect([(await run("patch", "return", leader)).code, await findLeader()]).toEqual([0, leader]);
    await night.waitUntilHealthy();
    expect(night.listEvents("firing")).toEqual([]);
  },
);
