import type { RecoveryTrait } from "../../../../contract/model/traits";
import type { Engine } from "../../../engines/api/engine";
import type { SettingFields } from "../../../engines/api/member";
import type { PlanLookup, PlannedSteps, RecoveryAction } from "../../../engines/api/recovery";
import { enforceSafetyRules } from "../../../engines/shared/safety/enforce";
import type { Probes } from "../../../remote/probe/probe";

/** A recovery that a feature puts together for any engine. No view offers it, and the engine's safety rules apply to it. */
export interface ComposedRecovery {
  readonly action: string;
  readonly traits?: readonly RecoveryTrait[];
  readonly baseEffect: RecoveryAction<unknown>["baseEffect"];
  readonly preparesMembers?: true;
  plan<F extends SettingFields, P extends Probes, S>(
    engine: Engine<F, P, S>,
    snapshot: S,
    lookUp?: PlanLookup,
  ): PlannedSteps;
}

const composedVerifyMs = 60_000;

export function bindToEngine<F extends SettingFields, P extends Probes, S>(
  composed: ComposedRecovery,
  engine: Engine<F, P, S>,
  target: string,
): RecoveryAction<S> {
  const recovery: RecoveryAction<S> = {
    action: composed.action,
    traits: composed.traits ?? [],
    baseEffect: composed.baseEffect,
    ...(composed.preparesMembers && { preparesMembers: true }),
    answers: [],
    verifyWithinMs: composedVerifyMs,
    blockers: () => [],
    targets: () => [{ target, blockers: [] }],
    plan: (snapshot, _target, _options, lookUp) => composed.plan(engine, snapshot, lookUp),
  };
  return engine.recovery.safety === undefined ? recovery : enforceSafetyRules(engine.recovery.safety, recovery);
}
