// Compares what Evenkeel said with what the client saw. It knows no engine and no feature.

/** An amount of harm, such as lost rows or seconds without service. Without `max` it has no upper limit. */
export interface Range {
  readonly min: number;
  readonly max?: number;
}

export const noHarm: Range = { min: 0, max: 0 };
export const someHarm: Range = { min: 1 };

export interface Statement {
  /** Where a user reads it, such as `readiness: reboot`. The summary has a row for each source. */
  readonly source: string;
  readonly said: string;
  /** The harms that it speaks of. The claim is about their sum. */
  readonly about: readonly string[];
  /** Null for "not known". */
  readonly claim: Range | null;
  /** True for a warning about a weakened cluster, which another event than the round's could bear out. */
  readonly mayOverstate: boolean;
}

export interface Observation {
  readonly harm: string;
  /** A range, because a client cannot tell whether a write without an answer was committed. */
  readonly amount: Range;
  readonly detail: string;
}

export const verdicts = ["true", "false reassurance", "false alarm", "not borne out", "not known", "untested"] as const;
export type Verdict = (typeof verdicts)[number];

export interface Judgement extends Statement {
  readonly verdict: Verdict;
  readonly observations: readonly Observation[];
}

export function judge(statements: readonly Statement[], all: readonly Observation[]): readonly Judgement[] {
  return statements.map((statement) => {
    const observations = all.filter(({ harm }) => statement.about.includes(harm));
    return { ...statement, observations, verdict: decide(statement, observations) };
  });
}

export function isFalse({ verdict }: Judgement): boolean {
  return verdict === "false reassurance" || verdict === "false alarm";
}

function decide({ claim, mayOverstate }: Statement, observations: readonly Observation[]): Verdict {
  if (claim === null) return "not known";
  if (observations.length === 0) return "untested";
  const least = observations.reduce((sum, { amount }) => sum + amount.min, 0);
  const most = observations.reduce((sum, { amount }) => sum + (amount.max ?? Infinity), 0);
  if (least > (claim.max ?? Infinity)) return "false reassurance";
  if (most >= claim.min) return "true";
  return mayOverstate ? "not borne out" : "false alarm";
}
