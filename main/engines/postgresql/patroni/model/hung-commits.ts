import type { Reading } from "../../../../remote/probe/probe";
import type { PostmasterState, ServerState } from "../reading/server";

interface CommitReadings {
  readonly server: Reading<ServerState>;
  readonly postmaster: Reading<PostmasterState>;
}

/** Polls can follow each other closely, and a commit that spans two such polls is not yet hung. */
const minWaitMs = 1_000;

/**
 * Counts the commits that have waited for a synchronous replica since the previous poll. Without an SQL login that can
 * see other sessions, the process titles are used: a waiting session shows the WAL position of its commit there.
 */
export function countHungCommits(before: CommitReadings, now: CommitReadings): number {
  const [had, has] = [before, now].map(({ server }) => (server.kind === "value" ? server.value.commitWaitCount : null));
  // In one poll, a long statement may be seen just as it commits.
  if (had != null && has != null) return Math.min(had, has);
  if (now.postmaster.evidence.takenAt - before.postmaster.evidence.takenAt < minWaitMs) return 0;
  const earlier = listAwaitedPositions(before.postmaster);
  return listAwaitedPositions(now.postmaster).filter((position) => earlier.includes(position)).length;
}

function listAwaitedPositions(postmaster: Reading<PostmasterState>): readonly string[] {
  return postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.awaitedPositions : [];
}
