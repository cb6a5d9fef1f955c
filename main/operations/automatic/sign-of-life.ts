import { setTimeout as pause } from "node:timers/promises";
import { type Message, createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { PoweredOffHost } from "../../engines/api/recovery";
import { isLocalOnlyAddress, isLoopback } from "../../engines/shared/network/loopback";
import { isHeldByPeer } from "../../fleet/inventory/signs-of-life";
import { isHostReached } from "../../remote/probe/parse/connection-outcomes";
import { testConnection } from "../../remote/probe/test-connections";
import type { GreetingProtocol } from "../../remote/probe/probe";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { findMemberPort } from "../../recovery/team/references";
import { tryConnectToHost, type HostConnectResult } from "../../remote/ssh/connect-attempt";
import { SshError } from "../../remote/ssh/ssh-error";

const answerWithinMs = 2_000;
const maxAskedPeers = 2;

/** Returns how a host that should be off still answers, to this computer or to its peers, or null if it does not. */
export async function findSignOfLife(
  access: SshConnectionPool,
  cluster: Cluster,
  { node, address }: PoweredOffHost,
  greeting?: GreetingProtocol,
): Promise<Message | null> {
  const peers = cluster.nodes
    .filter((one) => one.node !== node)
    .map((one) => access.node(one.node))
    .filter((peer) => peer.state().state === "ready");
  const port = cluster.members.filter((one) => one.node === node).map(findMemberPort)[0] ?? 22;

  async function askPeers(): Promise<string | undefined> {
    if (isLocalOnlyAddress(address)) return undefined;
    const outcomes = await Promise.all(
      peers.slice(0, maxAskedPeers).map((peer) => testConnection(peer, { host: address, port }, greeting)),
    );
    if (!outcomes.some(isHostReached)) return undefined;
    return (await isHeldByPeer(peers, address)) ? undefined : peers[outcomes.findIndex(isHostReached)]?.node;
  }

  const [ssh, peer] = await Promise.all([
    Promise.race([tryConnectAside(access, node), pause(answerWithinMs, null)]),
    askPeers(),
  ]);
  if (peer !== undefined) return createMessage("team/still-on.peer", { node, peer });
  // Where SSH goes through a local tunnel, a refusal comes from this computer.
  const isTunnelled = peers.some((one) => isLoopback(one.login()?.hostName ?? ""));
  return ssh?.kind === "ready" || (ssh?.kind === "booting" && !isTunnelled)
    ? createMessage("team/still-on.ssh", { node })
    : null;
}

/** Other requests go on failing at once during the attempt. The poll before the promotion would otherwise wait for it. */
function tryConnectAside(access: SshConnectionPool, node: string): Promise<HostConnectResult> {
  const before = access.node(node).state();
  const attempt = tryConnectToHost(access, node);
  if (before.state === "broken" && before.error instanceof SshError) access.abandon(node, before.error);
  return attempt;
}
