import { describe, expect, it } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { startDrillClient } from "./clients";
import { failEveryRehearsalStep, failEveryStep, killLeader, switchOffLeader, useSite } from "./harness";

describe.skipIf(checkLabRequirements("postgresql") !== null)("failed steps in postgresql", { timeout: 600_000 }, () => {
  const site = useSite("postgresql", "postgresql", "p1", (lab) => startDrillClient(lab, drillTargets.postgresql));

  it("live: postgresql / restart-server: survives the failure of each step", () =>
    failEveryStep(site, { action: "postgresql/restart-server", role: /primary$/, isSoleLeader: true }));

  it("live: postgresql / switchover: is not rehearsed if the old primary could not follow", async () => {
    const file = "/etc/postgresql/15/main/pg_hba.conf";
    const reload = "systemctl reload postgresql@15-main";
    await site.lab.run("p2", `sed -i.kept '/^host replication/d' ${file}; ${reload}`);
    try {
      const { clusterId } = await site.app.read();
      expect(await site.app.ask("rehearsal:plan", { clusterId, target: "p2" })).toMatchObject({
        state: "refused",
        objections: ["p1", "p3"].map((member) => ({
          code: "connections/fails.promotion",
          facts: { member, peer: "p2" },
        })),
      });
    } finally {
      await site.lab.run("p2", `cat ${file}.kept >${file}; ${reload}`);
    }
  });

  it("live: postgresql / switchover: survives the failure of each step of a rehearsal", { timeout: 1_500_000 }, () =>
    failEveryRehearsalStep(site),
  );

  it("live: postgresql / failover: survives the failure of each step", () =>
    failEveryStep(site, { action: "postgresql/failover", causeOutage: killLeader(drillTargets.postgresql.unit) }));

  it("live: postgresql / failover-on-attestation: survives the failure of each step", () =>
    failEveryStep(site, { action: "postgresql/failover-on-attestation", causeOutage: switchOffLeader }));
});
