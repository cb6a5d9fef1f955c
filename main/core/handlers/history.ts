import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Gives } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import { momentOf } from "../../../contract/logic/moment";
import type { Mute } from "../../../contract/model/mutes";
import type { Document } from "../../store/durable-file";
import type { KnownThen } from "../../store/known-then";
import type { PastStore } from "../../store/past";
import { muteAt } from "./mutes";
import { summaryOf } from "../summary";

interface KnownAtParts {
  readonly inventory: Pick<Document<Cluster[]>, "read">;
  readonly mutes: Pick<Document<Mute[]>, "read">;
  readonly past: Pick<PastStore, "read">;
  readonly knownThen: Pick<KnownThen, "read">;
}

/**
 * The maximum age of the metrics in a stored assessment. While no finding or role changes, an assessment is stored only
 * this often.
 */
const oldestMs = 15 * 60_000;

/**
 * Returns a cluster's assessment as of a past time. If the cluster was not being monitored then, the assessment is
 * null, because an earlier one may no longer have been accurate.
 */
export async function knownAt(
  { past, knownThen }: KnownAtParts,
  clusterId: string,
  atMs: number,
): Promise<Gives<"cluster:then">> {
  const was = await past.read(clusterId, atMs, atMs);
  if (momentOf(was, atMs).level === null) return { assessment: null, problem: was.problem };
  const { assessment, problem } = await knownThen.read(clusterId, atMs);
  if (assessment === null) return { assessment, problem: problem ?? was.problem };
  const { takenAt, staleAfterMs } = assessment;
  return {
    // A change to critical is dated from the first poll that showed it, but the stored assessment comes from the next
    // poll, which confirmed it.
    assessment: {
      ...assessment,
      takenAt: Math.min(takenAt, atMs),
      staleAfterMs: Math.max(oldestMs, staleAfterMs),
    },
    problem: problem ?? was.problem,
  };
}

/** Returns the fleet summary as of a past time, without open runs. Clusters that were added later are left out. */
export async function fleetAt(parts: KnownAtParts, atMs: number): Promise<ClusterSummary[]> {
  const clusters = parts.inventory.read().filter(({ addedAt }) => addedAt <= atMs);
  const rows: ClusterSummary[] = [];
  for (const cluster of clusters) {
    const { assessment } = await knownAt(parts, cluster.clusterId, atMs);
    rows.push(summaryOf(cluster, assessment, null, muteAt(parts.mutes.read(), cluster.clusterId, atMs)));
  }
  return rows;
}
