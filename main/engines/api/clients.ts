// The requests that an engine supplies to the client check. `main/recovery/client-check` sends them, and decides what they show.
import type { Message } from "../../../contract/i18n/message";
import type { MysqlCall, PostgresCall, ServiceCall } from "../../remote/probe/probe";
import type { PartialRecoveryPlan } from "./plan-parts";
import type { PlanLookup } from "./recovery";

/** Where a running server takes clients. A server has at most one. */
export interface ClientEndpoint {
  readonly member: string;
  readonly node: string;
  /** The address that clients are given. In place of a loopback or wildcard address, the host's SSH address is tried. */
  readonly host: string;
  readonly port: number;
  /** The setting that chooses the address. */
  readonly setting: string;
  /** True if the members connect to it too. Any other port may be closed to them on purpose. */
  readonly isForMembers: boolean;
  /** True for a leader in whose place no other server accepts writes. */
  readonly isSole?: boolean;
  /** True if the server leads partitions or regions, whose clients no other server can answer. */
  readonly leadsData?: boolean;
  /** Set if the server logs a connection that sends no request. It is then tested less often. */
  readonly isTestLogged?: boolean;
  /** Set if every test that reaches the server costs it more than the last. The port is then not tested. */
  readonly isTestHarmful?: true;
}

/** The application's own query, and the host of the server that should answer it. */
export interface ClientQueryRequest {
  readonly node: string;
  readonly call: PostgresCall | MysqlCall;
}

/** The name of the canary's account and of its object, in every engine. */
export const canaryName = "evenkeel_canary";
/** The canary's object holds this many tokens, so that several processes can each have their own. */
export const canarySlotCount = 8;

export interface EngineCanary<S> {
  /** The default is a second. */
  readonly intervalMs?: number;
  /** Set if each request adds one to the request counter of the server that gets it. It is then subtracted there. */
  readonly isCountedAsRequest?: true;
  /**
   * Creates the account and the object, after checking that the writes will work and harm nothing. It needs at least one
   * step, and must be safe to repeat, because each installation of Evenkeel approves its own canary.
   */
  planInstallation(snapshot: S, lookUp: PlanLookup): PartialRecoveryPlan;
  /** Has no step if nothing is left, and a blocker if that cannot be read. A removal is verified by planning it again. */
  planRemoval(snapshot: S, lookUp: PlanLookup): PartialRecoveryPlan;
  /** Returns the function that is asked after every poll. It may keep state between its calls and between requests. */
  createRouter(): (snapshot: S) => CanaryRoute;
}

export type CanaryRoute =
  /** A write could do harm now, as when there are two leaders. A cluster that is down still has a route. */
  | { readonly kind: "suspended"; readonly reason: Message }
  | {
      readonly kind: "open";
      /** One for each shard. An empty list keeps the lanes of the last poll, for a poll that could not read them. */
      readonly lanes: readonly CanaryLane[];
      /** Privileged reads that return the password of the account `canaryName` in the column `secret`, tried in order. */
      readonly passwordSources?: readonly { readonly node: string; readonly call: ServiceCall }[];
    };

export interface CanaryLane {
  /** Stays the same for as long as the lane's tokens are stored in the same place, also across a change of leader. */
  readonly id: string;
  /** True if one server at a time may accept writes. Nothing is written while two say that they do. */
  readonly hasOneLeader: boolean;
  /** True if the servers may drop any value. They have promised to keep none, so nothing counts as lost. */
  readonly isCache?: boolean;
  /**
   * The servers that may accept writes, now or after an election, with the expected one first. Include those that do not
   * answer the polls. Leave out any that could take a write although it is a replica, or has been replaced.
   */
  readonly writers: readonly CanaryServer[];
  /** Used in place of `writers` unless it refuses the canary's login. Its `member` and `node` are the expected leader's. */
  readonly clientAddress?: CanaryServer;
  /** The servers whose lag is measured. Their `read` returns what that server itself holds. */
  readonly replicas: readonly CanaryServer[];
}

/** Sends a call from the host that stands in for a client, and rejects as `ServiceClient.call` does. */
export interface CanarySender {
  /** With `isCountedAsRequest`, `countedBy` names the members whose counters the call raises. The default is its server. */
  (call: ServiceCall, countedBy?: readonly string[]): Promise<string>;
  /** The host that sends the calls. A TLS file with the prefix `host:` is read there. */
  readonly tester?: string;
}

/**
 * Both requests throw `RequestRefusedError` for an error that any client would get, and `ValueUnavailableError` if the
 * canary's own object or privilege is missing.
 */
export interface CanaryServer {
  readonly member: string;
  readonly node: string;
  /** Where the requests go, as `host:port`. */
  readonly address: string;
  /** On a server that accepts writes, it must see every write that was acknowledged and not lost. Each write follows a read. */
  read(send: CanarySender, slot: number): Promise<CanaryReading>;
  /**
   * Resolves once the write is acknowledged. It never creates the canary's object, which another installation may have
   * removed. A token has at most 32 characters, which are digits, letters and `-`.
   */
  write(send: CanarySender, slot: number, token: string): Promise<void>;
}

export interface CanaryReading {
  /** The last token that was written to the slot. Null if it has none. */
  readonly token: string | null;
  readonly acceptsWrites: boolean;
}

export class RequestRefusedError extends Error {
  constructor(readonly sentence: Message) {
    super(sentence.code);
    this.name = "RequestRefusedError";
  }
}
