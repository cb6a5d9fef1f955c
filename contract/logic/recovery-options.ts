import { createMessage, type Message } from "../i18n/message";
import type { OptionValues, RecoveryOffer, RecoveryOption } from "../model/recovery";

export function getOptionValue(option: RecoveryOption, values: OptionValues = {}): number {
  return values[option.name] ?? option.default;
}

/** Lists the values that the recovery does not have or does not accept. */
export function listOptionProblems(options: readonly RecoveryOption[], values: OptionValues): readonly Message[] {
  return Object.entries(values).flatMap(([name, value]) => {
    const option = options.find((one) => one.name === name);
    if (option === undefined)
      return [createMessage("recovery/option-unknown", { name, names: options.map((one) => one.name).join(", ") })];
    const { min, max } = option;
    return Number.isInteger(value) && value >= min && value <= max
      ? []
      : [createMessage("recovery/option-out-of-range", { option: `recovery/option.${name}`, min, max })];
  });
}

/** Lists an offer's blockers, except those that a changed option may lift. The planner decides about those. */
export function listOfferBlockers(
  { objections, options = [] }: RecoveryOffer,
  values?: OptionValues,
): readonly Message[] {
  const changed = options.filter((option) => getOptionValue(option, values) !== option.default);
  return objections.filter(({ code }) => !changed.some(({ decides }) => decides === code));
}
