import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { ValueUnavailableError, ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { buildJmxRequest, type CassandraMemberConfig } from "../settings";
import { type ClientRequests, clientRequestBeans, readClientRequests } from "./client-requests";

export type RequestKind = "Read" | "Write";

/** The requests of one kind that a node has coordinated since it started. */
interface RequestTotals {
  readonly count: number;
  readonly tookMicroseconds: number;
  /** The requests that timed out, or that a replica refused. */
  readonly failed: number | undefined;
}

/** JVM, compaction and request statistics that are read over JMX, because no virtual table provides them. */
export interface JvmStats {
  readonly uptimeMs: number;
  /** The fraction of the heap in use (0 to 1), including garbage. */
  readonly heapShare: number;
  /**
   * The fraction of the old generation still in use after its last collection. Null before the first collection, or if
   * the collector has no old generation.
   */
  readonly retainedRatio: number | null;
  /** The total garbage collection pause time since the JVM started. */
  readonly pausedMs: number;
  /** The `pending tasks` value of `nodetool compactionstats`. */
  readonly pendingCompactions: number;
  /**
   * Null if the node has not registered the counters. The latency tables in `system_views` hold only percentiles per
   * table, which cannot be combined into a value for the node.
   */
  readonly requests: Readonly<Record<RequestKind, RequestTotals | null>>;
  readonly clients: ClientRequests;
}

const pendingCompactionsBean = "org.apache.cassandra.metrics:type=Compaction,name=PendingTasks";
const beans = {
  "java.lang:type=Runtime": ["Uptime"],
  "java.lang:type=GarbageCollector,*": ["CollectionTime"],
  "java.lang:type=Memory": ["HeapMemoryUsage"],
  "java.lang:type=MemoryPool,name=*d Gen*": ["Usage", "CollectionUsage"],
  [pendingCompactionsBean]: ["Value"],
  ...clientRequestBeans,
};

export function createJvmProbe(memberConfig: CassandraMemberConfig): Probe<JvmStats> {
  return {
    ask: buildJmxRequest(memberConfig, beans),
    parse: (text) => parseJvm(text, memberConfig.member),
    maxBytes: 1 << 17,
    // Each attribute takes a round trip.
    deadlineMs: 8_000,
    everyMs: 30_000,
    asked: "in-cycles",
  };
}

/**
 * Parses heap, garbage collection and compaction statistics from a JMX response:
 * ```
 * {"beans":[{"name":"java.lang:name=Copy,type=GarbageCollector","CollectionTime":412},
 *  {"name":"java.lang:type=Memory","HeapMemoryUsage":{"committed":98762752,"init":67108864,"max":259522560,"used":71203312}}, …]}
 * ```
 * The old generation's pool has a name such as `Tenured Gen` or `G1 Old Gen`.
 */
function parseJvm(text: string, member: string): JvmStats {
  const what = "the JVM's status";
  const all = parseJmxBeans(what, text, member);
  const findBeansWith = (attribute: string): readonly JsonFieldReader[] => all.filter((one) => one.has(attribute));
  const [[runtime], [memory], [compaction], [old]] = [
    findBeansWith("Uptime"),
    findBeansWith("HeapMemoryUsage"),
    all.filter((one) => one.text("name") === pendingCompactionsBean),
    findBeansWith("Usage"),
  ];
  // Count only stop-the-world pauses. The "Cycles" MBeans of ZGC and Shenandoah measure concurrent work, so they are
  // excluded.
  const pauses = findBeansWith("CollectionTime").filter((one) => !one.text("name").includes("Cycles"));
  const heapShare = memory === undefined ? null : computeUsedShare(memory, "HeapMemoryUsage");
  if (runtime === undefined || compaction === undefined || heapShare === null || pauses.length === 0)
    throw new ParseError(what, text);
  const clients = readClientRequests(all);
  return {
    clients,
    uptimeMs: runtime.count("Uptime"),
    heapShare,
    retainedRatio: old === undefined ? null : computeRetainedShare(old),
    pausedMs: pauses.reduce((sum, one) => sum + one.count("CollectionTime"), 0),
    pendingCompactions: compaction.count("Value"),
    requests: { Read: findRequestTotals(clients, "Read"), Write: findRequestTotals(clients, "Write") },
  };
}

function findRequestTotals({ byScope }: ClientRequests, kind: RequestKind): RequestTotals | null {
  const totals = byScope.get(kind);
  if (totals === undefined) return null;
  const { count, tookMicroseconds, errors } = totals;
  const timeouts = errors.get("Timeouts");
  const failures = errors.get("Failures");
  return {
    count,
    tookMicroseconds,
    failed: timeouts === undefined || failures === undefined ? undefined : timeouts + failures,
  };
}

/** Returns the beans of a JMX response. Throws `ValueUnavailableError` if the JVM refused the request. */
export function parseJmxBeans(what: string, text: string, member: string): readonly JsonFieldReader[] {
  const response = parseJsonObject(what, text);
  if (response.has("error"))
    throw new ValueUnavailableError(
      createMessage("cassandra/jmx-refused", { member, problem: response.text("error") }),
    );
  return response.objects("beans");
}

function computeUsedShare(bean: JsonFieldReader, attribute: string): number | null {
  const usage = bean.objectOrNull(attribute);
  return usage === null || usage.number("max") <= 0 ? null : usage.count("used") / usage.number("max");
}

/**
 * Returns the fraction of the old generation in use after its last garbage collection, or the current fraction if that
 * is lower. The current value can be lower because G1 also frees old regions without counting an old collection.
 */
function computeRetainedShare(pool: JsonFieldReader): number | null {
  const [now, collected] = [computeUsedShare(pool, "Usage"), computeUsedShare(pool, "CollectionUsage")];
  return now === null || collected === null || collected === 0 ? null : Math.min(now, collected);
}

/**
 * Returns the fraction of JVM uptime spent in GC pauses between two readings, or null if the JVM restarted in between.
 */
export function computeGcPauseShare(before: Reading<JvmStats> | undefined, now: Reading<JvmStats>): number | null {
  if (before?.kind !== "value" || now.kind !== "value") return null;
  const [pausedMs, spanMs] = [now.value.pausedMs - before.value.pausedMs, now.value.uptimeMs - before.value.uptimeMs];
  return hasRestartedBetween(before, now) || pausedMs < 0 ? null : Math.min(1, pausedMs / spanMs);
}

/** Returns the requests between two readings, or null if either lacks the counters or the JVM restarted in between. */
export function computeRequestsBetween(
  before: Reading<JvmStats> | undefined,
  now: Reading<JvmStats>,
  kind: RequestKind,
): RequestTotals | null {
  if (before?.kind !== "value" || now.kind !== "value" || hasRestartedBetween(before, now)) return null;
  const [from, to] = [before.value.requests[kind], now.value.requests[kind]];
  if (from === null || to === null || to.count < from.count || to.tookMicroseconds < from.tookMicroseconds) return null;
  return {
    count: to.count - from.count,
    tookMicroseconds: to.tookMicroseconds - from.tookMicroseconds,
    failed: from.failed === undefined || to.failed === undefined ? undefined : to.failed - from.failed,
  };
}

type JvmReading = Extract<Reading<JvmStats>, { kind: "value" }>;

function hasRestartedBetween(before: JvmReading, now: JvmReading): boolean {
  const { uptimeMs } = now.value;
  return uptimeMs <= before.value.uptimeMs || uptimeMs < now.evidence.takenAt - before.evidence.takenAt;
}
