import type { SettingFields, MemberConfig } from "../member";
import type { JobSource, RunArchive } from "../jobs";

/** Where the runs of batch jobs are listed. */
export interface EngineJobs<F extends SettingFields, S> {
  /** Returns null while no server can list them. */
  findSource(snapshot: S): JobSource | null;
  /** Returns null unless the member is a history server. The clusters of its platform may use it too. */
  findArchive?(memberConfig: MemberConfig<F>): RunArchive | null;
  /** Returns true if the member's runs are applications of the cluster that it relies on, which lists them too. */
  sharesRuns?(memberConfig: MemberConfig<F>): boolean;
}
