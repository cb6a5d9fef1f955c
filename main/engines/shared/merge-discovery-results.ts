import type { HostDiscoveryResult } from "../api/discovery";

/**
 * Merges the results for all processes on one host. Members are sorted by port so that they are named consistently on
 * every host.
 */
export function mergeDiscoveryResults(all: readonly HostDiscoveryResult[]): HostDiscoveryResult {
  const getPort = ({ member }: HostDiscoveryResult["members"][number]): number => Number(member.settings.port ?? 0);
  return {
    members: all.flatMap(({ members }) => members).sort((one, other) => getPort(one) - getPort(other)),
    peers: all.flatMap(({ peers }) => peers),
    problems: all.flatMap(({ problems }) => problems),
    notes: all.flatMap(({ notes = [] }) => notes),
  };
}
