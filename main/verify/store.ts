import { existsSync, rmSync } from "node:fs";
import { z } from "zod";
import type { Cluster } from "../../contract/model/inventory";
import { dataDifferenceSchema, verificationSummarySchema } from "../../contract/model/verification";
import type { AnyEngine } from "../engine/api/engine";
import { attachKnownDifferences } from "../engine/shared/verify/known-differences";
import { openJsonDocument, type JsonDocument, type JsonDocumentOptions } from "../store/durable-file";

const recordSchema = z.object({
  clusterId: z.string(),
  everyMs: z.number().nullable(),
  /** `running` outlasts a process, so that the next one resumes. Any process pauses a verification by setting `paused`. */
  wanted: z.enum(["running", "paused"]).nullable(),
  history: z.array(verificationSummarySchema),
  differences: z.array(dataDifferenceSchema),
  /** Only earlier versions add to this. */
  accepted: z.array(
    z.object({
      code: z.string(),
      findings: z.array(z.string()),
      at: z.number(),
      operator: z.string(),
      reason: z.string(),
    }),
  ),
});
export type ComparisonRecord = z.infer<typeof recordSchema>;

const detailKinds = ["data", "settings"] as const;

/** Every poll reads a cluster's small record. The large results are in files of their own, which are read on request. */
export interface ComparisonStore {
  read(clusterId: string): ComparisonRecord;
  update(clusterId: string, change: (now: ComparisonRecord) => Partial<ComparisonRecord>): Promise<void>;
  openDetails<T>(clusterId: string, kind: (typeof detailKinds)[number], schema: z.ZodType<T>): JsonDocument<T | null>;
  getLockPath(clusterId: string): string;
  forget(clusterId: string): Promise<void>;
}

export function openComparisonStore(
  getDataPath: (file: string) => string,
  options: Omit<JsonDocumentOptions<never>, "fallback">,
): ComparisonStore {
  const path = getDataPath("comparisons.json");
  const document = openJsonDocument(path, z.array(recordSchema), [], options);
  const locate = (clusterId: string, ending: string): string =>
    getDataPath(`comparisons/${encodeURIComponent(clusterId)}.${ending}`);
  const select = (all: readonly ComparisonRecord[], clusterId: string): ComparisonRecord =>
    all.find((one) => one.clusterId === clusterId) ?? {
      clusterId,
      everyMs: null,
      wanted: null,
      history: [],
      differences: [],
      accepted: [],
    };
  return {
    read: (clusterId) => select(document.read(), clusterId),
    update: async (clusterId, change) => {
      await document.update((all) => {
        const now = select(all, clusterId);
        const next = { ...now, ...change(now) };
        return all.includes(now) ? all.map((one) => (one === now ? next : one)) : [...all, next];
      });
    },
    // These files can be computed again, so a damaged one must not suspend automatic recovery as a damaged setting does.
    openDetails: (clusterId, kind, schema) =>
      openJsonDocument(locate(clusterId, `${kind}.json`), schema.nullable(), null, {
        ...options,
        noted: ({ aside }) => console.error(`A damaged file was moved to ${aside}`),
      }),
    getLockPath: (clusterId) => locate(clusterId, "lock"),
    forget: async (clusterId) => {
      if (existsSync(path)) await document.update((all) => all.filter((one) => one.clusterId !== clusterId));
      for (const kind of detailKinds)
        for (const ending of ["json", "json.bak"]) rmSync(locate(clusterId, `${kind}.${ending}`), { force: true });
    },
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
          snapshot: (members) => {
            const { differences } = store.read(cluster.clusterId);
            if (differences.length === 0) return opened.snapshot(members);
            return attachKnownDifferences(opened.snapshot(members), {
              data: differences.filter((one) => cluster.members.some(({ member }) => member === one.member)),
            });
          },
          consistency: (snapshot) => {
            // A run that was cut short or limited to some tables says nothing about the whole, unless it found a difference.
            const verification = store
              .read(cluster.clusterId)
              .history.find(
                ({ state, only, result }) => result === "different" || (state === "done" && only.length === 0),
              );
            return { ...opened.consistency(snapshot), ...(verification && { verification }) };
          },
        }),
      ),
  };
}
