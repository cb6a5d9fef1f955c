import type { UnknownRunOutcomeResolverDeps } from "./execute/in-doubt";
import type { PlanningDeps } from "./plan/planning";
import type { LeaseManager, SharedFactsPort } from "./ports";
import type { RunStoreDeps } from "./journal/run-store";
import type { OperatorNameAndClock } from "./journal/run-record";
import type { Message } from "../../../contract/i18n/message";

export interface RecoveryRunnerDeps
  extends PlanningDeps, RunStoreDeps, UnknownRunOutcomeResolverDeps, OperatorNameAndClock {
  /** The host name of this computer, shown to operators on other computers. */
  readonly desktop: string;
  readonly leases: LeaseManager;
  readonly facts?: SharedFactsPort;
  /** Returns which read-only setting applies to the cluster, or null if none does. */
  readonly explainReadOnly: (clusterId: string) => Message | null;
}
