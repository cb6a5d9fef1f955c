/**
 * Counts how many servers can fail, largest first, before the rest can no longer provide the amount in use, such as
 * memory or slots. At least one must remain. Returns -1 if the capacity is already too small.
 */
export function countSpareServers(capacities: readonly number[], used: number): number {
  const smallestFirst = capacities.toSorted((one, other) => one - other);
  let sum = 0;
  const needed = smallestFirst.findIndex((capacity) => (sum += capacity) >= Math.max(used, 1)) + 1;
  return needed === 0 ? -1 : capacities.length - needed;
}
