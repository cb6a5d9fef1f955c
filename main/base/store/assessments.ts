import { promisify } from "node:util";
import { deflateRaw, inflateRaw } from "node:zlib";
import { redactAll } from "../../../contract/logic/redact";
import { assessmentSchema, type Assessment } from "../../../contract/model/assessment";
import type { Message } from "../../../contract/i18n/message";
import { stringifyRecord } from "../files/storable-json";
import type { HistoryDeps, HistoryTables } from "./history";

/**
 * Stores past assessments (the evaluated result of each poll) of every cluster, so that the UI can show a cluster as it
 * was at an earlier time.
 */
export interface ClusterStatusHistoryStore {
  /**
   * Saves an assessment in the background. If the cluster's state changed, pass the time of the change as
   * `changedAtMs`. Unchanged assessments are saved at most once every ten minutes.
   */
  note(assessment: Assessment, changedAtMs: number | null): void;
  /**
   * Reads the last assessment saved at or before `atMs`; the assessment is null if there is none. The result's
   * `problem` field describes any storage error that may have caused gaps in the history.
   */
  read(
    clusterId: string,
    atMs: number,
  ): Promise<{ readonly assessment: Assessment | null; readonly problem: Message | null }>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
  flush(): Promise<void>;
}

const saveIntervalMs = 10 * 60_000;
/**
 * The maximum number of saved assessments (poll results) per cluster. The `regular` limit covers eight days of periodic
 * saves, and the `change` limit covers about a year of state changes. The limits are counts instead of ages, so that a
 * clock jump deletes nothing.
 */
const maxRowsByKind = { regular: 1_152, change: 3_000 };
const pruneThreshold = 0.9;

const pack = promisify<string, Buffer>(deflateRaw);
const unpack = promisify<Uint8Array, Buffer>(inflateRaw);

export function createClusterStatusHistoryStore(deps: HistoryDeps): ClusterStatusHistoryStore {
  const lastSavedAt = new Map<string, number>();
  const file = deps.database.openPart("assessments", (database) => database);
  /**
   * The tail of the write queue. Each write is chained to this promise, so that writes run one at a time in poll order.
   */
  let work: Promise<void> = Promise.resolve();

  let writeProblem: Message | null = null;

  const saveAssessment = async (assessment: Assessment, changedAtMs: number | null): Promise<void> => {
    const { clusterId, takenAt } = assessment;
    const kind = changedAtMs === null ? "regular" : "change";
    // Compress the poll result for storage, without the raw server responses (`evidence`) and the offered recoveries.
    // The event history already stores the responses behind each detected problem.
    const compressed = await pack(stringifyRecord({ ...assessment, evidence: [], recoveries: [] }));
    await file.use((database) =>
      database.transact(() => {
        database
          .prepare("INSERT OR REPLACE INTO known (cluster, taken, kind, told) VALUES (?, ?, ?, ?)")
          .run(clusterId, changedAtMs ?? takenAt, kind, compressed);
        database
          .prepare(
            `DELETE FROM known WHERE cluster = ?1 AND kind = ?2 AND taken <=
            (SELECT taken FROM known WHERE cluster = ?1 AND kind = ?2 ORDER BY taken DESC LIMIT 1 OFFSET ?3)`,
          )
          .run(clusterId, kind, maxRowsByKind[kind]);
        pruneIfFull(database);
      }),
    );
    writeProblem = null;
  };

  return {
    note: (assessment, changedAtMs) => {
      const { clusterId, takenAt } = assessment;
      const last = lastSavedAt.get(clusterId);
      if (changedAtMs === null && last !== undefined && Math.abs(takenAt - last) < saveIntervalMs) return;
      lastSavedAt.set(clusterId, takenAt);
      work = work
        .then(() => saveAssessment(assessment, changedAtMs))
        .catch((error: unknown) => {
          writeProblem = file.describeFailure(error);
          // Clear the last save time, so that the next poll tries to save again.
          lastSavedAt.delete(clusterId);
        });
    },
    read: async (clusterId, atMs) => {
      await work;
      try {
        const row = await file.use(
          (database) =>
            database
              .prepare("SELECT told FROM known WHERE cluster = ? AND taken <= ? ORDER BY taken DESC LIMIT 1")
              .get(clusterId, atMs) as { told: Uint8Array } | undefined,
        );
        const problem = writeProblem ?? file.describeDamageSince(atMs);
        if (row === undefined) return { assessment: null, problem };
        const read = assessmentSchema.safeParse(JSON.parse((await unpack(row.told)).toString()));
        return { assessment: read.success ? redactAll(read.data) : null, problem };
      } catch (error) {
        return { assessment: null, problem: file.describeFailure(error) };
      }
    },
    findWriteProblem: () => writeProblem,
    forget: async (clusterId) => {
      lastSavedAt.delete(clusterId);
      await work;
      await file.use((database) =>
        database.transact(() => database.prepare("DELETE FROM known WHERE cluster = ?").run(clusterId)),
      );
    },
    flush: () => work,
  };
}

/** Deletes the oldest assessments across all clusters if the database is nearly full. */
function pruneIfFull(database: HistoryTables): void {
  if (database.measureBytes() <= pruneThreshold * database.maxBytes) return;
  const { count } = database.prepare("SELECT count(*) AS count FROM known").get() as { count: number };
  database
    .prepare("DELETE FROM known WHERE taken <= (SELECT taken FROM known ORDER BY taken LIMIT 1 OFFSET ?)")
    .run(Math.floor(count / 8));
}
