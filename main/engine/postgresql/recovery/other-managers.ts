import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { assessHaManagers } from "../../shared/safety/other-managers";
import type { PostgresClusterSnapshot } from "../snapshot";

export function assessOtherManagers({ servers }: PostgresClusterSnapshot): PartialRecoveryPlan {
  return assessHaManagers(servers, {
    running: "postgresql/warning.other-managers",
    unchecked: "postgresql/warning.managers-not-seen",
  });
}
