import { describe, it } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { startDrillClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

describe.skipIf(checkLabRequirements("mariadb") !== null)("failed steps in mysql", { timeout: 600_000 }, () => {
  const site = useSite("mariadb", "mysql", "ma1", (lab) => startDrillClient(lab, drillTargets.mariadb));

  it("live: mysql / switchover: survives the failure of each step", { tags: ["core"] }, () =>
    failEveryStep(site, { action: "mysql/switchover" }),
  );
});
