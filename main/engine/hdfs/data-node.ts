import { sentence } from "../../../contract/i18n/message";
import { parseJsonObject, type JsonObject } from "../../probe/parse/json";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { parseBeans } from "../shared/hadoop/beans";

export interface Volume {
  readonly directory: string;
  /** `DISK`, `SSD`, `ARCHIVE`: blocks are moved only among those of one kind. */
  readonly kind: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
  /** Good for an estimate only: after the disk balancer the count drifts, even below zero (3.4.3). */
  readonly blocks: number;
}

/** The plan that its disk balancer was given last. */
export interface DiskPlan {
  /** Empty where it was given none. */
  readonly id: string;
  readonly isRunning: boolean;
  readonly movedBytes: number;
  readonly totalBytes: number;
}

/** A DataNode as it tells itself. */
export interface DataNodeView {
  readonly clusterId: string;
  readonly version: string | null;
  /** As the NameNodes list it, `n1:9866`. */
  readonly name: string;
  readonly transfers: number | null;
  /** Lists of all its blocks that NameNodes have taken since it was started; without one they read none of them. */
  readonly blockReports: number;
  readonly failedVolumes: readonly string[];
  readonly volumes: readonly Volume[];
  /** Null where the disk balancer is switched off. */
  readonly diskPlan: DiskPlan | null;
  /** The NameNodes that it reports to, as `n1:8020`. */
  readonly nameNodeAddresses: readonly string[];
  /** What each NameNode answers to its heartbeats. Empty before 3.3.5, which report only when a heartbeat was sent. */
  readonly nameNodes: readonly {
    /** `n1:8020` */
    readonly address: string;
    readonly state: string;
    /** Since its last answer. */
    readonly silentMs: number;
  }[];
}

export function parseDataNode(text: string): DataNodeView {
  const what = "what the DataNode tells";
  const { bean, beanLike } = parseBeans(what, text);
  const [info, disks, activity] = [bean("DataNodeInfo"), beanLike("FSDatasetState-"), beanLike("DataNodeActivity-")];
  if (info === null || disks === null) throw new NotThere(sentence("hdfs/not-registered"));
  const volumes = parseJsonObject(what, info.text("VolumeInfo"));
  const actors = parseJsonObject(what, `{"actors":${info.textOrNull("BPServiceActorInfo") ?? "[]"}}`).objects("actors");
  return {
    clusterId: info.text("ClusterId"),
    version: info.textOrNull("SoftwareVersion") ?? info.textOrNull("Version"),
    name: readName(info, activity),
    transfers: readOptional(() => info.count("XceiverCount")),
    blockReports: activity?.countOrNull("BlockReportsNumOps") ?? 0,
    failedVolumes: disks.texts("FailedStorageLocations"),
    volumes: volumes
      .names()
      .toSorted()
      .map((directory) => ({
        directory,
        kind: volumes.object(directory).textOrNull("storageType") ?? "DISK",
        blocks: Math.max(0, readOptional(() => volumes.object(directory).number("numBlocks")) ?? 0),
        usedBytes: volumes.object(directory).count("usedSpace"),
        freeBytes: volumes.object(directory).count("freeSpace"),
      })),
    diskPlan: readOptional(() => diskPlanIn(info.textOrNull("DiskBalancerStatus") ?? "")),
    nameNodeAddresses: actors.map((actor) => actor.text("NamenodeAddress")),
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
 * ```
 * {"currentState":[{"sourcePath":"/data/1/hdfs/", …,"workItem":{"bytesToCopy":33554432,"bytesCopied":2097152}}],"result":"PLAN_UNDER_PROGRESS","planID":"5f0…
 * ```
 */
function diskPlanIn(text: string): DiskPlan | null {
  if (text === "") return null;
  const status = parseJsonObject("what the disk balancer tells", text);
  const moves = status.objects("currentState").map((one) => one.object("workItem"));
  // What is zero it leaves out.
  const sum = (name: string): number => moves.reduce((total, one) => total + one.countOrZero(name), 0);
  return {
    id: status.text("planID"),
    isRunning: status.text("result") === "PLAN_UNDER_PROGRESS",
    movedBytes: sum("bytesCopied"),
    totalBytes: sum("bytesToCopy"),
  };
}

/** Hadoop 2 has the name only in the title of a bean, `DataNodeActivity-n1-50010`. */
function readName(info: JsonObject, activity: JsonObject | null): string {
  const [, host, port] = /DataNodeActivity-(.+)-(\d+)$/.exec(activity?.text("name") ?? "") ?? [];
  return `${info.textOrNull("DatanodeHostname") ?? host ?? info.text("DatanodeHostname")}:${info.textOrNull("DataPort") ?? port ?? info.text("DataPort")}`;
}
