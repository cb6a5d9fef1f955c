import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import {
  plannedStopSchema,
  platformRunSchema,
  type PlannedStop,
  type PlatformRun,
} from "../../contract/model/platform";
import { openJsonDocument, type JsonDocumentOptions } from "../store/durable-file";
import { logStoreFailure } from "../store/store-error";

const stateSchema = z.object({ stops: z.array(plannedStopSchema), runs: z.array(platformRunSchema) });
type State = z.infer<typeof stateSchema>;

/** Keeps the planned stops and each platform's last run. A change is visible at once, before it has been saved. */
export interface PlatformStore {
  findStop(clusterId: string): PlannedStop | undefined;
  setStop(clusterId: string, stop: PlannedStop | undefined): void;
  /** A run that an earlier process left unfinished is returned as interrupted. */
  findRun(clusterId: string): PlatformRun | null;
  listRuns(): readonly PlatformRun[];
  setRun(run: PlatformRun): void;
  close(): Promise<void>;
}

export function openPlatformStore(
  path: string,
  corruptionHandling: Omit<JsonDocumentOptions<never>, "fallback">,
): PlatformStore {
  const document = openJsonDocument<State>(path, stateSchema, { stops: [], runs: [] }, corruptionHandling);
  const unsaved: ((state: State) => State)[] = [];
  const ownRunIds = new Set<string>();
  let saving = Promise.resolve();
  let isClosed = false;
  const applyUnsaved = (state: State): State => unsaved.reduce((next, apply) => apply(next), state);
  const save = async (): Promise<void> => {
    const count = unsaved.length;
    if (count > 0) await document.update(applyUnsaved);
    unsaved.splice(0, count);
  };
  const change = (apply: (state: State) => State): void => {
    if (isClosed) return;
    unsaved.push(apply);
    // A change that cannot be saved holds for this process, and is saved with the next one.
    saving = saving.then(save).catch((error: unknown) => logStoreFailure(path, error));
  };
  const covers = ({ stages }: PlatformRun, clusterId: string): boolean =>
    stages.some((one) => one.clusterId === clusterId);
  const findStop: PlatformStore["findStop"] = (clusterId) =>
    applyUnsaved(document.read()).stops.find((one) => one.clusterId === clusterId);
  const listRuns: PlatformStore["listRuns"] = () =>
    applyUnsaved(document.read()).runs.map((run) =>
      run.state === "running" && !ownRunIds.has(run.platformRunId) ? { ...run, state: "interrupted" } : run,
    );
  return {
    findStop,
    setStop: (clusterId, stop) => {
      if (isDeepStrictEqual(stop, findStop(clusterId))) return;
      change((state) => ({
        ...state,
        stops: state.stops.filter((one) => one.clusterId !== clusterId).concat(stop ?? []),
      }));
    },
    findRun: (clusterId) => listRuns().find((one) => covers(one, clusterId)) ?? null,
    listRuns,
    setRun: (changing) => {
      const run = structuredClone(changing);
      ownRunIds.add(run.platformRunId);
      change((state) => ({
        ...state,
        runs: [...state.runs.filter((one) => !run.stages.some(({ clusterId }) => covers(one, clusterId))), run],
      }));
    },
    close: () => {
      isClosed = true;
      return saving;
    },
  };
}
