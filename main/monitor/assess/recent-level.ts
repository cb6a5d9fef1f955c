const stepMs = 5 * 60_000;
export const levelStepCount = 12;

/** A metric's five-minute means over the last hour. */
export interface RecentLevel {
  readonly steps: readonly { readonly index: number; readonly mean: number; readonly count: number }[];
  readonly role: string;
  readonly roleChangedAtMs: number | null;
}

export function appendToLevel(before: RecentLevel | undefined, atMs: number, value: number, role: string): RecentLevel {
  const index = Math.floor(atMs / stepMs);
  const { mean = 0, count = 0 } = before?.steps.find((step) => step.index === index) ?? {};
  const earlier = (before?.steps ?? []).filter((step) => step.index !== index).slice(1 - levelStepCount);
  return {
    steps: [...earlier, { index, mean: mean + (value - mean) / (count + 1), count: count + 1 }],
    role,
    roleChangedAtMs: before === undefined ? null : before.role === role ? before.roleChangedAtMs : atMs,
  };
}
