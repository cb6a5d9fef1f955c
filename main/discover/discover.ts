import type { Discovery, Login, Node } from "../../contract/model/inventory";
import { sentence, type Sentence } from "../../contract/i18n/message";
import { groupClusters } from "./group";
import { resolveNames } from "./host";
import { hasAddress, matchKnownHosts } from "./match-address";
import {
  chooseTarget,
  connect,
  createWalk,
  findSearchedHost,
  searchHost,
  type Connected,
  type DiscoverParts,
  type Peer,
  type Target,
  type Walk,
} from "./walk";

export type { DiscoverParts };

/** Following more hosts than this more likely indicates a loop of host names than a real cluster. */
const maxReportedHosts = 200;

/** A reported address at which SSH failed. */
interface Failure {
  readonly address: string;
  readonly peer: Peer;
  /** The reported names, and what they resolve to on the host that reported them. */
  readonly names: readonly string[];
  readonly reason: Sentence;
}

export type Found = Omit<Discovery, "notes" | "survey">;

/**
 * Finds the clusters on one host and follows the hosts that their members report. `others` are also searched, with
 * their own logins.
 */
export async function discover(
  parts: DiscoverParts,
  discoveryId: string,
  seed: Login,
  others: readonly Node[] = [],
): Promise<Found> {
  const walk = createWalk();
  const failures: Failure[] = [];
  const checked: Connected[] = [];
  const first = parts.aliasOf(seed.host) ?? seed.host;
  const listOpen = (): readonly Failure[] =>
    failures.filter(
      ({ names }) =>
        findSearchedHost(walk, names) === undefined &&
        ![...walk.connections.values()].some((one) => hasAddress(one, names)),
    );
  const isSeedAmongOthers = others.some(({ login }) => login.host === seed.host);
  let round: readonly Target[] = [
    ...(isSeedAmongOthers ? [] : [{ node: { node: first, login: { ...seed, host: first } } }]),
    ...others.map((node) => ({ node })),
  ];
  while (walk.tried.size < maxReportedHosts + others.length) {
    let searches = round.map((target) => visit(parts, walk, target, failures));
    if (round.length === 0) {
      const wanted = listOpen().map(({ names }) => names);
      const matched = await matchKnownHosts(parts, walk, seed, wanted, checked);
      if (matched.length === 0) break;
      searches = matched.map((connected) => searchHost(parts, walk, connected));
    }
    const targets = (await Promise.all(searches))
      .flat()
      .filter(({ names }) => names.length > 0 && findSearchedHost(walk, names) === undefined)
      .map((peer) => ({ ...chooseTarget(parts, seed, peer.names), peer }))
      .filter(({ node }) => !walk.nodes.has(node.node) && walk.tried.get(node.node) !== false);
    // Several engines and members may report the same host.
    round = [...new Map(targets.map((target) => [target.node.node, target])).values()];
  }
  const open = listOpen();
  const problems = [
    ...walk.problems,
    ...open.flatMap(({ reason, address, peer }) => [
      ...(isAboutAddress(reason) ? [sentence("discover/address-unresolved", { address, by: peer.by })] : []),
      reason,
    ]),
    ...listMissingServers(parts, seed, walk),
    ...(round.length > 0 ? [sentence("discover/too-many-hosts", { count: maxReportedHosts })] : []),
  ];
  return {
    discoveryId,
    clusters: groupClusters(walk),
    problems: [...new Map(problems.map((problem) => [JSON.stringify(problem), problem])).values()],
    tried: [...walk.tried].map(([node, isReached]) => ({ node, isReached })),
    unresolved: open.map(({ address, peer }) => ({ address, reportedBy: peer.by })),
  };
}

/**
 * Returns true if no SSH server responded at the address. For any other failure, the SSH error already explains what to
 * do.
 */
function isAboutAddress({ code }: Sentence): boolean {
  return /^ssh\/(?:unresolvable|unreachable|connection-refused|not-ssh|silent|deadline|dial-refused)$/.test(code);
}

async function visit(parts: DiscoverParts, walk: Walk, target: Target, failures: Failure[]): Promise<readonly Peer[]> {
  const { peer } = target;
  const { node } = target.node;
  parts.progress(
    peer === undefined
      ? sentence("discover/asking", { node })
      : sentence("discover/asking-reported", { node, by: peer.by }),
  );
  const result = await connect(parts, walk, target);
  if (!("code" in result)) return searchHost(parts, walk, result);
  parts.progress(result);
  // A host from the operator's own list is known to be the right one, so its address needs no matching.
  if (peer === undefined || parts.aliasOf(node) !== null) {
    walk.problems.push(result);
    return [];
  }
  const reporter = walk.connections.get(peer.by)?.access;
  const resolved = await (reporter && resolveNames(reporter, peer.names))?.catch((error: unknown) => {
    parts.progress(parts.reasonOf(error, peer.by));
    return [];
  });
  const address = peer.names.find((name) => parts.addressHosts?.[name] === node) ?? node;
  failures.push({ address, peer, names: [...(resolved ?? []), ...peer.names], reason: result });
  return [];
}

/** Reports hosts that a member listed but on which no server was found, typically because the server is stopped. */
function listMissingServers(parts: DiscoverParts, seed: Login, walk: Walk): readonly Sentence[] {
  const reported = walk.sighted
    .filter(({ seen }) => seen.members.length > 0)
    .flatMap(({ engine, node, seen }) =>
      seen.peers.map(({ names }) => ({
        engine,
        by: node,
        host: findSearchedHost(walk, names) ?? chooseTarget(parts, seed, names).node.node,
      })),
    );
  return walk.sighted
    .filter(({ seen }) => seen.members.length + seen.problems.length === 0)
    .flatMap(({ engine, node }) => {
      const by = reported.find((one) => one.engine === engine && one.host === node)?.by;
      return by === undefined ? [] : [sentence("discover/none-there", { node, by })];
    });
}
