import { z } from "zod";
import type { Assessment } from "../../../contract/model/assessment";
import type { StateStore } from "../../base/store/state";
import { updateFailoverReadiness, type FailoverReadiness } from "./failover-readiness";

const readinessSchema = z.object({
  seenAt: z.number(),
  member: z.string(),
  role: z.string().nullable(),
  isDoubted: z.boolean(),
});

/**
 * Stores whether a replica of each cluster was ready for failover. The data is saved to disk, because it cannot be read
 * from the cluster again if Evenkeel restarts while the leader is down.
 */
export interface LastLeaderStore {
  note(assessment: Assessment, maxLagBytes?: number): void;
  /** Forgets the readiness of a leader that another installation has replaced. */
  dropReadiness(clusterId: string): void;
  findReadiness(clusterId: string): FailoverReadiness | null;
}

export function openLastLeaderStore(state: StateStore): LastLeaderStore {
  const records = state.openRecords<FailoverReadiness>({
    kind: "failover-readiness",
    schema: readinessSchema,
    afterRepair: () => null,
  });
  return {
    note: (assessment, maxLagBytes) => {
      const { clusterId } = assessment;
      const before = records.find(clusterId);
      const next = updateFailoverReadiness(before, assessment, maxLagBytes);
      if (next === before) return;
      // A new time alone must not bring back a readiness that another process has withdrawn or doubted.
      const isRenewal = next !== null && next.member === before?.member && next.isDoubted === before.isDoubted;
      if (isRenewal) records.renew(clusterId, next);
      else records.putSoon(clusterId, next);
    },
    dropReadiness: (clusterId) => records.putSoon(clusterId, null),
    findReadiness: (clusterId) => records.find(clusterId),
  };
}
