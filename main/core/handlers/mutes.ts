import type { Mute } from "../../../contract/model/mutes";

/** As long as everything else that a report may tell of. */
const keptMs = 400 * 86_400_000;
const mostKept = 2_000;

/** Pure. Null where the cluster may call people. */
export function muteAt(kept: readonly Mute[], clusterId: string, nowMs: number): Mute | null {
  return kept.find((one) => one.clusterId === clusterId && one.fromMs <= nowMs && one.untilMs > nowMs) ?? null;
}

/** Pure. The newest first. What is in force of this cluster ends now; what ended before stays, for the report. */
export function withMute(kept: readonly Mute[], clusterId: string, next: Mute | null, nowMs: number): Mute[] {
  const ended = kept.map((one) =>
    one.clusterId === clusterId && one.untilMs > nowMs ? { ...one, untilMs: nowMs } : one,
  );
  return [...(next === null ? [] : [next]), ...ended]
    .filter(({ untilMs }) => untilMs > nowMs - keptMs)
    .slice(0, mostKept);
}
