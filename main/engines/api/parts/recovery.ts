import type { Message } from "../../../../contract/i18n/message";
import type { EnginePreflightConfig } from "../../shared/plans/preflight";
import type { Condition, PlanLookup, RecoveryAction } from "../recovery";
import type { EngineSafetyFacts } from "../safety";

/** How the cluster can be changed. The engine only plans; the runner sends the commands. */
export interface EngineRecovery<S> {
  /** In the order in which they are offered. */
  readonly actions: readonly RecoveryAction<S>[];
  /** Evaluates a recovery condition against a snapshot, without side effects. Create it with `createConditionEvaluator`. */
  evaluateCondition(snapshot: S, condition: Condition, lookUp?: PlanLookup): Message | null;
  /** The facts on which the shared safety rules decide. Absent only for an engine that has no servers to start or promote. */
  readonly safety?: EngineSafetyFacts<S>;
  readonly preflight?: EnginePreflightConfig<S>;
}
