import type { Discovered } from "../engine";

/**
 * Merges the results for all processes on one host. Members are sorted by port so that they are named consistently on
 * every host.
 */
export function foundTogether(all: readonly Discovered[]): Discovered {
  const portOf = ({ member }: Discovered["members"][number]): number => Number(member.settings.port ?? 0);
  return {
    members: all.flatMap(({ members }) => members).sort((one, other) => portOf(one) - portOf(other)),
    peers: all.flatMap(({ peers }) => peers),
    problems: all.flatMap(({ problems }) => problems),
  };
}
