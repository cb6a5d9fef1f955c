import { sentence, type Code, type Fact, type Sentence } from "../../../contract/i18n/message";
import type { Check, Condition } from "../engine";
import type { MemberEngine } from "./messages";

/** The parameters of a condition about one member. */
export interface OfMember {
  readonly member: string;
}
/** The parameters of a condition about one process of a member. */
export interface OfProcess extends OfMember {
  readonly pid: number;
}

/**
 * Returns null if the condition holds, or otherwise a message that describes the actual state. `never` lets each check
 * declare its own parameter type.
 */
type OwnCheck<S> = (now: S, facts: never) => Sentence | null;
type Checks<S> = Readonly<Record<string, OwnCheck<S>>>;
type Facts<C> = C extends (now: never, ...facts: infer F) => Sentence | null ? F : never;

/** A condition whose only parameter is the member takes the member's name directly. */
type Stated<F> = F extends readonly [infer One] ? (OfMember extends One ? [member: string] : [facts: One]) : [];
/** Functions that create conditions. A plan stores the conditions as plain data. */
export type Holds<C> = { readonly [N in keyof C]: (...facts: Stated<Facts<C[N]>>) => Condition };

interface Conditions<S, C> {
  readonly checks: C;
  readonly holds: Holds<C>;
  readonly judges: Readonly<Record<string, Check<S>>>;
}

/**
 * Defines a builder and a check for each condition. For example, `holds.inSync(member)` creates the condition, and the
 * check of the same name evaluates it.
 */
export function conditionsOf<S>(engine: MemberEngine) {
  return <const C extends Checks<S>>(checks: C): Conditions<S, C> => {
    const entries = Object.entries(checks).map(([name, check]) => ({ code: codeOf(engine, name), name, check }));
    const state = ({ code, name }: { code: Code; name: string }): [string, unknown] => [
      name,
      (facts: string | Readonly<Record<string, Fact>> = {}) =>
        sentence(code, typeof facts === "string" ? { member: facts } : facts),
    ];
    return {
      checks,
      holds: Object.fromEntries(entries.map(state)) as Holds<C>,
      judges: Object.fromEntries(entries.map(({ code, check }) => [code, check as unknown as Check<S>])),
    };
  };
}

/**
 * Derives a condition's stored message code from its name. For example, etcd's `inSync` becomes `etcd/holds.in-sync`.
 */
function codeOf(engine: MemberEngine, name: string): Code {
  // The compiler cannot verify a code that is built at run time, so a test checks that its message exists.
  return `${engine}/holds.${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}` as Code;
}
