// What an engine supplies of its batch jobs. `main/monitor/jobs` groups, stores and judges the runs.
import type { Message } from "../../../contract/i18n/message";
import type { Finding } from "../../../contract/model/health";
import type { ImportantJobStatus, JobRun, RunProfile } from "../../../contract/model/jobs";
import type { Probe, Reading } from "../../remote/probe/probe";

export type AskHost = <T>(node: string, probe: Probe<T>) => Promise<Reading<T>>;

export interface ReportedRun extends Omit<JobRun, "failure" | "profile"> {
  /** What the server says about the run's end, unfiltered. It is never stored. */
  readonly diagnostics: string;
  /** The cause of a failure that the server shows by a state, without words. */
  readonly sign?: "lost-node" | "executors";
  /** Yields the ends of the logs that may hold its error, the most telling first. Those that cannot be read are left out. */
  readonly readLogs?: (ask: AskHost) => AsyncIterable<string>;
  /** Says how else to get the logs, if none can be read. */
  readonly logAdvice?: Message;
  /** Resolves to null if the server does not show it, or no longer. */
  readonly readProfile?: (ask: AskHost) => Promise<RunProfile | null>;
  /** Set if a `RunArchive` may know it by its ID. */
  readonly isArchived?: true;
}

export interface RunRequest {
  readonly ask: AskHost;
  /** The runs that ended before this time are known. */
  readonly sinceMs: number;
  /** The runs of earlier readings, also those that were still active. */
  readonly earlier: readonly JobRun[];
}

export type RunList =
  | { readonly kind: "value"; readonly value: readonly ReportedRun[] }
  | { readonly kind: "not-there" | "failed"; readonly reason: Message };

/** Lists the active runs, and at least those that have ended since the given time. */
export type JobSource = (request: RunRequest) => Promise<RunList>;

export interface ArchivedRun {
  /** Why the run's last piece of work failed, unfiltered. Null if it did not. */
  readonly error: string | null;
  readonly profile: RunProfile;
}

/** A history server. Resolves to null if it has no complete record of the run, or none yet. */
export type RunArchive = (ask: AskHost, runId: string) => Promise<ArchivedRun | null>;

/** What the runs add to an assessment. */
export interface PolledJobs {
  readonly findings: readonly Finding[];
  readonly important: readonly ImportantJobStatus[];
}
