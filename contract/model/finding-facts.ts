// The facts that decisions read from the findings that belong to no engine.
import type { DeclaredFacts } from "../i18n/facts";
import type { MessageParam } from "../i18n/message";

/** Any finding may have these. The first five are message codes that reword one occurrence, and `error` quotes its server. */
export type WordingFacts = DeclaredFacts<{
  headline?: string;
  summary?: string;
  detail?: string;
  remedy?: string;
  advice?: string;
  error?: MessageParam;
  dismissalCode?: string;
}>;

/** Added to an outage whose hosts are probably down. */
export type LostHostFacts = DeclaredFacts<{ lostHosts: string }>;

/** Added to the finding about a former leader that a failover keeps stopped. */
export type FencedFacts = DeclaredFacts<{ fencedAt: number }>;

/** `team/StrandedWrites` */
export type StrandedFacts = DeclaredFacts<{
  member: string;
  successor: string;
  lostCount: number;
  command: string;
  unit?: string;
  isDoubted?: string;
}>;

/** `platform/PlannedStop` */
export type PlannedStopFacts = DeclaredFacts<{ operator: string; at: number }>;

/** `platform/DependencyDown` */
export type DependencyFacts = DeclaredFacts<{ rootId: string }>;

/** `assess/InMaintenance` */
export type MaintenanceFacts = DeclaredFacts<{ node: string; reason: string }>;

/** `verify/DataDiffers` */
export type DataDifferenceFacts = DeclaredFacts<{
  member: string;
  peers: string;
  units: string;
  foundAt: number;
  odd: "leader" | "replica" | "unknown";
}>;

/** The findings about what a successor lacks. `shortfall` is the code of that message. */
export type ShortfallFacts = DeclaredFacts<{ currentLeader: string; shortfall: string }>;

/** `discover/SettingsContradicted` */
export type ContradictionFacts = DeclaredFacts<{ member: string; entered: string }>;

/** A measured finding says when its trouble began. */
export type OnsetFacts = DeclaredFacts<{ onsetAt: number }>;

/** `assess/RequestsFailing` */
export type FailureFacts = DeclaredFacts<{ onsetAt: number; error: MessageParam; share: number }>;

/** `assess/RequestsSlow`, which also has the facts of its `likelyCause`. */
export type SlownessFacts = DeclaredFacts<{
  onsetAt: number;
  likelyCause: string;
  extent: string;
  culprit: string;
  timeMs: number;
}>;

/** Added to a cause of slowness whose client only sends more than usual. */
export type SenderFacts = DeclaredFacts<{ sendsMore: boolean }>;

/** A cause of slowness that names one kind of work. */
export type HeavyWorkFacts = DeclaredFacts<{ name: string; loadShare: number }>;

/** `assess/cause.slower-work` */
export type SlowerWorkFacts = DeclaredFacts<{ statement: string; writtenTables: string }>;

/** `assess/ThroughputDropped` and `assess/ByteRateDropped` */
export type ThroughputFacts = DeclaredFacts<{ figure: string; unit?: "bytes" }>;

/** `assess/DiskFilling` and `assess/FillingUp` */
export type CapacityFacts = DeclaredFacts<{ who: string }>;

/** The findings about one file system of a host. */
export type DiskFacts = DeclaredFacts<{ node: string; mountedOn: string }>;

/** `limit/Near` and `limit/Reached` */
export type LimitFacts = DeclaredFacts<{ limitKind: string; use: string; subject: string; used: number }>;

/** `logs/NewError` */
export type LogErrorFacts = DeclaredFacts<{ pattern: string; effect: string; onsetAt: number }>;

/** Every finding about a source of backups. */
export type BackupFacts = DeclaredFacts<{ name: string; node: string }>;

/** The findings about one backup, such as `backup/Failed`. */
export type BackupStateFacts = DeclaredFacts<{ label: string; error: string }>;

/** `access/PortUnreachable` and `access/LeaderUnreachable` */
export type ClosedPortFacts = DeclaredFacts<{ host: string; port: string; setting: string }>;

/** An engine's `FilesNearLimit`. */
export type OpenFileFacts = DeclaredFacts<{ maxFiles: number }>;

/** A finding about a leader that names its replicas, one of which may take over. */
export type ReplicaFacts = DeclaredFacts<{ replicas: string }>;

/** `assess/Overloaded` */
export type OverloadFacts = DeclaredFacts<{ sessions: number }>;
