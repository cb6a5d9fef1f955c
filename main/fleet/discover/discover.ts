import type { Discovery, Login, Node } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupMembersIntoClusters } from "./group";
import { classifyRemarks } from "./remarks";
import { resolveHostNamesRemotely } from "../../engines/shared/network/host-addresses";
import { hasAddress, findHostsByAddress } from "./match-address";
import {
  chooseDiscoveryTarget,
  connectToHost,
  createDiscoveryState,
  findAlreadyScannedHost,
  discoverMembersOnHost,
  type ConnectedHost,
  type DiscoveryDeps,
  type HostNamedByMember,
  type DiscoveryTarget,
  type DiscoveryState,
} from "./walk";

export type { DiscoveryDeps };

/**
 * Discovery stops after this many hosts. A higher count is more likely caused by hosts reappearing under new names in a
 * loop than by a real cluster.
 */
const maxReportedHosts = 200;

/** An address that a cluster member reported but that could not be reached over SSH. */
interface UnreachableAddress {
  readonly address: string;
  readonly peer: HostNamedByMember;
  /**
   * The names by which a cluster server referred to the unreachable host. Also includes the IP addresses that those
   * names resolve to on that server's host.
   */
  readonly names: readonly string[];
  readonly reason: Message;
}

export type DiscoveryOutcome = Omit<Discovery, "survey">;

/**
 * Discovers the clusters on the starting host (`seed`), then connects to every other host that their servers report as
 * peers. The hosts in `others` are also searched, using their own logins.
 */
export async function discoverClusters(
  deps: DiscoveryDeps,
  discoveryId: string,
  seed: Login,
  others: readonly Node[] = [],
): Promise<DiscoveryOutcome> {
  const walk = createDiscoveryState();
  const failures: UnreachableAddress[] = [];
  const checked: ConnectedHost[] = [];
  const first = deps.findSshAlias(seed.host) ?? seed.host;
  const listUnresolved = (): readonly UnreachableAddress[] =>
    failures.filter(
      ({ names }) =>
        findAlreadyScannedHost(walk, names) === undefined &&
        ![...walk.connections.values()].some((one) => hasAddress(one, names)),
    );
  const isSeedAmongOthers = others.some(({ login }) => login.host === seed.host);
  let round: readonly DiscoveryTarget[] = [
    ...(isSeedAmongOthers ? [] : [{ node: { node: first, login: { ...seed, host: first } } }]),
    ...others.map((node) => ({ node })),
  ];
  while (walk.tried.size < maxReportedHosts + others.length) {
    let searches = round.map((target) => visitHost(deps, walk, target, failures));
    if (round.length === 0) {
      const unresolvedNames = listUnresolved().map(({ names }) => names);
      const matched = await findHostsByAddress(deps, walk, seed, unresolvedNames, checked);
      if (matched.length === 0) break;
      searches = matched.map((connected) => discoverMembersOnHost(deps, walk, connected));
    }
    const targets = (await Promise.all(searches))
      .flat()
      .filter(() => deps.followsPeers !== false)
      .filter(({ names }) => names.length > 0 && findAlreadyScannedHost(walk, names) === undefined)
      .map((peer) => ({ ...chooseDiscoveryTarget(deps, seed, peer.names), peer }))
      .filter(({ node }) => !walk.nodes.has(node.node) && walk.tried.get(node.node) !== false);
    // Remove duplicates, because several engines and members may report the same host.
    round = [...new Map(targets.map((target) => [target.node.node, target])).values()];
  }
  const open = listUnresolved();
  const ofWalk = [
    ...walk.problems,
    ...open.flatMap(({ reason, address, peer }) => [
      ...(isAddressError(reason) ? [createMessage("discover/address-unresolved", { address, by: peer.by })] : []),
      reason,
    ]),
    ...listMissingServers(deps, seed, walk),
    ...(round.length > 0 ? [createMessage("discover/too-many-hosts", { count: maxReportedHosts })] : []),
  ];
  return {
    discoveryId,
    ...classifyRemarks({
      engines: deps.engines,
      clusters: groupMembersIntoClusters(walk),
      discovered: walk.discovered,
      namedHosts: [first, ...others.map(({ node }) => node)],
      ofWalk,
    }),
    tried: [...walk.tried].map(([node, isReached]) => ({ node, isReached })),
    unresolved: open.map(({ address, peer }) => ({ address, reportedBy: peer.by })),
  };
}

/**
 * Returns true if the error means that no SSH server responded at the address. Other SSH errors need no special
 * handling, because their messages already say what to do.
 */
function isAddressError({ code }: Message): boolean {
  return /^ssh\/(?:unresolvable|unreachable|connection-refused|not-ssh|silent|deadline|dial-refused)$/.test(code);
}

async function visitHost(
  deps: DiscoveryDeps,
  walk: DiscoveryState,
  target: DiscoveryTarget,
  failures: UnreachableAddress[],
): Promise<readonly HostNamedByMember[]> {
  const { peer } = target;
  const { node } = target.node;
  deps.progress(
    peer === undefined
      ? createMessage("discover/asking", { node })
      : createMessage("discover/asking-reported", { node, by: peer.by }),
  );
  const result = await connectToHost(deps, walk, target);
  if (!("code" in result)) return discoverMembersOnHost(deps, walk, result);
  deps.progress(result);
  // Report the failed login right away if the operator entered this host or listed it in ssh_config. Otherwise the
  // address came from a server's peer list, and the code below checks whether it belongs to a known host.
  if (peer === undefined || deps.findSshAlias(node) !== null) {
    walk.problems.push(result);
    return [];
  }
  const reporter = walk.connections.get(peer.by)?.access;
  const resolved = await (reporter && resolveHostNamesRemotely(reporter, peer.names))?.catch((error: unknown) => {
    deps.progress(deps.describeReason(error, peer.by));
    return [];
  });
  const address = peer.names.find((name) => deps.addressHosts?.[name] === node) ?? node;
  failures.push({ address, peer, names: [...(resolved ?? []), ...peer.names], reason: result });
  return [];
}

/** Reports hosts that a member listed but on which no server was found, typically because the server is stopped. */
function listMissingServers(deps: DiscoveryDeps, seed: Login, walk: DiscoveryState): readonly Message[] {
  const reported = walk.discovered
    .filter(({ seen }) => seen.members.length > 0)
    .flatMap(({ engine, node, seen }) =>
      seen.peers.map(({ names }) => ({
        engine,
        by: node,
        host: findAlreadyScannedHost(walk, names) ?? chooseDiscoveryTarget(deps, seed, names).node.node,
      })),
    );
  return walk.discovered
    .filter(({ seen }) => seen.members.length + seen.problems.length === 0)
    .flatMap(({ engine, node }) => {
      const by = reported.find((one) => one.engine === engine && one.host === node)?.by;
      return by === undefined ? [] : [createMessage("discover/none-there", { node, by })];
    });
}
