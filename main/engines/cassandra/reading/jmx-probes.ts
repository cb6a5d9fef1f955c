import { getProblemCode } from "../../../../contract/i18n/facts";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { parseJmxBeans } from "./jvm";
import type { CassandraNodeConfigValues, CompactionTask, GossipState, ThreadPoolStats } from "./parsers";
import { buildJmxRequest, getStoragePort, type CassandraMemberConfig } from "../settings";

/** What a node knows of the ring, read over JMX because the virtual tables are missing or denied. */
export interface RingViewByJmx {
  /** The host ID of the node that answered. A wrong port setting may lead to another node on the same host. */
  readonly hostId: string;
  readonly gossip: readonly GossipState[];
  readonly options: CassandraNodeConfigValues;
}

export interface NodeLoadByJmx {
  readonly hostId: string;
  readonly pools: readonly ThreadPoolStats[];
  readonly tasks: readonly CompactionTask[];
  /** The number of messages dropped since the node started. */
  readonly dropped: number;
}

/** The CQL error code for a statement that names an unknown keyspace, table or column. */
const invalidQueryCode = "0x2200";

/** Returns true if the node's version lacks the table or the role may not read it. */
export function isTableUnavailable(reading: Reading<unknown>): boolean {
  if (reading.kind === "value") return false;
  return reading.reason.code === "wire/permission-denied" || getProblemCode(reading.reason.facts) === invalidQueryCode;
}

const storageService = "org.apache.cassandra.db:type=StorageService";
const failureDetector = "org.apache.cassandra.net:type=FailureDetector";
const storageProxy = "org.apache.cassandra.db:type=StorageProxy";
/** Only a node that checks passwords has this bean. */
const credentialsCache = "org.apache.cassandra.auth:type=CredentialsCache";
const messagingService = "org.apache.cassandra.net:type=MessagingService";
const compactionManager = "org.apache.cassandra.db:type=CompactionManager";

/** The thread pools whose queues are shown, by JMX path. Reading all of them would take over 100 round trips. */
const poolPaths = {
  ReadStage: "request",
  MutationStage: "request",
  CompactionExecutor: "internal",
  "Native-Transport-Requests": "transport",
};
const poolMetrics = ["MaxPoolSize", "PendingTasks", "CompletedTasks"];
const listPoolBeanNames = (pool: string, path: string): readonly string[] =>
  poolMetrics.map((name) => `org.apache.cassandra.metrics:type=ThreadPools,path=${path},scope=${pool},name=${name}`);

export function createRingViewProbe(memberConfig: CassandraMemberConfig): Probe<RingViewByJmx> {
  return {
    ask: buildJmxRequest(memberConfig, {
      [storageService]: ["LocalHostId"],
      // The attributes with ports exist from Cassandra 4.0.
      [failureDetector]: ["AllEndpointStatesWithPort|AllEndpointStates", "SimpleStatesWithPort|SimpleStates"],
      [storageProxy]: ["MaxHintWindow"],
      [credentialsCache]: ["Validity"],
    }),
    parse: (text) => parseRingView(text, memberConfig),
  };
}

export function createNodeLoadProbe(memberConfig: CassandraMemberConfig): Probe<NodeLoadByJmx> {
  const pools = Object.entries(poolPaths).flatMap(([pool, path]) => listPoolBeanNames(pool, path));
  return {
    ask: buildJmxRequest(memberConfig, {
      [storageService]: ["LocalHostId"],
      [messagingService]: ["DroppedMessages"],
      [compactionManager]: ["Compactions"],
      ...Object.fromEntries(pools.map((name) => [name, ["Value"]])),
    }),
    parse: (text) => parseNodeLoad(text, memberConfig.member),
    deadlineMs: 10_000,
  };
}

function indexBeans(what: string, text: string, member: string) {
  const beans = new Map(parseJmxBeans(what, text, member).map((bean) => [bean.text("name"), bean]));
  const requireBean = (name: string): JsonFieldReader => {
    const bean = beans.get(name);
    if (bean === undefined) throw new ParseError(`${what}, ${name}`, text);
    return bean;
  };
  return { beans, requireBean, hostId: requireBean(storageService).text("LocalHostId") };
}

function parseRingView(text: string, memberConfig: CassandraMemberConfig): RingViewByJmx {
  const { beans, requireBean, hostId } = indexBeans("the nodes' gossip state", text, memberConfig.member);
  const detector = requireBean(failureDetector);
  const suffix = detector.has("AllEndpointStatesWithPort") ? "WithPort" : "";
  // An endpoint looks like `/10.0.0.31:7000`, `db1/10.0.0.31` or `/[2001:db8:0:0:0:0:0:1]:7000`.
  const toAddress = (endpoint: string): string =>
    endpoint.replace(/^.*\/|[[\]]/g, "") + (suffix === "" ? `:${getStoragePort(memberConfig)}` : "");
  const states = detector.object(`SimpleStates${suffix}`);
  const verdicts = new Map(states.names().map((endpoint) => [toAddress(endpoint), states.text(endpoint)]));
  const gossip = parseEndpointStates(detector.text(`AllEndpointStates${suffix}`), toAddress).map((state) => {
    const verdict = verdicts.get(state.address);
    return verdict === "UP" || verdict === "DOWN" ? { ...state, isAlive: verdict === "UP" } : state;
  });
  const hintWindowMs = beans.get(storageProxy)?.countOrNull("MaxHintWindow") ?? null;
  return {
    hostId,
    gossip,
    options: { hintWindowMs, hasLogins: beans.has(credentialsCache), broadcastRpcAddress: null },
  };
}

/**
 * Parses the text that `nodetool gossipinfo` prints. Application states have a version before their value:
 * ```
 * /10.0.0.31:7000
 *   generation:1797525871
 *   heartbeat:979
 *   STATUS_WITH_PORT:18:NORMAL,-2305843009213693958
 *   LOAD:950:187417.0
 * ```
 */
function parseEndpointStates(text: string, toAddress: (endpoint: string) => string): readonly GossipState[] {
  return text.split(/^(?=\S)/m).map((block) => {
    const findState = (name: string): string | null =>
      new RegExp(`^  ${name}:\\d+:(.*)$`, "m").exec(block)?.[1] ?? null;
    const [, endpoint, generation, heartbeat] =
      /^(\S+)\n {2}generation:(\d+)\n {2}heartbeat:(-?\d+)$/m.exec(block) ?? [];
    if (endpoint === undefined) throw new ParseError("a node's gossip state", block);
    const load = Number(findState("LOAD") ?? Number.NaN);
    return {
      address: toAddress(endpoint),
      generation: Number(generation),
      heartbeat: Number(heartbeat),
      status: (findState("STATUS_WITH_PORT") ?? findState("STATUS") ?? "").replace(/,.*$/, ""),
      hostId: findState("HOST_ID"),
      schema: findState("SCHEMA"),
      diskUsage: findState("DISK_USAGE") ?? undefined,
      loadBytes: Number.isFinite(load) ? load : null,
    };
  });
}

function parseNodeLoad(text: string, member: string): NodeLoadByJmx {
  const { beans, requireBean, hostId } = indexBeans("the node's load", text, member);
  const droppedByVerb = requireBean(messagingService).object("DroppedMessages");
  return {
    hostId,
    dropped: droppedByVerb.names().reduce((sum, verb) => sum + droppedByVerb.count(verb), 0),
    tasks: requireBean(compactionManager)
      .objects("Compactions")
      .map((task) => ({
        table: [task.textOrNull("keyspace"), task.textOrNull("columnfamily")].filter((name) => name !== null).join("."),
        kind: task.text("taskType").toLowerCase(),
        done: Number(task.text("completed")),
        total: Number(task.text("total")),
      })),
    // A pool has no beans until its first use.
    pools: Object.entries(poolPaths).flatMap(([name, path]) => {
      const [limit, waiting, done] = listPoolBeanNames(name, path).map((bean) => beans.get(bean)?.countOrNull("Value"));
      return limit == null || waiting == null || done == null ? [] : [{ name, limit, waiting, done }];
    }),
  };
}
