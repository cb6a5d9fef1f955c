import type { MessageCode } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { RoutingSettings } from "./settings";

/**
 * The engines in which one server takes all writes, so that clients reach it through a virtual IP, proxy or DNS name
 * (the client address). Clients of other engines find their servers through the database protocol.
 */
export type ClientRoutingEngineId = "postgresql" | "patroni" | "mysql" | "redis-replication" | "redis-sentinel";

/** Identifies a server regardless of whether it was reached directly or through a proxy or virtual IP. */
export interface ServerInstanceIdAndRole {
  /** An ID that is unique to the server and changes when the server restarts. */
  readonly instanceId: string;
  readonly acceptsWrites: boolean;
}

export interface MemberClientRoutingStatus {
  readonly member: string;
  readonly node: string;
  readonly isReachable: boolean;
  readonly settings: RoutingSettings;
  /** The address at which the other members reach this one. */
  readonly serverHost: string;
  readonly serverPort: number;
  /** The server's identity and role, read over a direct connection; null if it did not respond. */
  readonly server: { readonly instanceId: string; readonly isLeader: boolean; readonly isTestHarmful?: true } | null;
  /**
   * The configured client address and the identity of the server that responded there; null if no client address is
   * set.
   */
  readonly clientAddress: { readonly text: string; readonly answer: Reading<ServerInstanceIdAndRole> } | null;
  /** The IP addresses of the member's host; null if the member has no client address. */
  readonly hostAddresses: Reading<readonly string[]> | null;
  /**
   * Programs on the member's host that route clients, such as keepalived. Evenkeel looks for them only when it plans or
   * runs a recovery.
   */
  readonly routers: Reading<readonly string[]>;
}

export type SnapshotWithClientRouting<S> = S & { readonly clientRouting: readonly MemberClientRoutingStatus[] };

/** Returns the only member that leads, or null if none or several do. */
export function findSoleLeaderForRouting(
  members: readonly MemberClientRoutingStatus[],
): MemberClientRoutingStatus | null {
  const leaders = members.filter(({ server }) => server?.isLeader === true);
  // Count distinct instance IDs, because the inventory may list one server under two addresses.
  return new Set(leaders.map(({ server }) => server?.instanceId)).size === 1 ? (leaders[0] ?? null) : null;
}

type MessageName<C = MessageCode> = C extends `postgresql/${infer Name}`
  ? `${ClientRoutingEngineId}/${Name}` extends MessageCode
    ? Name
    : never
  : never;

/** Adds the engine's prefix to the name of a shared client routing message, giving its full message code. */
export function prefixMessageCodeWithEngine<N extends MessageName>(
  engine: ClientRoutingEngineId,
  name: N,
): `${ClientRoutingEngineId}/${N}` {
  return `${engine}/${name}`;
}
