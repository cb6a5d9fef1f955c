import type { FindingCode } from "../../../contract/model/health";
import type { EngineFindings } from "../api/findings";
import { checkFileHolder } from "../shared/investigate/check-clients";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { declareFindings } from "../shared/findings";
import { checkLinks } from "../shared/investigate/check-link";
import { checkLogs } from "../shared/investigate/check-logs";
import { checkDirectories } from "../shared/investigate/check-paths";
import {
  connectionsRejectedChecks,
  cutOffChecks,
  exitChecks,
  joinLogCheck,
  newErrorChecks,
  selectWaiting,
  slownessChecks,
  writesStalledChecks,
} from "./diagnostics";
import { listElectionLinks, listLinksOfCutOffServer } from "./diagnostics/links";
import type messages from "./messages.en.json";
import type { EnsembleSnapshot } from "./snapshot";

const serverFindingCodes: readonly FindingCode[] = [
  "zookeeper/ServerStopped",
  "zookeeper/ServerHung",
  "zookeeper/ServerCutOff",
  "zookeeper/ReadOnly",
];

const own: EngineFindings<keyof typeof messages, EnsembleSnapshot> = {
  "zookeeper/ConfigurationChanged": {
    level: "degraded",
    consequences: ["replication-stops on-restart"],
    checks: "states-its-cause",
  },
  "zookeeper/ConnectionsRejected": {
    level: "watch",
    consequences: ["some-clients-refused now"],
    checks: connectionsRejectedChecks,
  },
  "zookeeper/DataLarge": { level: "watch", consequences: [], checks: "states-its-cause" },
  "zookeeper/DigestMismatch": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
  },
  "zookeeper/EpochsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: [checkLinks(listElectionLinks)],
  },
  "zookeeper/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
  },
  "zookeeper/FollowersNotSynced": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: [],
  },
  "zookeeper/FsyncSlow": { level: "watch", consequences: [], checks: "states-its-cause" },
  "zookeeper/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "zookeeper/LatencyHigh": { level: "watch", consequences: [], checks: slownessChecks },
  "zookeeper/LatencyHighSinceStart": { level: "watch", consequences: [], checks: slownessChecks },
  "zookeeper/LeaderViewsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: [checkLinks(listElectionLinks)],
  },
  "zookeeper/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: [checkLinks(listElectionLinks), joinLogCheck, checkDirectories(selectWaiting)],
  },
  "zookeeper/OnlyServerDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: "states-its-cause",
  },
  "zookeeper/PeerAddressOutdated": {
    level: "watch",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "zookeeper/QuorumLost": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: "states-its-cause",
  },
  "zookeeper/QuotaExceeded": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "zookeeper/ReadOnly": { level: "degraded", consequences: ["replication-stops now"], checks: cutOffChecks },
  "zookeeper/RequestsRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: slownessChecks,
  },
  "zookeeper/RequestsWaiting": { level: "watch", consequences: [], checks: slownessChecks },
  "zookeeper/ServerBehind": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkLinks(listLinksOfCutOffServer), ...slownessChecks],
  },
  "zookeeper/ServerCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: cutOffChecks,
  },
  "zookeeper/ServerHung": { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
  "zookeeper/ServerIdTwice": { level: "critical", consequences: ["replication-stops now"], checks: "states-its-cause" },
  "zookeeper/ServerIdUnknown": { level: "unknown", consequences: [] },
  "zookeeper/ServerListsDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "zookeeper/ServerNotRead": { level: "unknown", consequences: [] },
  "zookeeper/ServerPartlyRead": { level: "unknown", consequences: [] },
  "zookeeper/ServerRemoved": { level: "degraded", consequences: ["replication-stops now"], checks: "states-its-cause" },
  "zookeeper/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "zookeeper/ServerUnknownHere": { level: "watch", consequences: [] },
  "zookeeper/ServesAlone": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually", "replication-stops now"],
    explains: ["zookeeper/ServerListsDiffer", "zookeeper/ServerRemoved"],
    checks: "states-its-cause",
  },
  "zookeeper/SnapshotOld": { level: "watch", consequences: [], checks: [checkDirectories()] },
  "zookeeper/StandaloneStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: [checkDirectories(), ...slownessChecks],
  },
  "zookeeper/TwoLeaders": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    explains: ["zookeeper/LeaderViewsDiffer", "zookeeper/EpochsDiffer", "zookeeper/ServerCutOff"],
    checks: [checkLinks(listElectionLinks)],
  },
  "zookeeper/UnrecoverableErrors": {
    level: "watch",
    consequences: [],
    checks: [checkLogs({ failure: /Severe unrecoverable error/, isLoggedOnce: true })],
  },
  "zookeeper/VotesWeighed": { level: "watch", consequences: [] },
  // No rule raises it.
  "zookeeper/WordsRefused": { level: "watch", consequences: [] },
  "zookeeper/WritesStalled": { level: "critical", consequences: ["clients-refused now"], checks: writesStalledChecks },

  // What differs here for the shared and the common findings.
  "assess/RequestsSlow": { checks: slownessChecks },
  "logs/NewError": { checks: newErrorChecks },
};

export const findings = declareFindings<EnsembleSnapshot>("zookeeper", own, addressCheckFindings);
