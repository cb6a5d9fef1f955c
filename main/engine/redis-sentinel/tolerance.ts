import type { Tolerance } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { isGone } from "../shared/redis-server/server";
import { isBlind, isEligible, sentinelCount, soleMaster, watchingSentinels, type SentinelSnapshot } from "./snapshot";

/**
 * Computes how many more failures the deployment can tolerate. Sentinels are counted as Sentinel counts them, including
 * dead ones. Replicas are counted from their own INFO output.
 */
export function redisSentinelTolerance(snapshot: SentinelSnapshot): readonly Tolerance[] {
  const evidence = snapshot.members.map(({ info }) => info.evidence.id);
  const needs = votesNeeded(snapshot);
  const usable = isBlind(snapshot) ? null : usableCount(snapshot);
  const master = soleMaster(snapshot);
  const eligible = snapshot.data.filter((one) => isEligible(snapshot, one)).length;
  const isUnknown = needs === null || usable === null || master === null;
  const fatal = isUnknown ? null : fatalHost(snapshot, needs);
  return [
    {
      object: sentence("redis-sentinel/tolerance.votes"),
      needs: needs ?? 1,
      has: needs === null ? null : usable,
      tolerates: needs === null || usable === null ? null : usable - needs,
      limitingDomain: largestHost(snapshot),
      evidence,
    },
    {
      object: sentence("redis-sentinel/tolerance.replicas"),
      needs: 1,
      has: master === null ? null : eligible + 1,
      tolerates: master === null ? null : eligible,
      limitingDomain: master?.node ?? null,
      evidence,
    },
    {
      object: sentence("redis-sentinel/tolerance.hosts"),
      needs: 1,
      has: isUnknown ? null : fatal === null ? 2 : 1,
      tolerates: isUnknown ? null : fatal === null ? 1 : 0,
      limitingDomain: fatal,
      evidence,
    },
  ];
}

/**
 * A failover needs both the quorum, to declare the master down, and a majority of all known sentinels, to authorize it.
 */
export function votesNeeded(snapshot: SentinelSnapshot): number | null {
  const all = sentinelCount(snapshot);
  const quorums = snapshot.sentinels.flatMap(({ master }) => (master.kind === "value" ? [master.value.quorum] : []));
  return all === null ? null : Math.max(...quorums, Math.floor(all / 2) + 1);
}

/**
 * Returns the highest usable count that any sentinel reports, capped at the number of sentinels that are not confirmed
 * down.
 */
export function usableCount(snapshot: SentinelSnapshot): number {
  const told = watchingSentinels(snapshot).map(({ quorum }) =>
    quorum.kind === "value" ? quorum.value.usableCount : 1,
  );
  return Math.min(Math.max(0, ...told), snapshot.sentinels.filter((one) => !isGone(one)).length);
}

function largestHost(snapshot: SentinelSnapshot): string | null {
  const counts = new Map<string, number>();
  for (const { node } of watchingSentinels(snapshot)) counts.set(node, (counts.get(node) ?? 0) + 1);
  return [...counts].sort(([one, many], [other, more]) => more - many || one.localeCompare(other))[0]?.[0] ?? null;
}

/**
 * Returns the master's host if its failure would leave too few votes or no replica to promote. Otherwise returns null.
 */
function fatalHost(snapshot: SentinelSnapshot, needs: number): string | null {
  const master = soleMaster(snapshot);
  if (master === null) return null;
  const others = snapshot.data.filter((one) => one.node !== master.node && isEligible(snapshot, one)).length;
  const onHost = snapshot.sentinels.filter((one) => one.node === master.node && !isGone(one)).length;
  const votes = usableCount(snapshot) - onHost;
  // Only the failure of the master's host requires a failover. If any other host fails, the master keeps serving.
  return others === 0 || votes < needs ? master.node : null;
}
