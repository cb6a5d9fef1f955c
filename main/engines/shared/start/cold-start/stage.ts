// What an engine states about a cold start. `order.ts` decides on it.
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Condition } from "../../../api/recovery";
import type { LogPosition, MemberData } from "../../../api/safety";

export interface LeaderRule<M> {
  readonly kind: "leader";
  /** The members whose files say that they lead. */
  readonly recorded: readonly M[];
  /**
   * How another member comes to lead if the recorded one lacks data.
   * - `election`: the members with data hold one, which an outside store arbitrates.
   * - `failover`: the followers are started, and the operator fails over.
   * - `failover-to-best`: a start resets a follower's position, so only the best one is started for the failover.
   */
  readonly succession: "election" | "failover" | "failover-to-best";
}

export type StageRule<M> =
  /** The members start in the listed order. At least `minimum` must run, by default one. */
  | { readonly kind: "any"; readonly minimum?: number }
  | { readonly kind: "quorum"; readonly quorumSize: number }
  | LeaderRule<M>;

export interface StartTurn<M> {
  /** True if the stage has a leader by the time the member starts. */
  readonly isJoining: boolean;
  /** The member whose data the stage keeps. Null if the plan does not bring about a leader. */
  readonly first: M | null;
}

/** What a stage must have kept once it has a leader. */
export interface KeptData<M> {
  readonly first: M | null;
  /** The members that run before the gate and did not start empty, separated by commas. */
  readonly holders: string;
  /** True if some members may start only after the gate. */
  readonly hasJoiners: boolean;
  /** The last confirmed write on the disks of the members that the plan starts. */
  readonly committed: LogPosition | undefined;
}

/** Members that start together, such as the voters of a quorum or the servers of one shard. */
export interface StartStage<M> {
  /** Includes the members that are running. */
  readonly members: readonly M[];
  readonly rule: StageRule<M>;
  /** True if the members have a leader already. */
  readonly isFormed?: boolean;
  /** Set if the other stages are worth starting without this one. */
  readonly isOptional?: boolean;
  /** Set if the followers wait until all stages have their leaders. */
  readonly joinsLast?: boolean;
  /** The default is the data in the engine's facts about a start. */
  readonly readData?: (member: M) => MemberData;
  /** Without it, the engine knows no positions, and the plan names only the members that may lack data. */
  readonly formatPosition?: (position: LogPosition, member: M) => string;
  /** The last step's postconditions become part of the goal. A blocker leaves only this member stopped. */
  readonly planStart: (member: M, turn: StartTurn<M>) => PartialRecoveryPlan;
  /** The conditions to wait for before followers join and the next stage begins. */
  readonly gate?: readonly Condition[] | ((kept: KeptData<M>) => readonly Condition[]);
  readonly gateMs?: number;
}
