import type { InDoubtResolverDeps } from "./execute/in-doubt";
import type { PlanningDeps } from "./plan/planning";
import type { LeaseManager } from "./ports";
import type { RunStoreDeps } from "./journal/run-store";
import type { OperatorContext } from "./journal/run-record";

export interface RecoveryRunnerDeps extends PlanningDeps, RunStoreDeps, InDoubtResolverDeps, OperatorContext {
  /** The host name of this computer, shown to operators on other computers. */
  readonly desktop: string;
  readonly leases: LeaseManager;
  readonly isReadOnly: () => boolean;
}
