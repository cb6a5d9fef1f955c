import type { AlertingSubsystem } from "../../alerts/alerting";
import type { PendingFencingWatcher } from "../../automatic/fence-watcher";
import type { AutoRecoveryScheduler } from "../../automatic/scheduler";
import type { StartCheckTracker } from "../../automatic/start";
import type { BackupTracking } from "../../backups/start";
import type { JobTracker } from "../../jobs/start";
import type { ConnectionsAndCredentials } from "../../credentials/connections";
import type { Investigator } from "../../investigate/investigator";
import type { SettingsFollower } from "../../discover/follow/start";
import type { OperationController } from "../../operation/controller";
import type { Ledger } from "../../operation/ledger";
import type { PlatformRecord } from "../../platform/operation";
import type { SuggestionChecker } from "../../preflight/suggestion-checker";
import type { ReadinessChecker } from "../../readiness/checker";
import type { Services } from "../../services";
import type { SharedFacts } from "../../team/shared-facts";
import type { Comparisons } from "../../verify/start";
import type { CoreContext } from "../context";
import type { HostWork } from "../start-host-work";
import type { Rehearsals } from "../../rehearsal/start";
import type { CopyTracker } from "../../restore/tracker";

/** Everything that the core has started. */
export interface HandlerDeps extends Services, CoreContext, ConnectionsAndCredentials, HostWork {
  readonly alerting: AlertingSubsystem;
  readonly platforms: Ledger<PlatformRecord>;
  readonly comparing: Comparisons;
  readonly readiness: ReadinessChecker;
  readonly operations: OperationController;
  readonly rehearsals: Rehearsals;
  readonly backups: BackupTracking;
  readonly jobs: JobTracker;
  readonly copies: CopyTracker;
  readonly investigator: Investigator;
  readonly follower: SettingsFollower;
  readonly suggestions: SuggestionChecker;
  readonly facts: SharedFacts;
  readonly fences: PendingFencingWatcher;
  readonly startChecks: StartCheckTracker;
  readonly byItself: AutoRecoveryScheduler;
}
