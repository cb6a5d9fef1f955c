import { existsSync } from "node:fs";
import type { Message } from "../../contract/i18n/message";
import { logMemorySchema, type LogMemory } from "../../contract/model/log-patterns";
import { stringifyRecord } from "../files/storable-json";
import { createSqliteFile, runInTransaction, type SqliteFileOptions } from "./sqlite-file";
import { describeDatabaseFailure } from "./store-error";

/** What is remembered of each server's log. Only the process that watches writes it. */
export interface LogMemoryStore {
  list(clusterId: string): Promise<readonly LogMemory[]>;
  /** Replaces the memories of a cluster. Never rejects. */
  save(clusterId: string, memories: readonly LogMemory[]): Promise<void>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
  close(): Promise<void>;
}

const layout = `
  CREATE TABLE IF NOT EXISTS memories (
    cluster TEXT NOT NULL, member TEXT NOT NULL, memory TEXT NOT NULL, PRIMARY KEY (cluster, member)
  ) STRICT;`;

export function createLogMemoryStore(deps: Omit<SqliteFileOptions, "layout" | "afterRescue">): LogMemoryStore {
  const file = createSqliteFile({ ...deps, layout }, (database) => database);
  let writeProblem: Message | null = null;

  function replace(clusterId: string, memories: readonly LogMemory[]): Promise<void> {
    return file.use((database) =>
      runInTransaction(database, () => {
        database.prepare("DELETE FROM memories WHERE cluster = ?").run(clusterId);
        const insert = database.prepare("INSERT INTO memories VALUES (?, ?, ?)");
        for (const memory of memories) insert.run(clusterId, memory.member, stringifyRecord(memory));
      }),
    );
  }

  return {
    list: async (clusterId) => {
      if (!existsSync(deps.path)) return [];
      const rows = await file.use(
        (database) =>
          database.prepare("SELECT memory FROM memories WHERE cluster = ?").all(clusterId) as { memory: string }[],
      );
      // A memory in a form that only a later version knows is learnt again.
      return rows.flatMap(({ memory }) => logMemorySchema.safeParse(JSON.parse(memory)).data ?? []);
    },
    save: async (clusterId, memories) => {
      try {
        await replace(clusterId, memories);
        writeProblem = null;
      } catch (error) {
        writeProblem = describeDatabaseFailure("past", deps.path, error);
      }
    },
    findWriteProblem: () => writeProblem,
    forget: (clusterId) => (existsSync(deps.path) ? replace(clusterId, []) : Promise.resolve()),
    close: () => file.close(),
  };
}
