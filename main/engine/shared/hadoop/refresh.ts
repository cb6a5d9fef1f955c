import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import type { HadoopEngine } from "./messages";

export interface Worker {
  readonly name: string;
  /** All that a list may call it. */
  readonly ways: readonly string[];
  readonly isServing: boolean;
  /** It serves again as soon as no list names it. */
  readonly isKeptOut: boolean;
}

interface Refresh {
  readonly leaving: readonly string[];
  /** Those of which it is sure. */
  readonly returning: readonly string[];
  readonly warnings: readonly Sentence[];
}

/** What follows when a master reads its exclude file as it is now. */
export function refreshOf(engine: HadoopEngine, list: readonly string[], workers: readonly Worker[]): Refresh {
  const isNamed = ({ ways }: Worker): boolean => ways.some((way) => list.includes(way));
  const leaving = workers
    .filter((one) => one.isServing && isNamed(one))
    .map(({ name }) => name)
    .toSorted();
  const returning = workers
    .filter((one) => one.isKeptOut && !isNamed(one))
    .map(({ name }) => name)
    .toSorted();
  // Hadoop resolves names, so each of these may be any worker.
  const strangers = list.filter((name) => !workers.some(({ ways }) => ways.includes(name)));
  return {
    leaving,
    returning: strangers.length === 0 ? returning : [],
    warnings: [
      sentence(`${engine}/warning.refresh`, { leaving: leaving.join(", "), returning: returning.join(", ") }),
      ...(strangers.length === 0 ? [] : [sentence(`${engine}/warning.strangers`, { names: strangers.join(", ") })]),
      sentence(`${engine}/warning.include-file`),
    ],
  };
}

/** A master reads the whole file: what somebody wrote there earlier would take effect with the one worker that is meant. */
export function whyOthersChange(
  engine: HadoopEngine,
  list: Reading<readonly string[]> | null,
  workers: readonly Worker[],
  meant: string,
): readonly Sentence[] {
  if (list?.kind !== "value") return [];
  const { leaving, returning } = refreshOf(engine, list.value, workers);
  const names = [...leaving, ...returning].filter((name) => name !== meant).join(", ");
  return names === "" ? [] : [sentence(`${engine}/others-would-change`, { names })];
}
