import type { Message } from "../../../contract/i18n/message";
import { logMemorySchema, type LogMemory } from "../../../contract/model/log-patterns";
import { stringifyRecord } from "../files/storable-json";
import type { HistoryDeps } from "./history";

/** What is remembered of each server's log. Only the process that watches writes it. */
export interface LogMemoryStore {
  list(clusterId: string): Promise<readonly LogMemory[]>;
  /** Replaces the memories of a cluster. Never rejects. */
  save(clusterId: string, memories: readonly LogMemory[]): Promise<void>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
}

export function createLogMemoryStore(deps: HistoryDeps): LogMemoryStore {
  const file = deps.database.openPart("logs", (database) => database);
  let writeProblem: Message | null = null;

  function replace(clusterId: string, memories: readonly LogMemory[]): Promise<void> {
    return file.use((database) =>
      database.transact(() => {
        database.prepare("DELETE FROM memories WHERE cluster = ?").run(clusterId);
        const insert = database.prepare("INSERT INTO memories VALUES (?, ?, ?)");
        for (const memory of memories) insert.run(clusterId, memory.member, stringifyRecord(memory));
      }),
    );
  }

  return {
    list: async (clusterId) => {
      if (!file.exists()) return [];
      const rows = await file.use(
        (database) =>
          database.prepare("SELECT memory FROM memories WHERE cluster = ?").all(clusterId) as { memory: string }[],
      );
      // A memory that a rescue has garbled is learnt again.
      return rows.flatMap(({ memory }) => logMemorySchema.safeParse(JSON.parse(memory)).data ?? []);
    },
    save: async (clusterId, memories) => {
      try {
        await replace(clusterId, memories);
        writeProblem = null;
      } catch (error) {
        writeProblem = file.describeFailure(error);
      }
    },
    findWriteProblem: () => writeProblem,
    forget: (clusterId) => (file.exists() ? replace(clusterId, []) : Promise.resolve()),
  };
}
