import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, Step } from "../../engine";
import { isListedAsSynchronous, waitedFor } from "../commits";
import type { Server } from "../snapshot";
import { holds } from "./judges";
import { literal, statement } from "./steps";

/** Why commits would hang on the target after its promotion, with standbys of these names; null if they would complete. */
export function findSynchronousShortage({ state, member }: Server, names: readonly string[]): Sentence | null {
  const awaited = state.kind === "value" ? waitedFor(state.value) : null;
  if (awaited === null) return null;
  const has = names.filter((name) => isListedAsSynchronous(awaited.wanted, name)).length;
  return has >= awaited.needs
    ? null
    : sentence("postgresql/commits-would-hang", { member, ...awaited, has, names: names.join(", ") });
}

/** `synchronous_standby_names` is not replicated, so a guarantee that only the old primary has ends with the promotion. */
export function warnOfLostGuarantee(old: Server, target: Server): readonly Sentence[] {
  const stored = old.storedSettings.kind === "value" ? old.storedSettings.value.synchronousStandbyNames : "";
  const wanted = old.lastState === null ? stored : (waitedFor(old.lastState)?.wanted ?? "");
  return wanted === "" || target.lastState === null || waitedFor(target.lastState) !== null
    ? []
    : [sentence("postgresql/warning.becomes-asynchronous", { primary: old.member, member: target.member, wanted })];
}

/**
 * A failover that leaves too few synchronous standbys would restore no writes. It then switches synchronous replication off, which the
 * operator must approve at the highest risk level.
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
