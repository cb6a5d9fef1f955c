// Checks a rebuild's copy before the server is stopped.
import { mergePartialRecoveryPlans } from "../../../../api/plan-parts";
import type { RecoveryAction } from "../../../../api/recovery";
import { listRefillBlockers } from "../../../server/recovery/refill";
import type { PostgresClusterSnapshot } from "../../snapshot";
import { buildStandbySetupParameters } from "./join-context";

export function requireRefill(
  rebuild: RecoveryAction<PostgresClusterSnapshot>,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    ...rebuild,
    plan: (snapshot, member, options, lookUp) => {
      const plan = rebuild.plan(snapshot, member, options, lookUp);
      const setup = buildStandbySetupParameters(snapshot, member);
      if (setup === null) return plan;
      const { primary: source, target } = setup;
      const senderCount = source.replication.kind === "value" ? source.replication.value.length : 0;
      const hasOwnSender = target.memberState.kind === "standby" && target.memberState.state.receiver !== null;
      const otherSenderCount = senderCount - Number(hasOwnSender);
      const refill = { engine: "postgresql", source, target, deletesFirst: false, otherSenderCount } as const;
      const blockers = lookUp === undefined ? [] : listRefillBlockers(refill, lookUp);
      return mergePartialRecoveryPlans(plan, { blockers });
    },
  };
}
