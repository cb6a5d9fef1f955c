// Decides when a client port is tried, and from where.
import { groupBy } from "../../../../contract/logic/lists";
import type { ClientEndpoint } from "../../../engines/api/clients";
import type { ReplicationConnection } from "../../../engines/api/member";
import type { PortRecord } from "./record";

export interface PortTarget extends ClientEndpoint {
  /** The hosts that stand in for clients, in the order in which they are asked. */
  readonly testers: readonly string[];
}

export interface PortHistory {
  readonly record: PortRecord;
  /** When this process last tried the port. */
  readonly triedAtMs: number;
  /** Set if the server has started since, or clients or replicas have gone. */
  readonly isInDoubt: boolean;
}

const maxTesters = 3;
const intervalsMs = { usual: 60_000, logged: 10 * 60_000, inDoubt: 10_000, neverOpen: 10 * 60_000 };
/** By default, fail2ban bans a host for five refused logins in ten minutes. */
export const maxLoggedTests = 4;

export function isTestDue(
  endpoint: ClientEndpoint,
  { record, triedAtMs, isInDoubt }: PortHistory,
  nowMs: number,
): boolean {
  const isWithin = (atMs: number | undefined, spanMs: number): boolean =>
    Math.abs(nowMs - (atMs ?? -Infinity)) < spanMs;
  if (record.closedAtMs !== undefined) return true;
  // A firewall that drops the attempts would hold up every command by seconds.
  if (record.openTo.length === 0 && !endpoint.isForMembers && isWithin(record.triedAtMs, intervalsMs.neverOpen))
    return false;
  if (record.loggedAtMs.filter((atMs) => isWithin(atMs, intervalsMs.logged)).length >= maxLoggedTests) return false;
  if (isInDoubt) return !isWithin(triedAtMs, intervalsMs.inDoubt);
  return !isWithin(triedAtMs, endpoint.isTestLogged === true ? intervalsMs.logged : intervalsMs.usual);
}

interface Surroundings {
  readonly links: readonly ReplicationConnection[];
  /** The cluster's hosts. */
  readonly nodes: readonly string[];
  readonly isReady: (node: string) => boolean;
}

/** A port that replicas connect to is tried from their hosts, by the name that they use. */
export function chooseTesters(endpoint: ClientEndpoint, { openTo }: PortRecord, around: Surroundings): PortTarget {
  const { node, port, isTestHarmful } = endpoint;
  if (isTestHarmful) return { ...endpoint, testers: [] };
  const links = around.links.filter(({ from, to, target }) => to === node && from !== node && target.port === port);
  const replicas = groupBy(links, ({ from }) => from).flatMap(([first]) => (around.isReady(first.from) ? first : []));
  const [link] = replicas;
  if (link !== undefined) {
    const testers = replicas.slice(0, maxTesters).map(({ from }) => from);
    return { ...endpoint, host: link.target.host, isForMembers: true, testers };
  }
  const others = listOtherHosts(node, around).filter(around.isReady);
  const known = others.filter((one) => openTo.includes(one));
  const testers = [...new Set([...known, ...others])].slice(0, maxTesters);
  // A server that is alone can still show that it listens only on a loopback address.
  return { ...endpoint, testers: around.nodes.length === 1 ? [node] : testers };
}

/** Starts with the next host, so that each has its share. */
export function listOtherHosts(node: string, { nodes }: Pick<Surroundings, "nodes">): readonly string[] {
  const at = nodes.indexOf(node);
  return [...nodes.slice(at + 1), ...nodes.slice(0, Math.max(0, at))];
}
