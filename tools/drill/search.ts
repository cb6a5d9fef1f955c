import { drawRound, type DrawnRound } from "./draw";
import { runSequence, type SequenceOutcome } from "./sequence";
import type { DrillTarget } from "./targets";

export interface SearchOptions {
  readonly firstSeed: number;
  readonly roundCount: number;
}

/** Runs one drawn round per seed and prints a summary. Returns false if a round failed or could not be completed. */
export async function searchForFaults(recipe: string, subject: DrillTarget, options: SearchOptions): Promise<boolean> {
  const outcomes = new Map<number, SequenceOutcome | null>();
  for (let seed = options.firstSeed; outcomes.size < options.roundCount; seed += 1) {
    const round = drawRound(subject.configurator.choices, seed);
    console.log(`${recipe}, seed ${seed}: ${describeRound(round)}`);
    const outcome = await runSequence(recipe, subject, round).catch((error: unknown) => {
      console.log(`  broken off: ${String(error)}`);
      return null;
    });
    for (const { invariant, detail } of outcome?.violations ?? []) console.log(`  VIOLATED ${invariant}: ${detail}`);
    outcomes.set(seed, outcome);
  }
  const rows = [...outcomes].map(([seed, outcome]) => ({
    seed,
    steps: outcome?.checkedSteps ?? "broken off",
    violated: outcome?.violations.map(({ invariant }) => invariant).join(", ") ?? "",
    left: outcome?.left.join(", ") ?? "",
  }));
  console.table(rows);
  return [...outcomes.values()].every((outcome) => outcome?.violations.length === 0);
}

function describeRound({ configuration, isAutomatic, steps }: DrawnRound): string {
  const settings = Object.entries({ ...configuration, automatic: isAutomatic ? "on" : "off" });
  return `${settings.map((one) => one.join("=")).join(", ")}; ${steps.map(({ name }) => name).join(", ")}`;
}
