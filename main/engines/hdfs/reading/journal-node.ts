import { createMessage } from "../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseJmxBeans } from "../../shared/hadoop/beans";

/**
 * The IDs and format version that tie a journal to one HDFS file system. A JournalNode uses them to reject transactions
 * from any other file system.
 */
export interface JournalStorageInfo {
  readonly clusterId: string;
  readonly createdAt: number;
  readonly namespaceId: number;
  /** The version of the HDFS storage format. It is negative and decreases with each new format. */
  readonly layoutVersion: number;
}

/** The status of this cluster's journal on one JournalNode. */
export interface JournalNodeStatus {
  readonly clusterId: string;
  /**
   * The journal's cluster ID, namespace ID, creation time and layout version. Null if the JournalNode hosts several
   * journals, because it reports these values without naming the journal they belong to.
   */
  readonly mark: JournalStorageInfo | null;
  /** The JournalNode's Hadoop version; null before Hadoop 3.3. */
  readonly version: string | null;
  readonly transaction: number;
  /**
   * The number of transactions that the JournalNode has written since it started. It stays zero until the NameNode
   * starts a new edit log segment.
   */
  readonly taken: number;
  /** How many transactions this JournalNode was behind at the NameNode's last write to it. */
  readonly lag: number;
  /** The epoch promised to the newest writer. Writers with an older epoch are rejected. */
  readonly epoch: number;
  readonly syncMs: number | null;
}

const responseLabel = "the JournalNode's status";

export function createJournalStatusParser(name: string): (text: string) => JournalNodeStatus {
  return (text) => {
    const { bean } = parseJmxBeans(responseLabel, text);
    const [journal, info] = [bean(`Journal-${name}`), bean("JournalNodeInfo")];
    if (info !== null && !isFormatted(info, name))
      throw new ValueUnavailableError(createMessage("hdfs/journal-empty", { name }));
    if (journal === null || info === null) throw new ValueUnavailableError(createMessage("hdfs/no-journal", { name }));
    const storageInfos = info.texts("StorageInfos").flatMap((one) => parseStorageInfo(one) ?? []);
    return {
      clusterId: info.texts("ClusterIds")[0] ?? "",
      mark: storageInfos.length === 1 ? (storageInfos[0] ?? null) : null,
      version: info.textOrNull("Version")?.split(",")[0] ?? null,
      transaction: journal.count("LastWrittenTxId"),
      taken: journal.count("TxnsWritten"),
      lag: journal.count("CurrentLagTxns"),
      epoch: journal.count("LastPromisedEpoch"),
      syncMs: readOptionalField(() => journal.number("Syncs60s99thPercentileLatencyMicros") / 1000),
    };
  };
}

/**
 * Returns false if the JournalNode has no directory for the requested journal, for example after a disk loss.
 * ```
 * {"lab":{"Formatted":"false"}}
 * ```
 */
function isFormatted(info: JsonFieldReader, name: string): boolean {
  const journals = parseJsonObject(responseLabel, info.textOrNull("JournalsStatus") ?? "{}");
  return journals.objectOrNull(name)?.textOrNull("Formatted") !== "false";
}

/**
 * Parses a journal's storage info, for example:
 * ```
 * {ClusterId=CID-lab, CreationTime=1798029659402, NamespaceId=918418842, LayoutVersion=-67}
 * ```
 */
function parseStorageInfo(text: string): JournalStorageInfo | null {
  const found = /^\{ClusterId=(.*), CreationTime=(\d+), NamespaceId=(\d+), LayoutVersion=(-\d+)\}$/.exec(text);
  if (found === null) return null;
  const [, clusterId = "", createdAt, namespaceId, layoutVersion] = found;
  return {
    clusterId,
    createdAt: Number(createdAt),
    namespaceId: Number(namespaceId),
    layoutVersion: Number(layoutVersion),
  };
}
