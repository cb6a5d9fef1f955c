/** One member's report of something on which all members should agree, such as the cluster layout. */
export interface MemberReportedValue<T> {
  readonly says: T;
  /** The reported value as a string, used to compare reports for equality. */
  readonly text: string;
  /** The report's term or epoch. In a tie, the newer report wins. */
  readonly epoch: number;
}

/** Returns the value that the most members report; null if there are no reports. */
export function findMostReportedValue<T>(reports: readonly MemberReportedValue<T>[]): T | null {
  const tally = new Map<string, { readonly says: T; readonly count: number; readonly epoch: number }>();
  for (const { says, text, epoch } of reports) {
    const known = tally.get(text);
    tally.set(text, {
      says: known?.says ?? says,
      count: (known?.count ?? 0) + 1,
      epoch: Math.max(known?.epoch ?? epoch, epoch),
    });
  }
  const [winner] = [...tally.values()].sort((one, other) => other.count - one.count || other.epoch - one.epoch);
  return winner?.says ?? null;
}

/** Returns the value that more than half of the members report; null if there is none. */
export function findMajorityValue(values: readonly string[]): string | null {
  return values.find((one) => values.filter((other) => other === one).length * 2 > values.length) ?? null;
}
