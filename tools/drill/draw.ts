import fc from "fast-check";

/** Faults stay until `mend` or the end of the round, so that they combine. */
const faultSteps = [
  "leader-killed",
  "leader-crashed",
  "leader-hung",
  "leader-cut-off",
  "leader-switched-off",
  "replica-killed",
  "replica-cut-off",
] as const;
const operatorSteps = ["follow-advice", "switch-over", "mend", "restart-evenkeel"] as const;
export const stepNames = [...faultSteps, ...operatorSteps] as const;
export type StepName = (typeof stepNames)[number];

/** The values that each setting of a cluster can take. */
export type ConfigurationChoices = Readonly<Record<string, readonly string[]>>;
export type Configuration = Readonly<Record<string, string>>;

export interface DrawnRound {
  readonly configuration: Configuration;
  readonly isAutomatic: boolean;
  /** `pick` selects the replica or target that a step applies to. */
  readonly steps: readonly { readonly name: StepName; readonly pick: number }[];
}

/** Draws a round. The same seed always gives the same round, so one that fails can be repeated alone. */
export function drawRound(choices: ConfigurationChoices, seed: number): DrawnRound {
  const pick = fc.nat(59);
  const fault = fc.record({ name: fc.constantFrom(...faultSteps), pick });
  // Without enough operator steps, most rounds would only pile faults on a cluster that is already down.
  const operator = fc.record({ name: fc.constantFrom("follow-advice", ...operatorSteps), pick });
  const round = fc.record({
    configuration: fc.record(
      Object.fromEntries(Object.entries(choices).map(([name, values]) => [name, fc.constantFrom(...values)])),
    ),
    isAutomatic: fc.boolean(),
    steps: fc
      .tuple(fault, fc.array(fc.oneof(fault, operator), { minLength: 2, maxLength: 5, size: "max" }))
      .map(([first, rest]) => [first, ...rest]),
  });
  // The first values of neighbouring seeds are alike.
  const drawn = fc.sample(round, { seed, numRuns: 10, unbiased: true }).at(-1);
  if (drawn === undefined) throw new Error(`nothing was drawn from seed ${seed}`);
  return drawn;
}
