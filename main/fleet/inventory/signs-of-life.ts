// The operator's word that a host is off never stands against an answer that its peers get from it.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import type { Cluster } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";
import type { ReplicationConnection } from "../../engines/api/member";
import { listHostAddressesScript, parseAddresses } from "../../engines/shared/network/host-addresses";
import { isLocalOnlyAddress } from "../../engines/shared/network/loopback";
import { formatHostAndPort, type ConnectionOutcome } from "../../remote/probe/parse/connection-outcomes";
import { testConnection } from "../../remote/probe/test-connections";
import type { HostSshClient, SshConnectionPool } from "../../remote/ssh/access";
import { buildMemberConfig } from "./gather";

export interface OffClaim {
  readonly nodes: readonly string[];
  /** Set if their data is given up. It is then not enough that their servers are stopped. */
  readonly givesUpData?: boolean;
  /** The connections that the other members are known to make. */
  readonly links?: readonly ReplicationConnection[];
}

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  /** False for the host's SSH address, which a firewall may close to the members even while the host is off. */
  readonly isForMembers: boolean;
}

const maxAskedPeers = 4;
const limits = { deadlineMs: 10_000, maxBytes: 256 << 10 };

/** Tries each host's servers from the cluster's other hosts, and returns a refusal for each host that answers. */
export async function listSignsOfLife(
  access: Pick<SshConnectionPool, "node">,
  engine: AnyEngine,
  cluster: Cluster,
  claim: OffClaim,
): Promise<readonly Message[]> {
  if (claim.nodes.length === 0) return [];
  const hosts = cluster.nodes.map(({ node }) => access.node(node));
  const peers = hosts.filter((one) => !claim.nodes.includes(one.node) && one.state().state === "ready");
  const sshAddresses = new Map(hosts.map((one) => [one.node, one.login()?.hostName ?? ""]));
  const greeting = engine.open((opened) => opened.clients?.greeting);

  async function tryAddress(node: string, address: ServerAddress, peer: HostSshClient): Promise<Message[]> {
    const outcome = await testConnection(peer, address, greeting);
    if (!isSignOfLife(outcome, address, claim) || (await isHeldByPeer(peers, address.host))) return [];
    const facts = { node, peer: peer.node, address: formatHostAndPort(address) };
    return [createMessage(outcome === "connected" ? "safety/still-answers" : "safety/host-still-on", facts)];
  }

  const signs = claim.nodes.map(async (node) => {
    const tries = listServerAddresses(engine, cluster, node, sshAddresses, claim.links).flatMap((address) =>
      peers.slice(0, maxAskedPeers).map((peer) => tryAddress(node, address, peer)),
    );
    return (await Promise.all(tries)).flat().slice(0, 1);
  });
  return (await Promise.all(signs)).flat();
}

/** A refused connection shows a host that is on, and whose server is stopped. Silence shows nothing. */
export function isSignOfLife(
  outcome: ConnectionOutcome,
  { isForMembers }: Pick<ServerAddress, "isForMembers">,
  { givesUpData = false }: Pick<OffClaim, "givesUpData">,
): boolean {
  return outcome === "connected" || (outcome === "refused" && isForMembers && givesUpData);
}

/** Leaves out the addresses at which a peer would reach itself or another host, such as those of a tunnel or a NAT gateway. */
export function listServerAddresses(
  engine: AnyEngine,
  { members }: Cluster,
  node: string,
  sshAddresses: ReadonlyMap<string, string>,
  links: readonly ReplicationConnection[] = [],
): readonly ServerAddress[] {
  const servers = engine.open((opened) =>
    members
      .filter((one) => one.node === node)
      .map((one) => buildMemberConfig(opened, one))
      .map((config) => opened.clients?.locateServer?.(config) ?? readOwnAddress(config.settings)),
  );
  const used = [...links.filter(({ to }) => to === node).map(({ target }) => target), ...servers];
  const sshAddress = sshAddresses.get(node) ?? "";
  const isShared = [...sshAddresses].some(([other, address]) => other !== node && address === sshAddress);
  const isUsed = (port: number): boolean => used.some((one) => one.host === sshAddress && one.port === port);
  const bySsh = isShared ? [] : used.filter(({ port }) => !isUsed(port));
  return removeDuplicates([
    ...used.map(({ host, port }) => ({ host, port, isForMembers: true })),
    ...bySsh.map(({ port }) => ({ host: sshAddress, port, isForMembers: false })),
  ]).filter(({ host, port }) => host !== "" && port > 0 && !isLocalOnlyAddress(host));
}

function readOwnAddress({ host, port }: Readonly<Record<string, unknown>>): Pick<ServerAddress, "host" | "port"> {
  return { host: typeof host === "string" ? host : "", port: typeof port === "number" ? port : 0 };
}

/** A virtual address may have moved to one of the peers. */
export async function isHeldByPeer(peers: readonly HostSshClient[], address: string): Promise<boolean> {
  const held = await Promise.all(
    peers.map(async (peer) => parseAddresses((await peer.read(listHostAddressesScript, limits)).stdout)),
  );
  return held.flat().includes(address);
}
