// Acceptances are saved with their cluster. Those that earlier versions saved elsewhere are read and revoked in place.
import { buildSubjectKey } from "../../contract/logic/acceptance";
import type { Acceptance } from "../../contract/model/accepted-warnings";
import { digestKey, isInForce } from "../assess/acceptance";
import { openReadinessStore } from "../readiness/store";
import type { LocalServices } from "../services";
import type { ComparisonStore } from "../verify/store";
import { listDismissals, removeDismissals } from "./events";

export interface AcceptanceStore {
  /** Lists the acceptances that are in force. */
  readonly list: (clusterId: string) => Acceptance[];
  /** Removes the acceptances with these keys and those that have expired, and adds others. */
  readonly replace: (clusterId: string, keys: ReadonlySet<string>, added: readonly Acceptance[]) => Promise<void>;
}

interface StoreDeps extends Pick<
  LocalServices,
  "inventory" | "clock" | "findCluster" | "getDataPath" | "corruptionHandling"
> {
  readonly comparisons: ComparisonStore;
}

export function openAcceptanceStore(deps: StoreDeps): AcceptanceStore {
  const { inventory, comparisons, clock } = deps;
  const { decisions } = openReadinessStore(deps);

  const listEarlierRisks = (wantedId: string): Acceptance[] =>
    decisions()
      .read()
      .acceptances.flatMap(({ clusterId, ...one }) =>
        clusterId === wantedId ? { ...one, key: buildSubjectKey("risk", one.code) } : [],
      );

  const listEarlierDifferences = (clusterId: string): Acceptance[] =>
    comparisons.read(clusterId).accepted.map(({ findings, ...one }) => ({
      ...one,
      key: buildSubjectKey("difference", one.code),
      untilMs: null,
      covers: findings.map(digestKey),
    }));

  async function removeEarlier(clusterId: string, keys: ReadonlySet<string>): Promise<void> {
    if (listEarlierRisks(clusterId).some(({ key }) => keys.has(key)))
      await decisions().update((all) => ({
        ...all,
        acceptances: all.acceptances.filter(
          (one) => one.clusterId !== clusterId || !keys.has(buildSubjectKey("risk", one.code)),
        ),
      }));
    if (listEarlierDifferences(clusterId).some(({ key }) => keys.has(key)))
      await comparisons.update(clusterId, ({ accepted }) => ({
        accepted: accepted.filter(({ code }) => !keys.has(buildSubjectKey("difference", code))),
      }));
  }

  return {
    list: (clusterId) => {
      const cluster = deps.findCluster(clusterId);
      if (cluster === null) return [];
      const earlier = [
        ...listEarlierRisks(clusterId),
        ...listEarlierDifferences(clusterId),
        ...listDismissals(cluster),
      ];
      return [...earlier, ...(cluster.acceptedWarnings ?? [])].filter((one) => isInForce(one, clock.nowMs()));
    },
    replace: async (clusterId, keys, added) => {
      await inventory.update((clusters) =>
        clusters.map((cluster) => {
          if (cluster.clusterId !== clusterId) return cluster;
          const kept = (cluster.acceptedWarnings ?? []).filter(
            (one) => !keys.has(one.key) && isInForce(one, clock.nowMs()),
          );
          return { ...removeDismissals(cluster, keys), acceptedWarnings: [...kept, ...added] };
        }),
      );
      await removeEarlier(clusterId, keys);
    },
  };
}
