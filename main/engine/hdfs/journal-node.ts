import { sentence } from "../../../contract/i18n/message";
import type { JsonObject } from "../../probe/parse/json";
import { parseJsonObject } from "../../probe/parse/json";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { parseBeans } from "../shared/hadoop/beans";

/** The storage info that ties a journal to one file system, so that it rejects transactions from any other. */
export interface JournalMark {
  readonly clusterId: string;
  readonly createdAt: number;
  readonly namespaceId: number;
  /** A negative number that decreases with each new layout. */
  readonly layoutVersion: number;
}

/** The status of this cluster's journal on one JournalNode. */
export interface JournalView {
  readonly clusterId: string;
  /** Null if the JournalNode hosts several journals, because it does not report which storage info belongs to which. */
  readonly mark: JournalMark | null;
  /** Reported since Hadoop 3.3. */
  readonly version: string | null;
  readonly transaction: number;
  /** Transactions written since the JournalNode started. It receives none until the next edit log segment starts. */
  readonly taken: number;
  /** How many transactions this JournalNode was behind at the NameNode's last write to it. */
  readonly lag: number;
  /** The epoch promised to the newest writer. Writers with an older epoch are rejected. */
  readonly epoch: number;
  readonly syncMs: number | null;
}

const what = "what the JournalNode tells";

export function parseJournal(name: string): (text: string) => JournalView {
  return (text) => {
    const { bean } = parseBeans(what, text);
    const [journal, info] = [bean(`Journal-${name}`), bean("JournalNodeInfo")];
    if (info !== null && !isFormatted(info, name)) throw new NotThere(sentence("hdfs/journal-empty", { name }));
    if (journal === null || info === null) throw new NotThere(sentence("hdfs/no-journal", { name }));
    const marks = info.texts("StorageInfos").flatMap((one) => markIn(one) ?? []);
    return {
      clusterId: info.texts("ClusterIds")[0] ?? "",
      mark: marks.length === 1 ? (marks[0] ?? null) : null,
      version: info.textOrNull("Version")?.split(",")[0] ?? null,
      transaction: journal.count("LastWrittenTxId"),
      taken: journal.count("TxnsWritten"),
      lag: journal.count("CurrentLagTxns"),
      epoch: journal.count("LastPromisedEpoch"),
      syncMs: readOptional(() => journal.number("Syncs60s99thPercentileLatencyMicros") / 1000),
    };
  };
}

/**
 * Returns false if the JournalNode has no directory for the requested journal, for example after a disk loss.
 * ```
 * {"lab":{"Formatted":"false"}}
 * ```
 */
function isFormatted(info: JsonObject, name: string): boolean {
  const journals = parseJsonObject(what, info.textOrNull("JournalsStatus") ?? "{}");
  return journals.objectOrNull(name)?.textOrNull("Formatted") !== "false";
}

/**
 * Parses a journal's storage info, for example:
 * ```
 * {ClusterId=CID-lab, CreationTime=1798029659402, NamespaceId=918418842, LayoutVersion=-67}
 * ```
 */
function markIn(text: string): JournalMark | null {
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
