import type { Message } from "../../../contract/i18n/message";
import { jobRunSchema, type JobRun } from "../../../contract/model/jobs";
import { stringifyRecord } from "../files/storable-json";
import type { HistoryDeps } from "./history";

/** The ended runs of batch jobs. Only the process that watches writes them. */
export interface JobRunStore {
  list(clusterId: string): Promise<readonly JobRun[]>;
  /** Never rejects. */
  save(clusterId: string, added: readonly JobRun[], removedIds: readonly string[]): Promise<void>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
}

export function createJobRunStore(deps: HistoryDeps): JobRunStore {
  const file = deps.database.openPart("jobs", (database) => database);
  let writeProblem: Message | null = null;

  return {
    list: async (clusterId) => {
      if (!file.exists()) return [];
      const rows = await file.use(
        (database) => database.prepare("SELECT run FROM runs WHERE cluster = ?").all(clusterId) as { run: string }[],
      );
      // A row that was rescued from a corrupt file may be garbled.
      return rows.flatMap(({ run }) => jobRunSchema.safeParse(JSON.parse(run)).data ?? []);
    },
    save: async (clusterId, added, removedIds) => {
      try {
        await file.use((database) =>
          database.transact(() => {
            const remove = database.prepare("DELETE FROM runs WHERE cluster = ? AND id = ?");
            for (const id of removedIds) remove.run(clusterId, id);
            const insert = database.prepare("INSERT OR REPLACE INTO runs VALUES (?, ?, ?)");
            for (const run of added) insert.run(clusterId, run.id, stringifyRecord(run));
          }),
        );
        writeProblem = null;
      } catch (error) {
        writeProblem = file.describeFailure(error);
      }
    },
    findWriteProblem: () => writeProblem,
    forget: async (clusterId) => {
      if (!file.exists()) return;
      await file.use((database) =>
        database.transact(() => database.prepare("DELETE FROM runs WHERE cluster = ?").run(clusterId)),
      );
    },
  };
}
