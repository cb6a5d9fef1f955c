import type { Guide } from "../../../contract/model/verification";
import type { CommandOutput } from "./context";
import { addTranslatedText } from "./output";

/** Prints the advice, and then each step below the place where it goes. */
export function printGuide({ deps, translate }: CommandOutput, { advice, steps }: Guide): void {
  if (advice.length > 0) deps.out(`  ${advice.map(translate).join(" ")}`);
  for (const { place, text } of steps) {
    deps.out(`  ${translate(place)}`);
    for (const line of text.split("\n")) deps.out(`    ${line}`);
  }
}

export function addGuideTexts<G extends Guide>(output: CommandOutput, guide: G): G {
  return {
    ...guide,
    advice: guide.advice.map((one) => addTranslatedText(output, one)),
    steps: guide.steps.map((step) => ({ ...step, place: addTranslatedText(output, step.place) })),
  };
}
