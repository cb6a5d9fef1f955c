// This module indexes ssh_config blocks by host name. Without the index, resolving every host in a config would take
// quadratic time.
import type { SshConfigBlock } from "./ssh-config";

interface BlockIndex {
  /**
   * Maps each lower-case host name to the positions of the `Host` blocks that name it. Blocks with wildcards or
   * negations are not included.
   */
  readonly byName: ReadonlyMap<string, readonly number[]>;
  /** Positions of the blocks that may apply to any host. */
  readonly general: readonly number[];
  readonly hasFinalMatch: boolean;
}

const indexes = new WeakMap<readonly SshConfigBlock[], BlockIndex>();

function getIndex(blocks: readonly SshConfigBlock[]): BlockIndex {
  const known = indexes.get(blocks);
  if (known !== undefined) return known;
  const byName = new Map<string, number[]>();
  const general: number[] = [];
  let hasFinalMatch = false;
  for (const [position, { condition, entries }] of blocks.entries()) {
    if (condition.kind !== "host" || condition.patterns.some((pattern) => /[*?!]/.test(pattern)))
      general.push(position);
    else
      for (const name of new Set(condition.patterns.map((pattern) => pattern.toLowerCase())))
        if (byName.get(name)?.push(position) === undefined) byName.set(name, [position]);
    hasFinalMatch ||= condition.kind === "match" && condition.criteria.some(({ name }) => name === "final");
    hasFinalMatch ||= entries.some((entry) => entry.kind === "include" && hasMatchFinalBlock(entry.blocks));
  }
  const index = { byName, general, hasFinalMatch };
  indexes.set(blocks, index);
  return index;
}

/** Returns the ssh_config blocks that may apply to the given host name, in file order. */
export function selectConfigBlocksForHost(blocks: readonly SshConfigBlock[], name: string): readonly SshConfigBlock[] {
  const { byName, general } = getIndex(blocks);
  const positions = [...general, ...(byName.get(name.toLowerCase()) ?? [])].sort((one, other) => one - other);
  return positions.flatMap((position) => blocks[position] ?? []);
}

export function hasMatchFinalBlock(blocks: readonly SshConfigBlock[]): boolean {
  return getIndex(blocks).hasFinalMatch;
}
