import type { AddressToHostMap, KnownHost, Login, Node } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { AnyEngine } from "../../engines/api/engine";
import type { DiscoveryContext, HostDiscoveryResult } from "../../engines/api/discovery";
import type { HostSshClient } from "../../remote/ssh/access";
import { readHostIdentity, type HostIdentity } from "./host";

export interface DiscoveryDeps {
  readonly engines: readonly AnyEngine[];
  /** Opens SSH access to a host. The same host name always returns the same access object. */
  readonly reach: (node: Node) => Promise<{ readonly access: HostSshClient; readonly address: string }>;
  /** Returns the ssh_config alias for an alias or HostName; null if ssh_config does not list the host. */
  readonly findSshAlias: (name: string) => string | null;
  /**
   * Hosts from ssh_config, imports and saved clusters. If SSH to a member's reported address fails, discovery checks
   * whether one of these hosts owns that address.
   */
  readonly knownHosts?: readonly Pick<KnownHost, "alias" | "hostName">[];
  readonly addressHosts?: AddressToHostMap;
  /** False if the hosts that the servers report are not to be visited. The default is true. */
  readonly followsPeers?: boolean;
  readonly createContext: (access: HostSshClient, address: string, host: HostIdentity) => DiscoveryContext;
  readonly describeReason: (error: unknown, node: string) => Message;
  readonly progress: (line: Message) => void;
}

/** A host to connect to. */
export interface DiscoveryTarget {
  readonly node: Node;
  /** The login to try next if the host rejects the SSH user name in `node.login`. */
  readonly fallback?: Login;
  /** Which server listed this host as a peer, and under which names. Absent for a host that the user entered. */
  readonly peer?: HostNamedByMember;
}

export interface HostNamedByMember {
  readonly by: string;
  readonly names: readonly string[];
}

export interface ConnectedHost {
  readonly node: Node;
  readonly access: HostSshClient;
  readonly address: string;
  readonly host: HostIdentity;
}

/**
 * The state of one discovery run. The maps are keyed by host name, so a host that is known under two names can have two
 * entries.
 */
export interface DiscoveryState {
  /** Whether the login succeeded, for every host that was tried. */
  readonly tried: Map<string, boolean>;
  /** The hosts that were searched for members. */
  readonly nodes: Map<string, Node>;
  readonly hosts: Map<string, HostIdentity>;
  readonly connections: Map<string, ConnectedHost>;
  readonly discovered: { readonly engine: string; readonly node: string; readonly seen: HostDiscoveryResult }[];
  /** The SSH logins that failed. What an engine could not read is in `discovered`. */
  readonly problems: Message[];
}

export function createDiscoveryState(): DiscoveryState {
  return { tried: new Map(), nodes: new Map(), hosts: new Map(), connections: new Map(), discovered: [], problems: [] };
}

const userRefusals = /^ssh\/(?:login-|password-|account-unusable|certificate-other-accounts)/;

/** Logs in and reads the host's addresses. Returns the reason if that fails. */
export async function connectToHost(
  deps: DiscoveryDeps,
  walk: DiscoveryState,
  target: DiscoveryTarget,
): Promise<ConnectedHost | Message> {
  const { node, fallback } = target;
  walk.tried.set(node.node, false);
  try {
    const { access, address } = await deps.reach(node);
    await access.ready();
    const host = await readHostIdentity(access);
    walk.tried.set(node.node, true);
    return { node, access, address, host };
  } catch (error) {
    const reason = deps.describeReason(error, node.node);
    if (fallback === undefined || !userRefusals.test(reason.code)) return reason;
    deps.progress(createMessage("discover/user-fallback", { node: node.node, user: node.login.user ?? "" }));
    return connectToHost(deps, walk, { node: { ...node, login: fallback } });
  }
}

/**
 * Runs every engine's discovery on one host, and returns the other hosts that the discovered members report as peers.
 */
export async function discoverMembersOnHost(
  deps: DiscoveryDeps,
  walk: DiscoveryState,
  connected: ConnectedHost,
): Promise<readonly HostNamedByMember[]> {
  const { access, address } = connected;
  const { node } = connected.node;
  const assigned = Object.entries(deps.addressHosts ?? {})
    .filter(([, host]) => (deps.findSshAlias(host) ?? host) === node)
    .map(([reported]) => reported);
  const host = { ...connected.host, addresses: [...new Set([...connected.host.addresses, ...assigned])] };
  walk.nodes.set(node, { ...connected.node, ...(assigned.length > 0 && { addresses: assigned }) });
  walk.hosts.set(node, host);
  walk.connections.set(node, connected);
  // Create one discovery context for all engines, so that the host's processes are listed only once.
  const context = deps.createContext(access, address, host);
  const engineResults = await Promise.all(
    deps.engines.map(async ({ id: engine, discovery }) => {
      const nothing: HostDiscoveryResult = { members: [], peers: [], problems: [] };
      // Catch each engine's error separately, so that one failure does not hide what the other engines find on this
      // host.
      const seen = await discovery
        ?.detect(access, context)
        .catch((error: unknown) => ({ ...nothing, problems: [deps.describeReason(error, node)] }));
      return { engine, node, seen: seen ?? nothing };
    }),
  );
  walk.discovered.push(...engineResults);
  const memberCount = engineResults.reduce((sum, { seen }) => sum + seen.members.length, 0);
  deps.progress(createMessage("discover/found", { node, memberCount }));
  return engineResults.flatMap(({ seen }) => seen.peers.map(({ names }) => ({ by: node, names })));
}

/**
 * Chooses the SSH login for a host that a server listed as a peer. A host that is not in ssh_config gets the login of
 * the starting host (`seed`). A host in ssh_config uses its own entry, but any user name entered for the starting host
 * is tried first.
 */
export function chooseDiscoveryTarget(deps: DiscoveryDeps, seed: Login, names: readonly string[]): DiscoveryTarget {
  const assigned = Object.entries(deps.addressHosts ?? {}).find(([address]) => names.includes(address))?.[1];
  const choices = assigned === undefined ? names : [assigned];
  const alias = choices.map(deps.findSshAlias).find((found) => found !== null);
  if (alias === undefined) {
    const host = choices.at(-1) ?? seed.host;
    return { node: { node: host, login: { ...seed, host } } };
  }
  const { transport, relay } = seed;
  const own: Login = { host: alias, ...(transport && { transport }), ...(relay && { relay }) };
  return seed.user === undefined
    ? { node: { node: alias, login: own } }
    : { node: { node: alias, login: { ...own, user: seed.user } }, fallback: own };
}

/** Finds the already searched host that has one of these addresses. */
export function findAlreadyScannedHost(
  { hosts, connections }: DiscoveryState,
  addresses: readonly string[],
): string | undefined {
  return [...hosts].find(([node, host]) =>
    addresses.some((one) => host.addresses.includes(one) || connections.get(node)?.address === one),
  )?.[0];
}
