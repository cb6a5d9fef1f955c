import type { Consequence } from "../../../contract/model/consequence";
import type { EvidenceId } from "../../../contract/model/metric";
import type { FeltTime, FindingCode, FindingKind, HealthLevel, AffectedResource } from "../../../contract/model/health";
import type { MessageCode, MessageParam, Message } from "../../../contract/i18n/message";
import type { Breakdown } from "../../../contract/model/parts";
import type { Measurements } from "../../../contract/model/thresholds";
import type { FindingTrait } from "../../../contract/model/traits";

type ConfirmedLevel = Exclude<HealthLevel, "ok" | "unknown">;

interface BaseRule<S, Code, D> {
  readonly code: Code;
  /** Marks a rule that reports cluster members that Evenkeel does not monitor. Set it with `markAsUnmonitoredMemberRule`. */
  readonly findsUnmonitored?: true;
  /**
   * Returns the occurrences of the problem, without side effects. An empty list means that the problem was checked for
   * and is absent.
   */
  find(snapshot: S): readonly D[];
}

/** A rule that reports only confirmed findings. */
type ConfirmedRule<S> = BaseRule<S, FindingCode, DetectedProblem>;

/**
 * A health rule that can report a suspected problem when the data needed to confirm it could not be read. For such a
 * finding, the UI shows the `<code>.doubt` messages, which advise no change to the cluster.
 */
type PossiblyUnconfirmedRule<S> = BaseRule<S, SuspectedProblemCode, ConfirmedOrSuspectedProblem>;

/** A health rule whose findings only say that some data could not be read. Their level is always "unknown". */
type MissingReadingRule<S> = BaseRule<S, FindingCode, SuspectedProblem>;

/**
 * An engine's rule, which detects one kind of problem. If it can report unconfirmed findings, the type requires
 * `<code>.doubt` messages for that case.
 */
export type FindingRule<S> = ConfirmedRule<S> | PossiblyUnconfirmedRule<S> | MissingReadingRule<S>;

/** A rule with the parts of its finding's declaration that an assessment needs. `defineEngine` joins the two. */
export type HealthRule<S> = { readonly kind?: FindingKind; readonly explains?: readonly FindingCode[] } & (
  | ((ConfirmedRule<S> | PossiblyUnconfirmedRule<S>) & { readonly level: ConfirmedLevel })
  | (MissingReadingRule<S> & { readonly level: "unknown" })
);

/** The codes of findings that have messages for the unconfirmed case: `<code>.doubt` and `<code>.doubt.remedy`. */
export type SuspectedProblemCode = {
  [C in MessageCode]: [`${C}.doubt`, `${C}.doubt.remedy`] extends readonly MessageCode[] ? C : never;
}[MessageCode];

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
