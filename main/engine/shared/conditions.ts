import { sentence, type Code, type Fact, type Sentence } from "../../../contract/i18n/message";
import type { Check, Condition } from "../engine";
import type { MemberEngine } from "./messages";

/** Facts of a condition about one member. */
export interface OfMember {
  readonly member: string;
}
/** Facts of a condition about one process of a member. */
export interface OfProcess extends OfMember {
  readonly pid: number;
}

/** Null when the snapshot shows it, else what it shows instead. `never`: each condition names the facts it is about. */
type OwnCheck<S> = (now: S, facts: never) => Sentence | null;
type Checks<S> = Readonly<Record<string, OwnCheck<S>>>;
type Facts<C> = C extends (now: never, ...facts: infer F) => Sentence | null ? F : never;

/** One about a member alone is stated with its name. */
type Stated<F> = F extends readonly [infer One] ? (OfMember extends One ? [member: string] : [facts: One]) : [];
/** What the conditions are stated with; a plan keeps them as data. */
export type Holds<C> = { readonly [N in keyof C]: (...facts: Stated<Facts<C[N]>>) => Condition };

interface Conditions<S, C> {
  readonly checks: C;
  readonly holds: Holds<C>;
  readonly judges: Readonly<Record<string, Check<S>>>;
}

/** Makes of each condition both sides: `holds.inSync(member)` states it, and the judge of the same name looks whether it is so. */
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

/** `inSync` of etcd is `etcd/holds.in-sync`. */
function codeOf(engine: MemberEngine, name: string): Code {
  // Put together here, so that a test and not the compiler looks for its words (test/unit/engine/words.test.ts).
  return `${engine}/holds.${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}` as Code;
}
