import { deflateRawSync, inflateRawSync } from "node:zlib";
import { activityReportSchema, type ActivityReport } from "../../../contract/model/activity-report";
import { stringifyRecord } from "../files/storable-json";
import type { HistoryDeps, HistoryTables } from "./history";

export interface ActivityCopy {
  readonly clusterId: string;
  readonly incidentId: string;
  readonly fromMs: number;
  readonly report: unknown;
}

/** Each incident's own copy of the activity around it, which outlives the eight days of the record. */
export interface IncidentActivityStore {
  find(clusterId: string, incidentId: string): Promise<ActivityReport | null>;
  save(copy: ActivityCopy): Promise<void>;
  forget(clusterId: string): Promise<void>;
}

/** As long as the events from which an incident is derived. */
const retentionMs = 400 * 86_400_000;
const pruneThreshold = 0.9;

export function createIncidentActivityStore({ database }: HistoryDeps): IncidentActivityStore {
  const part = database.openPart("incidents", (tables) => tables);
  return {
    find: async (clusterId, incidentId) => {
      if (!part.exists()) return null;
      const sql = "SELECT report FROM incident_activity WHERE cluster = ? AND id = ?";
      const row = await part.use(
        (tables) => tables.prepare(sql).get(clusterId, incidentId) as { report: Uint8Array } | undefined,
      );
      if (row === undefined) return null;
      return activityReportSchema.safeParse(JSON.parse(inflateRawSync(row.report).toString())).data ?? null;
    },
    save: (copy) =>
      part.use((tables) =>
        tables.transact(() => {
          deleteOldCopies(tables, copy);
          insertActivityCopy(tables, copy);
        }),
      ),
    forget: async (clusterId) => {
      if (!part.exists()) return;
      const sql = "DELETE FROM incident_activity WHERE cluster = ?";
      await part.use((tables) => tables.transact(() => tables.prepare(sql).run(clusterId)));
    },
  };
}

export function insertActivityCopy(tables: HistoryTables, copy: ActivityCopy): void {
  tables
    .prepare("INSERT OR REPLACE INTO incident_activity VALUES (?, ?, ?, ?)")
    .run(copy.clusterId, copy.incidentId, Math.round(copy.fromMs), deflateRawSync(stringifyRecord(copy.report)));
}

function deleteOldCopies(tables: HistoryTables, { clusterId, fromMs }: ActivityCopy): void {
  tables.prepare("DELETE FROM incident_activity WHERE cluster = ? AND began < ?").run(clusterId, fromMs - retentionMs);
  if (tables.measureBytes() <= pruneThreshold * tables.maxBytes) return;
  const oldest = "SELECT rowid FROM incident_activity ORDER BY began LIMIT 16";
  tables.prepare(`DELETE FROM incident_activity WHERE rowid IN (${oldest})`).run();
}
