// The allocation filters of single indices.
import type { NodeDecision } from "./explanation";
import { listEntries, parseBody, readFlatSettings } from "./response";

/** By index, the values of its filters' settings. */
export type IndexFilters = ReadonlyMap<string, ReadonlyMap<string, string>>;

export const filterSettings = ["require", "include", "exclude"].map((rule) => `index.routing.allocation.${rule}.*`);

/** Tiers share the prefix, but have a decider of their own. */
const filterPattern = /^index\.routing\.allocation\.(?:require|include|exclude)\.(?!_tier)/;

/** `{"orders":{"settings":{"index.routing.allocation.require.zone":"a"}}}` */
export function parseIndexFilters(text: string): IndexFilters {
  const indices = listEntries(parseBody("the settings of the indices", text)).map(([index, one]) => {
    const settings = [...readFlatSettings(one.objectOrNull("settings"))];
    return [index, new Map(settings.filter(([name, value]) => filterPattern.test(name) && value !== ""))] as const;
  });
  return new Map(indices.filter(([, filters]) => filters.size > 0));
}

/**
 * Returns the prefix of an index's settings, if they are the node's only reason to refuse a shard:
 * `node does not match index setting [index.routing.allocation.require] filters [zone:"a"]`
 */
export function findRefusingFilter({ refusals: [only, ...others] }: NodeDecision): string | null {
  if (only?.decider !== "filter" || others.length > 0) return null;
  return /index setting \[(index\.routing\.allocation\.\w+)/.exec(only.said)?.[1] ?? null;
}
