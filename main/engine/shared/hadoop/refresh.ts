import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import type { HadoopEngine } from "./messages";

export interface Worker {
  readonly name: string;
  /** All names that an exclude file may use for this worker. */
  readonly ways: readonly string[];
  readonly isServing: boolean;
  /** True if the worker returns to service as soon as it is removed from the exclude file. */
  readonly isKeptOut: boolean;
}

interface Refresh {
  readonly leaving: readonly string[];
  /** The workers that are certain to return to service. */
  readonly returning: readonly string[];
  readonly warnings: readonly Sentence[];
}

/** Predicts what happens when a master reloads its current exclude file. */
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
  // Hadoop resolves host names, so an unrecognized entry may be an alias of any worker.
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

/**
 * A master reloads the entire file, so earlier edits that are still pending would take effect together with the
 * intended change.
 */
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
