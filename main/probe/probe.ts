import type { Certificate } from "../../contract/model/certificates";
import type { Evidence, EvidenceId } from "../../contract/model/metric";
import type { Message } from "../../contract/i18n/message";
import type { Command, DialTarget } from "../ssh/access";
import type { KafkaRequest, FieldSelection } from "./wire/kafka/codec";

/**
 * The request that a probe sends to a host. Every kind can be formatted as text (`formatProbeQuery`), so that a metric can be
 * traced to its source.
 */
export type ProbeQuery =
  /** A fixed script of shell builtins. It runs in the persistent shell and starts no process. */
  | { readonly kind: "read"; readonly script: string; readonly runAs?: string }
  /** A command that starts a process. Never used for routine polling. */
  | { readonly kind: "run"; readonly command: Command }
  | ForwardedCall;

/** A request to a service, sent through an SSH-forwarded connection. It starts no process on the host. */
export type ForwardedCall = ServiceCall | CertificateCall;
export type ServiceCall =
  | PostgresCall
  | RedisCall
  | HttpCall
  | FourLetterWordCall
  | ZnodeCall
  | KafkaCall
  | CqlCall
  | JmxCall
  | HadoopCall;

/**
 * Fetches the TLS certificate of the service that `of` addresses. The response is the certificate as JSON
 * (`Certificate`), whether or not it is trusted.
 */
export interface CertificateCall {
  readonly kind: "certificate";
  readonly of: ServiceCall;
}

/** The certificate presented by one service of a member. */
export interface ServiceCertificate {
  readonly service: string;
  readonly certificate: Certificate;
}

/**
 * The TLS settings for a service. Each file is a path on this computer or, with the prefix `host:`, a path on the
 * service's host that the SSH user can read. An empty string means no file.
 */
export interface TlsOptions {
  /** The name that the server certificate must match. If empty, the name is not verified. */
  readonly serverName: string;
  /**
   * The certificate of the CA that must have signed the server certificate. If empty, the first certificate seen is
   * trusted.
   */
  readonly caFile: string;
  /** The client certificate and its private key, if the service requires one. */
  readonly certFile: string;
  readonly keyFile: string;
}

/**
 * A SQL statement for PostgreSQL. The response is a JSON list of row objects, with each value in PostgreSQL's text
 * format or null.
 */
export interface PostgresCall {
  readonly kind: "postgres";
  readonly login: PostgresLogin;
  readonly statement: string;
  /** Closes the session after the call, because an open session prevents its database from being dropped. */
  readonly endsSession?: true;
}

export interface PostgresLogin {
  readonly target: DialTarget;
  readonly user: string;
  readonly database: string;
  readonly tls?: TlsOptions | null;
}

/** A Redis command. The response is the reply as JSON; an error reply becomes `{"error":"ERR …"}`. */
export interface RedisCall {
  readonly kind: "redis";
  readonly login: RedisLogin;
  readonly command: readonly [string, ...string[]];
  /** Uses a dedicated connection and closes it after the reply. */
  readonly endsSession?: true;
  /** Uses a dedicated connection that does not log in. A refusal is returned like any other error reply. */
  readonly isAnonymous?: true;
}

export interface RedisLogin {
  /** Set for a sentinel, whose password may differ from that of the data servers. */
  readonly service?: "Redis Sentinel";
  readonly target: DialTarget;
  /** The ACL user name, or empty for the default user. */
  readonly user: string;
  readonly tls?: TlsOptions | null;
}

/** An HTTP request. For any status code, the response text is the status line, an empty line and the body. */
export interface HttpCall {
  readonly kind: "http";
  readonly login: HttpLogin;
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: string;
  /** True for a read-only POST, as used by etcd's gRPC gateway. */
  readonly reads?: true;
}

export interface HttpLogin {
  /** The service name shown in messages. */
  readonly service: string;
  readonly target: DialTarget;
  readonly tls: TlsOptions | null;
  /**
   * The account to authenticate as, using HTTP basic authentication or an etcd token. If omitted, requests are
   * anonymous.
   */
  readonly account?: { readonly user: string; readonly by: "basic" | "etcd-token" };
}

/** A Kafka protocol request. The response is returned as JSON, even if it contains error codes. */
export interface KafkaCall {
  readonly kind: "kafka";
  readonly login: KafkaLogin;
  readonly request: KafkaRequest;
  /** The request fields, named as in Kafka's message definitions. Omitted fields take their default values. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Selects the parts of a large response to keep. */
  readonly wanted?: FieldSelection;
  /** Replaces `body` with one built from a list of items that is first fetched over the same connection. */
  readonly ofEvery?: KafkaItemSelector;
}

export type KafkaItemSelector =
  /** For `DescribeConfigs`: the named settings of every topic. */
  | { readonly topic: readonly string[] }
  /**
   * For `OffsetFetch`, `DescribeGroups` or `ConsumerGroupDescribe`: every group of the given type that this broker
   * coordinates.
   */
  | { readonly group: "all" | "classic" | "consumer" }
  /** For `ListOffsets`: the end offset of every partition that this broker leads. */
  | { readonly partitionLedBy: number }
  /**
   * For `DescribeProducers`: the partitions led by this broker in which read_committed consumers cannot read to the
   * end.
   */
  | { readonly partitionHeldBackOn: number }
  /**
   * For `DescribeTopicPartitions`: every partition without a leader. For `ListOffsets`: the end offsets of this
   * broker's replicas of those partitions.
   */
  | { readonly partition: "offline" }
  /** For `DescribeTransactions`: every unfinished transaction that this broker coordinates. */
  | { readonly transaction: "unfinished" };

export interface KafkaLogin {
  readonly target: DialTarget;
  /** Omitted if the listener requires no authentication. */
  readonly user?: string;
  readonly tls?: TlsOptions | null;
}

/**
 * A one-word command, such as a ZooKeeper four-letter word. The response is everything the service sends until it
 * closes the connection.
 */
export interface FourLetterWordCall {
  readonly kind: "words";
  readonly service: string;
  readonly target: DialTarget;
  readonly tls?: TlsOptions | null;
  readonly word: string;
}

/**
 * Reads one znode in a dedicated session. The response is `{"error":0,"data":"0a03…"}`, with ZooKeeper's error code and
 * the data in hexadecimal.
 */
export interface ZnodeCall extends Omit<FourLetterWordCall, "kind" | "word"> {
  readonly kind: "znode";
  readonly path: string;
}

/** A CQL `SELECT JSON` query. The response is a JSON list of the rows, each exactly as Cassandra formatted it. */
export interface CqlCall {
  readonly kind: "cql";
  readonly login: CqlLogin;
  readonly statement: string;
}

export interface CqlLogin {
  readonly target: DialTarget;
  /** The role name, or empty for Cassandra's default role. Used only if the node requires authentication. */
  readonly user: string;
  readonly tls?: TlsOptions | null;
}

/**
 * Reads JMX attributes. The response is `{"beans":[{"name":…, ATTRIBUTE:…}]}`, or `{"error":…}` if the JVM refuses, for
 * example because it requires authentication.
 */
export interface JmxCall {
  readonly kind: "jmx";
  readonly service: string;
  readonly target: Extract<DialTarget, { readonly kind: "tcp" }>;
  /** The attributes to read, keyed by bean name or by a pattern with `*`. */
  readonly beans: Readonly<Record<string, readonly string[]>>;
}

/**
 * A Hadoop RPC call, as made by Hadoop's command-line tools. The response is JSON keyed by protobuf field number, with
 * the bytes of nested messages decoded as text.
 */
export interface HadoopCall {
  readonly kind: "hadoop";
  readonly login: HadoopLogin;
  /** The protocol name, such as `org.apache.hadoop.ha.HAServiceProtocol`. */
  readonly protocol: string;
  readonly method: string;
  readonly request?: ProtobufFields;
}

export interface HadoopLogin {
  /** The service name shown in messages. */
  readonly service: string;
  readonly target: DialTarget;
  /** The user to call as. Without Kerberos, the daemon trusts this name; with Kerberos, it rejects the call. */
  readonly user: string;
}

/**
 * A protobuf message keyed by field number. Each value is a number (also used for booleans), a string or a nested
 * message.
 */
export interface ProtobufFields {
  readonly [field: number]: number | string | ProtobufFields;
}

/** A query and the parser for its response, defined together so that they stay consistent. */
export interface Probe<T> {
  readonly ask: ProbeQuery;
  readonly deadlineMs?: number;
  readonly maxBytes?: number;
  /**
   * The minimum interval between runs. In between, the last reading is reused with its original timestamp; a reading
   * without a value is reused for at most a minute. If 0 or omitted, the probe runs on every poll.
   */
  readonly everyMs?: number;
  /**
   * Restricts when the probe runs; by default it always runs. `in-cycles`: only during regular polling, because it is
   * expensive and no recovery needs it. `for-recoveries`: only during recoveries, because it is slow or starts a
   * process. `when-silent`: only if another probe of the same member timed out in this poll, so it costs nothing on a
   * healthy cluster.
   */
  readonly asked?: "in-cycles" | "for-recoveries" | "when-silent";
  /**
   * If defined, the probe runs after the member's other probes, and only if this returns true for their readings. Must
   * have no side effects.
   */
  isNeeded?(others: Readings<Probes>): boolean;
  /**
   * Parses the response without side effects. Throws `NotThere` if the engine reports that the value is not available,
   * and ParseError if the text is not recognized.
   */
  parse(text: string): T;
}

/** Thrown when a response cannot be parsed. `line` is the offending text. */
export class ParseError extends Error {
  readonly what: string;
  readonly line: string;
  constructor(what: string, line: string) {
    super(`${what}: ${JSON.stringify(line.slice(0, 200))}`);
    this.name = "ParseError";
    this.what = what;
    this.line = line;
  }
}

/**
 * Thrown when the host responds but the value is not available, for example because of the member's role, a disabled
 * feature or missing permission.
 */
export class ValueUnavailableError extends Error {
  readonly sentence: Message;
  constructor(reason: Message) {
    super(reason.code);
    this.name = "NotThere";
    this.sentence = reason;
  }
}

/** The result of running one probe. If there is no value, `reason` explains why to the user. */
export type Reading<T> =
  | { readonly kind: "value"; readonly value: T; readonly evidence: Evidence }
  | { readonly kind: "not-there"; readonly reason: Message; readonly evidence: Evidence }
  | { readonly kind: "failed"; readonly reason: Message; readonly evidence: Evidence };

export type Probes = Readonly<Record<string, Probe<unknown>>>;
export type ProbeValue<P> = P extends Probe<infer T> ? T : never;
export type Readings<P extends Probes> = { readonly [N in keyof P]: Reading<ProbeValue<P[N]>> };

/** A reading together with the raw response, which is kept for the evidence view and for test recordings. */
export interface ReadingWithResponse {
  readonly reading: Reading<unknown>;
  readonly raw: string;
}

export function buildEvidenceId(node: string, member: string, probe: string): EvidenceId {
  return `${node}/${member}/${probe}`;
}

/** Returns true if the failure was a timeout, as opposed to a refusal or any other response. */
export function isTimeoutReason({ code }: Message): boolean {
  return code === "wire/silent" || code === "ssh/deadline";
}
