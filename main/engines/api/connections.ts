// The connections between members that a restart or a change of leader would make. An engine lists them and says how to
// try each. `shared/connections` tries them and decides.
import type { Message } from "../../../contract/i18n/message";
import type { GreetingProtocol, ServiceCall } from "../../remote/probe/probe";
import type { Joining, PlanLookup } from "./recovery";

export type ConnectionOccasion =
  /** The member is restarted in its role. Only the connections that work now count, since the others are lost already. */
  | { readonly kind: "restart"; readonly member: string }
  /** The member becomes the leader, and a leader that serves follows it. For the leader itself, this is its return. */
  | { readonly kind: "promotion"; readonly member: string }
  | ({ readonly kind: "join" } & Joining);

export type ConnectionResult =
  | { readonly kind: "connected" }
  /** `cause` also names the way out. */
  | { readonly kind: "failed"; readonly cause: Message }
  | { readonly kind: "untried"; readonly cause: Message };

export interface PeerConnection {
  readonly from: { readonly member: string; readonly node: string };
  readonly to: string;
  /** As `from` is or would be configured. */
  readonly address: { readonly host: string; readonly port: number };
  readonly protocol?: GreetingProtocol | undefined;
  /** As in `ClientEndpoint`. Only a real login is then tried. */
  readonly isTestHarmful?: true;
  /** True if the member may take another path than its host, as in a container. A failed test of the port then proves nothing. */
  readonly isIndirect?: boolean;
  /** True if nothing listens on the port until the occasion, so that a refusal shows a working path. */
  readonly mayBeClosed?: boolean;
  /** True if `from` does not replicate now either, so that a failure takes nothing away. */
  readonly isDetached?: boolean;
  /** Connects as the member would. Returns null while a lookup is due. Without it, only the port is tried. */
  readonly tryLogin?: ((lookUp: PlanLookup) => ConnectionResult | null) | undefined;
  /** A call to the address, through which its certificate is read if the client does not say what is wrong with it. */
  readonly tlsCall?: ServiceCall;
}

export interface ConnectionNeed {
  readonly connections: readonly PeerConnection[];
  /** Set if it is enough that all connections with this many of the member's peers work, as for a majority. */
  readonly neededPeerCount?: number;
}
