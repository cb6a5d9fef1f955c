// Turns what the rules have measured into levels, so that no engine holds a threshold that users can change.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findLimits, formatLimits } from "../../../contract/logic/thresholds";
import { thresholdLevels, thresholdNames, type ThresholdSetting } from "../../../contract/model/thresholds";
import type { ConfirmedOrSuspectedProblem } from "../../engines/api/rules";

export interface ClusterThresholds {
  readonly settings: readonly ThresholdSetting[];
  readonly clusterId: string | null;
}

export type GradedProblem = ConfirmedOrSuspectedProblem & { readonly threshold?: Message };

/** Returns null if no measurement reaches a limit. A level that the rule has set holds whatever the limits are. */
export function gradeProblem(
  problem: ConfirmedOrSuspectedProblem,
  { settings, clusterId }: ClusterThresholds,
): GradedProblem | null {
  const { measured } = problem;
  if (measured === undefined) return problem;
  const readings = thresholdNames
    .filter((name) => name in measured)
    .map((name) => ({ name, value: measured[name] ?? 0, ...findLimits(settings, name, clusterId) }));
  for (const level of thresholdLevels.toReversed()) {
    if (level === problem.level) return problem;
    const at = thresholdLevels.indexOf(level);
    const reached = readings.find(({ value, limits }) => value >= (limits[at] ?? Infinity));
    if (reached === undefined) continue;
    const limit = formatLimits(reached.name, reached.limits.slice(at, at + 1));
    return {
      ...problem,
      level,
      threshold: createMessage("assess/threshold.reached", { threshold: reached.name, limit }),
    };
  }
  return null;
}
