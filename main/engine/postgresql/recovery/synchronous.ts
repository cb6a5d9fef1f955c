import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, Step } from "../../engine";
import { isListedAsSynchronous, waitedFor } from "../commits";
import type { Server } from "../snapshot";
import { holds } from "./judges";
import { literal, statement } from "./steps";

/**
 * Returns a blocker if standbys with these names would not satisfy the target's `synchronous_standby_names`, so that
 * commits would hang after its promotion.
 */
export function findSynchronousShortage({ state, member }: Server, names: readonly string[]): Sentence | null {
  const awaited = state.kind === "value" ? waitedFor(state.value) : null;
  if (awaited === null) return null;
  const has = names.filter((name) => isListedAsSynchronous(awaited.wanted, name)).length;
  return has >= awaited.needs
    ? null
    : sentence("postgresql/commits-would-hang", { member, ...awaited, has, names: names.join(", ") });
}

/**
 * Warns if the target would commit asynchronously. `synchronous_standby_names` is not replicated, so a value set only
 * on the old primary stops applying after the promotion.
 */
export function warnOfLostGuarantee(old: Server, target: Server): readonly Sentence[] {
  const stored = old.storedSettings.kind === "value" ? old.storedSettings.value.synchronousStandbyNames : "";
  const wanted = old.lastState === null ? stored : (waitedFor(old.lastState)?.wanted ?? "");
  return wanted === "" || target.lastState === null || waitedFor(target.lastState) !== null
    ? []
    : [sentence("postgresql/warning.becomes-asynchronous", { primary: old.member, member: target.member, wanted })];
}

/**
 * Plans disabling synchronous replication if a failover leaves too few synchronous standbys, because writes would
 * otherwise stay blocked. The operator must approve this at the highest risk level.
 */
export function planWithoutSynchronous(
  target: Server,
  names: readonly string[],
): Pick<PlannedSteps, "steps" | "warnings" | "risk"> {
  const shortage = findSynchronousShortage(target, names);
  if (shortage === null) return { steps: [], warnings: [] };
  const { member, node } = target;
  const wanted = String(shortage.facts["wanted"]);
  const buildSetting = (value: string): string => `ALTER SYSTEM SET synchronous_standby_names = ${literal(value)}`;
  const restore = `${buildSetting(wanted)}; SELECT pg_reload_conf();`;
  const step: Step = {
    title: sentence("postgresql/step.disableSynchronous", { member }),
    node,
    effect: {
      kind: "calls",
      calls: [statement(target, buildSetting("")), statement(target, "SELECT pg_reload_conf()")],
    },
    changes: true,
    deadlineMs: 30_000,
    preconditions: [holds.solePrimary(member)],
    postconditions: [holds.commitsComplete(member)],
    undo: { kind: "none", reason: sentence("postgresql/no-undo.synchronous-disabled", { member, restore }) },
  };
  const warning = sentence("postgresql/warning.disables-synchronous", { ...shortage.facts, restore });
  return { steps: [step], warnings: [warning], risk: "R3" };
}
