import { sentence } from "../../../contract/i18n/message";
import { parseJsonObject, type JsonObject } from "../../probe/parse/json";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { loadIn, parseBeans, type Load } from "../shared/hadoop/beans";

/** A NameNode as it tells itself; what it tells of blocks and DataNodes is right only where it is active. */
export interface NameNodeView extends Load {
  /** `active`, `standby`, `observer` or `initializing`. */
  readonly state: string;
  readonly clusterId: string;
  /** As every DataNode names the directory of this file system, `BP-1671916698-127.0.0.1-1798029659402`. */
  readonly blockPoolId: string;
  readonly version: string | null;
  /** What it says of its safe mode; empty where it is in none. */
  readonly safeMode: string;
  /** Blocks that were deleted since an upgrade began are kept until somebody ends it. */
  readonly isUpgradeOpen: boolean;
  readonly startedAt: number | null;
  readonly checkpointAt: number;
  /** What its next start has to replay. */
  readonly uncheckpointedTransactions: number | null;
  /** The last transaction it wrote, or took over from the JournalNodes. */
  readonly transaction: number;
  /** Of a standby, since it last took some over. */
  readonly sinceFollowedMs: number;
  /** JournalNodes that take what it writes now; one that was away is written to again from the next segment on. */
  readonly writtenJournals: number;
  /** How often an administrator has had it begin a new segment; the standby asks by another call. */
  readonly rollsAsked: number;
  /** Each has handlers and a queue of its own. */
  readonly ports: readonly RpcPort[];
  /** How much of the last minute went to garbage collection; null where it does not measure that. */
  readonly pausedRatio: number | null;
  readonly files: number | null;
  /** Data and parity blocks of each enabled erasure coding policy; empty if no file is erasure coded. */
  readonly erasureCoding: readonly { readonly data: number; readonly parity: number }[];
  readonly blocks: {
    readonly total: number;
    readonly missing: number;
    /** What it waits for in the safe mode after its start; until that ends it counts none as missing. */
    readonly unreported: number;
    readonly corrupt: number;
    /** Fewer replicas than they should have. */
    readonly lowRedundancy: number;
    /** Scheduled for copying. They have left `lowRedundancy` although the new replicas do not exist yet. */
    readonly pending: number;
    /** Blocks and erasure-coded groups that cannot lose another DataNode. Replicas on decommissioning DataNodes do not count. */
    readonly lastReplica: number;
    /** Enough replicas in too few racks; null where they are only counted among those with too few (3.4.3). */
    readonly misplaced: number | null;
  };
  /** Files with blocks of which no good replica is left; of the first hundred such blocks. */
  readonly corruptFiles: readonly { readonly path: string; readonly blocks: number }[];
  readonly capacity: { readonly totalBytes: number; readonly usedBytes: number; readonly remainingBytes: number };
  readonly dataNodes: readonly ListedDataNode[];
  /** Volumes whose blocks were not reported since it became active. */
  readonly staleStorages: number;
  /** Directories of its own that it can no longer write to. */
  readonly failedDirectories: readonly string[];
}

interface RpcPort {
  readonly port: number;
  readonly waiting: number;
  /** Handlers at work; null before 3.3.5. */
  readonly handled: number | null;
  readonly queueMs: number;
}

/** A DataNode as a NameNode knows it. */
export interface ListedDataNode {
  /** `n1:9866` */
  readonly name: string;
  /** The same by its address. */
  readonly address: string;
  readonly rack: string;
  readonly isDead: boolean;
  readonly silentMs: number;
  /** `In Service`, `Decommission In Progress`, `Decommissioned`, `In Maintenance` … */
  readonly state: string;
  /** Null if it is dead, or reports unusable figures. */
  readonly space: {
    readonly capacityBytes: number;
    readonly usedBytes: number;
    readonly remainingBytes: number;
  } | null;
  readonly blocks: number | null;
  /** Of one that is being emptied, what has too few replicas elsewhere yet. */
  readonly blocksToCopy: number;
  readonly failedVolumes: number;
}

const what = "what the NameNode tells";

/** One that is cut off is called in sync until a call to it ends, a minute or two later; that it takes nothing shows at once. */
const mostJournalLagMs = 10_000;

/** One that still reads its image tells no more than how far it is. */
export function parseNameNode(text: string): NameNodeView {
  const beans = parseBeans(what, text);
  const { bean, beansLike } = beans;
  const [info, system, status] = [bean("NameNodeInfo"), bean("FSNamesystem"), bean("NameNodeStatus")];
  const load = loadIn(beans);
  if (info === null || system === null || status === null || load === null || load.calls === null)
    throw new NotThere(
      sentence("hdfs/starting", { done: readOptional(() => bean("StartupProgress")?.number("PercentComplete")) ?? 0 }),
    );
  const inner = (name: string): JsonObject => parseJsonObject(`${what}: ${name}`, info.text(name));
  return {
    state: status.text("State"),
    clusterId: info.text("ClusterId"),
    blockPoolId: info.text("BlockPoolId"),
    version: info.textOrNull("SoftwareVersion") ?? info.textOrNull("Version")?.split(",")[0] ?? null,
    safeMode: info.text("Safemode"),
    isUpgradeOpen: isUpgradeOpenIn(info),
    startedAt: info.countOrNull("NNStartedTimeInMillis"),
    checkpointAt: system.count("LastCheckpointTime"),
    uncheckpointedTransactions: readOptional(() => system.count("TransactionsSinceLastCheckpoint")),
    erasureCoding: listErasurePolicies(bean("ECBlockGroupsState")),
    transaction: inner("JournalTransactionInfo").count("LastAppliedOrWrittenTxId"),
    writtenJournals: beansLike("IPCLoggerChannel-").filter(
      (one) => one.textOrNull("tag.IsOutOfSync") === "false" && one.countOrZero("LagTimeMillis") < mostJournalLagMs,
    ).length,
    sinceFollowedMs: system.count("MillisSinceLastLoadedEdits"),
    rollsAsked: beansLike("RpcDetailedActivityForPort").reduce(
      (sum, one) => sum + one.countOrZero("RollEditsNumOps"),
      0,
    ),
    ports: beansLike("RpcActivityForPort").flatMap((port) => readOptional(() => portIn(port)) ?? []),
    pausedRatio: pausedIn(bean("JvmMetrics")),
    files: system.countOrNull("FilesTotal"),
    blocks: blocksIn(info, system, bean("ReplicatedBlocksState")),
    corruptFiles: filesIn(info.textOrNull("CorruptFiles") ?? "[]"),
    capacity: {
      totalBytes: system.count("CapacityTotal"),
      usedBytes: system.count("CapacityUsed"),
      remainingBytes: system.count("CapacityRemaining"),
    },
    dataNodes: [
      ...listed(inner("LiveNodes"), false, inner("DecomNodes")),
      ...listed(inner("DeadNodes"), true, inner("DecomNodes")),
    ],
    staleStorages: system.countOrZero("NumStaleStorages"),
    failedDirectories: inner("NameDirStatuses").object("failed").names(),
    ...load,
  };
}

function blocksIn(info: JsonObject, system: JsonObject, replicated: JsonObject | null): NameNodeView["blocks"] {
  return {
    total: system.count("BlocksTotal"),
    missing: system.count("MissingBlocks"),
    unreported: Number(/needs additional (\d{1,15}) blocks/.exec(info.text("Safemode"))?.[1] ?? 0),
    corrupt: system.count("CorruptBlocks"),
    lowRedundancy: system.countOrNull("UnderReplicatedBlocks") ?? system.count("LowRedundancyBlocks"),
    pending: system.countOrNull("PendingReconstructionBlocks") ?? system.count("PendingReplicationBlocks"),
    lastReplica:
      system.countOrZero("HighestPriorityLowRedundancyReplicatedBlocks") +
      system.countOrZero("HighestPriorityLowRedundancyECBlocks"),
    misplaced: replicated?.has("BadlyDistributedBlocks") === true ? replicated.count("BadlyDistributedBlocks") : null,
  };
}

/** `"TotalECBlockGroups" : 12, "EnabledEcPolicies" : "RS-6-3-1024k, XOR-2-1-1024k"`. Without that list, Hadoop's default policy is assumed. */
function listErasurePolicies(groups: JsonObject | null): NameNodeView["erasureCoding"] {
  if (groups === null || groups.countOrZero("TotalECBlockGroups") === 0) return [];
  const policies = groups.textOrNull("EnabledEcPolicies") ?? "RS-6-3-1024k";
  return [...policies.matchAll(/-(\d+)-(\d+)-\d+k/g)].map(([, data, parity]) => ({
    data: Number(data),
    parity: Number(parity),
  }));
}

/** A rolling upgrade is told apart from one for which all were stopped. */
function isUpgradeOpenIn(info: JsonObject): boolean {
  const isRolling = info.objectOrNull("RollingUpgradeStatus") !== null;
  return isRolling || (info.has("UpgradeFinalized") && !info.flag("UpgradeFinalized"));
}

function pausedIn(memory: JsonObject | null): number | null {
  return memory === null ? null : readOptional(() => memory.count("GcTimePercentage") / 100);
}

function portIn(bean: JsonObject): RpcPort {
  return {
    port: bean.count("tag.port"),
    waiting: bean.count("CallQueueLength"),
    handled: bean.has("NumInProcessHandler") ? bean.count("NumInProcessHandler") : null,
    queueMs: bean.number("RpcQueueTimeAvgTime"),
  };
}

/** One entry a block, in 3.4 with its file's number of replicas: `["blk_1073741832\t1\t/reports/march"]`. */
function filesIn(text: string): NameNodeView["corruptFiles"] {
  const counts = new Map<string, number>();
  for (const entry of parseJsonObject(what, `{"blocks":${text}}`).texts("blocks")) {
    const path = entry.replace(/^blk_[^/]*/, "");
    counts.set(path, (counts.get(path) ?? 0) + 1);
  }
  return [...counts].map(([path, blocks]) => ({ path, blocks }));
}

/**
 * ```
 * {"n1:9866":{"xferaddr":"198.18.5.81:9866","location":"/default-rack","lastContact":0,"adminState":"In Service","capacity":1046913024, …
 * {"n3:9866":{"lastContact":22,"decommissioned":false,"adminState":"In Service","xferaddr":"198.18.5.83:9866","location":"/default-rack"}}
 * ```
 */
function listed(nodes: JsonObject, isDead: boolean, emptying: JsonObject): readonly ListedDataNode[] {
  return nodes.names().map((name) => {
    const node = nodes.object(name);
    return {
      name,
      address: node.textOrNull("xferaddr") ?? name,
      rack: node.textOrNull("location") ?? "",
      isDead,
      silentMs: node.count("lastContact") * 1000,
      // Hadoop 2 has only this flag for a dead DataNode.
      state:
        isDead && !node.has("adminState")
          ? node.flag("decommissioned")
            ? "Decommissioned"
            : "In Service"
          : node.text("adminState"),
      space: isDead
        ? null
        : readOptional(() => ({
            capacityBytes: node.count("capacity"),
            usedBytes: node.count("usedSpace"),
            remainingBytes: node.count("remaining"),
          })),
      blocks: isDead ? null : readOptional(() => node.count("numBlocks")),
      blocksToCopy: emptying.names().includes(name) ? emptying.object(name).count("underReplicatedBlocks") : 0,
      failedVolumes: node.countOrZero("volfails"),
    };
  });
}
