import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { createMessage } from "../../../../contract/i18n/message";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import {
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  findNodeManagerMember,
  type YarnSnapshot,
} from "../snapshot";

/**
 * Reports the memory utilization of each running NodeManager. Uneven utilization is never flagged, because YARN does
 * not move containers and already places new ones where memory is free.
 */
export function assessYarnBalance(snapshot: YarnSnapshot): readonly ClusterLoadDistribution[] {
  const id = findActiveResourceManager(snapshot)?.answer.evidence.id ?? null;
  const view = getActiveResourceManagerStatus(snapshot);
  const missing = { member: "YARN", amount: createMissingMetric(createMessage("yarn/no-one-active"), id) };
  const shares = (view?.nodeManagers ?? [])
    .filter(({ state }) => state === "RUNNING")
    .flatMap((node) => {
      const totalMb = node.usedMb + node.availableMb;
      if (id === null || totalMb === 0) return [];
      return [
        {
          member: findNodeManagerMember(snapshot, node)?.member ?? node.name,
          amount: createMetricWithValue(node.usedMb / totalMb, "ratio", id),
        },
      ];
    });
  return [
    computeDistributionAcrossMembers(
      "yarn/balance.memory",
      "ratio",
      view === null ? [missing] : shares,
      ({ amount }) => amount,
    ),
  ];
}
