// How Cassandra's findings are investigated.
import type { EngineDiagnostics, Inquiry, InvestigatedServer } from "../../api/investigation";
import { selectSubject } from "../../shared/investigate/causes";
import { checkLogs, type LogSign } from "../../shared/investigate/check-logs";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { checkProcesses } from "../../shared/investigate/check-peers";
import { declareInvestigations } from "../../shared/investigate/declare";
import type { cassandraSettings } from "../settings";
import type { CassandraSnapshot } from "../snapshot";
import { explainKeyspaceSize, listCassandraFiles } from "./disk";
import { exitChecks } from "./exit";
import { checkGossipLinks, checkGossipLogs, checkLinksToPeers } from "./gossip";
import { withdrawalChecks } from "./withdrawal";

const processCheck = checkProcesses<CassandraSnapshot>(({ nodes }) => nodes);

const refusalSigns: readonly LogSign[] = [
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
function selectCoordinatorFirst(inquiry: Inquiry<CassandraSnapshot>): readonly InvestigatedServer[] {
  return [...new Set([...selectSubject(inquiry), ...inquiry.servers])];
}

const memoryCheck = checkLogs({ failure: /lang\.OutOfMemoryError|tombstone cells for query|large partition/ });

export const cassandraDiagnostics: EngineDiagnostics<typeof cassandraSettings, CassandraSnapshot> = {
  listFiles: listCassandraFiles,
  explainContent: explainKeyspaceSize,
  investigations: declareInvestigations<CassandraSnapshot>("cassandra", {
    "assess/RequestsFailing": [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })],
    NodeStopped: exitChecks,
    KeepsRestarting: exitChecks,
    GossipStopped: withdrawalChecks,
    ClientPortClosed: withdrawalChecks,
    NodeNotHeard: [...withdrawalChecks, checkGossipLinks, processCheck, checkGossipLogs],
    Split: [checkGossipLinks, checkGossipLogs],
    MessagesDropped: [checkLinksToPeers],
    WritesStalled: [
      processCheck,
      checkDirectories(),
      checkLogs({ failure: /CommitLog|FSWriteError|lang\.OutOfMemoryError/ }),
    ],
    RequestsFail: [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })],
    CompactionsBehind: [
      checkLogs({
        signs: [{ code: "cassandra/cause.compaction-space", pattern: /Not enough space for compaction/ }],
        failure: /ERROR \[CompactionExecutor/,
      }),
    ],
    PausesLong: [memoryCheck],
    HeapFull: [memoryCheck],
    NobodyServes: "states-its-cause",
    RowsRefused: "states-its-cause",
    RingOfItsOwn: "states-its-cause",
    SchemasDiffer: "states-its-cause",
    HintsOld: "states-its-cause",
    LoginsUnavailable: "states-its-cause",
    LoginsFailOnNodes: "states-its-cause",
    DataCentreUnknown: "states-its-cause",
    NodesShareAddress: "states-its-cause",
    DiskGuardrailReached: "states-its-cause",
    RepairOverdue: "states-its-cause",
  }),
};
