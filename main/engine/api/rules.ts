import type { EvidenceId } from "../../../contract/model/metric";
import type { FindingCode, HealthLevel, FindingSubject } from "../../../contract/model/health";
import type { MessageCode, MessageParam, Message } from "../../../contract/i18n/message";

type ConfirmedLevel = Exclude<HealthLevel, "ok" | "unknown">;

interface BaseRule<S, D> {
  /** The codes of findings that this finding causes. The UI nests them under it. */
  readonly explains?: readonly FindingCode[];
  /** Marks a rule that reports cluster members that Evenkeel does not monitor. Set it with `markAsUnmonitoredMemberRule`. */
  readonly findsUnmonitored?: true;
  /**
   * Returns the occurrences of the problem, without side effects. An empty list means that the problem was checked for
   * and is absent.
   */
  find(snapshot: S): readonly D[];
}

/** A rule that reports only confirmed findings. */
interface ConfirmedRule<S> extends BaseRule<S, DetectedProblem> {
  readonly code: FindingCode;
  readonly level: ConfirmedLevel;
}

/**
 * A health rule that may report an unconfirmed finding if readings are missing. The finding's `.doubt` messages are
 * then shown, with a remedy that changes nothing.
 */
interface PossiblyUnconfirmedRule<S> extends BaseRule<S, PossiblyUnconfirmedProblem> {
  readonly code: UnconfirmedFindingCode;
  readonly level: ConfirmedLevel;
}

/** A rule that only reports what could not be read. */
interface MissingReadingRule<S> extends BaseRule<S, UnconfirmedProblem> {
  readonly code: FindingCode;
  readonly level: "unknown";
}

/**
 * A health rule that detects one kind of problem. If it can report unconfirmed findings, the type requires
 * `<code>.doubt` messages for that case.
 */
export type HealthRule<S> = ConfirmedRule<S> | PossiblyUnconfirmedRule<S> | MissingReadingRule<S>;

/** The codes of findings that have messages for the unconfirmed case: `<code>.doubt` and `<code>.doubt.remedy`. */
export type UnconfirmedFindingCode = {
  [C in MessageCode]: [`${C}.doubt`, `${C}.doubt.remedy`] extends readonly MessageCode[] ? C : never;
}[MessageCode];

/** A confirmed occurrence of a problem. */
export interface DetectedProblem {
  readonly subject: FindingSubject;
  readonly facts: Readonly<Record<string, MessageParam>>;
  readonly evidence: readonly EvidenceId[];
  /** Overrides the rule's level for this detection, based on the rule's thresholds. */
  readonly level?: ConfirmedLevel;
  readonly cannotTell?: never;
}

/** A detection that may lack the readings needed to confirm it. */
export interface PossiblyUnconfirmedProblem extends Omit<DetectedProblem, "cannotTell"> {
  /**
   * Describes the missing readings. If set, the finding has the level unknown and suggests no changes to the cluster.
   */
  readonly cannotTell?: Message;
}
export type UnconfirmedProblem = PossiblyUnconfirmedProblem & { readonly cannotTell: Message };
