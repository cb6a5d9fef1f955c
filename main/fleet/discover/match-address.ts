import type { KnownHost, Login } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import {
  chooseDiscoveryTarget,
  connectToHost,
  type ConnectedHost,
  type DiscoveryDeps,
  type DiscoveryState,
} from "./walk";

type NamedHost = Pick<KnownHost, "alias" | "hostName">;

/**
 * The maximum number of known hosts to log in to when searching for an address. An ssh_config may list a whole
 * company's hosts, and each login can prompt the user.
 */
const maxCandidates = 12;
const maxConcurrentLogins = 3;

/**
 * Ranks known hosts by similarity to the cluster's hosts: first names that differ only in their numbers, then the same
 * IPv4 /24 subnet.
 */
export function rankSimilarHosts(known: readonly NamedHost[], cluster: readonly NamedHost[]): readonly string[] {
  const stem = (name: string): string => (/^[\d.]+$|:/.test(name) ? name : name.replaceAll(/\d+/g, "#"));
  const subnet = (name: string): string => /^(\d+\.\d+\.\d+)\.\d+$/.exec(name)?.[1] ?? name;
  const score = (host: NamedHost): number =>
    2 *
      Number(
        cluster.some((one) => stem(one.alias) === stem(host.alias) || stem(one.hostName) === stem(host.hostName)),
      ) +
    Number(cluster.some((one) => subnet(one.hostName) === subnet(host.hostName)));
  return known
    .filter((host) => score(host) > 0 && !cluster.some(({ alias }) => alias === host.alias))
    .toSorted((one, other) => score(other) - score(one))
    .slice(0, maxCandidates)
    .map(({ alias }) => alias);
}

export function hasAddress({ host }: ConnectedHost, addresses: readonly string[]): boolean {
  return addresses.some((one) => host.addresses.includes(one) || one === host.name);
}

/**
 * Finds the hosts that own the addresses in `requested`, by logging in to similarly named known hosts and reading their
 * addresses. `checked` caches the hosts that earlier calls logged in to.
 */
export async function findHostsByAddress(
  deps: DiscoveryDeps,
  walk: DiscoveryState,
  seed: Login,
  requested: readonly (readonly string[])[],
  checked: ConnectedHost[],
): Promise<readonly ConnectedHost[]> {
  const cluster = [...walk.connections].map(([alias, { address }]) => ({ alias, hostName: address }));
  const candidates = rankSimilarHosts(deps.knownHosts ?? [], cluster).filter((alias) => !walk.tried.has(alias));
  for (;;) {
    const missing = requested.filter((addresses) => !checked.some((one) => hasAddress(one, addresses)));
    const batch = candidates.splice(0, Math.min(maxConcurrentLogins, missing.length));
    if (batch.length === 0) break;
    const addresses = missing.map((names) => names.at(-1)).join(", ");
    const logins = batch.map(async (node) => {
      deps.progress(createMessage("discover/asking-candidate", { node, addresses }));
      const result = await connectToHost(deps, walk, chooseDiscoveryTarget(deps, seed, [node]));
      // This host was only a guess and may not belong to the cluster, so a failed login is shown in the progress log
      // and not reported as a discovery error.
      if ("code" in result) deps.progress(result);
      else checked.push(result);
    });
    await Promise.all(logins);
  }
  return checked.filter((one) => !walk.nodes.has(one.node.node) && requested.some((names) => hasAddress(one, names)));
}
