import { describe } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mariadb } from "./recovery-cluster";
import { defineMariadbScenarios, defineRecoveryScenarios } from "./recovery-scenarios";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`MySQL recoveries on MariaDB ${why ?? ""}`, { timeout: 400_000 }, () => {
  defineRecoveryScenarios(mariadb, ["core"]);
  defineMariadbScenarios(mariadb);
});
