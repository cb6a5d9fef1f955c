import type { EngineFindings } from "../api/findings";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { clientRoutingFindings } from "../shared/client-routing/findings";
import { declareFindings } from "../shared/findings";
import { checkBackupJob } from "../shared/investigate/check-backup";
import { checkLogs } from "../shared/investigate/check-logs";
import { acknowledgementChecks, checkLostSource, exitChecks, memberChecks, receiverChecks } from "./diagnostics";
import { checkNewLogErrors } from "../shared/investigate/check-new-errors";
import { checkFullTable, damagedTableSign, oversizedPacketSign } from "./investigate/failing-tables";
import { checkClientErrors } from "../shared/investigate/check-client-errors";
import { checkAccountLimits } from "./investigate/account-limits";
import { checkBlockedHosts } from "./investigate/blocked-hosts";
import {
  checkApplierWork,
  checkConnectionHolders,
  checkOldTransaction,
  checkSlowAppliers,
  checkStatementHolders,
} from "./investigate/sessions";
import { checkApplierError, checkReceiverError } from "./investigate/threads";
import { checkStatistics } from "../shared/load/table-statistics";
import { readTableStatistics } from "./activity/statistics";
import type messages from "./messages.en.json";
import type { MysqlSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, MysqlSnapshot> = {
  "mysql/ApplierStopped": {
    level: "degraded",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkApplierError],
  },
  "mysql/BinaryLogsPurged": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
  },
  "mysql/ClusterSplit": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "mysql/CommitsHang": {
    level: "critical",
    traits: ["interruption", "whole-cluster"],
    consequences: ["clients-refused now"],
    explains: ["mysql/SemiSyncReplicasMissing"],
    checks: acknowledgementChecks,
  },
  "mysql/CommitsNotDurable": { level: "watch", consequences: ["data-lost on-failure"] },
  "mysql/ConflictsHidden": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-leader-change"],
    checks: "states-its-cause",
  },
  "mysql/ConnectionsNearLimit": {
    level: "watch",
    thresholds: ["connections"],
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
    checks: [checkConnectionHolders],
  },
  "mysql/ConnectionsUsedUp": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: [checkConnectionHolders],
  },
  "mysql/DuplicateServerId": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
  },
  "mysql/ErrantTransactions": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "mysql/EventsIdle": { level: "watch", consequences: [] },
  "mysql/FlowControl": { level: "watch", kind: "data", consequences: [], checks: [checkSlowAppliers] },
  "mysql/FollowsAnother": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["mysql/ReceiverStopped"],
    checks: "states-its-cause",
  },
  "mysql/GtidModesDiffer": { level: "watch", consequences: ["replication-stops on-leader-change"] },
  "mysql/InnodbRestricted": {
    level: "degraded",
    consequences: { usually: ["replication-stops eventually"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
  },
  "mysql/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "mysql/LockQueue": {
    level: "degraded",
    traits: ["slowness"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "mysql/LogFormatsDiffer": { level: "watch", consequences: ["replication-stops on-leader-change"] },
  "mysql/MemberCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: memberChecks,
  },
  "mysql/MemberNotSynced": { level: "watch", kind: "data", consequences: [], checks: memberChecks },
  "mysql/NoCandidate": { level: "watch", traits: ["absence-effect"], consequences: ["clients-refused on-failure"] },
  "mysql/NoPrimary": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "mysql/ServerStopped",
      "mysql/ServerHung",
      "mysql/PrimaryReadOnly",
      "mysql/ReceiverStopped",
      "mysql/ReplicaSilent",
    ],
    checks: "states-its-cause",
  },
  "mysql/NoQuorum": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["mysql/ServerStopped", "mysql/ServerHung", "mysql/MemberCutOff", "mysql/WritesStalled"],
    checks: "states-its-cause",
  },
  "mysql/NoWriter": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: memberChecks,
  },
  "mysql/OfflineMode": {
    level: "degraded",
    consequences: { usually: [], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
  },
  "mysql/PreparedStatementsUsedUp": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkStatementHolders],
  },
  "mysql/PrimaryHasSource": { level: "watch", consequences: ["data-lost on-restart"] },
  "mysql/PrimaryReadOnly": { level: "degraded", consequences: [], checks: "states-its-cause" },
  "mysql/ReceiverBehind": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-failure"],
    checks: receiverChecks,
  },
  "mysql/ReceiverStopped": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkReceiverError, checkLostSource],
  },
  "mysql/ReplicaAhead": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
  },
  "mysql/ReplicaDetached": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "mysql/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["apply-lag"],
    consequences: [],
    checks: [checkApplierWork],
  },
  "mysql/ReplicaSilent": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: receiverChecks,
  },
  "mysql/ReplicaStartsWritable": { level: "watch", consequences: ["data-lost on-restart"] },
  "mysql/ReplicaWritable": { level: "watch", consequences: ["data-lost eventually"] },
  "mysql/ReplicationLoginStale": {
    level: "watch",
    consequences: ["replication-stops on-leader-change", "replication-stops on-restart"],
  },
  "mysql/ReplicationWithoutGtids": { level: "watch", consequences: [] },
  "mysql/SemiSyncFellBack": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["data-lost on-failure"],
    checks: acknowledgementChecks,
  },
  "mysql/SemiSyncOff": { level: "watch", consequences: ["data-lost on-failure"] },
  "mysql/SemiSyncReplicasMissing": {
    level: "degraded",
    kind: "data",
    traits: ["delays-writes", "absence-effect", "interruption"],
    consequences: { usually: ["data-lost on-failure"], ifCritical: ["clients-refused now"] },
    checks: acknowledgementChecks,
  },
  "mysql/ServerHung": { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
  "mysql/ServerNotRead": { level: "unknown", consequences: [] },
  "mysql/ServerPartlyRead": { level: "unknown", consequences: [] },
  "mysql/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "mysql/SourceDoesNotForward": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "mysql/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["mysql/PrimaryHasSource", "mysql/SemiSyncFellBack", "mysql/SemiSyncReplicasMissing"],
    checks: "states-its-cause",
  },
  "mysql/UndoHistoryLong": { level: "watch", consequences: [], checks: [checkOldTransaction] },
  "mysql/WritableRing": { level: "watch", consequences: ["replication-stops eventually"] },
  "mysql/WriterOutsideCluster": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: [],
  },
  "mysql/WritesLocked": { level: "critical", consequences: ["clients-refused now"], checks: "states-its-cause" },
  "mysql/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: [checkSlowAppliers, checkLogs({ failure: /Disk is full|Disk full/ })],
  },

  // What differs here for the shared and the common findings.
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics)] },
  "assess/LoginsFailing": { checks: [checkClientErrors(), checkAccountLimits] },
  "access/LoginsRefused": { checks: [checkBlockedHosts] },
  "logs/NewError": { checks: [checkFullTable, checkNewLogErrors([damagedTableSign, oversizedPacketSign])] },
  "backup/Failed": { checks: [checkBackupJob] },
};

export const findings = declareFindings<MysqlSnapshot>("mysql", own, addressCheckFindings, clientRoutingFindings);
