// How control flows through a script whose conditions may be undecided.
import { mergeStates, type ScriptState } from "./script-state";
import type { Truth } from "./shell-words";

/** The states after a command has succeeded and after it has failed. Null means that it cannot end that way. */
export type Outcome = readonly [succeeded: ScriptState | null, failed: ScriptState | null];

export interface Frame {
  readonly script: string;
  /** Where the script was called. */
  readonly caller: string;
  readonly isFile: boolean;
  readonly isOfficial: boolean;
  /** Set inside a condition, where `set -e` does not apply. */
  readonly isTested?: true;
  /** The scripts and functions being run, with their arguments. */
  readonly calls: readonly string[];
  /** Where `exit`, `return` and `break` leave their outcomes. */
  readonly exits: Outcome[];
  readonly returns: Outcome[];
  readonly breaks: Outcome[];
  readonly input: string;
  readonly printed: string[];
}

export const ended: Outcome = [null, null];

export const decide = (state: ScriptState | null, truth: Truth): Outcome => [
  truth === false ? null : state,
  truth === true ? null : state,
];
export const join = (...outcomes: readonly Outcome[]): Outcome => [
  mergeStates(...outcomes.map(([succeeded]) => succeeded)),
  mergeStates(...outcomes.map(([, failed]) => failed)),
];
export const leave = (target: Outcome[], outcome: Outcome): Outcome => {
  target.push(outcome);
  return ended;
};
export const restore = ([succeeded, failed]: Outcome, kept: Partial<ScriptState>): Outcome => [
  succeeded && { ...succeeded, ...kept },
  failed && { ...failed, ...kept },
];
