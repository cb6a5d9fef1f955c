import { createDice } from "../dice";
import type { Configuration } from "../drill-target";
import { controlChoices } from "./process-control";

type Weights<Name extends string> = Readonly<Record<Name, number>>;

/**
 * Faults stay until `mend` or the end of the round, so that they combine. A frozen server or a host without power
 * triples the length of a round, because each poll waits for it, so these faults are drawn less often.
 */
const leaderFaults = { "leader-killed": 16, "leader-hung": 2, "leader-cut-off": 6, "leader-switched-off": 2 };
const replicaFaults = {
  "replica-killed": 6,
  "replica-cut-off": 4,
  "replica-switched-off": 1,
  "replica-stalled": 5,
  "replica-misses-failover": 6,
};
const responses = { "fail-over": 8, "follow-advice": 6, mend: 2, "restart-evenkeel": 2 };
const otherActions = { "switch-over": 20, "follow-advice": 8, mend: 5, "restart-evenkeel": 3 };

/** An operator usually responds to a failed leader. Otherwise most rounds would pile faults on a cluster that is down. */
const afterLeaderFault = { "leader-killed": 1, "replica-killed": 1, "replica-cut-off": 1, ...responses };
const firstSteps = { ...leaderFaults, ...replicaFaults };
const laterSteps = { ...firstSteps, ...otherActions };

/** The steps that only an opening can draw. */
const openingSteps = [
  "leader-killed-for-good",
  "appliers-stopped",
  "appliers-blocked",
  "replication-stopped",
  "leader-killed-ahead",
  "leader-switched-off-ahead",
] as const;

export type StepName = keyof typeof laterSteps | keyof typeof responses | (typeof openingSteps)[number];
export const commonStepNames = Object.keys({ ...laterSteps, ...responses }) as readonly StepName[];
export const stepNames = [...commonStepNames, ...openingSteps];

/** The weights of the first steps of every round, in order. If `none` is drawn, that step is left out. */
export type Opening = readonly Partial<Weights<StepName | "none">>[];

/** A leader that is `ahead` fails with writes that no replica has. */
const failoverOpening: Opening = [
  { "leader-killed-for-good": 2, "leader-killed-ahead": 4, "leader-switched-off": 1, "leader-switched-off-ahead": 3 },
  { "fail-over": 1 },
];

/** The values that each setting of a cluster can take. A value that is listed twice is drawn twice as often. */
export type ConfigurationChoices = Readonly<Record<string, readonly string[]>>;

export interface DrawnRound {
  /** The cluster's settings, with its process `control` and the `automatic` recoveries that are on. */
  readonly configuration: Configuration;
  /** `pick` selects the replica or target that a step applies to. */
  readonly steps: readonly { readonly name: StepName; readonly pick: number }[];
  /** Set if the round ends once the replaced leader has been compared, without making the cluster healthy. */
  readonly endsAtComparison?: true;
}

/** Automatic start takes precedence over failover, so some rounds leave it off. */
export const commonChoices = { control: controlChoices, automatic: ["off", "off", "no-start", "all"] };

/** Draws a round of three to six steps, or of an opening and up to three more. */
export function drawRound(choices: ConfigurationChoices, seed: number, opening: Opening = []): DrawnRound {
  const { roll, choose } = createDice(seed);
  const steps = opening.flatMap((weights, at) => {
    const name = choose(`opening ${at}`, listByWeight([...stepNames, "none" as const], weights));
    return name === "none" ? [] : [{ name, pick: roll(`opening pick ${at}`, 60) }];
  });
  for (let at = 0, count = (opening.length > 0 ? 0 : 3) + roll("length", 4); at < count; at += 1) {
    const last = steps.at(-1)?.name;
    const weights = last === undefined ? firstSteps : last in leaderFaults ? afterLeaderFault : laterSteps;
    steps.push({ name: choose(`step ${at}`, listByWeight(stepNames, weights)), pick: roll(`pick ${at}`, 60) });
  }
  const settings = Object.entries({ ...choices, ...commonChoices });
  return { configuration: Object.fromEntries(settings.map(([name, values]) => [name, choose(name, values)])), steps };
}

/** Draws a round that only fails its leader and fails over. `fixed` overrides settings of the drawn configuration. */
export function drawFailoverRound(choices: ConfigurationChoices, seed: number, fixed: Configuration = {}): DrawnRound {
  const { configuration, steps } = drawRound(choices, seed, failoverOpening);
  return {
    configuration: { ...configuration, ...fixed },
    steps: steps.slice(0, failoverOpening.length),
    endsAtComparison: true,
  };
}

function listByWeight<Name extends string>(
  names: readonly Name[],
  weights: Partial<Weights<NoInfer<Name>>>,
): readonly Name[] {
  return names.flatMap((name) => Array<Name>(weights[name] ?? 0).fill(name));
}
