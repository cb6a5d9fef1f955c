import { z } from "zod";
import type { Assessment } from "../../../contract/model/assessment";
import type { AnyEngine } from "../../engine/api/engine";
import { updateFailoverReadiness, type FailoverReadiness } from "../../recovery/automatic/failover-readiness";
import { updateLastLeader, type LastLeader } from "../../recovery/automatic/last-leader";
import { openDocument, type DocumentOptions } from "../../store/durable-file";

const entrySchema = z.object({
  clusterId: z.string(),
  leader: z.object({ member: z.string(), timeline: z.number().nullable() }).nullable(),
  readiness: z
    .object({ seenAt: z.number(), member: z.string(), role: z.string().nullable(), isDoubted: z.boolean() })
    .nullable(),
});
type Entry = z.infer<typeof entrySchema>;

/** Keeps what a dead leader can no longer report across restarts: that it led, and how far its replicas were behind. */
export interface LeaderMemory {
  note(assessment: Assessment): void;
  findLeader(clusterId: string): LastLeader | null;
  findReadiness(clusterId: string): FailoverReadiness | null;
  close(): Promise<void>;
}

interface LeaderMemoryDeps {
  readonly path: string;
  readonly care: Omit<DocumentOptions<never>, "standIn">;
  readonly listClusterIds: () => readonly string[];
}

/** The time of the last sighting changes with every poll, and is saved at most this often. */
const refreshMs = 60_000;
/** Changes are collected for this long, because a whole fleet reports its leaders at startup. */
const batchMs = 500;

export function openLeaderMemory({ path, care, listClusterIds }: LeaderMemoryDeps): LeaderMemory {
  // A backup may name an earlier leader or a readiness that was since withdrawn, so it is not used.
  const document = openDocument<Entry[]>(path, z.array(entrySchema), [], { ...care, standIn: () => [] });
  const entries = new Map(document.read().map((entry) => [entry.clusterId, entry]));
  let savedAtMs = care.nowMs();
  let isDirty = false;
  let timer: NodeJS.Timeout | undefined;
  let saving = Promise.resolve();

  const save = (): Promise<void> => {
    clearTimeout(timer);
    [timer, isDirty, savedAtMs] = [undefined, false, care.nowMs()];
    saving = saving
      .then(() => document.write(listClusterIds().flatMap((clusterId) => entries.get(clusterId) ?? [])))
      // The entries stay in memory, and the next refresh tries again.
      .catch((error: unknown) => console.error(`${path}: ${String(error)}`));
    return saving;
  };

  return {
    note: (assessment) => {
      const { clusterId } = assessment;
      const before = entries.get(clusterId) ?? { clusterId, leader: null, readiness: null };
      const leader = updateLastLeader(before.leader, assessment);
      const readiness = updateFailoverReadiness(before.readiness, assessment);
      const after = { clusterId, leader, readiness };
      const hasChanged = describeEntry(before) !== describeEntry(after);
      if (!hasChanged && readiness?.seenAt === before.readiness?.seenAt) return;
      entries.set(clusterId, after);
      isDirty = true;
      if (hasChanged || Math.abs(care.nowMs() - savedAtMs) >= refreshMs)
        timer ??= setTimeout(() => void save(), batchMs);
    },
    findLeader: (clusterId) => entries.get(clusterId)?.leader ?? null,
    findReadiness: (clusterId) => entries.get(clusterId)?.readiness ?? null,
    close: () => (isDirty ? save() : saving),
  };
}

function describeEntry({ leader, readiness }: Entry): string {
  return JSON.stringify([leader?.member, leader?.timeline, readiness?.member, readiness?.isDoubted]);
}

/** Returns the engine with the remembered leader marked among the readings of every snapshot. */
export function withLastLeader(engine: AnyEngine, findLeader: () => LastLeader | null): AnyEngine {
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
