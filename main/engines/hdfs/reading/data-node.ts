import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseJmxBeans } from "../../shared/hadoop/beans";

export interface DataNodeVolume {
  readonly directory: string;
  /** The storage type: `DISK`, `SSD` or `ARCHIVE`. Blocks are moved only between volumes of the same type. */
  readonly kind: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
  /**
   * The approximate number of blocks on the volume. After the disk balancer has run, the DataNode's count drifts and
   * can even go negative (Hadoop 3.4.3).
   */
  readonly blocks: number;
}

/** The last plan submitted to a DataNode's disk balancer. */
export interface DiskBalancerPlan {
  /** The ID of the disk balancer plan; empty if no plan has been submitted. */
  readonly id: string;
  readonly isRunning: boolean;
  readonly movedBytes: number;
  readonly totalBytes: number;
}

/** The status that a DataNode reports about itself. */
export interface DataNodeStatus {
  readonly clusterId: string;
  readonly version: string | null;
  /** The name under which the NameNodes list this DataNode, such as `n1:9866`. */
  readonly name: string;
  readonly transfers: number | null;
  /** The block data that the DataNode has read and written since it started, including copies for other DataNodes. */
  readonly trafficBytes: number | null;
  /**
   * The number of full block reports that NameNodes have accepted from this DataNode since it started. A NameNode does
   * not use a DataNode's replicas before its first report.
   */
  readonly blockReports: number;
  readonly failedVolumes: readonly string[];
  readonly volumes: readonly DataNodeVolume[];
  /** The last plan submitted to the DataNode's disk balancer; null if the disk balancer is disabled. */
  readonly diskPlan: DiskBalancerPlan | null;
  /** The NameNodes that this DataNode reports to, such as `n1:8020`. Hadoop 2.7 omits the port. */
  readonly nameNodeAddresses: readonly string[];
  /**
   * When each NameNode last answered this DataNode's heartbeat. Empty before Hadoop 3.3.5, where a DataNode reports
   * only the time at which it sent a heartbeat.
   */
  readonly nameNodes: readonly {
    /** The NameNode's address, such as `n1:8020`. */
    readonly address: string;
    readonly state: string;
    /** Time since the NameNode's last heartbeat response. */
    readonly silentMs: number;
  }[];
}

export function parseDataNodeStatus(text: string): DataNodeStatus {
  const what = "the DataNode's status";
  const { bean, beanLike } = parseJmxBeans(what, text);
  const [info, disks, activity] = [bean("DataNodeInfo"), beanLike("FSDatasetState-"), beanLike("DataNodeActivity-")];
  if (info === null || disks === null) throw new ValueUnavailableError(createMessage("hdfs/not-registered"));
  const volumes = parseJsonObject(what, info.text("VolumeInfo"));
  const actors = parseJsonObject(what, `{"actors":${info.textOrNull("BPServiceActorInfo") ?? "[]"}}`).objects("actors");
  return {
    clusterId: info.text("ClusterId"),
    version: info.textOrNull("SoftwareVersion") ?? info.textOrNull("Version"),
    name: readName(info, activity),
    transfers: readOptionalField(() => info.count("XceiverCount")),
    trafficBytes: readOptionalField(() => activity && activity.count("BytesRead") + activity.count("BytesWritten")),
    blockReports: activity?.countOrNull("BlockReportsNumOps") ?? 0,
    failedVolumes: disks.texts("FailedStorageLocations"),
    volumes: volumes
      .names()
      .toSorted()
      .map((directory) => ({
        directory,
        kind: volumes.object(directory).textOrNull("storageType") ?? "DISK",
        blocks: Math.max(0, readOptionalField(() => volumes.object(directory).number("numBlocks")) ?? 0),
        usedBytes: volumes.object(directory).count("usedSpace"),
        freeBytes: volumes.object(directory).count("freeSpace"),
      })),
    diskPlan: readOptionalField(() => parseDiskPlan(info.textOrNull("DiskBalancerStatus") ?? "")),
    nameNodeAddresses:
      actors.length > 0
        ? actors.map((actor) => actor.text("NamenodeAddress"))
        : parseJsonObject(what, info.textOrNull("NamenodeAddresses") ?? "{}").names(),
    nameNodes: actors
      .filter((actor) => actor.has("LastHeartbeatResponseTime"))
      .map((actor) => ({
        address: actor.text("NamenodeAddress"),
        state: actor.textOrNull("NamenodeHaState") ?? "",
        silentMs: actor.count("LastHeartbeatResponseTime") * 1000,
      })),
  };
}

/**
 * Parses the disk balancer status, for example:
 * ```
 * {"currentState":[{"sourcePath":"/data/1/hdfs/", …,"workItem":{"bytesToCopy":33554432,"bytesCopied":2097152}}],"result":"PLAN_UNDER_PROGRESS","planID":"5f0…
 * ```
 */
function parseDiskPlan(text: string): DiskBalancerPlan | null {
  if (text === "") return null;
  const status = parseJsonObject("the disk balancer's status", text);
  const moves = status.objects("currentState").map((one) => one.object("workItem"));
  // Sums a counter over all disk balancer moves. A missing counter counts as zero, because the DataNode omits zero
  // values.
  const sum = (name: string): number => moves.reduce((total, one) => total + one.countOrZero(name), 0);
  return {
    id: status.text("planID"),
    isRunning: status.text("result") === "PLAN_UNDER_PROGRESS",
    movedBytes: sum("bytesCopied"),
    totalBytes: sum("bytesToCopy"),
  };
}

/**
 * Returns the DataNode's `host:port` name. On Hadoop 2 it is taken from a JMX bean name such as
 * `DataNodeActivity-n1-50010`, because no attribute reports it.
 */
function readName(info: JsonFieldReader, activity: JsonFieldReader | null): string {
  const [, host, port] = /DataNodeActivity-(.+)-(\d+)$/.exec(activity?.text("name") ?? "") ?? [];
  return `${info.textOrNull("DatanodeHostname") ?? host ?? info.text("DatanodeHostname")}:${info.textOrNull("DataPort") ?? port ?? info.text("DataPort")}`;
}
