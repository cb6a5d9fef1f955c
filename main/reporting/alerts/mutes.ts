import type { Mute } from "../../../contract/model/mutes";

/** How long expired mutes are kept for reports. It matches the retention of the other report data. */
const muteRetentionMs = 400 * 86_400_000;
const maxStoredMutes = 2_000;

/** Returns the mute that is active for a cluster at `nowMs`, or null if the cluster is not muted. */
export function findActiveMute(mutes: readonly Mute[], clusterId: string, nowMs: number): Mute | null {
  return mutes.find((one) => one.clusterId === clusterId && one.fromMs <= nowMs && one.untilMs > nowMs) ?? null;
}

/**
 * Ends the cluster's active mute and adds `next`, if given, at the front of the list. Expired mutes are retained for
 * reports.
 */
export function replaceMute(mutes: readonly Mute[], clusterId: string, next: Mute | null, nowMs: number): Mute[] {
  const ended = mutes.map((one) =>
    one.clusterId === clusterId && one.untilMs > nowMs ? { ...one, untilMs: nowMs } : one,
  );
  return [...(next === null ? [] : [next]), ...ended]
    .filter(({ untilMs }) => untilMs > nowMs - muteRetentionMs)
    .slice(0, maxStoredMutes);
}
