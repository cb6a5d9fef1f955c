// The one record of who led last, for engines whose servers do not keep one. It is stored in the engine's memory.
import { z } from "zod";
import type { EngineMemory } from "../../api/parts/reading";

const lastLeaderSchema = z.object({
  member: z.string(),
  /** Null for an engine that has no timelines. */
  timeline: z.number().nullable().default(null),
  /** When the leader's process had started, if the engine says so. */
  startedAt: z.number().optional(),
  /** The members that were seen as replicas since this one became the leader, and so may succeed it. */
  replicas: z.array(z.string()).default([]),
});

/** The member that Evenkeel last saw as the only leader, possibly before it restarted. */
export type LastLeader = z.infer<typeof lastLeaderSchema>;

/** What a poll shows about the recorded leader and about the present one. */
export interface Leadership {
  /** `isDemoted`: it runs as a replica. `isAbsent`: it cannot be compared with the present leader. */
  readonly last: { readonly record: LastLeader; readonly isDemoted: boolean; readonly isAbsent: boolean } | null;
  /** Null unless there is exactly one. */
  readonly leader: {
    readonly member: string;
    /** Absent for an engine that has no timelines, and null if it could not be read. */
    readonly timeline?: number | null;
    readonly startedAt?: number;
    /** True if a replica follows it, or it is known to hold all that the recorded leader wrote. */
    readonly isVouchedFor?: boolean;
  } | null;
  readonly replicas: readonly string[];
}

export function recallLastLeader(memory: unknown): LastLeader | null {
  return lastLeaderSchema.safeParse(memory).data ?? null;
}

/** Returns the record if it names this member. */
export function recallIfLedLast(memory: unknown, member: string): LastLeader | null {
  const record = recallLastLeader(memory);
  return record?.member === member ? record : null;
}

/** Keeps a leader on record until it is seen as a replica, or another member is seen to have taken over. */
export function updateLastLeader(leadership: Leadership): LastLeader | null {
  const record = chooseRecord(leadership);
  return record && { ...record, replicas: [...new Set([...record.replicas, ...leadership.replicas])].toSorted() };
}

export function rememberLastLeader(leadership: Leadership): EngineMemory {
  const value = updateLastLeader(leadership);
  return { value, digest: JSON.stringify(value) };
}

function chooseRecord({ last, leader }: Leadership): LastLeader | null {
  if (leader === null) return last === null || last.isDemoted ? null : last.record;
  if (last?.isAbsent === true && isFormerLeader(leader, last.record)) return last.record;
  const replicas = last?.record.member === leader.member ? last.record.replicas : [];
  const { member, timeline = null, startedAt } = leader;
  return { member, timeline, ...(startedAt !== undefined && { startedAt }), replicas };
}

/**
 * A replaced leader may return while its successor is down. Without timelines it looks like a replica that was just
 * promoted, except that the latter was seen as a replica first.
 */
function isFormerLeader(leader: NonNullable<Leadership["leader"]>, record: LastLeader): boolean {
  if (leader.timeline !== undefined) return (leader.timeline ?? Infinity) < (record.timeline ?? 0);
  return leader.isVouchedFor !== true && !record.replicas.includes(leader.member);
}
