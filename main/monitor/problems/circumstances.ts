// What is known about a cluster beyond one poll. `start.ts` gathers it, and `build.ts` decides with it.
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { PlannedStop, PlatformRun } from "../../../contract/model/platform";
import type { RunRecord } from "../../../contract/model/recovery";
import { emptyEventRecord, type EventRecord } from "./events/record";
import type { MaintenanceByHost } from "./work/windows";

export interface SeenBackup {
  readonly name: string;
  readonly firstSeenAtMs: number;
  readonly lastSeenAtMs: number;
}

/** An old leader that a failover could not reach, and that would lead again if it started. */
export interface UnfencedLeader {
  readonly member: string;
  readonly node: string;
  readonly successor: string;
  readonly replacedAtMs: number;
}

export interface PlatformCircumstances {
  /** The current assessments of the clusters that this one relies on, in the order in which they start. */
  readonly required?: readonly Assessment[];
  /** Absent unless the cluster is a part of a platform, and does not serve. */
  readonly dependentNames?: readonly string[];
  readonly stop?: PlannedStop | undefined;
  /** True if the cluster cannot start alone, because one that it relies on is stopped too. */
  readonly startsWithPlatform?: boolean;
  /** The platform's start or stop, while it changes this cluster. */
  readonly run?: PlatformRun | undefined;
}

export interface Circumstances {
  readonly windows: MaintenanceByHost;
  readonly runs: readonly RunRecord[];
  /** The acceptances that are in force. */
  readonly acceptances: readonly Acceptance[];
  /** The last backup that was seen on each member. */
  readonly backups: ReadonlyMap<string, SeenBackup>;
  readonly events: EventRecord;
  readonly unfenced: readonly UnfencedLeader[];
  readonly platform: PlatformCircumstances;
  readonly isFence: (action: string) => boolean;
  readonly findDiagnosis: (finding: Finding) => Finding["diagnosis"];
}

export const noCircumstances: Circumstances = {
  windows: new Map(),
  runs: [],
  acceptances: [],
  backups: new Map(),
  events: emptyEventRecord,
  unfenced: [],
  platform: {},
  isFence: () => false,
  findDiagnosis: () => undefined,
};
