import type { Probe, Reading } from "../../remote/probe/probe";
import type { PlanLookup } from "./recovery";

/**
 * Builds a result, makes the reads that it asked for, and repeats until it asks for no more. Building thus stays free of
 * side effects, although one read may depend on another.
 */
export async function resolveLookups<R>(
  read: (node: string, probe: Probe<unknown>) => Promise<Reading<unknown>>,
  build: (lookUp: PlanLookup) => R,
): Promise<R> {
  const readings = new Map<string, Reading<unknown>>();
  for (;;) {
    const wanted = new Map<string, { readonly node: string; readonly probe: Probe<unknown> }>();
    const built = build(<T>(node: string, probe: Probe<T>) => {
      const key = identifyLookup(node, probe);
      if (!readings.has(key)) wanted.set(key, { node, probe });
      // The cast is safe as long as `build` uses one parser for each query.
      return (readings.get(key) as Reading<T> | undefined) ?? null;
    });
    if (wanted.size === 0) return built;
    await Promise.all([...wanted].map(async ([key, { node, probe }]) => readings.set(key, await read(node, probe))));
  }
}

export function identifyLookup(node: string, { ask }: Probe<unknown>): string {
  return JSON.stringify([node, ask]);
}
