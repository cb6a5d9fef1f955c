import type { ClientQuery } from "../../../../contract/model/client-check";
import type { Message } from "../../../../contract/i18n/message";
import type { GreetingProtocol } from "../../../remote/probe/probe";
import type { ClientProgram } from "../client-program";
import type { ClientEndpoint, ClientQueryRequest, EngineCanary } from "../clients";
import type { SettingFields, MemberConfig } from "../member";

/** How clients reach the servers. */
export interface EngineClients<F extends SettingFields, S> {
  /** Lists where the running servers take clients, with those that carry their work first. Other hosts then try to connect. */
  listEndpoints?(snapshot: S): readonly ClientEndpoint[];
  /** Set if a server holds it against a host when a connection closes before this protocol's greeting is complete. */
  readonly greeting?: GreetingProtocol;
  readonly canary?: EngineCanary<S>;
  /** The interactive client that a terminal starts. Returns null for a member that takes none. */
  describeProgram?(memberConfig: MemberConfig<F>): ClientProgram | null;
  /** Added by `withClientRouting`: where the other members reach this one. The default is its `host` and `port` settings. */
  locateServer?(memberConfig: MemberConfig<F>): { readonly host: string; readonly port: number } | null;
  /** Added by `withClientRouting` for the SQL engines. Returns null if no server leads. */
  buildQuery?(snapshot: S, query: ClientQuery): ClientQueryRequest | null;
  /** Added by `withClientRouting`. Without it, clients are taken to find the leader through the protocol. */
  describePath?(snapshot: S): ClientPath;
}

/** How clients would find a new leader. `routers` names the proxies and virtual IP managers on the hosts, if any. */
export type ClientPath =
  | { readonly kind: "by-protocol" }
  | { readonly kind: "no-address"; readonly routers: string }
  | { readonly kind: "misdirected" | "untested"; readonly address: string; readonly problem: Message }
  /** The address belongs to the leader's host, and nothing there would move it. */
  | { readonly kind: "fixed"; readonly address: string; readonly leader: string }
  | { readonly kind: "may-move"; readonly address: string; readonly routers: string; readonly hasCommands: boolean };
