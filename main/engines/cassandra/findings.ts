import type { FindingCode } from "../../../contract/model/health";
import type { EngineFindings } from "../api/findings";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { declareFindings } from "../shared/findings";
import { checkLogs } from "../shared/investigate/check-logs";
import {
  compactionsBehindChecks,
  memoryCheck,
  processCheck,
  refusalSigns,
  selectCoordinatorFirst,
  writesStalledChecks,
} from "./diagnostics";
import { exitChecks } from "./diagnostics/exit";
import { checkGossipLinks, checkGossipLogs, checkLinksToPeers } from "./diagnostics/gossip";
import { explainUnexecuted } from "./diagnostics/rejections";
import { withdrawalChecks } from "./diagnostics/withdrawal";
import type messages from "./messages.en.json";
import type { CassandraSnapshot } from "./snapshot";

const nodeFindingCodes: readonly FindingCode[] = [
  "cassandra/NodeStopped",
  "cassandra/NodeHung",
  "cassandra/GossipStopped",
  "cassandra/NodeNotHeard",
];

const own: EngineFindings<keyof typeof messages, CassandraSnapshot> = {
  "cassandra/AdvertisesLoopback": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
  },
  // A drain closes the client port, and a node that starts opens that port last.
  "cassandra/ClientPortClosed": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    explains: ["cassandra/NodeNotHeard"],
    checks: withdrawalChecks,
  },
  "cassandra/CompactionsBehind": { level: "watch", consequences: [], checks: compactionsBehindChecks },
  "cassandra/DataCentreUnknown": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
    checks: "states-its-cause",
  },
  "cassandra/DiskGuardrailReached": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  // A drain stops gossip.
  "cassandra/GossipStopped": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: withdrawalChecks,
  },
  "cassandra/HeapFull": { level: "watch", consequences: ["some-clients-refused eventually"], checks: [memoryCheck] },
  "cassandra/HintsOld": {
    level: "watch",
    kind: "data",
    consequences: ["replication-stops eventually"],
    checks: "states-its-cause",
  },
  "cassandra/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "cassandra/LoginsFailOnNodes": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "cassandra/LoginsUnavailable": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["cassandra/NodeNotRead"],
    checks: "states-its-cause",
  },
  "cassandra/MessagesDropped": { level: "watch", consequences: [], checks: [checkLinksToPeers] },
  "cassandra/NobodyServes": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [...nodeFindingCodes, "cassandra/ClientPortClosed"],
    checks: "states-its-cause",
  },
  "cassandra/NodeHung": { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
  "cassandra/NodeNotHeard": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [...withdrawalChecks, checkGossipLinks, processCheck, checkGossipLogs],
  },
  "cassandra/NodeNotRead": { level: "unknown", consequences: [] },
  "cassandra/NodePartlyRead": { level: "unknown", consequences: [] },
  "cassandra/NodeRemoved": { level: "watch", consequences: [] },
  "cassandra/NodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "cassandra/NodeUnknownHere": { level: "watch", consequences: [] },
  "cassandra/NodesShareAddress": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "cassandra/OneCopy": { level: "watch", consequences: ["some-clients-refused on-failure", "data-lost on-failure"] },
  "cassandra/PausesLong": { level: "watch", consequences: [], checks: [memoryCheck] },
  "cassandra/PeerAddressOutdated": { level: "watch", consequences: [] },
  "cassandra/RepairOverdue": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "cassandra/RequestsFail": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })],
  },
  "cassandra/RingOfItsOwn": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually", "replication-stops now"],
    explains: ["cassandra/RowsRefused", "cassandra/TooFewNodes"],
    checks: "states-its-cause",
  },
  "cassandra/RowsRefused": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: nodeFindingCodes,
    checks: "states-its-cause",
  },
  "cassandra/SchemasDiffer": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: [],
  },
  "cassandra/Split": {
    level: "degraded",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now", "replication-stops now"],
    explains: ["cassandra/NodeNotHeard"],
    checks: [checkGossipLinks, checkGossipLogs],
  },
  "cassandra/StalePeer": { level: "watch", consequences: [] },
  "cassandra/TasksWaiting": { level: "watch", consequences: [] },
  "cassandra/TooFewNodes": { level: "watch", consequences: [] },
  "cassandra/WritesStalled": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["cassandra/TasksWaiting", "cassandra/MessagesDropped"],
    checks: writesStalledChecks,
  },

  // What differs here for the shared and the common findings.
  "assess/RequestsRejected": { checks: [explainUnexecuted] },
  "assess/RequestsFailing": { checks: [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })] },
};

export const findings = declareFindings<CassandraSnapshot>("cassandra", own, addressCheckFindings);
