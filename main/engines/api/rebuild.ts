// What an engine supplies for a rebuild from backup. `shared/safety/total-loss.ts` decides whether one may run.
import type { Message } from "../../../contract/i18n/message";
import type { Reachability } from "../../../contract/model/health";
import type { PartialRecoveryPlan } from "./plan-parts";
import type { Condition, PlanLookup, Step } from "./recovery";
import type { MemberData } from "./safety";

export interface RebuildMember {
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  /** True if its host shows that the database server does not run. */
  readonly isDown: boolean;
  /** Set if it led last, so that clients are most likely still sent to it. */
  readonly ledLast?: boolean;
  readonly data: MemberData;
  /** Why Evenkeel could not start it. */
  readonly blockers: readonly Message[];
  readonly files: MemberFiles;
  /** The steps that keep it from starting while its files are replaced. */
  readonly stops: readonly Step[];
  readonly conditions: Readonly<Record<"stopped" | "empty" | "filled", Condition>>;
}

export interface MemberFiles {
  readonly dataDirectory: string;
  readonly account: string;
  /** The paths, without their numbers, of the binary log and then of the relay log. */
  readonly logStems?: readonly string[];
  /** Set if a link to a WAL directory may stay in a data directory that is about to be filled. */
  readonly keepsWalLink?: true;
}

/** What the checked copy has shown of the cluster. */
export interface RestoredServer {
  readonly version: string;
  readonly replicationRoles: readonly { readonly name: string; readonly isSuperuser: boolean }[];
  /** True if its settings have a replication login. */
  readonly hasLogin: boolean;
  /** The replication slots that it has been given for the archives that stream its log. */
  readonly archiveSlots: readonly string[];
  /** The scheduled events that replication has disabled on the replica that was backed up. */
  readonly disabledEvents: readonly string[];
  /** Where the stopped copy is, and the account that owns it. */
  readonly files: Readonly<Record<"dataDirectory" | "configFile" | "account", string>>;
}

export interface LeaderOrder {
  readonly leader: string;
  /** The members that are rebuilt from the leader afterwards. */
  readonly followers: readonly string[];
  /** The members whose hosts are attested to be off. */
  readonly gone: readonly string[];
  /** The version of the restored data. */
  readonly version: string;
}

export interface RebuildOrder extends LeaderOrder {
  readonly restored: RestoredServer;
  readonly replicationUser: string | undefined;
}

export interface EngineRebuild<S> {
  /** The recovery that makes an emptied member a replica. */
  readonly refillAction: string;
  /** The recovery that fences a member that returns. Absent if the cluster does that itself. */
  readonly fenceAction?: string;
  /** The account that the copy creates for the replicas, and the file in the data directory that gets its login. */
  readonly newLogin?: { readonly user: string; readonly file: string };
  listBlockers(snapshot: S): readonly Message[];
  listMembers(snapshot: S, lookUp: PlanLookup): readonly RebuildMember[];
  /**
   * Plans what the copy still needs, and says what it lacks. The steps come before the installation, so that the engine's
   * ordinary recoveries can do all that follows it.
   */
  prepareCopy(snapshot: S, order: RebuildOrder, lookUp: PlanLookup): PartialRecoveryPlan;
  /** Plans from the moment at which the leader's directory has the restored data. */
  planLeader(snapshot: S, order: LeaderOrder): PartialRecoveryPlan;
}
