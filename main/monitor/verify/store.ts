import { z } from "zod";
import type { Cluster } from "../../../contract/model/inventory";
import { dataDifferenceSchema, verificationSummarySchema } from "../../../contract/model/verification";
import type { AnyEngine } from "../../engines/api/engine";
import { markRepaired } from "./run-state";
import { attachKnownDifferences } from "../../engines/shared/verify/known-differences";
import type { StateStore, StoredDocument } from "../../base/store/state";

const recordSchema = z.object({
  clusterId: z.string(),
  everyMs: z.number().nullable(),
  /** `running` outlasts a process, so that the next one resumes. Any process pauses a verification by setting `paused`. */
  wanted: z.enum(["running", "paused"]).nullable(),
  history: z.array(verificationSummarySchema),
  differences: z.array(dataDifferenceSchema),
});
export type ComparisonRecord = z.infer<typeof recordSchema>;

/** Every poll reads a cluster's small record. The large results are records of their own, which are read on request. */
export interface ComparisonStore {
  read(clusterId: string): ComparisonRecord;
  update(clusterId: string, change: (now: ComparisonRecord) => Partial<ComparisonRecord>): Promise<void>;
  openDetails<T>(clusterId: string, kind: "data" | "settings", schema: z.ZodType<T>): StoredDocument<T | null>;
  /** The process that verifies the cluster holds this lock. */
  getLockPath(clusterId: string): string;
}

export function openComparisonStore(state: StateStore, getDataPath: (file: string) => string): ComparisonStore {
  const records = state.openRecords({ kind: "comparison", schema: recordSchema });
  const buildEmpty = (clusterId: string): ComparisonRecord => ({
    clusterId,
    everyMs: null,
    wanted: null,
    history: [],
    differences: [],
  });
  return {
    read: (clusterId) => records.find(clusterId) ?? buildEmpty(clusterId),
    update: async (clusterId, change) => {
      await records.update(clusterId, (stored) => {
        const now = stored ?? buildEmpty(clusterId);
        return { ...now, ...change(now) };
      });
    },
    openDetails: (clusterId, kind, schema) =>
      state.openDocument({ kind: `compared-${kind}`, schema: schema.nullable(), isDerived: true }, null, clusterId),
    getLockPath: (clusterId) => getDataPath(`verify-${encodeURIComponent(clusterId)}.lock`),
  };
}

/** Wraps an engine so that its rules, plans and consistency report take the cluster's stored results into account. */
export function addComparisonResults(
  engine: AnyEngine,
  cluster: Cluster,
  store: Pick<ComparisonStore, "read">,
): AnyEngine {
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) =>
        use({
          ...opened,
          reading: {
            ...opened.reading,
            snapshot: (members) => {
              const { differences } = store.read(cluster.clusterId);
              if (differences.length === 0) return opened.reading.snapshot(members);
              return attachKnownDifferences(opened.reading.snapshot(members), {
                data: differences.filter((one) => cluster.members.some(({ member }) => member === one.member)),
              });
            },
          },
          views: {
            ...opened.views,
            consistency: (snapshot) => {
              // A run that was cut short or limited to some tables says nothing about the whole, unless it found a difference.
              const verification = store
                .read(cluster.clusterId)
                .history.find(
                  ({ state, only, result }) => result === "different" || (state === "done" && only.length === 0),
                );
              return {
                ...opened.views.consistency(snapshot),
                ...(verification && {
                  verification: markRepaired(verification, store.read(cluster.clusterId).differences),
                }),
              };
            },
          },
        }),
      ),
  };
}
