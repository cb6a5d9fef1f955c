import type { Probes } from "../../../remote/probe/probe";
import type { EngineVersionPolicy } from "../../shared/versions";
import type { SettingFields, MemberConfig, MemberProbeResults } from "../member";

/** What a poll asks each server, and how the answers become the snapshot that the other parts read. */
export interface EngineReading<F extends SettingFields, P extends Probes, S> {
  /** A routine probe starts no process on the host. */
  probes(memberConfig: MemberConfig<F>): P;
  /**
   * Combines the poll results of all servers into a cluster snapshot, without side effects. A value that could not be
   * read must stay missing and never become zero.
   */
  snapshot(members: readonly MemberProbeResults<F, P>[]): S;
  /**
   * Returns what later snapshots of the cluster need and cannot read again. They receive it as each member's `memory`.
   * Building a snapshot twice from the same poll must give the same memory.
   */
  remember?(snapshot: S): EngineMemory;
  /**
   * The supported versions of the database or service. Absent only for the engine that monitors the hosts themselves.
   */
  readonly versions?: EngineVersionPolicy<S>;
  /** Set if the probes heed `MemberConfig.readsShapes`. Only such clusters have the switch. */
  readonly hasShapes?: true;
  /**
   * Returns true if nothing in a first poll could become a finding or change a verdict in a second one, a second later.
   * `status` and `check` then poll only once. Omit it if a rule reads the growth of a counter.
   */
  isSettledByOnePoll?(snapshot: S): boolean;
  /**
   * Returns true while a state may be going round in a loop. The polls then leave their usual interval, because a loop
   * of the same length would look the same in each of them.
   */
  mayOscillate?(snapshot: S): boolean;
}

export interface EngineMemory {
  /** Plain data, which is stored as JSON. */
  readonly value: unknown;
  /** A summary of the parts of `value` that must be saved at once. Other changes are saved within a minute. */
  readonly digest: string;
}
