import type { Evidence } from "../../../contract/model/figure";
import type { FindingCode } from "../../../contract/model/health";
import type { Fact } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { Detection, Doubt, HealthRule } from "../engine";
import { toldByMajority } from "./told-by-most";

type Level = NonNullable<Detection["level"]>;

/** What a rule sees of one member: facts beside its name, a level of its own where that differs, and the reading that shows it. */
interface SeenOfMember<Shown extends string> {
  readonly facts?: Readonly<Record<string, Fact>>;
  readonly level?: Level;
  readonly of?: Shown;
}

/** Makes rules that look at each member of an engine by itself; the reading `standard` shows what a rule sees unless it names another. */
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

/** What one member answers to a question that all should answer alike. */
interface Answer {
  readonly member: string;
  /** What is compared, and shown unless `shown` says it shorter. */
  readonly says: string | number;
  readonly shown?: string | number;
  readonly evidence: string;
}

/** Makes a rule of a question that members answer differently; those that do not answer count for nothing. */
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

/** Makes a rule of members that answer otherwise than most; where no more than half of them agree, that are all. */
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

/** Makes the rule that what was not read of a member is not called well. */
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
