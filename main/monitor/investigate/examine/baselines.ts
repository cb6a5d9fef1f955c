// Keeps the fingerprints of each cluster's servers from when it was well.
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import type { Assessment } from "../../../../contract/model/assessment";
import { createConcurrencyLimiter } from "../../../base/limiter";
import type { LocalServices } from "../../../services";
import { fingerprintSchema, type Fingerprint } from "./fingerprint";

const baselineSchema = z.object({
  member: z.string(),
  latest: fingerprintSchema,
  /** The first fingerprint of the same process. A mistake in a file may wait for months until a restart shows it. */
  first: fingerprintSchema.optional(),
});
export type Baseline = z.infer<typeof baselineSchema>;

const recordSchema = z.object({
  takenAt: z.number(),
  /** The servers that led at that time. */
  leaders: z.string().optional(),
  servers: z.array(baselineSchema),
});

export interface BaselineKeeper {
  read(clusterId: string): readonly Baseline[];
  /** Queues new fingerprints if they are due. It reads nothing itself. */
  note(assessment: Assessment): void;
}

export interface BaselineDeps extends Pick<LocalServices, "clock" | "state" | "findCluster"> {
  /** Returns null if the cluster is no longer well. */
  readonly take: (clusterId: string) => Promise<ReadonlyMap<string, Fingerprint> | null>;
  readonly failed: (error: unknown) => void;
}

const intervalMs = 3_600_000;
const retryMs = 60_000;
/** A cluster is often well a moment before its recovery ends. What that rewrote must not stay a difference for long. */
const unfitRetryMs = 5_000;
const unreadRetryMs = 600_000;

export function isWell({ level }: Assessment): boolean {
  return level === "ok" || level === "watch";
}

/** A server that has stopped or restarted is compared with the state in which it last started well. */
export function selectReference({ latest, first }: Baseline, pid: number | null): Fingerprint {
  return pid === latest.pid ? latest : (first ?? latest);
}

/** A server that could not be read keeps what it had. */
export function renewBaselines(
  known: readonly Baseline[],
  taken: ReadonlyMap<string, Fingerprint>,
  hasNewLeader = false,
): Baseline[] {
  const renewed = [...taken].map(([member, latest]): Baseline => {
    const earlier = known.find((one) => one.member === member);
    if (earlier?.latest.pid !== latest.pid) return { member, latest };
    const first = earlier.first ?? earlier.latest;
    return { member, latest, first: hasNewLeader ? adoptRewrittenFiles(first, earlier.latest, latest) : first };
  });
  return [...known.filter(({ member }) => !taken.has(member)), ...renewed];
}

/** A change of leader rewrites the files of running servers. Those edits are no mistakes that wait for a restart. */
function adoptRewrittenFiles(first: Fingerprint, before: Fingerprint, after: Fingerprint): Fingerprint {
  const rewritten = Object.entries(after.files).filter(
    ([path, lines]) => !isDeepStrictEqual(lines, before.files[path]),
  );
  return { ...first, files: { ...first.files, ...Object.fromEntries(rewritten) } };
}

function joinLeaders({ members }: Assessment): string {
  return members.flatMap((one) => (hasRoleTrait(one, "leads") ? one.member : [])).join(" ");
}

export function createBaselineKeeper(deps: BaselineDeps): BaselineKeeper {
  const limiter = createConcurrencyLimiter(1);
  const dueAtMs = new Map<string, number>();
  const lastLeaders = new Map<string, string>();
  /** The clusters in which a server has stopped since the last fingerprints. A rejoin or a rebuild rewrites its files. */
  const withStop = new Set<string>();
  const records = deps.state.openRecords({
    kind: "fingerprints",
    schema: recordSchema,
    isDerived: true,
    isLarge: true,
  });

  async function renew(clusterId: string, leaders: string): Promise<void> {
    const record = records.find(clusterId);
    const hasNewLeader = (record?.leaders ?? leaders) !== leaders;
    const ageMs = Math.abs(deps.clock.nowMs() - (record?.takenAt ?? -Infinity));
    const waitMs = (hasNewLeader || withStop.has(clusterId) ? retryMs : intervalMs) - ageMs;
    if (waitMs > 0) return void dueAtMs.set(clusterId, deps.clock.monotonicMs() + waitMs);
    const taken = await deps.take(clusterId);
    if (taken === null) return void dueAtMs.set(clusterId, deps.clock.monotonicMs() + unfitRetryMs);
    if (taken.size === 0) return void dueAtMs.set(clusterId, deps.clock.monotonicMs() + unreadRetryMs);
    withStop.delete(clusterId);
    if (deps.findCluster(clusterId) === null) return;
    await records.update(clusterId, (stored) => ({
      takenAt: deps.clock.nowMs(),
      leaders,
      servers: renewBaselines(stored?.servers ?? [], taken, hasNewLeader),
    }));
  }

  return {
    read: (clusterId) => records.find(clusterId)?.servers ?? [],
    note: (assessment) => {
      const { clusterId, cycle } = assessment;
      const nowMs = deps.clock.monotonicMs();
      if (!isWell(assessment) && assessment.members.some((one) => hasRoleTrait(one, "stopped"))) {
        withStop.add(clusterId);
        dueAtMs.set(clusterId, nowMs);
      }
      // The first poll has no rates yet, and so may miss a problem.
      if (cycle < 2 || !isWell(assessment)) return;
      const leaders = joinLeaders(assessment);
      if (leaders === lastLeaders.get(clusterId) && nowMs < (dueAtMs.get(clusterId) ?? -Infinity)) return;
      lastLeaders.set(clusterId, leaders);
      dueAtMs.set(clusterId, nowMs + intervalMs);
      limiter.run(() => renew(clusterId, leaders)).catch(deps.failed);
    },
  };
}
