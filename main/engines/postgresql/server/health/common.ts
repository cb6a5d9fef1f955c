import { getProblemText } from "../../../../../contract/i18n/facts";
import type { Evidence } from "../../../../../contract/model/metric";
import type { Reading } from "../../../../remote/probe/probe";
import { isLockTableFull } from "../../../../remote/probe/wire-error";
import type { DetectedProblem } from "../../../api/rules";
import type { HbaRule } from "../reading/hba-rules";
import type { PostgresqlHealthStats } from "../reading/health-indicators";
import type { LockQueue } from "../reading/lock-queues";
import type { ServerParameters } from "../reading/parameters";
import type { PreparedTransaction, ArchivingStatus, UnarchivedFile } from "../reading/probes";
import type { StaleLogin } from "../reading/replication-login";
import type { ReplicationSlotDiskUsage } from "../model/slots";
import type { ServerSetup } from "../model/successor";

/**
 * The data about one PostgreSQL server that the shared health rules evaluate. Both the PostgreSQL and Patroni engines
 * provide it.
 */
export interface PostgresqlServer extends ReplicationSlotDiskUsage {
  readonly member: string;
  /** The server's role, or null if it is unknown. */
  readonly role: "primary" | "standby" | null;
  readonly work: Reading<
    PostgresqlHealthStats & {
      readonly maxConnections: number;
      readonly activity: {
        readonly connectionCount: number;
        readonly oldestIdleInTransactionMs: number | null;
      } | null;
    }
  >;
  /** The number of sessions whose writes have made no progress since the previous poll. */
  readonly stalledWriteCount: number;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly archiving: Reading<ArchivingStatus>;
  readonly unarchived: Reading<UnarchivedFile | null>;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly parameters: Reading<ServerParameters>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
  readonly setup: ServerSetup;
  readonly configurationErrors: Reading<readonly string[]>;
  readonly lockQueues: Reading<readonly LockQueue[]>;
  /**
   * The WAL file that the archiver failed to archive, or null. The file name is read from the archiver's process title,
   * so it is available without an SQL login.
   */
  readonly archiver: { readonly failedFile: string; readonly evidence: Evidence } | null;
}

export type ServerSelector<S> = (snapshot: S) => readonly PostgresqlServer[];
export type PartialDetection = Omit<DetectedProblem, "subject" | "evidence" | "facts"> & Pick<DetectedProblem, "facts">;

/**
 * Returns true if the server refused the connection because max_connections is reached or only reserved connection
 * slots remain. Per-role and per-database limits give the same error code, so the error text is checked too. Only
 * English text is recognized.
 */
export function isOutOfConnections(work: Reading<unknown>): boolean {
  if (work.kind === "value" || work.reason.code !== "wire/too-many-clients") return false;
  return /sorry, too many clients|remaining connection slots/.test(getProblemText(work.reason.facts));
}

/** Returns true if the server cannot be queried for a reason that has a finding of its own. */
export function isExhausted(work: Reading<unknown>): boolean {
  return isOutOfConnections(work) || (work.kind !== "value" && isLockTableFull(work.reason.facts));
}
