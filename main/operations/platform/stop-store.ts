import { isDeepStrictEqual } from "node:util";
import { plannedStopSchema, type PlannedStop } from "../../../contract/model/platform";
import type { StateStore } from "../../base/store/state";

/** The clusters that an operator has stopped. A change holds at once, even if the disk is full. */
export interface PlannedStops {
  find(clusterId: string): PlannedStop | undefined;
  set(clusterId: string, stop: PlannedStop | undefined): void;
}

export function openPlannedStops(state: StateStore): PlannedStops {
  const records = state.openRecords({ kind: "planned-stop", schema: plannedStopSchema });
  const find: PlannedStops["find"] = (clusterId) => records.find(clusterId) ?? undefined;
  return {
    find,
    set: (clusterId, stop) => {
      if (!isDeepStrictEqual(stop, find(clusterId))) records.putNow(clusterId, stop ?? null);
    },
  };
}
