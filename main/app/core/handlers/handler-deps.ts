import type { AlertingSubsystem } from "../../../reporting/alerts/alerting";
import type { PendingFencingWatcher } from "../../../operations/automatic/fence-watcher";
import type { AutoRecoveryScheduler } from "../../../operations/automatic/scheduler";
import type { StartCheckTracker } from "../../../operations/automatic/start";
import type { BackupTracking } from "../../../monitor/backups/start";
import type { JobTracker } from "../../../monitor/jobs/start";
import type { ConnectionsAndCredentials } from "../../../fleet/credentials/connections";
import type { Investigator } from "../../../monitor/investigate/investigator";
import type { SettingsFollower } from "../../../fleet/discover/follow/start";
import type { OperationController } from "../../../operations/shared/controller";
import type { Ledger } from "../../../operations/shared/ledger";
import type { PlatformRecord } from "../../../operations/platform/operation";
import type { SuggestionChecker } from "../../../recovery/preflight/suggestion-checker";
import type { ReadinessChecker } from "../../../operations/readiness/checker";
import type { Services } from "../../../services";
import type { SharedFacts } from "../../../recovery/team/shared-facts";
import type { Comparisons } from "../../../monitor/verify/start";
import type { CoreContext } from "../context";
import type { HostWork } from "../start-host-work";
import type { Rehearsals } from "../../../operations/rehearsal/start";
import type { CopyTracker } from "../../../operations/restore/tracker";
import type { PollFreshnessChecker } from "../../../recovery/runner/execute/freshness";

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
  readonly trust: PollFreshnessChecker;
}
