// What the investigations need to know of a PostgreSQL server, whether or not Patroni runs it.
import type { Cause } from "../../../../../../contract/model/diagnosis";
import type { PostgresLogin, Reading } from "../../../../../remote/probe/probe";
import type { Inquiry, InvestigatedServer } from "../../../../api/investigation";
import type { PostgresqlEngineId } from "../../messages";
import type { ReplicationSlot } from "../../reading/probes";
import type { PausedStandby } from "../../recovery/resume-replay";

export interface Upstream {
  readonly host: string;
  readonly port: number;
  /** Undefined if no monitored server is at that address. */
  readonly member: string | undefined;
}

export interface PostgresDetails {
  readonly login: PostgresLogin;
  readonly port: number;
  /** The postmaster's, on the host. Null if it does not run. */
  readonly pid: number | null;
  readonly slots: Reading<readonly ReplicationSlot[]>;
  /** Where a standby connects to; null if that is not known. */
  readonly upstream: Upstream | null;
}

export interface PostgresTopology<S> {
  readonly engine: PostgresqlEngineId;
  readonly findDetails: (snapshot: S, member: string) => PostgresDetails | null;
  readonly listPaused: (snapshot: S) => readonly PausedStandby[];
  /** The recoveries for a standby that lacks its slot or WAL which no server has, and for one that has diverged. */
  readonly cures: Readonly<Record<"missingSlot" | "missingWal" | "divergence", readonly string[]>>;
  /** Gives the commands or recoveries with which a standby gets limits such as `max_connections = 200`. */
  readonly raiseLimits: (standby: PausedStandby, limits: readonly string[]) => Partial<Cause>;
}

export function findInvestigated(
  inquiry: Inquiry<unknown>,
  member: string | undefined,
): InvestigatedServer | undefined {
  return inquiry.servers.find((one) => one.member === member);
}
