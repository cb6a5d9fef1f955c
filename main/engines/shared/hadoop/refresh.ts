import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Reading } from "../../../remote/probe/probe";
import type { HadoopEngine } from "./messages";

export interface WorkerDecommissionState {
  readonly name: string;
  /** All names that an exclude file may use for this worker. */
  readonly hostAliases: readonly string[];
  readonly isServing: boolean;
  /**
   * True if the exclude file is the only thing that keeps this worker node out of service, so that removing its entry
   * brings it back.
   */
  readonly isOnlyExcluded: boolean;
}

interface RefreshPreview {
  readonly leaving: readonly string[];
  /** The workers that are certain to return to service. */
  readonly returning: readonly string[];
  readonly warnings: readonly Warning[];
}

/**
 * Predicts which worker nodes are decommissioned or recommissioned when a NameNode or ResourceManager reloads its
 * exclude file (`refreshNodes`).
 */
export function previewExcludeFileReload(
  engine: HadoopEngine,
  list: readonly string[],
  workers: readonly WorkerDecommissionState[],
): RefreshPreview {
  const isNamed = ({ hostAliases }: WorkerDecommissionState): boolean =>
    hostAliases.some((alias) => list.includes(alias));
  const leaving = workers
    .filter((one) => one.isServing && isNamed(one))
    .map(({ name }) => name)
    .toSorted();
  const returning = workers
    .filter((one) => one.isOnlyExcluded && !isNamed(one))
    .map(({ name }) => name)
    .toSorted();
  // Find the exclude file entries that match no known worker node. Such an entry could be a DNS alias of any worker, so
  // Evenkeel then cannot promise that any worker will return to service.
  const unknownNames = list.filter((name) => !workers.some(({ hostAliases }) => hostAliases.includes(name)));
  return {
    leaving,
    returning: unknownNames.length === 0 ? returning : [],
    warnings: [
      createWarning(`${engine}/warning.refresh`, [], { leaving: leaving.join(", "), returning: returning.join(", ") }),
      ...(unknownNames.length === 0
        ? []
        : [
            createWarning(`${engine}/warning.strangers`, ["some-clients-refused unchecked"], {
              names: unknownNames.join(", "),
            }),
          ]),
      createWarning(`${engine}/warning.include-file`, ["some-clients-refused unchecked"]),
    ],
  };
}

/**
 * Returns a blocking reason if reloading the exclude file would also decommission or recommission nodes other than
 * `targetName`. That happens if someone edited the file earlier without reloading it.
 */
export function checkUnappliedExcludeEdits(
  engine: HadoopEngine,
  list: Reading<readonly string[]> | null,
  workers: readonly WorkerDecommissionState[],
  targetName: string,
): readonly Message[] {
  if (list?.kind !== "value") return [];
  const { leaving, returning } = previewExcludeFileReload(engine, list.value, workers);
  const names = [...leaving, ...returning].filter((name) => name !== targetName).join(", ");
  return names === "" ? [] : [createMessage(`${engine}/others-would-change`, { names })];
}
