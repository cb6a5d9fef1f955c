import { z } from "zod";
import type { Assessment } from "../../contract/model/assessment";
import type { AnyEngine } from "../engine/api/engine";
import { updateFailoverReadiness, type FailoverReadiness } from "./failover-readiness";
import { updateLastLeader, type LastLeader } from "./last-leader";
import { openJsonDocument, type JsonDocumentOptions } from "../store/durable-file";

const entrySchema = z.object({
  clusterId: z.string(),
  leader: z.object({ member: z.string(), timeline: z.number().nullable() }).nullable(),
  readiness: z
    .object({ seenAt: z.number(), member: z.string(), role: z.string().nullable(), isDoubted: z.boolean() })
    .nullable(),
});
type Entry = z.infer<typeof entrySchema>;

/**
 * Stores each cluster's last known leader and whether a replica was ready for failover. The data is saved to disk,
 * because it cannot be read from the cluster again if Evenkeel restarts while the leader is down.
 */
export interface LastLeaderStore {
  note(assessment: Assessment, maxLagBytes?: number): void;
  /** Takes over the leader that another installation promoted, if its timeline is later than any seen here. */
  adopt(clusterId: string, leader: LastLeader): void;
  findLeader(clusterId: string): LastLeader | null;
  findReadiness(clusterId: string): FailoverReadiness | null;
  close(): Promise<void>;
}

interface LastLeaderStoreDeps {
  readonly path: string;
  readonly corruptionHandling: Omit<JsonDocumentOptions<never>, "fallback">;
  readonly listClusterIds: () => readonly string[];
}

/** The minimum interval between saves if only the last-seen timestamp has changed, which happens on every poll. */
const refreshMs = 60_000;
/**
 * How long to batch leader changes before saving them. At startup, every cluster reports its leader at about the same
 * time.
 */
const batchMs = 500;

export function openLastLeaderStore({
  path,
  corruptionHandling,
  listClusterIds,
}: LastLeaderStoreDeps): LastLeaderStore {
  // If the file is corrupt, start with an empty list instead of restoring the backup, which may hold an outdated leader
  // or failover readiness.
  const document = openJsonDocument<Entry[]>(path, z.array(entrySchema), [], {
    ...corruptionHandling,
    fallback: () => [],
  });
  const entries = new Map(document.read().map((entry) => [entry.clusterId, entry]));
  let savedAtMs = corruptionHandling.nowMs();
  let isDirty = false;
  let timer: NodeJS.Timeout | undefined;
  let saving = Promise.resolve();

  const save = (): Promise<void> => {
    clearTimeout(timer);
    [timer, isDirty, savedAtMs] = [undefined, false, corruptionHandling.nowMs()];
    saving = saving
      .then(() => document.write(listClusterIds().flatMap((clusterId) => entries.get(clusterId) ?? [])))
      // Only log a failed save. The entries stay in memory and are written by the next save.
      .catch((error: unknown) => console.error(`${path}: ${String(error)}`));
    return saving;
  };

  return {
    note: (assessment, maxLagBytes) => {
      const { clusterId } = assessment;
      const before = entries.get(clusterId) ?? { clusterId, leader: null, readiness: null };
      const leader = updateLastLeader(before.leader, assessment);
      const readiness = updateFailoverReadiness(before.readiness, assessment, maxLagBytes);
      const after = { clusterId, leader, readiness };
      const hasChanged = describeEntry(before) !== describeEntry(after);
      if (!hasChanged && readiness?.seenAt === before.readiness?.seenAt) return;
      entries.set(clusterId, after);
      isDirty = true;
      if (hasChanged || Math.abs(corruptionHandling.nowMs() - savedAtMs) >= refreshMs)
        timer ??= setTimeout(() => void save(), batchMs);
    },
    adopt: (clusterId, leader) => {
      if ((leader.timeline ?? 0) > (entries.get(clusterId)?.leader?.timeline ?? 0))
        entries.set(clusterId, { clusterId, leader, readiness: null });
    },
    findLeader: (clusterId) => entries.get(clusterId)?.leader ?? null,
    findReadiness: (clusterId) => entries.get(clusterId)?.readiness ?? null,
    close: () => (isDirty ? save() : saving),
  };
}

function describeEntry({ leader, readiness }: Entry): string {
  return JSON.stringify([leader?.member, leader?.timeline, readiness?.member, readiness?.isDoubted]);
}

/**
 * Wraps an engine so that it knows which server was last seen as the leader, even if that server is now down. The
 * wrapper adds the server's PostgreSQL timeline from that time (`ledTimeline`) to its poll results.
 */
export function addLastLeaderToSnapshots(engine: AnyEngine, findLeader: () => LastLeader | null): AnyEngine {
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) =>
        use({
          ...opened,
          snapshot: (members) => {
            const leader = findLeader();
            if (leader === null || leader.timeline === null) return opened.snapshot(members);
            const ledTimeline = leader.timeline;
            return opened.snapshot(
              members.map((one) => (one.memberConfig.member === leader.member ? { ...one, ledTimeline } : one)),
            );
          },
        }),
      ),
  };
}
