// Acceptances are saved with their cluster.
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import { isInForce } from "../../monitor/assess/acceptance";
import type { LocalServices } from "../../services";

export interface AcceptanceStore {
  /** Lists the acceptances that are in force. */
  readonly list: (clusterId: string) => Acceptance[];
  /** Removes the acceptances with these keys and those that have expired, and adds others. */
  readonly replace: (clusterId: string, keys: ReadonlySet<string>, added: readonly Acceptance[]) => Promise<void>;
}

export function openAcceptanceStore({
  inventory,
  clock,
  findCluster,
}: Pick<LocalServices, "inventory" | "clock" | "findCluster">): AcceptanceStore {
  const selectInForce = (all: readonly Acceptance[] = []): Acceptance[] =>
    all.filter((one) => isInForce(one, clock.nowMs()));
  return {
    list: (clusterId) => selectInForce(findCluster(clusterId)?.acceptedWarnings),
    replace: async (clusterId, keys, added) => {
      await inventory.update((clusters) =>
        clusters.map((cluster) => {
          if (cluster.clusterId !== clusterId) return cluster;
          const kept = selectInForce(cluster.acceptedWarnings).filter(({ key }) => !keys.has(key));
          return { ...cluster, acceptedWarnings: [...kept, ...added] };
        }),
      );
    },
  };
}
