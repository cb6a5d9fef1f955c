import { expect, it } from "vitest";
import { refereeTargets } from "../../../../tools/drill/referee/targets";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectRefereeToAgree, openNight } from "../../patch/night";

it.skipIf(checkLabRequirements("elasticsearch") !== null)(
  "one approval reboots the hosts of Elasticsearch under a writing client",
  { timeout: 1_200_000 },
  async () => {
    const night = await openNight(["elasticsearch"], [refereeTargets.elasticsearch]);
    expect.soft((await night.run("patch", "es1", "es2", "es3", "--reboot", "--yes")).code).toBe(0);
    expect(await night.lab.run("es1", "api GET _cluster/settings")).not.toContain("primaries");
    await night.waitUntilHealthy();
    await night.expectNoWriteLost();
    expectRefereeToAgree(night, (await night.ask("patch", "show")).run);
    expect(night.listEvents("firing")).toEqual([]);
  },
);
