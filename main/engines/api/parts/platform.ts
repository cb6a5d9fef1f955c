import type { SettingFields, MemberConfig } from "../member";

/** How the cluster relies on other clusters, and they on it. */
export interface EnginePlatform<F extends SettingFields, S> {
  /**
   * Orders the clusters of a platform where no dependency does: lower ranks start first and stop last. The default is that
   * of a database. Engines that run jobs come after it, because their settings do not name the databases that the jobs use.
   */
  readonly startRank?: number;
  /** Lists the clusters of other engines that a member relies on, so that the platform view can name one as a cause. */
  dependencies?(memberConfig: MemberConfig<F>): MemberDependencies;
  /**
   * Returns true if clients are still served while a service in `dependencies` is down, together with the servers in
   * `ended`. Without this method, the cluster is taken to stop with any of them.
   */
  survivesWithout?(snapshot: S, service: string, ended: ReadonlySet<string>): boolean;
  /** The engine whose service this one provides too. A dependency on that engine can then be on a cluster of this one. */
  readonly provides?: string;
  /** Lists the names that other clusters' settings may use in place of this cluster's hosts, such as an HDFS nameservice. */
  aliases?(memberConfig: MemberConfig<F>): readonly string[];
}

/**
 * Maps an engine's ID to the addresses at which a member uses that service, such as `z1:2181,z2:2181/kafka`. With an
 * empty string, the addresses are unknown and any cluster of that engine on the same hosts is assumed.
 */
export type MemberDependencies = Readonly<Record<string, string>>;

export const defaultStartRank = 70;
