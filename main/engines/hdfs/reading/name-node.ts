import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { readHadoopLoadMetrics, parseJmxBeans, type HadoopLoadMetrics } from "../../shared/hadoop/beans";
import { type ClientCalls, readClientCalls } from "./client-calls";

/** The status that a NameNode reports. The block and DataNode data are accurate only on the active NameNode. */
export interface NameNodeStatus extends HadoopLoadMetrics {
  /** `active`, `standby`, `observer` or `initializing`. */
  readonly state: string;
  readonly clusterId: string;
  /**
   * The block pool ID, which is also the name of this file system's directory on every DataNode, such as
   * `BP-1671916698-127.0.0.1-1798029659402`.
   */
  readonly blockPoolId: string;
  readonly version: string | null;
  /** The NameNode's safe mode message; empty if safe mode is off. */
  readonly safeMode: string;
  /**
   * True if an HDFS upgrade has not been finalized. Until finalization, blocks deleted since the start of the upgrade
   * stay on disk.
   */
  readonly isUpgradeOpen: boolean;
  readonly startedAt: number | null;
  readonly checkpointAt: number;
  /** Transactions since the last checkpoint, which the NameNode must replay at its next start. */
  readonly uncheckpointedTransactions: number | null;
  /** The last transaction that the NameNode wrote or loaded from the JournalNodes. */
  readonly transaction: number;
  /** The time since a standby NameNode last loaded edits from the JournalNodes. */
  readonly sinceFollowedMs: number;
  /**
   * The number of JournalNodes currently receiving this NameNode's writes. A JournalNode that was down rejoins at the
   * next edit log segment.
   */
  readonly writtenJournals: number;
  /** The IP addresses of the other JournalNodes. */
  readonly skippedJournalAddresses: readonly string[];
  /**
   * The number of `rollEdits` calls made by administrators. The standby rolls the log with a different RPC, which is
   * not counted.
   */
  readonly manualRollCount: number;
  /** The RPC ports. Each has its own handlers and call queue. */
  readonly ports: readonly RpcPort[];
  readonly clientCalls: ClientCalls;
  /** The fraction of the last minute spent in garbage collection; null if the NameNode does not measure it. */
  readonly pausedRatio: number | null;
  readonly files: number | null;
  /** Data and parity blocks of each enabled erasure coding policy; empty if no file is erasure coded. */
  readonly erasureCoding: readonly { readonly data: number; readonly parity: number }[];
  readonly blocks: {
    readonly total: number;
    /** The files being written. No DataNode may have reported the last block of each. */
    readonly open: number | null;
    readonly missing: number;
    /**
     * The number of blocks that no DataNode has reported, if they keep the NameNode in startup safe mode. While in that
     * mode, the NameNode counts no blocks as missing.
     */
    readonly unreported: number;
    readonly corrupt: number;
    /** Under-replicated blocks. */
    readonly lowRedundancy: number;
    /**
     * Blocks scheduled for replication. They are no longer counted in `lowRedundancy`, although the new replicas do not
     * exist yet.
     */
    readonly pending: number;
    /**
     * The number of blocks and erasure-coded groups that would be lost if one more DataNode failed. Replicas on
     * decommissioning DataNodes are not counted as redundancy. Null in Hadoop 2, which has no such count.
     */
    readonly lastReplica: number | null;
    /**
     * The number of blocks that have enough replicas but are spread over too few racks. Null if the NameNode has no
     * separate count and includes them in the under-replicated blocks, as in Hadoop 3.4.3.
     */
    readonly misplaced: number | null;
  };
  /** Files with blocks that have no healthy replica. The NameNode reports only the first 100 such blocks. */
  readonly corruptFiles: readonly { readonly path: string; readonly blocks: number }[];
  readonly capacity: { readonly totalBytes: number; readonly usedBytes: number; readonly remainingBytes: number };
  readonly dataNodes: readonly ReportedDataNodeStatus[];
  /** DataNode volumes that have not sent a block report since this NameNode became active. */
  readonly staleStorages: number;
  /** The limit on files, directories and blocks together; 0 means none. */
  readonly maxObjects: number | null;
  /** Metadata directories that the NameNode can no longer write to. */
  readonly failedDirectories: readonly string[];
}

interface RpcPort {
  readonly port: number;
  readonly waiting: number;
  /** The number of RPC handler threads that are busy. Null before Hadoop 3.4. */
  readonly handled: number | null;
  readonly queueMs: number;
}

/** A DataNode as reported by a NameNode. */
export interface ReportedDataNodeStatus {
  /** The host name and port, such as `n1:9866`. */
  readonly name: string;
  /** The DataNode's IP address and data transfer port. */
  readonly address: string;
  readonly rack: string;
  readonly isDead: boolean;
  readonly silentMs: number;
  /** The admin state, such as `In Service`, `Decommission In Progress`, `Decommissioned` or `In Maintenance`. */
  readonly state: string;
  /** The DataNode's total, used and remaining disk space; null if the DataNode is dead or reports invalid values. */
  readonly space: {
    readonly capacityBytes: number;
    readonly usedBytes: number;
    readonly remainingBytes: number;
  } | null;
  readonly blocks: number | null;
  /** On a decommissioning DataNode, the blocks that do not yet have enough replicas elsewhere. */
  readonly blocksToCopy: number;
  /** Null if the DataNode is dead. */
  readonly failedVolumes: number | null;
}

const responseLabel = "the NameNode's status";

/**
 * A JournalNode that lags by this much counts as out of sync. Evenkeel does not wait for the NameNode's own out-of-sync
 * flag, because after a network partition that flag is set only when an RPC times out, a minute or two later.
 */
const maxJournalLagMs = 10_000;

/** Parses a NameNode's JMX response. A NameNode that is still loading its fsimage reports only its startup progress. */
export function parseNameNodeStatus(text: string): NameNodeStatus {
  const beans = parseJmxBeans(responseLabel, text);
  const { bean, beansLike } = beans;
  const [info, system, status] = [bean("NameNodeInfo"), bean("FSNamesystem"), bean("NameNodeStatus")];
  const load = readHadoopLoadMetrics(beans);
  if (info === null || system === null || status === null || load === null || load.calls === null)
    throw new ValueUnavailableError(
      createMessage("hdfs/starting", {
        done: readOptionalField(() => bean("StartupProgress")?.number("PercentComplete")) ?? 0,
      }),
    );
  const parseNestedJson = (name: string): JsonFieldReader =>
    parseJsonObject(`${responseLabel}: ${name}`, info.text(name));
  return {
    state: status.text("State"),
    clusterId: info.text("ClusterId"),
    blockPoolId: info.text("BlockPoolId"),
    version: info.textOrNull("SoftwareVersion") ?? info.textOrNull("Version")?.split(",")[0] ?? null,
    safeMode: info.text("Safemode"),
    isUpgradeOpen: isUpgradeUnfinalized(info),
    startedAt: info.countOrNull("NNStartedTimeInMillis"),
    checkpointAt: system.count("LastCheckpointTime"),
    uncheckpointedTransactions: readOptionalField(() => system.count("TransactionsSinceLastCheckpoint")),
    erasureCoding: listErasurePolicies(bean("ECBlockGroupsState")),
    transaction: parseNestedJson("JournalTransactionInfo").count("LastAppliedOrWrittenTxId"),
    ...parseJournalChannels(beansLike("IPCLoggerChannel-")),
    sinceFollowedMs: system.count("MillisSinceLastLoadedEdits"),
    manualRollCount: beansLike("RpcDetailedActivityForPort").reduce(
      (sum, one) => sum + one.countOrZero("RollEditsNumOps"),
      0,
    ),
    ports: beansLike("RpcActivityForPort").flatMap((port) => readOptionalField(() => readRpcPort(port)) ?? []),
    clientCalls: readClientCalls(beans),
    pausedRatio: readGcTimeRatio(bean("JvmMetrics")),
    files: system.countOrNull("FilesTotal"),
    blocks: readBlockCounts(info, system, bean("ReplicatedBlocksState")),
    corruptFiles: parseCorruptFiles(info.textOrNull("CorruptFiles") ?? "[]"),
    capacity: {
      totalBytes: system.count("CapacityTotal"),
      usedBytes: system.count("CapacityUsed"),
      remainingBytes: system.count("CapacityRemaining"),
    },
    dataNodes: [
      ...readListedDataNodes(parseNestedJson("LiveNodes"), false, parseNestedJson("DecomNodes")),
      ...readListedDataNodes(parseNestedJson("DeadNodes"), true, parseNestedJson("DecomNodes")),
    ],
    maxObjects: bean("FSNamesystemState")?.countOrNull("MaxObjects") ?? null,
    staleStorages: system.countOrZero("NumStaleStorages"),
    failedDirectories: parseNestedJson("NameDirStatuses").object("failed").names(),
    ...load,
  };
}

function readBlockCounts(
  info: JsonFieldReader,
  system: JsonFieldReader,
  replicated: JsonFieldReader | null,
): NameNodeStatus["blocks"] {
  const lastReplica = system.countOrNull("HighestPriorityLowRedundancyReplicatedBlocks");
  return {
    total: system.count("BlocksTotal"),
    open: system.countOrNull("NumFilesUnderConstruction"),
    // The metrics are cached for ten seconds, and count nothing as missing in safe mode. The other bean is current.
    missing: Math.max(system.count("MissingBlocks"), info.countOrZero("NumberOfMissingBlocks")),
    unreported: countUnreportedBlocks(info.text("Safemode")),
    corrupt: system.count("CorruptBlocks"),
    lowRedundancy: system.countOrNull("UnderReplicatedBlocks") ?? system.count("LowRedundancyBlocks"),
    pending: system.countOrNull("PendingReconstructionBlocks") ?? system.count("PendingReplicationBlocks"),
    lastReplica: lastReplica === null ? null : lastReplica + system.countOrZero("HighestPriorityLowRedundancyECBlocks"),
    misplaced: replicated?.has("BadlyDistributedBlocks") === true ? replicated.count("BadlyDistributedBlocks") : null,
  };
}

/**
 * The NameNode needs fewer blocks than it lacks, because its threshold is below 1: `The reported blocks 6 needs additional
 * 2 blocks to reach the threshold 0.9990 of total blocks 9.`
 */
function countUnreportedBlocks(safeMode: string): number {
  const find = (pattern: RegExp): number => Number(pattern.exec(safeMode)?.[1]);
  const needed = find(/needs additional (\d{1,15}) blocks/);
  if (Number.isNaN(needed)) return 0;
  return Math.max(needed, find(/of total blocks (\d{1,15})/) - find(/reported blocks (\d{1,15})/) || 0);
}

/**
 * Reads the policies from a bean such as `"TotalECBlockGroups" : 12, "EnabledEcPolicies" : "RS-6-3-1024k,
 * XOR-2-1-1024k"`. Assumes Hadoop's default policy if the list is absent.
 */
function listErasurePolicies(groups: JsonFieldReader | null): NameNodeStatus["erasureCoding"] {
  if (groups === null || groups.countOrZero("TotalECBlockGroups") === 0) return [];
  const policies = groups.textOrNull("EnabledEcPolicies") ?? "RS-6-3-1024k";
  return [...policies.matchAll(/-(\d+)-(\d+)-\d+k/g)].map(([, data, parity]) => ({
    data: Number(data),
    parity: Number(parity),
  }));
}

/** Returns true if a rolling or non-rolling HDFS upgrade has not been finalized. */
function isUpgradeUnfinalized(info: JsonFieldReader): boolean {
  const isRolling = info.objectOrNull("RollingUpgradeStatus") !== null;
  return isRolling || (info.has("UpgradeFinalized") && !info.flag("UpgradeFinalized"));
}

function readGcTimeRatio(memory: JsonFieldReader | null): number | null {
  return memory === null ? null : readOptionalField(() => memory.count("GcTimePercentage") / 100);
}

function readRpcPort(bean: JsonFieldReader): RpcPort {
  return {
    port: bean.count("tag.port"),
    waiting: bean.count("CallQueueLength"),
    handled: bean.has("NumInProcessHandler") ? bean.count("NumInProcessHandler") : null,
    queueMs: bean.number("RpcQueueTimeAvgTime"),
  };
}

/**
 * Counts the corrupt blocks of each file in the NameNode's `CorruptFiles` list, which has one entry per block. In
 * Hadoop 3.4 an entry includes the replication factor: `["blk_1073741832\t1\t/reports/march"]`.
 */
function parseCorruptFiles(text: string): NameNodeStatus["corruptFiles"] {
  const counts = new Map<string, number>();
  for (const entry of parseJsonObject(responseLabel, `{"blocks":${text}}`).texts("blocks")) {
    const path = entry.replace(/^blk_[^/]*/, "");
    counts.set(path, (counts.get(path) ?? 0) + 1);
  }
  return [...counts].map(([path, blocks]) => ({ path, blocks }));
}

/**
 * Reads the NameNode's list of live or dead DataNodes, for example:
 * ```
 * {"n1:9866":{"xferaddr":"198.18.5.81:9866","location":"/default-rack","lastContact":0,"adminState":"In Service","capacity":1046913024, …
 * {"n3:9866":{"lastContact":22,"decommissioned":false,"adminState":"In Service","xferaddr":"198.18.5.83:9866","location":"/default-rack"}}
 * ```
 */
function readListedDataNodes(
  nodes: JsonFieldReader,
  isDead: boolean,
  decommissioning: JsonFieldReader,
): readonly ReportedDataNodeStatus[] {
  return nodes.names().map((name) => {
    const node = nodes.object(name);
    return {
      name,
      address: node.textOrNull("xferaddr") ?? name,
      rack: node.textOrNull("location") ?? "",
      isDead,
      silentMs: node.count("lastContact") * 1000,
      // For a dead DataNode, Hadoop 2 reports only the `decommissioned` flag and no admin state.
      state:
        isDead && !node.has("adminState")
          ? node.flag("decommissioned")
            ? "Decommissioned"
            : "In Service"
          : node.text("adminState"),
      space: isDead
        ? null
        : readOptionalField(() => ({
            capacityBytes: node.count("capacity"),
            usedBytes: node.count("usedSpace"),
            remainingBytes: node.count("remaining"),
          })),
      blocks: isDead ? null : readOptionalField(() => node.count("numBlocks")),
      blocksToCopy: decommissioning.names().includes(name)
        ? decommissioning.object(name).count("underReplicatedBlocks")
        : 0,
      failedVolumes: isDead ? null : node.count("volfails"),
    };
  });
}

/** Parses the beans with names such as `Hadoop:service=NameNode,name=IPCLoggerChannel-192.0.2.71-8485`. */
function parseJournalChannels(
  channels: readonly JsonFieldReader[],
): Pick<NameNodeStatus, "writtenJournals" | "skippedJournalAddresses"> {
  const skipped = channels.filter(
    (one) => one.textOrNull("tag.IsOutOfSync") !== "false" || one.countOrZero("LagTimeMillis") >= maxJournalLagMs,
  );
  return {
    writtenJournals: channels.length - skipped.length,
    skippedJournalAddresses: skipped.flatMap((one) => /IPCLoggerChannel-([\d.]+)-/.exec(one.text("name"))?.[1] ?? []),
  };
}
