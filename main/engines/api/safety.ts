// The facts that an engine supplies to the rules in `shared/safety`. An engine reports what it read, and the rules decide.
import type { Message } from "../../../contract/i18n/message";
import type { FindingCode } from "../../../contract/model/health";
import type { EvidenceId } from "../../../contract/model/metric";
import type { LossComparison } from "../../../contract/model/plan-effects";
import type { ConnectionNeed, ConnectionOccasion } from "./connections";
import type { PartialRecoveryPlan } from "./plan-parts";
import type { Condition, HostPrerequisite, PlanLookup, Replacement, Step } from "./recovery";
import type { LockOutage, LockRivalry } from "../shared/safety/leader-lock";
import type { Outage } from "../shared/safety/leader-replacement";
import type { Rivalry } from "../shared/safety/split-brain";
import type { Interruption, WorkReading } from "./work-in-flight";

export interface EngineSafetyFacts<S> {
  /** Lists each leader with the members that could replace it. The list is empty for an engine without leaders. */
  listTakeoverGroups(snapshot: S): readonly TakeoverGroup[];
  /** Describes who may still lead, for a plan that replaces a leader. Required if any plan promotes during an outage. */
  describeOutage?(snapshot: S, replacement: Replacement): Outage | LockOutage;
  /**
   * Compares a member that a plan would fence with the others that claim to lead. `promoted` is the successor that an
   * earlier failover chose. Returns null if membership of a quorum decides instead.
   */
  describeRivalry?(snapshot: S, member: string, promoted?: string): Rivalry | LockRivalry | null;
  /**
   * Describes what starting this member would bring together. Returns null if the member keeps no data, or if it is
   * running and would come back with its data. `lookUp` is absent in routine polls.
   */
  describeStart(snapshot: S, member: string, lookUp?: PlanLookup): StartFacts | null;
  /** Lists the checks of what the member reads only when it starts, such as its configuration files. */
  listStartChecks(snapshot: S, member: string): readonly HostPrerequisite[];
  /** Like `listStartChecks`, for configuration that Evenkeel reads and compares itself because the engine has no validator. */
  inspectConfiguration?(snapshot: S, member: string, lookUp: PlanLookup): PartialRecoveryPlan;
  /** Lists the connections between running members that the occasion would make. */
  listConnections?(snapshot: S, occasion: ConnectionOccasion, lookUp: PlanLookup): readonly ConnectionNeed[];
  /** Reads the work on a member that the interruption would end. A member that does not serve has none. */
  readWorkInFlight(snapshot: S, interruption: Interruption, lookUp: PlanLookup): readonly WorkReading[];
  /** Compares a replaced leader that has been fenced with its successor. Returns null if the member is not fenced. */
  describeStrandedWrites?(snapshot: S, member: string, lookUp: PlanLookup): StrandedWrites | FailedComparison | null;
  /**
   * Describes what a start of this member would discard, for an engine in which a former leader takes over its successor's
   * data automatically. Returns null if the member is known to hold nothing of its own.
   */
  describeDiscardedWrites?(snapshot: S, member: string, lookUp: PlanLookup): DiscardedWrites | null;
  /** The same for a step that `overwrites` the member, as a rewind does. */
  describeOverwrittenWrites?(snapshot: S, member: string, lookUp: PlanLookup): DiscardedWrites | null;
}

export interface DiscardedWrites {
  readonly writes: StrandedWrites | FailedComparison;
  /** The ways to save them, the most useful first. Empty if the files cannot be located. */
  readonly copies: readonly WritesCopy[];
  /** Holds while the member accepts no further write. */
  readonly isOutOfService: Condition;
  /** Set while no successor has been elected. The member keeps its writes if it is back before that. */
  readonly mayStillLead?: boolean;
}

/** The files that hold a replaced leader's own writes, as its host sees them. */
export interface WritesCopy {
  readonly account: string;
  readonly directory: string;
  /** Names or shell patterns. */
  readonly files: readonly string[];
  /** Set if a rewind or rebuild replaces this directory, so that no copy may be kept in it. */
  readonly dataDirectory?: string;
  /** Says how to get the writes back from a copy of these files. */
  readonly form: Message;
  /** Why the files may not hold all of those writes. */
  readonly doubt?: Message;
  /** Set if the writes are only in memory: the step that writes the files, and their size at most. */
  readonly unwritten?: { readonly step: Step; readonly sizeBytes: number };
}

/** Why a replaced leader could not be compared with its successor. */
export interface FailedComparison {
  readonly problem: Message;
  /** Set if the writes cannot be counted, but the member's log is known to go further than its successor's. */
  readonly unsent?: LossComparison["unsent"];
}

export interface StrandedWrites {
  readonly successor: string;
  /** The successor lacks at least this many of the member's committed transactions, or of its keys. */
  readonly lostCount: number;
  readonly unit: LossComparison["unit"];
  /** How many more only the member has. The successor may have received and then deleted them. */
  readonly doubtedCount?: number;
  /** Why it may lack more. */
  readonly doubts: readonly Message[];
  /** Set if the member confirms writes before they are on its disk. */
  readonly crashDoubt: Message | null;
  /** A shell command that lists the transactions on the member's host. */
  readonly command?: string;
}

/** A way in which a candidate is less than a full replacement for its leader. */
export type ShortfallKind =
  /** It holds another cluster's data. */
  | "other-cluster"
  /** Its promotion would fail, or no one could connect to it afterwards. */
  | "cannot-lead"
  /** No server could replicate from it. That keeps it from leading only while there is one that would have to. */
  | "cannot-feed"
  /** The operator has ruled it out, as with priority 0. */
  | "excluded"
  /** It is stopped or hung. */
  | "down"
  /** Its state could not be read. */
  | "unread"
  /** The operator keeps it behind on purpose. */
  | "delayed"
  /** It does not receive the leader's writes now. */
  | "not-replicating"
  /** Another candidate that can lead holds more of a failed leader's writes. */
  | "behind-peer"
  /** It holds writes that the leader never had. */
  | "diverged"
  /** The leader does not send it the changes to some data. */
  | "missing-data"
  /** It is sent the changes to all data, but a client can write in a way that replication passes over. */
  | "may-miss-writes"
  /** A verification has named its copy as the one that differs. */
  | "data-differs"
  /** A verification has named the leader's copy as the one that differs, and clients have worked with that copy. */
  | "leader-data-differs"
  /** As the leader it would refuse writes, or its replicas could not follow it, until a setting is changed. */
  | "refuses-writes"
  /** As the leader it accepts writes only while the old leader follows it, so a switchover works and a failover does not. */
  | "needs-old-leader"
  /** As the leader it would refuse some of the leader's clients, whose accounts or access rules it lacks. */
  | "refuses-clients"
  /** Some server could not replicate after its promotion, because a login would be refused. */
  | "refuses-replicas"
  /** It would do less than the leader does: have no archiving, no scheduler, weaker durability or lower limits. */
  | "differs"
  /** A passing state that a planned change should wait for, such as a backup's lock. */
  | "busy";

export interface Shortfall {
  readonly kind: ShortfallKind;
  /** Names the member, the cause and the way out. */
  readonly message: Message;
  /** The engine's own finding about this cause, if it has one. The shared findings do not repeat it. */
  readonly reportedAs?: FindingCode;
}

export interface TakeoverCandidate {
  readonly member: string;
  readonly shortfalls: readonly Shortfall[];
  /** The engine's preferences among equally fit candidates, such as a priority. They are compared in order, and the lower one wins. */
  readonly penalties?: readonly number[];
}

export interface TakeoverGroup {
  /** The leader, if it serves clients now. Null means an outage, in which only a danger to data blocks a promotion. */
  readonly leader: string | null;
  /** What applies to every candidate, such as sentinels that cannot reconfigure a server. */
  readonly shortfalls?: readonly Shortfall[];
  readonly candidates: readonly TakeoverCandidate[];
  /** Set by `rankTakeoverGroups`, which puts the best candidate first. */
  readonly isRanked?: true;
  readonly evidence: readonly EvidenceId[];
}

/** A place in a cluster's history, with the most significant number first, such as a term and an index. */
export type LogPosition = readonly number[];

/** What a running member holds, or what a stopped one would load. */
export type MemberData =
  | {
      readonly kind: "present";
      readonly clusterId?: string | undefined;
      /** The member holds nothing after this position. */
      readonly end?: LogPosition | undefined;
      /** The member holds confirmed writes at least up to this position. A crashed leader's unconfirmed tail does not count. */
      readonly committed?: LogPosition | undefined;
      /** The exact position of the last write in the member's log, which may be unconfirmed. */
      readonly lastWrite?: LogPosition | undefined;
    }
  | { readonly kind: "empty" }
  | { readonly kind: "unmounted"; readonly path: string }
  | { readonly kind: "unread"; readonly reason: Message };

export interface StartPeer {
  readonly member: string;
  readonly state: "leading" | "running" | "down" | "unknown";
  readonly data: MemberData;
  /** True if the peer and the member would accept each other, although one would lose confirmed writes to the other. */
  readonly hasOtherHistory?: boolean;
}

export interface StartFacts {
  readonly member: string;
  readonly data: MemberData;
  /** The other members that hold copies of the same data. For a voter, only the other voters. */
  readonly peers: readonly StartPeer[];
  readonly role:
    | { readonly kind: "leader" }
    /** `isOverwritten` is true if a follower discards the data that its leader lacks, instead of failing to follow. */
    | { readonly kind: "follower"; readonly isOverwritten: boolean }
    | { readonly kind: "voter"; readonly quorumSize: number };
  /** True if a follower's own files would make it lead, unless a recovery corrects them before the start. */
  readonly isSavedAsLeader?: boolean;
  /** Set if the member cannot rejoin with an empty directory. The message names the recovery that rebuilds it. */
  readonly emptyBlocker?: Message | undefined;
  /** Faults in the member's data files that will probably make the start fail. */
  readonly damage?: { readonly faults: readonly Message[]; readonly isServing: boolean };
  /** The engine's own words for an obstacle, where it knows a better way out than the general text gives. */
  readonly explain?: (obstacle: StartObstacle) => readonly Message[] | undefined;
}

export interface StartObstacle {
  readonly kind:
    | "unmounted"
    | "other-cluster"
    | "other-history"
    | "second-leader"
    | "would-overwrite"
    | "would-be-overwritten"
    | "majority-without-data";
  /** The other members that the obstacle is about. */
  readonly members: readonly string[];
}
