import type { ClusterSummary } from "../../../contract/model/assessment";
import type { AutoRecoveryRecord, ScheduledRecovery } from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import type { ExitReason } from "../../engines/shared/process/exit-reason";
import type { AutoRecoveryRequest } from "./policy";
import type { FailoverReadiness } from "../../monitor/poll/failover-readiness";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { AuditLog } from "../../base/store/audit-log";

export interface AutoRecoveryDeps {
  readonly clock: Clock;
  readonly runner: Pick<RecoveryRunner, "plan" | "approveAutomatically" | "explainManualApproval" | "runs" | "stop">;
  readonly log: AuditLog<AutoRecoveryRecord>;
  /** Looks up a saved cluster by ID. Returns null if the cluster has been removed. */
  readonly getCluster: (clusterId: string) => Cluster | null;
  readonly fleet: () => readonly ClusterSummary[];
  readonly findReadiness: (clusterId: string) => FailoverReadiness | null;
  /** Returns true if automatic recovery is disabled globally, which overrides each cluster's settings. */
  readonly isOff: (clusterId: string) => boolean;
  /** Returns true if any host of the cluster is in maintenance. */
  readonly isMaintained: (cluster: Cluster) => boolean;
  /** Returns what another installation has left on the hosts against this recovery. */
  readonly findSharedHold?: (cluster: Cluster, planRequest: AutoRecoveryRequest) => Message | null;
  /** Determines how a stopped member's process exited. */
  readonly howEnded: (cluster: Cluster, member: string) => Promise<ExitReason>;
  /** Converts any error into a user-facing message. */
  readonly describeError: (error: unknown) => Message;
  /** Returns the reason for starting the recovery, which is recorded in the journal. */
  readonly describeReason: (planRequest: AutoRecoveryRequest) => string;
  readonly upcoming: (clusterId: string, upcoming: ScheduledRecovery | null) => void;
  /**
   * Notifies the user that a recovery is about to start, has been postponed or has finished. An urgent notification is
   * also sent during quiet hours.
   */
  readonly call: (cluster: Cluster, what: readonly Message[], isUrgent: boolean) => void;
}
