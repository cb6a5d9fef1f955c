// Checks for clusters whose servers all talk to each other.

/** Pairs each server with the next one, and then with the previous one, so that the first few pairs involve every server. */
export function listRingPairs<M>(servers: readonly M[]): readonly (readonly [M, M])[] {
  const forward = servers.flatMap((from, at) => {
    const to = servers[(at + 1) % servers.length];
    return to === undefined || to === from ? [] : [[from, to] as const];
  });
  return servers.length === 2 ? forward : [...forward, ...forward.map(([from, to]) => [to, from] as const)];
}
