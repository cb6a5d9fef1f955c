import type { MessageCode } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import type { RoutingSettings } from "./settings";

/** Engines in which one server takes all writes. The clients of the other engines find their servers through the protocol. */
export type RoutedEngine = "postgresql" | "patroni" | "redis-replication" | "redis-sentinel";

/** The identity that a server reports, which is the same over any route. */
export interface ServerIdentity {
  /** Differs between servers, and between two starts of one server. */
  readonly instanceId: string;
  readonly acceptsWrites: boolean;
}

export interface RoutedMember {
  readonly member: string;
  readonly node: string;
  readonly isReachable: boolean;
  readonly settings: RoutingSettings;
  /** The address at which the other members reach this one. */
  readonly serverHost: string;
  /** Null if the server did not respond on its direct address. */
  readonly server: { readonly instanceId: string; readonly isLeader: boolean } | null;
  /** Null if the member has no client address. */
  readonly clientAddress: { readonly text: string; readonly answer: Reading<ServerIdentity> } | null;
  /** The IP addresses of the member's host; null if the member has no client address. */
  readonly hostAddresses: Reading<readonly string[]> | null;
  /** Programs on the member's host that route clients, such as keepalived. They are listed only for recoveries. */
  readonly routers: Reading<readonly string[]>;
}

export type RoutedSnapshot<S> = S & { readonly clientRouting: readonly RoutedMember[] };

/** Returns the only member that leads, or null if none or several do. */
export function findRoutedLeader(members: readonly RoutedMember[]): RoutedMember | null {
  const leaders = members.filter(({ server }) => server?.isLeader === true);
  // An inventory may list one server under two addresses.
  return new Set(leaders.map(({ server }) => server?.instanceId)).size === 1 ? (leaders[0] ?? null) : null;
}

type MessageName<C = MessageCode> = C extends `postgresql/${infer Name}`
  ? `${RoutedEngine}/${Name}` extends MessageCode
    ? Name
    : never
  : never;

/** Returns the engine's own code for a message that all routed engines share. */
export function qualifyMessageCode<N extends MessageName>(engine: RoutedEngine, name: N): `${RoutedEngine}/${N}` {
  return `${engine}/${name}`;
}
