// Every finding about a total says where its largest parts come from. See docs/development/engine-reference.md.
import type { FindingCode } from "../../../contract/model/health";
import type { Breakdown } from "../../../contract/model/parts";
import type { FindingOf } from "./findings";
import type { Inquiry, InvestigatedServer } from "./investigation";
import type { LoadReader } from "./load-reader";

/** A reader gets the server that the finding is about, or else the leader. It reads from that server's host. */
export interface PartsInquiry<S> extends Pick<Inquiry<S>, "finding" | "snapshot" | "readLog" | "nowMs">, LoadReader {
  readonly server: InvestigatedServer;
  /** The server's setting `port`, or 0. */
  readonly port: number;
}

/** Runs beside the finding's investigation, and never in a poll. */
export type PartsReader<S> = (inquiry: PartsInquiry<S>) => Promise<readonly Breakdown[]>;

/** Parts that the activity record has: the server's own, the writes on its leader, or the programs on its host. */
export type RecordedParts = "work" | "failures" | "writes" | "leader-writes" | "programs";

/** `stored-objects` are the largest tables, partitions or indices, as `readLoad` lists them. */
export type PartsSource<S> = PartsReader<S> | RecordedParts | "stored-objects";

/**
 * `in-finding`: its rule gives `parts`, or its text names the one object that it is about. `indivisible`: no client or
 * object has a share in it, as in the time of an fsync.
 */
export type DeclaredParts<S> = readonly [PartsSource<S>, ...PartsSource<S>[]] | "in-finding" | "indivisible";

export type TotalsTable<S> = Readonly<Record<FindingCode, DeclaredParts<S>>>;

/** The endings with which findings say that something is full, slow, behind or refused. */
type Excess =
  | ("Full" | "Near" | "NearLimit" | "Reached" | "UsedUp" | "Exceeded" | "Large" | "High" | "Long" | "Low" | "Short")
  | ("Slow" | "Busy" | "Pressure" | "Queue" | "Pending" | "Waiting" | "Behind" | "Lagging")
  | ("Rejected" | "Refused" | "Evicted" | "Dropped" | "Failing");

export type TotalOf<Finding> = Extract<Finding, `${string}${Excess}`>;

/** Does not compile unless it has each such finding among the codes of a message file. Any other finding may be added. */
export type Totals<Code, S = unknown> = Readonly<Record<TotalOf<FindingOf<Code>>, DeclaredParts<S>>> &
  Readonly<Partial<Record<FindingOf<Code>, DeclaredParts<S>>>>;

/** An engine's own totals. It may replace the entry of a common finding. */
export type EngineTotals<Code, S = unknown> = Totals<Code, S> & TotalsTable<S>;

export function listPartsSources<S>(declared: DeclaredParts<S> | undefined): readonly PartsSource<S>[] {
  return typeof declared === "object" ? declared : [];
}
