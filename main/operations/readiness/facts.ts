// What a readiness check has read. Everything that follows from it is a pure function.
import type { Message } from "../../../contract/i18n/message";
import type { ClusterDependency } from "../../../contract/logic/platform";
import type { Assessment } from "../../../contract/model/assessment";
import type { BackupDiscovery } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { BlindSpot, Preflight } from "../../../contract/model/preflight";
import type { FailureDomain } from "../../../contract/model/readiness";
import type { RunRecord } from "../../../contract/model/recovery";
import type { FailureImpact } from "../../../contract/model/tolerance";
import type { DriftReport, VerificationStatus } from "../../../contract/model/verification";
import type { ClientPath } from "../../engines/api/parts/clients";
import type { ConnectionSurvey } from "../../engines/shared/connections/survey";
import type { BootCondition } from "../../engines/shared/control/boot";
import type { RebootRemark } from "../../engines/api/reboot";
import type { HostDuty } from "./duties/duties";

/** The result of one part of the check, or why it has none. */
export type Attempt<T> = { readonly value: T; readonly problem?: never } | { readonly problem: Message };

/** A cluster at one poll, with its engine's predictions for that poll. */
export interface ObservedCluster {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  /** True if the poll is too old for any prediction. */
  readonly isStale?: boolean;
  /** The clusters that it relies on directly. */
  readonly dependencies: readonly ClusterDependency[];
  /** The services that its settings name, but that are no saved cluster. */
  readonly unmonitored: readonly { readonly engine: string; readonly hosts: readonly string[] }[];
  predictImpacts(ended: ReadonlySet<string>): readonly FailureImpact[];
  survivesWithout(service: string, ended: ReadonlySet<string>): boolean;
}

export interface ServerBoot {
  readonly member: string;
  readonly node: string;
  readonly conditions: readonly Attempt<BootCondition>[];
}

export interface PlanFacts {
  readonly preflight: Preflight;
  /** Absent for a recording, which has no tries. */
  readonly connections?: ConnectionSurvey;
  readonly clients: ClientPath;
  /** The members that refuse writes after a restart, whatever their role was. */
  readonly startingReadOnly: readonly string[];
  /** By member, what speaks against its return from a reboot, and what could not be checked. */
  readonly nextBoots: ReadonlyMap<string, readonly RebootRemark[]>;
  readonly failoverTools: readonly string[];
}

export interface ReadinessFacts extends ObservedCluster {
  /** By cluster ID: this cluster, and all that it relies on. */
  readonly observed: ReadonlyMap<string, ObservedCluster>;
  /** By cluster ID, why no failover would work in the clusters that this one relies on. */
  readonly requiredFailoverBlockers?: ReadonlyMap<string, readonly Message[]>;
  readonly requiredConnections?: ReadonlyMap<string, ConnectionSurvey>;
  readonly domains: readonly FailureDomain[];
  readonly plans: Attempt<PlanFacts>;
  readonly boots: readonly ServerBoot[];
  /** Null unless the cluster could have backup sources and has none. */
  readonly backupSearch: Attempt<BackupDiscovery> | null;
  /** Null if the engine keeps no data to compare. */
  readonly verification: VerificationStatus | null;
  readonly drift: Attempt<DriftReport>;
  readonly duties?: readonly HostDuty[];
  readonly blindSpots?: readonly BlindSpot[];
  readonly runs: readonly RunRecord[];
  readonly nowMs: number;
  hasMessage(code: string): boolean;
}
