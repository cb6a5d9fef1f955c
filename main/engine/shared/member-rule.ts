import type { Evidence } from "../../../contract/model/figure";
import type { FindingCode } from "../../../contract/model/health";
import type { Fact } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { Detection, Doubt, HealthRule } from "../engine";
import { toldByMajority } from "./told-by-most";

type Level = NonNullable<Detection["level"]>;

/**
 * A rule's result for one member: extra message parameters, an optional level override, and the name of the reading
 * that is the evidence.
 */
interface SeenOfMember<Shown extends string> {
  readonly facts?: Readonly<Record<string, Fact>>;
  readonly level?: Level;
  readonly of?: Shown;
}

/**
 * Returns a factory for rules that check each member separately. The reading `standard` is the evidence unless a rule
 * names another.
 */
export function ofEachMember<
  Shown extends string,
  M extends { readonly member: string } & Readonly<Record<Shown, { readonly evidence: Evidence }>>,
  S,
>(
  membersOf: (snapshot: S) => readonly M[],
  standard: Shown,
): (
  code: FindingCode,
  level: Level,
  see: (member: M, snapshot: S) => SeenOfMember<Shown> | null,
  explains?: readonly FindingCode[],
) => HealthRule<S> {
  return (code, level, see, explains = []) => ({
    code,
    level,
    explains,
    find: (snapshot) =>
      membersOf(snapshot).flatMap((member): readonly Detection[] => {
        const seen = see(member, snapshot);
        if (seen === null) return [];
        return [
          {
            subject: { kind: "member", member: member.member },
            facts: { member: member.member, ...seen.facts },
            evidence: [member[seen.of ?? standard].evidence.id],
            ...(seen.level !== undefined && { level: seen.level }),
          },
        ];
      }),
  });
}

/** One member's value for something on which all members should agree. */
interface Answer {
  readonly member: string;
  /** The value to compare. It is also displayed unless `shown` gives a shorter form. */
  readonly says: string | number;
  readonly shown?: string | number;
  readonly evidence: string;
}

/** Creates a rule that fires if members report different values. Members that do not respond are ignored. */
export function whereAnswersDiffer<S>(
  code: FindingCode,
  level: Level,
  answers: (snapshot: S) => readonly Answer[],
  { fact = "members", explains = [] }: { readonly fact?: string; readonly explains?: readonly FindingCode[] } = {},
): HealthRule<S> {
  return {
    code,
    level,
    explains,
    find: (snapshot) => {
      const told = answers(snapshot);
      if (new Set(told.map(({ says }) => says)).size < 2) return [];
      const text = told.map(({ member, says, shown = says }) => `${member}: ${shown}`).join(", ");
      return [{ subject: { kind: "cluster" }, facts: { [fact]: text }, evidence: told.map((one) => one.evidence) }];
    },
  };
}

/**
 * Creates a rule that reports each member whose value differs from the majority's. Without a majority, all members are
 * reported.
 */
export function whoDiffersFromMost<S>(
  code: FindingCode,
  level: Level,
  answers: (snapshot: S) => readonly Answer[],
): HealthRule<S> {
  return {
    code,
    level,
    find: (snapshot) => {
      const told = answers(snapshot);
      const most = toldByMajority(told.map(({ says }) => String(says)));
      return told
        .filter(({ says }) => String(says) !== most)
        .map(({ member, says, evidence }) => ({
          subject: { kind: "member", member },
          facts: { member, says },
          evidence: [evidence],
        }));
    },
  };
}

/** Creates a rule that reports a member's failed readings as unknown, so that the member is not shown as healthy. */
export function wherePartlyRead<S>(
  code: FindingCode,
  read: (snapshot: S) => readonly { readonly member: string; readonly readings: readonly Reading<unknown>[] }[],
): HealthRule<S> {
  return {
    code,
    level: "unknown",
    find: (snapshot) =>
      read(snapshot).flatMap(({ member, readings }) =>
        readings.flatMap((reading): readonly Doubt[] =>
          reading.kind === "value"
            ? []
            : [
                {
                  subject: { kind: "object", object: reading.evidence.id, member },
                  facts: { member },
                  evidence: [reading.evidence.id],
                  cannotTell: reading.reason,
                },
              ],
        ),
      ),
  };
}
