import { describe } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mysql8 } from "./recovery-cluster";
import { defineRecoveryScenarios } from "./recovery-scenarios";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`MySQL recoveries on MySQL 8.4 ${why ?? ""}`, { timeout: 400_000 }, () => {
  defineRecoveryScenarios(mysql8, []);
});
