import { existsSync } from "node:fs";
import type { Message } from "../../contract/i18n/message";
import { jobRunSchema, type JobRun } from "../../contract/model/jobs";
import { stringifyRecord } from "../files/storable-json";
import { createSqliteFile, runInTransaction, type SqliteFileOptions } from "./sqlite-file";
import { describeDatabaseFailure } from "./store-error";

/** The ended runs of batch jobs. Only the process that watches writes them. */
export interface JobRunStore {
  list(clusterId: string): Promise<readonly JobRun[]>;
  /** Never rejects. */
  save(clusterId: string, added: readonly JobRun[], removedIds: readonly string[]): Promise<void>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
  close(): Promise<void>;
}

const layout = `
  CREATE TABLE IF NOT EXISTS runs (
    cluster TEXT NOT NULL, id TEXT NOT NULL, run TEXT NOT NULL, PRIMARY KEY (cluster, id)
  ) STRICT;`;

export function createJobRunStore(deps: Omit<SqliteFileOptions, "layout" | "afterRescue">): JobRunStore {
  const file = createSqliteFile({ ...deps, layout }, (database) => database);
  let writeProblem: Message | null = null;

  return {
    list: async (clusterId) => {
      if (!existsSync(deps.path)) return [];
      const rows = await file.use(
        (database) => database.prepare("SELECT run FROM runs WHERE cluster = ?").all(clusterId) as { run: string }[],
      );
      // A run in a form that only a later version knows is left out.
      return rows.flatMap(({ run }) => jobRunSchema.safeParse(JSON.parse(run)).data ?? []);
    },
    save: async (clusterId, added, removedIds) => {
      try {
        await file.use((database) =>
          runInTransaction(database, () => {
            const remove = database.prepare("DELETE FROM runs WHERE cluster = ? AND id = ?");
            for (const id of removedIds) remove.run(clusterId, id);
            const insert = database.prepare("INSERT OR REPLACE INTO runs VALUES (?, ?, ?)");
            for (const run of added) insert.run(clusterId, run.id, stringifyRecord(run));
          }),
        );
        writeProblem = null;
      } catch (error) {
        writeProblem = describeDatabaseFailure("past", deps.path, error);
      }
    },
    findWriteProblem: () => writeProblem,
    forget: async (clusterId) => {
      if (!existsSync(deps.path)) return;
      await file.use((database) => database.prepare("DELETE FROM runs WHERE cluster = ?").run(clusterId));
    },
    close: () => file.close(),
  };
}
