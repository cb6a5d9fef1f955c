// The options that concern the rounds. docs/development/drill.md explains them.

/** Automatic start takes precedence over failover, so `no-start` is what times a failover. */
export const automaticChoices = ["off", "no-start", "all"] as const;
export type AutomaticChoice = (typeof automaticChoices)[number];

export const kindFlags = {
  fault: { type: "string", multiple: true },
  automatic: { type: "string" },
  notice: { type: "string" },
  lasts: { type: "string" },
  fencing: { type: "boolean" },
  canary: { type: "boolean" },
  "no-start-check": { type: "boolean" },
  failovers: { type: "boolean" },
  event: { type: "string" },
  weakness: { type: "string", multiple: true },
} as const;
export type KindFlag = keyof typeof kindFlags;

export interface RoundOptions {
  /** Empty for all faults of the kind. */
  readonly faults: readonly string[];
  readonly automatic: AutomaticChoice;
  readonly noticeSeconds: number;
  readonly lastsMs: number;
  readonly hasFencing: boolean;
  readonly hasCanary: boolean;
  readonly wantsStartCheck: boolean;
  readonly onlyFailsOver: boolean;
  readonly event: string | null;
  readonly weaknesses: readonly string[];
}

export function requireChoice<Name extends string>(
  what: string,
  given: string | undefined,
  choices: readonly Name[],
): Name {
  const choice = choices.find((one) => one === given);
  if (choice !== undefined) return choice;
  const problem = given === undefined ? `Name a ${what}.` : `"${given}" is no ${what}.`;
  throw new Error(`${problem} The choices are: ${choices.join(", ")}.`);
}

/** Returns the faults that `--fault` names, or all. */
export function selectFaults({ faults }: RoundOptions, known: readonly string[]): readonly string[] {
  return faults.length === 0 ? known : faults.map((name) => requireChoice("fault", name, known));
}
