import { sentence } from "../../../contract/i18n/message";
import type { JsonObject } from "../../probe/parse/json";
import { parseJsonObject } from "../../probe/parse/json";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { parseBeans } from "../shared/hadoop/beans";

/** What a journal is marked with, so that it takes the transactions of no other file system. */
export interface JournalMark {
  readonly clusterId: string;
  readonly createdAt: number;
  readonly namespaceId: number;
  /** Negative, and smaller with each newer layout. */
  readonly layoutVersion: number;
}

/** One JournalNode's own journal of this cluster. */
export interface JournalView {
  readonly clusterId: string;
  /** Null where it keeps several journals, which it does not tell apart. */
  readonly mark: JournalMark | null;
  /** Reported since 3.3. */
  readonly version: string | null;
  readonly transaction: number;
  /** Transactions that it was given since it was started: until the next segment begins it is given none. */
  readonly taken: number;
  /** Transactions that the writer had written elsewhere when it last wrote here. */
  readonly lag: number;
  /** The epoch it has promised to the newest writer; who comes with an older one is refused. */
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
 * False where it was asked for a journal that it has no directory of, as after the loss of its disk.
 * ```
 * {"lab":{"Formatted":"false"}}
 * ```
 */
function isFormatted(info: JsonObject, name: string): boolean {
  const journals = parseJsonObject(what, info.textOrNull("JournalsStatus") ?? "{}");
  return journals.objectOrNull(name)?.textOrNull("Formatted") !== "false";
}

/**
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
