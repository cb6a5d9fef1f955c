import { z } from "zod";
import { clusterReadinessSchema, hostLabelSchema, type HostLabel } from "../../../contract/model/readiness";
import type { LocalServices } from "../../services";
import type { StoredDocument, StoredRecords } from "../../base/store/state";

const storedResultSchema = z.object({
  result: clusterReadinessSchema,
  /** A digest of the settings, labels and history that the result rests on. */
  basis: z.string(),
  /** By cluster, the state of the servers that the result saw. It includes the clusters that this one relies on. */
  servers: z.record(z.string(), z.string()).optional(),
});
export type StoredResult = z.infer<typeof storedResultSchema>;

export interface ReadinessStore {
  readonly labels: StoredDocument<HostLabel[]>;
  readonly results: StoredRecords<StoredResult>;
}

export function openReadinessStore({ state }: Pick<LocalServices, "state">): ReadinessStore {
  return {
    labels: state.openDocument({ kind: "host-labels", schema: () => z.array(hostLabelSchema) }, []),
    results: state.openRecords({ kind: "readiness", schema: storedResultSchema, isDerived: true }),
  };
}
