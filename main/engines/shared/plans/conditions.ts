import { createMessage, type MessageCode, type MessageParam, type Message } from "../../../../contract/i18n/message";
import type { ConditionCheck, Condition } from "../../api/recovery";
import type { ServerEngineId } from "../messages";

/** The parameters of a condition about one member. */
export interface MemberConditionParams {
  readonly member: string;
}
/** The parameters of a condition about one process of a member. */
export interface ProcessConditionParams extends MemberConditionParams {
  readonly pid: number;
}

/**
 * A function that checks a recovery condition. It returns null if the condition holds, or otherwise a message that
 * describes the actual state. `params` is typed `never` so that a check with any parameter type is assignable.
 */
type TypedCheck<S> = (now: S, params: never) => Message | null;
type TypedChecks<S> = Readonly<Record<string, TypedCheck<S>>>;
type CheckParams<C> = C extends (now: never, ...params: infer F) => Message | null ? F : never;

/**
 * The arguments of a function that creates a recovery condition. The function takes no arguments if the condition has
 * no parameters, and a member name if `member` is the only parameter. Otherwise it takes an object with all parameters.
 */
type ConditionArgs<F> = F extends readonly [infer One]
  ? MemberConditionParams extends One
    ? [member: string]
    : [facts: One]
  : [];
/** Functions that create conditions. A plan stores the conditions as plain data. */
export type ConditionBuilders<C> = {
  readonly [N in keyof C]: (...params: ConditionArgs<CheckParams<C[N]>>) => Condition;
};

interface ConditionSet<S, C> {
  readonly checks: C;
  readonly conditions: ConditionBuilders<C>;
  readonly evaluators: Readonly<Record<string, ConditionCheck<S>>>;
}

/**
 * Defines an engine's recovery conditions from its check functions. For a check named `inSync`,
 * `conditions.inSync(member)` creates the condition to store in a plan, and the check evaluates it.
 */
export function defineRecoveryConditions<S>(engine: ServerEngineId) {
  return <const C extends TypedChecks<S>>(checks: C): ConditionSet<S, C> => {
    const entries = Object.entries(checks).map(([name, check]) => ({
      code: getConditionCode(engine, name),
      name,
      check,
    }));
    const createBuilder = ({ code, name }: { code: MessageCode; name: string }): [string, unknown] => [
      name,
      (params: string | Readonly<Record<string, MessageParam>> = {}) =>
        createMessage(code, typeof params === "string" ? { member: params } : params),
    ];
    return {
      checks,
      conditions: Object.fromEntries(entries.map(createBuilder)) as ConditionBuilders<C>,
      evaluators: Object.fromEntries(entries.map(({ code, check }) => [code, check as unknown as ConditionCheck<S>])),
    };
  };
}

/**
 * Derives a condition's stored message code from its name. For example, etcd's `inSync` becomes `etcd/holds.in-sync`.
 */
function getConditionCode(engine: ServerEngineId, name: string): MessageCode {
  // Cast to `MessageCode`, because the compiler cannot check a code that is built at run time. A test verifies that a
  // message exists for each such code.
  return `${engine}/holds.${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}` as MessageCode;
}
