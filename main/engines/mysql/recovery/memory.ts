import { z } from "zod";
import type { EngineMemory } from "../../api/parts/reading";
import type { SemiSyncSourceSettings } from "../reading/server-state";
import type { Gtids } from "../model/gtid";
import { type LastLeader, recallIfLedLast } from "../../shared/safety/last-leader";

/** What a failover needs to know of a primary whose host is off, even if Evenkeel has restarted since it saw it. */
export interface RememberedPrimary extends LastLeader {
  readonly gtids: Gtids;
  readonly semiSyncSource: SemiSyncSourceSettings | null;
  readonly isSchedulerOn?: boolean | undefined;
  /** The filters that kept some of its data out of its binary log. */
  readonly binlogFilters?: readonly string[] | undefined;
  readonly isInRing?: boolean | undefined;
  /** The master of a pair that this server replaced while it was down. It returns with a source, like a replica. */
  readonly replacedMaster?: string | undefined;
}

const memorySchema = z.object({
  gtids: z.string().regex(/^[\w:,-]*$/),
  semiSyncSource: z
    .object({
      isEnabled: z.boolean(),
      prefix: z.string(),
      timeoutMs: z.number(),
      requiredReplicaCount: z.number(),
      waitPoint: z.enum(["AFTER_SYNC", "AFTER_COMMIT"]),
      waitsWithoutReplicas: z.boolean(),
    })
    .nullable(),
  isSchedulerOn: z.boolean().optional(),
  binlogFilters: z.array(z.string()).optional(),
  isInRing: z.boolean().optional(),
  replacedMaster: z.string().optional(),
});

/** Returns what is remembered of this member, or null if another one was the primary last. */
export function recallPrimary(memory: unknown, member: string): RememberedPrimary | null {
  const [record, { data }] = [recallIfLedLast(memory, member), memorySchema.safeParse(memory)];
  return record === null || data === undefined ? null : { ...data, ...record };
}

const ringSchema = z.object({ ring: z.array(z.string()) });

/** Returns the members that replicated from each other when they were last seen. */
export function recallRing(memory: unknown): readonly string[] {
  return ringSchema.safeParse(memory).data?.ring ?? [];
}

const activeMastersSchema = z.object({ activeMasters: z.array(z.string()) });

/** Returns the members of a ring on which a write was seen last. */
export function recallActiveMasters(memory: unknown): readonly string[] {
  return activeMastersSchema.safeParse(memory).data?.activeMasters ?? [];
}

export function toEngineMemory(
  primary: RememberedPrimary | null,
  ring: readonly string[],
  activeMasters: readonly string[],
): EngineMemory {
  return {
    value: ring.length === 0 ? primary : { ...primary, ring, activeMasters },
    digest: JSON.stringify({ ...primary, gtids: "", ring, activeMasters }),
  };
}

const savedLoginSchema = z.object({
  channel: z.string(),
  user: z.string(),
  // The names go into a statement unquoted, as does the value of USE_GTID.
  options: z.record(z.string().regex(/^(?!USE_GTID$)[A-Z_]+$/), z.union([z.string(), z.number()])),
});

/** Parses the login that a promotion saved on a host. A damaged file counts as a missing one, which the plan reports. */
export function parseSavedLogin(text: string): z.infer<typeof savedLoginSchema> | null {
  try {
    return savedLoginSchema.safeParse(JSON.parse(text)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
