import type { ReplicationConnection } from "../../api/member";
import type { BaseDaemonStatus } from "../daemons/daemon-state";
import { isLoopback } from "../network/loopback";
import { listLinksToLeader, listPossibleLeaders } from "../network/peer-links";
import { parseAddress } from "./configuration";

type Daemon = BaseDaemonStatus<{ readonly settings: { readonly name: string } }>;

/** A large cluster would otherwise list a link for each of its thousands of workers. */
const maxPeers = 3;

/**
 * Lists the links from the other masters and a few workers to the active NameNode or ResourceManager. `getPort` replaces
 * the port in a master's name, if the workers use another.
 */
export function listLinksToActiveMaster<M extends Daemon>(
  masters: readonly M[],
  workers: readonly Daemon[],
  getPort?: (master: M) => number,
): readonly ReplicationConnection[] {
  const reachable = [...workers, ...masters].filter(({ reachability }) => reachability.state === "reachable");
  return listPossibleLeaders(masters, ({ memberState }) => memberState.kind === "active").flatMap((master) => {
    const { host, port } = parseAddress(master.memberConfig.settings.name, 0);
    if (host === "" || isLoopback(host)) return [];
    const peers = reachable.filter(({ node }) => node !== master.node).slice(0, maxPeers);
    return listLinksToLeader(peers, master, { host, port: getPort?.(master) ?? port });
  });
}
