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

/** Between two readings that differ in no finding and no role, figures are up to this old. */
const oldestMs = 15 * 60_000;

/** What was known of a cluster at a moment. Where nobody looked, what was read before is not what was so. */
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
    // What turned critical is kept as of its first look, and was confirmed by the next.
    assessment: {
      ...assessment,
      takenAt: Math.min(takenAt, atMs),
      staleAfterMs: Math.max(oldestMs, staleAfterMs),
    },
    problem: problem ?? was.problem,
  };
}

/** The fleet page of a moment, without anything to act on. Clusters that were not kept yet are not on it. */
export async function fleetAt(parts: KnownAtParts, atMs: number): Promise<ClusterSummary[]> {
  const clusters = parts.inventory.read().filter(({ addedAt }) => addedAt <= atMs);
  const rows: ClusterSummary[] = [];
  for (const cluster of clusters) {
    const { assessment } = await knownAt(parts, cluster.clusterId, atMs);
    rows.push(summaryOf(cluster, assessment, null, muteAt(parts.mutes.read(), cluster.clusterId, atMs)));
  }
  return rows;
}
