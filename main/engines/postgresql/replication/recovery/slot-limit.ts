import { getNamedMember, readFacts } from "../../../../../contract/i18n/facts";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { RecoveryAction, Step } from "../../../api/recovery";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../snapshot";
import { isMajorVersionBelow } from "../reading/versions";
import type { SlotStepFacts } from "./facts";

/** Makes every plan that creates a replication slot say so if nothing limits the WAL that the slot retains. */
export function warnOfUnlimitedSlots(
  recovery: RecoveryAction<PostgresClusterSnapshot>,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      const warnings = snapshot.servers.flatMap((server) => listSlotWarnings(server, plan.steps));
      return warnings.length === 0 ? plan : mergePartialRecoveryPlans(plan, { warnings });
    },
  };
}

function listSlotWarnings(server: PostgresServerSnapshot, steps: readonly Step[]): readonly Warning[] {
  const { member, parameters } = server;
  const slots = steps
    .map(({ title }) => title)
    .filter(({ code, facts }) => code === "postgresql/step.createSlot" && getNamedMember(facts) === member)
    .map(({ facts }) => readFacts<SlotStepFacts>(facts).slot ?? "");
  if (slots.length === 0) return [];
  if (parameters.kind !== "value") return warnOfFailedCheck("safety/check.slot-limit", member, parameters);
  const hasSetting = !isMajorVersionBelow(server, 13);
  if (hasSetting && parameters.value["max_slot_wal_keep_size"] !== "-1") return [];
  const code = hasSetting ? "postgresql/warning.slot-unlimited" : "postgresql/warning.slot-unlimitable";
  return [createWarning(code, ["clients-refused eventually"], { member, slots: slots.join(", ") })];
}
