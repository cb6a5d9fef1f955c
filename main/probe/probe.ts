import type { Certificate } from "../../contract/model/certificates";
import type { Evidence, EvidenceId } from "../../contract/model/figure";
import type { Sentence } from "../../contract/i18n/message";
import type { Command, DialTarget } from "../ssh/access";
import type { KafkaRequest, Wanted } from "./wire/kafka/codec";

/** What is put to a node. Every form can be shown as text (`showAsk`), so that a figure can be traced to it. */
export type Ask =
  /** A constant script of shell builtins for the long-lived sh: starts no process. */
  | { readonly kind: "read"; readonly script: string; readonly runAs?: string }
  /** Starts a process; never for a routine read. */
  | { readonly kind: "run"; readonly command: Command }
  | Call;

/** Something asked of a service behind a node over a stream the node dialled: no process is started there. */
export type Call = ServiceCall | CertificateCall;
export type ServiceCall =
  | PostgresCall
  | RedisCall
  | HttpCall
  | WordCall
  | ZnodeCall
  | KafkaCall
  | CqlCall
  | JmxCall
  | HadoopCall;

/** The answer's text is the certificate that the call's service shows, as JSON (`Certificate`), whether it is known or not. */
export interface CertificateCall {
  readonly kind: "certificate";
  readonly of: ServiceCall;
}

/** What one service of a member shows. */
export interface SeenCertificate {
  readonly service: string;
  readonly certificate: Certificate;
}

/**
 * How TLS is spoken with a service. A file is one of this desktop or, behind `host:`, one of the service's own host that the login may
 * read; empty for none.
 */
export interface Tls {
  /** The name its certificate must be for; empty where that is not looked at. */
  readonly serverName: string;
  /** Of the authority that must have signed it; where none is named, the first certificate seen is the known one. */
  readonly caFile: string;
  /** What the service wants its clients to show, and the key to it. */
  readonly certFile: string;
  readonly keyFile: string;
}

/** The answer's text is the rows as a JSON list of objects, every value as PostgreSQL's own text or null. */
export interface PostgresCall {
  readonly kind: "postgres";
  readonly login: PostgresLogin;
  readonly statement: string;
  /** Ends its session with the call: a session that is kept keeps others from dropping its database. */
  readonly endsSession?: true;
}

export interface PostgresLogin {
  readonly target: DialTarget;
  readonly user: string;
  readonly database: string;
  readonly tls?: Tls | null;
}

/** The answer's text is the reply as JSON; an error reply of the server is `{"error":"ERR …"}`. */
export interface RedisCall {
  readonly kind: "redis";
  readonly login: RedisLogin;
  readonly command: readonly [string, ...string[]];
  /** Uses a connection of its own and closes it after the reply. */
  readonly endsSession?: true;
}

export interface RedisLogin {
  /** Where it is no data server, which may have other passwords. */
  readonly service?: "Redis Sentinel";
  readonly target: DialTarget;
  /** An ACL user; empty for the default one. */
  readonly user: string;
  readonly tls?: Tls | null;
}

/** The answer's text is the status line, an empty line and the body, whatever the status is. */
export interface HttpCall {
  readonly kind: "http";
  readonly login: HttpLogin;
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: string;
  /** True for a POST that only reads, as etcd's gateway has them. */
  readonly reads?: true;
}

export interface HttpLogin {
  /** The service's own name, for people. */
  readonly service: string;
  readonly target: DialTarget;
  readonly tls: Tls | null;
  /** Who asks, with a password: in the header of each request, or by a token that etcd gives for it. Left out: nobody in particular. */
  readonly account?: { readonly user: string; readonly by: "basic" | "etcd-token" };
}

/** The answer's text is the response's fields as JSON, whatever error codes they hold. */
export interface KafkaCall {
  readonly kind: "kafka";
  readonly login: KafkaLogin;
  readonly request: KafkaRequest;
  /** By the names of Kafka's own message definitions; what is left out has their defaults. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Of a large answer. */
  readonly wanted?: Wanted;
  /** In the place of a body: it is made of what the same connection tells of first. */
  readonly ofEvery?: KafkaList;
}

export type KafkaList =
  /** Of a `DescribeConfigs`: these settings of every topic there is. */
  | { readonly topic: readonly string[] }
  /** Of an `OffsetFetch`, `DescribeGroups` or `ConsumerGroupDescribe`: every group of these kinds that this broker keeps. */
  | { readonly group: "all" | "classic" | "consumer" }
  /** Of a `ListOffsets`: the end of every partition that this broker leads. */
  | { readonly partitionLedBy: number }
  /** Of a `DescribeProducers`: the partitions that this broker leads and that nobody who reads committed messages may read to the end. */
  | { readonly partitionHeldBackOn: number }
  /** Of a `DescribeTopicPartitions`: every partition without a leader. Of a `ListOffsets`: where this broker's own copies of them end. */
  | { readonly partition: "offline" }
  /** Of a `DescribeTransactions`: every transaction that this broker coordinates and that has not ended. */
  | { readonly transaction: "unfinished" };

export interface KafkaLogin {
  readonly target: DialTarget;
  /** Absent where the listener wants no login. */
  readonly user?: string;
  readonly tls?: Tls | null;
}

/** One word, answered until the service closes; the answer's text is all it said. */
export interface WordCall {
  readonly kind: "words";
  readonly service: string;
  readonly target: DialTarget;
  readonly tls?: Tls | null;
  readonly word: string;
}

/** Reads one znode in a session of its own. The answer's text is `{"error":0,"data":"0a03…"}`: ZooKeeper's code, and the bytes in hexadecimal. */
export interface ZnodeCall extends Omit<WordCall, "kind" | "word"> {
  readonly kind: "znode";
  readonly path: string;
}

/** A `SELECT JSON` that reads; the answer's text is the rows as a JSON list, each as Cassandra itself wrote it. */
export interface CqlCall {
  readonly kind: "cql";
  readonly login: CqlLogin;
  readonly statement: string;
}

export interface CqlLogin {
  readonly target: DialTarget;
  /** Empty for the role that a new cluster has; asked for only where the node wants a login. */
  readonly user: string;
  readonly tls?: Tls | null;
}

/** The answer's text is `{"beans":[{"name":…, ATTRIBUTE:…}]}`, or `{"error":…}` where the JVM refuses, as one that wants a login does. */
export interface JmxCall {
  readonly kind: "jmx";
  readonly service: string;
  readonly target: Extract<DialTarget, { readonly kind: "tcp" }>;
  /** The attributes to be read, by the name of their bean or a pattern with `*`. */
  readonly beans: Readonly<Record<string, readonly string[]>>;
}

/**
 * A call of Hadoop's own protocol, as its command line makes it. The answer's text is its fields by their numbers as JSON, a message within it
 * as the text of its bytes.
 */
export interface HadoopCall {
  readonly kind: "hadoop";
  readonly login: HadoopLogin;
  /** As `org.apache.hadoop.ha.HAServiceProtocol`. */
  readonly protocol: string;
  readonly method: string;
  readonly request?: ProtobufFields;
}

export interface HadoopLogin {
  /** The service's own name, for people. */
  readonly service: string;
  readonly target: DialTarget;
  /** Who asks. Without Kerberos a daemon takes the name it is given; with it, it refuses the call. */
  readonly user: string;
}

/** A message by the numbers of its fields: a number or a flag, a text, or a message within it. */
export interface ProtobufFields {
  readonly [field: number]: number | string | ProtobufFields;
}

/** A question and the parser of its answer, kept together so that neither drifts from the other. */
export interface Probe<T> {
  readonly ask: Ask;
  readonly deadlineMs?: number;
  readonly maxBytes?: number;
  /** Asked again no sooner than this; in between the last reading stands, with its own age; without a value, a minute at most. 0 or absent: every cycle. */
  readonly everyMs?: number;
  /**
   * Always, where nothing is said. `in-cycles`: dear to the service and nothing a recovery rests on, so a recovery's looks leave it out.
   * `for-recoveries`: starts a process or costs time, so only a recovery's looks ask it. `when-silent`: only after another probe of this
   * member got no answer in the same round, so it costs nothing where all is well.
   */
  readonly asked?: "in-cycles" | "for-recoveries" | "when-silent";
  /** Pure. Asked after the member's other probes, and only where their readings show that it is needed. */
  isNeeded?(others: Readings<Probes>): boolean;
  /**
   * Pure and total over texts: returns the value, throws NotThere when the engine says there is no such thing here,
   * ParseError on a text it does not know.
   */
  parse(text: string): T;
}

/** The answer came, and no value can be made of it. `line` is what could not be read. */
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

/** The node answered, and the answer is that it has none: wrong role, feature off, not allowed. */
export class NotThere extends Error {
  readonly sentence: Sentence;
  constructor(reason: Sentence) {
    super(reason.code);
    this.name = "NotThere";
    this.sentence = reason;
  }
}

/** What became of one ask. `reason` of anything but a value is a sentence for people. */
export type Reading<T> =
  | { readonly kind: "value"; readonly value: T; readonly evidence: Evidence }
  | { readonly kind: "not-there"; readonly reason: Sentence; readonly evidence: Evidence }
  | { readonly kind: "failed"; readonly reason: Sentence; readonly evidence: Evidence };

export type Probes = Readonly<Record<string, Probe<unknown>>>;
export type ValueOf<P> = P extends Probe<infer T> ? T : never;
export type Readings<P extends Probes> = { readonly [N in keyof P]: Reading<ValueOf<P[N]>> };

/** A reading with its raw text, as the probes' runner gives it; the raw text is kept for the evidence view and recordings. */
export interface Taken {
  readonly reading: Reading<unknown>;
  readonly raw: string;
}

export function evidenceId(node: string, member: string, probe: string): EvidenceId {
  return `${node}/${member}/${probe}`;
}

/** Nobody answered in time: neither a refusal nor an answer of another kind. */
export function isSilence({ code }: Sentence): boolean {
  return code === "wire/silent" || code === "ssh/deadline";
}
