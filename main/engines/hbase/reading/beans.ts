// Parses the JMX beans of a Master and a RegionServer. HBase renews them about every ten seconds.
import { createMessage } from "../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseJmxBeans, readHadoopLoadMetrics } from "../../shared/hadoop/beans";
import type { Counts, TimedCount } from "../../shared/load/increases";

/** The counts of the Master's periodic checks. A version that does not report one leaves it null. */
export const reportCounts = ["holes", "overlaps", "unknownServerRegions"] as const;

export interface MasterMetrics {
  /** A Master is `starting` from winning the election until it has loaded the regions' states. */
  readonly state: "active" | "starting" | "standby";
  readonly clusterId: string | null;
  /** Names such as `hb2,16020,1798615941165`: the host, the port and the time of the start. */
  readonly live: readonly string[];
  readonly dead: readonly string[];
  readonly oldWalBytes: number | null;
  readonly isBalancerOn: boolean | null;
  readonly inTransition: { readonly count: number; readonly overdue: number; readonly oldestMs: number } | null;
  readonly report: Readonly<Record<(typeof reportCounts)[number], number | null>>;
}

const readCount = (bean: JsonFieldReader | null, name: string): number | null =>
  bean && readOptionalField(() => bean.count(name));

function requireBean(bean: JsonFieldReader | null): JsonFieldReader {
  if (bean === null) throw new ValueUnavailableError(createMessage("hbase/no-metrics-yet"));
  return bean;
}

/**
 * In 2.6, the bean of a backup Master has none of these fields.
 * ```
 * { "name" : "Hadoop:service=HBase,name=Master,sub=Server", "tag.liveRegionServers" : "hb2,16020,1798615941165;hb3,16020,1798615941291",
 *   "tag.isActiveMaster" : "true", "masterActiveTime" : 1798615948094, "masterFinishedInitializationTime" : 1798615957490, …
 * ```
 */
export function parseMasterMetrics(text: string): MasterMetrics {
  const { bean } = parseJmxBeans("the Master's metrics", text);
  const [server, regions] = [requireBean(bean("Master,sub=Server")), bean("Master,sub=AssignmentManager")];
  const listNames = (name: string): readonly string[] => server.textOrNull(name)?.match(/[^;]+/g) ?? [];
  const balancer = bean("Master,sub=Balancer")?.textOrNull("tag.isBalancerActive") ?? null;
  const [holes, overlaps, unknownServerRegions] = reportCounts.map((name) => readCount(regions, name));
  return {
    state: readMasterState(server),
    clusterId: server.textOrNull("tag.clusterId") || null,
    live: listNames("tag.liveRegionServers"),
    dead: listNames("tag.deadRegionServers"),
    oldWalBytes: readCount(server, "oldWALsDirSize"),
    isBalancerOn: balancer === null ? null : balancer === "true",
    inTransition:
      regions &&
      readOptionalField(() => ({
        count: regions.count("ritCount"),
        overdue: regions.count("ritCountOverThreshold"),
        oldestMs: regions.count("ritOldestAge"),
      })),
    report: { holes: holes ?? null, overlaps: overlaps ?? null, unknownServerRegions: unknownServerRegions ?? null },
  };
}

function readMasterState(server: JsonFieldReader): MasterMetrics["state"] {
  const isEmpty = !server.has("tag.isActiveMaster") && !server.has("masterActiveTime");
  if (isEmpty || server.count("masterActiveTime") === 0) return "standby";
  return server.count("masterFinishedInitializationTime") > 0 ? "active" : "starting";
}

export interface RegionServerMetrics {
  readonly name: string;
  readonly clusterId: string | null;
  readonly regionCount: number;
  readonly storeBytes: number;
  readonly memStoreBytes: number;
  readonly localRatio: number;
  readonly requestCount: number;
  readonly compactionQueue: number;
  readonly walCount: number;
  /** The number of files in the fullest store. */
  readonly maxStoreFiles: number | null;
  /** Writes that were refused because a region's memstore was full. */
  readonly refusedWrites: number;
  /** The time for which all writes waited because the server's memstores were full. */
  readonly blockedMs: number;
  /** Pauses of ten seconds or more. */
  readonly longPauses: number | null;
  readonly commands: ReadonlyMap<string, TimedCount>;
}

/** `CheckAndMutate` includes `CheckAndPut` and `CheckAndDelete`. */
const commandHistograms = [
  "Get",
  "ScanTime",
  "Put",
  "PutBatch",
  "Delete",
  "DeleteBatch",
  "Increment",
  "Append",
  "CheckAndMutate",
];

/** The mean is in whole milliseconds, and starts anew whenever the bean is renewed: `"Put_num_ops" : 72, "Put_mean" : 19` */
function readHistogram(bean: JsonFieldReader, name: string): TimedCount | null {
  return readOptionalField(() => ({ count: bean.count(`${name}_num_ops`), meanMs: bean.number(`${name}_mean`) }));
}

function readCommands(bean: JsonFieldReader): ReadonlyMap<string, TimedCount> {
  return new Map(
    commandHistograms.flatMap((name) => {
      const histogram = readHistogram(bean, name);
      return histogram === null ? [] : [[name.replace(/Time$/, ""), histogram] as const];
    }),
  );
}

/**
 * The bean exists once the server has reported to a Master.
 * ```
 * { "name" : "Hadoop:service=HBase,name=RegionServer,sub=Server", "tag.serverName" : "hb3,16020,1798615941291", "regionCount" : 4, …
 * ```
 */
export function parseRegionServerMetrics(text: string): RegionServerMetrics {
  const found = parseJmxBeans("the RegionServer's metrics", text).bean("RegionServer,sub=Server");
  const bean = requireBean(found?.has("regionCount") === true || found?.has("tag.serverName") === true ? found : null);
  return {
    name: bean.text("tag.serverName"),
    clusterId: bean.textOrNull("tag.clusterId") || null,
    regionCount: bean.count("regionCount"),
    storeBytes: bean.count("storeFileSize"),
    memStoreBytes: Math.max(0, bean.number("memStoreSize")),
    localRatio: bean.number("percentFilesLocal") / 100,
    requestCount: bean.count("totalRequestCount"),
    compactionQueue: bean.count("compactionQueueLength"),
    walCount: bean.count("hlogFileCount"),
    maxStoreFiles: readCount(bean, "maxStoreFileCount"),
    refusedWrites: bean.count("blockedRequestCount"),
    blockedMs: bean.count("updatesBlockedTime"),
    longPauses: readCount(bean, "pauseWarnThresholdExceeded"),
    commands: readCommands(bean),
  };
}

export function parseHeapRatio(text: string): number {
  const ratio = readHadoopLoadMetrics(parseJmxBeans("the JVM's metrics", text))?.heapRatio ?? null;
  if (ratio === null) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return ratio;
}

export interface CallMetrics {
  readonly queued: number;
  readonly rejected: number;
  readonly queueMs: number | null;
  readonly exceptions: Counts;
  readonly refusedLoginCount: number;
}

export function parseCallMetrics(text: string): CallMetrics {
  const bean = requireBean(parseJmxBeans("the RPC metrics", text).bean("RegionServer,sub=IPC"));
  const kinds = bean.names().flatMap((name) => /^exceptions\.(.+)/.exec(name)?.[1] ?? []);
  return {
    queued: bean.count("numCallsInGeneralQueue"),
    rejected: bean.count("exceptions.callQueueTooBig"),
    queueMs: readCount(bean, "QueueCallTime_mean"),
    exceptions: new Map(kinds.map((kind) => [kind, bean.count(`exceptions.${kind}`)])),
    refusedLoginCount: bean.countOrZero("authenticationFailures") + bean.countOrZero("authorizationFailures"),
  };
}

export interface ReplicationQueue {
  readonly peer: string;
  /** Includes the log that is being written. */
  readonly walCount: number;
  readonly oldestWalMs: number | null;
  /** True until the source has reached the peer for the first time. */
  readonly isConnecting: boolean;
}

/**
 * A queue that was taken over from a dead server has that server's name after the peer's ID, which contains no hyphen.
 * ```
 * "source.p1.sizeOfLogQueue" : 1, "source.p1.oldestWalAge" : 24828, "source.p1.isInitializing" : 1,
 * ```
 */
export function parseReplicationQueues(text: string): readonly ReplicationQueue[] {
  const bean = parseJmxBeans("the replication metrics", text).bean("RegionServer,sub=Replication");
  if (bean === null) return [];
  const queues = bean.names().flatMap((name) => /^source\.(.+)\.sizeOfLogQueue$/.exec(name)?.[1] ?? []);
  return queues.map((queue) => ({
    peer: queue.split("-", 1)[0] ?? queue,
    walCount: Math.max(0, bean.number(`source.${queue}.sizeOfLogQueue`)),
    oldestWalMs: readCount(bean, `source.${queue}.oldestWalAge`),
    isConnecting: (readCount(bean, `source.${queue}.isInitializing`) ?? 0) > 0,
  }));
}
