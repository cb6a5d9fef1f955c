import type { Consequence } from "../../../contract/model/consequence";
import type { EvidenceId } from "../../../contract/model/metric";
import type { FeltTime, HealthLevel, AffectedResource } from "../../../contract/model/health";
import type { MessageParam, Message } from "../../../contract/i18n/message";
import type { Breakdown } from "../../../contract/model/parts";
import type { Measurements } from "../../../contract/model/thresholds";
import type { FindingTrait } from "../../../contract/model/traits";

export type ConfirmedLevel = Exclude<HealthLevel, "ok" | "unknown">;

/**
 * Returns the occurrences of one kind of problem, without side effects. An empty list means that the problem was checked
 * for and is absent.
 */
export type FindingRule<S, Problem = DetectedProblem> = (snapshot: S) => readonly Problem[];

/** A confirmed occurrence of a problem. */
export interface DetectedProblem {
  readonly subject: AffectedResource;
  readonly facts: Readonly<Record<string, MessageParam>>;
  readonly evidence: readonly EvidenceId[];
  /**
   * The health level of this occurrence, if it differs from the declared level, for example because a higher
   * threshold was exceeded.
   */
  readonly level?: ConfirmedLevel;
  /** Leaves it to the thresholds whether this is a problem, and how grave. `level` is then the lowest level, if it has one anyway. */
  readonly measured?: Measurements;
  /** The largest parts of its total, if the poll has read them. See `totals.ts`. */
  readonly parts?: readonly Breakdown[];
  /** What this occurrence leads to, if that differs from the declaration of its code, as it may with the server's role. */
  readonly consequences?: readonly Consequence[];
  /** What this occurrence has beyond the traits of its code. */
  readonly traits?: readonly FindingTrait[];
  /** When clients felt it, if that differs from when the finding stands. */
  readonly felt?: FeltTime;
  /** Set if clients cannot write now, but the level is below critical because that normally ends within seconds. */
  readonly isBriefOutage?: true;
  readonly unconfirmedReason?: never;
}

/** A problem that a health rule detected but may be unable to confirm, because some data could not be read. */
export interface ConfirmedOrSuspectedProblem extends Omit<DetectedProblem, "unconfirmedReason"> {
  /**
   * Says which data could not be read. If set, the finding's level is "unknown" and its advice suggests no changes to
   * the cluster.
   */
  readonly unconfirmedReason?: Message;
}
export type SuspectedProblem = ConfirmedOrSuspectedProblem & { readonly unconfirmedReason: Message };
