import type { Evidence } from "../../../../contract/model/metric";
import type { MessageParam } from "../../../../contract/i18n/message";
import type { Measurements } from "../../../../contract/model/thresholds";
import type { Reading } from "../../../remote/probe/probe";
import type { DetectedProblem, SuspectedProblem, FindingRule } from "../../api/rules";
import { findMajorityValue } from "../majority";

type RuleLevel = NonNullable<DetectedProblem["level"]>;

/**
 * A problem that a health rule found on one server. `facts` holds extra message parameters, `level` overrides the
 * declared level, and `of` names the probe result to show as evidence.
 */
interface MemberDetection<ReadingName extends string> {
  readonly facts?: Readonly<Record<string, MessageParam>>;
  readonly level?: RuleLevel;
  readonly measured?: Measurements;
  readonly traits?: DetectedProblem["traits"];
  readonly of?: ReadingName;
}

/**
 * Returns a factory for health rules that check each member separately. `defaultReading` names the probe result that is
 * attached to findings as evidence, unless a rule names another.
 */
export function createMemberHealthRuleFactory<
  ReadingName extends string,
  M extends { readonly member: string } & Readonly<Record<ReadingName, { readonly evidence: Evidence }>>,
  S,
>(
  getMembers: (snapshot: S) => readonly M[],
  defaultReading: ReadingName,
): (detect: (member: M, snapshot: S) => MemberDetection<ReadingName> | null) => FindingRule<S> {
  return (detect) => (snapshot) =>
    getMembers(snapshot).flatMap((member): readonly DetectedProblem[] => {
      const seen = detect(member, snapshot);
      if (seen === null) return [];
      return [
        {
          subject: { kind: "member", member: member.member },
          facts: { member: member.member, ...seen.facts },
          evidence: [member[seen.of ?? defaultReading].evidence.id],
          ...(seen.level !== undefined && { level: seen.level }),
          ...(seen.traits !== undefined && { traits: seen.traits }),
          ...(seen.measured !== undefined && { measured: seen.measured }),
        },
      ];
    });
}

/** One member's value for something on which all members should agree. */
interface ReportedValue {
  readonly member: string;
  /** The value to compare. It is also displayed unless `shown` gives a shorter form. */
  readonly says: string | number;
  readonly shown?: string | number;
  readonly evidence: string;
}

/** Creates a rule that fires if members report different values. Members that do not respond are ignored. */
export function createDisagreementRule<S>(
  listValues: (snapshot: S) => readonly ReportedValue[],
  { fact = "members" }: { readonly fact?: string } = {},
): FindingRule<S> {
  return (snapshot) => {
    const values = listValues(snapshot);
    if (new Set(values.map(({ says }) => says)).size < 2) return [];
    const text = values.map(({ member, says, shown = says }) => `${member}: ${shown}`).join(", ");
    return [{ subject: { kind: "cluster" }, facts: { [fact]: text }, evidence: values.map((one) => one.evidence) }];
  };
}

/**
 * Creates a rule that reports each member whose value differs from the majority's. Without a majority, all members are
 * reported.
 */
export function createDiffersFromMajorityRule<S>(
  listValues: (snapshot: S) => readonly ReportedValue[],
): FindingRule<S> {
  return (snapshot) => {
    const values = listValues(snapshot);
    const majority = findMajorityValue(values.map(({ says }) => String(says)));
    return values
      .filter(({ says }) => String(says) !== majority)
      .map(({ member, says, evidence }) => ({
        subject: { kind: "member", member },
        facts: { member, says },
        evidence: [evidence],
      }));
  };
}

/**
 * Creates a health rule that reports a member's health as unknown if its probes failed. Without this rule, a member
 * that cannot be read would be shown as healthy.
 */
export function createProbeFailureRule<S>(
  read: (snapshot: S) => readonly { readonly member: string; readonly readings: readonly Reading<unknown>[] }[],
): FindingRule<S, SuspectedProblem> {
  return (snapshot) =>
    read(snapshot).flatMap(({ member, readings }) =>
      readings.flatMap((reading): readonly SuspectedProblem[] =>
        reading.kind === "value"
          ? []
          : [
              {
                subject: { kind: "object", object: reading.evidence.id, member },
                facts: { member },
                evidence: [reading.evidence.id],
                unconfirmedReason: reading.reason,
              },
            ],
      ),
    );
}
