// The server's files, and the checks that `findings.ts` uses.
import type { Check, EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { selectSubject } from "../../../shared/investigate/causes";
import { checkLogs, type LogSign } from "../../../shared/investigate/check-logs";
import { checkProcesses } from "../../../shared/investigate/check-process";
import type { cassandraSettings } from "../../settings";
import type { CassandraSnapshot } from "../../snapshot";
import { explainKeyspaceSize, listCassandraFiles } from "./disk";
import { exitChecks } from "./exit";

export const refusalSigns: readonly LogSign[] = [
  {
    code: "cassandra/cause.tombstones",
    pattern: /Scanned over \d+ tombstones during query 'SELECT .{0,2000}? FROM (?<table>[\w."]{1,120})/,
  },
  { code: "cassandra/cause.cdc-full", pattern: /Rejecting [Mm]utation .{1,100} Free up space in/ },
  {
    code: "cassandra/cause.write-too-large",
    pattern: /(?:Encountered|Rejected) an oversized mutation|Mutation of \S{1,20} (?:bytes )?is too large/,
  },
  { code: "cassandra/cause.index-building", pattern: /secondary index '(?<index>\w{1,120})' is not yet available/ },
  { code: "cassandra/log.data-damaged", pattern: /CorruptSSTableException/ },
  { code: "cassandra/log.schema", pattern: /UnknownTableException|Couldn't find table (?:with id|for cfId)/ },
];

/** A replica logs why it refused a request, and the coordinator only counts the failure. */
export function selectCoordinatorFirst(inquiry: Inquiry<CassandraSnapshot>): readonly InvestigatedServer[] {
  return [...new Set([...selectSubject(inquiry), ...inquiry.servers])];
}

export const memoryCheck = checkLogs({ failure: /lang\.OutOfMemoryError|tombstone cells for query|large partition/ });

export const writesStalledChecks: readonly Check<CassandraSnapshot>[] = [
  checkProcesses(),
  checkLogs({ failure: /CommitLog|FSWriteError|lang\.OutOfMemoryError/ }),
];

export const compactionsBehindChecks: readonly Check<CassandraSnapshot>[] = [
  checkLogs({
    signs: [{ code: "cassandra/cause.compaction-space", pattern: /Not enough space for compaction/ }],
    failure: /ERROR \[CompactionExecutor/,
  }),
];

export const cassandraDiagnostics: EngineDiagnostics<typeof cassandraSettings, CassandraSnapshot> = {
  exitChecks,
  listFiles: listCassandraFiles,
  explainContent: explainKeyspaceSize,
};
