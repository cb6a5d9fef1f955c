import type { FindingCode } from "../../../../contract/model/health";
import type { EngineFindings } from "../../api/findings";
import { addressCheckFindings } from "../../shared/advertised-addresses/findings";
import { clientRoutingFindings } from "../../shared/client-routing/findings";
import { declareFindings } from "../../shared/findings";
import { selectNamedIn } from "../../shared/investigate/causes";
import { checkHostReachable } from "../../shared/investigate/check-host";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { createPostgresqlServerFindings } from "../server/findings";
import { listBackupChecks, listSlowLinkChecks, listStreamingChecks } from "../server/investigate/checks";
import { declareClientErrorChecks } from "../server/investigate/client-errors";
import { checkHolder } from "../server/investigate/sessions";
import {
  checkCandidates,
  checkServerExit,
  checkServerPort,
  checkStartAttempts,
  ownExitChecks,
  storeChecks,
  synchronousChecks,
  topology,
} from "./diagnostics";
import { checkStatistics } from "../../shared/load/table-statistics";
import { readTableStatistics } from "../server/activity/statistics";
import type messages from "./messages.en.json";
import type { PatroniSnapshot } from "./snapshot";

const leaderLossSymptoms: readonly FindingCode[] = [
  "patroni/PatroniStopped",
  "patroni/PatroniHung",
  "patroni/ServerNotRunning",
  "patroni/NotStreaming",
  "patroni/NotListed",
  "patroni/LeaderViewsDiffer",
];

/** The file only rewords this shared finding. */
type OwnCode = Exclude<keyof typeof messages, "patroni/ConnectionsNearLimit.remedy">;

const own: EngineFindings<OwnCode, PatroniSnapshot> = {
  "patroni/AdvertisesLoopback": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "patroni/CommitsWaiting": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: synchronousChecks,
  },
  "patroni/FailsafeActive": { level: "degraded", consequences: ["clients-refused on-failure"], checks: storeChecks },
  "patroni/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: ownExitChecks,
  },
  "patroni/LeaderChanging": { level: "watch", consequences: [], checks: [] },
  "patroni/LeaderViewsDiffer": { level: "degraded", kind: "data", consequences: [], checks: storeChecks },
  "patroni/MemberNotRead": { level: "unknown", consequences: [] },
  "patroni/MemberPartlyRead": { level: "unknown", consequences: [] },
  "patroni/MemberUnknownHere": { level: "watch", consequences: [] },
  "patroni/MembersShareAddress": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "patroni/NoCandidate": {
    level: "degraded",
    traits: ["blocks-takeover", "absence-effect"],
    consequences: ["clients-refused on-failure"],
    checks: [checkCandidates],
  },
  "patroni/NoLeader": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: leaderLossSymptoms,
    checks: [checkLogs({ failure: /not the healthiest|exceeds maximum replication lag|not allowed to promote/ })],
  },
  "patroni/NotListed": { level: "degraded", consequences: [], checks: [checkHostReachable, ...storeChecks] },
  "patroni/DelayedStandbyWaits": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/ReplicaLagging"],
  },
  "patroni/NotStreaming": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/ReplicaLagging"],
    checks: listStreamingChecks(topology),
  },
  "patroni/PatroniHung": { level: "degraded", kind: "unresponsive", consequences: [] },
  "patroni/PatroniStopped": { level: "degraded", kind: "stopped", consequences: [], checks: ownExitChecks },
  "patroni/Paused": { level: "watch", traits: ["blocks-takeover"], consequences: ["clients-refused on-failure"] },
  "patroni/PendingRestart": { level: "watch", consequences: [] },
  "patroni/PrimaryUnguarded": {
    level: "critical",
    consequences: ["data-lost eventually"],
    explains: ["patroni/PatroniHung", "patroni/PatroniStopped"],
    checks: "states-its-cause",
  },
  "patroni/ReplayBehind": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["wal-lag"],
    consequences: [],
    checks: [checkHolder(topology, "replay-conflict")],
  },
  "patroni/ReplicaBeingCreated": {
    level: "watch",
    consequences: [],
    checks: [checkLogs({ failure: /pg_basebackup: (?:error|could not)/ })],
  },
  "patroni/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["wal-lag"],
    consequences: ["data-lost on-failure"],
    checks: listSlowLinkChecks(topology),
  },
  "patroni/ServerNotRunning": {
    level: "degraded",
    kind: "start-failure",
    traits: ["handover", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkDirectories(), checkStartAttempts, checkServerPort, checkServerExit],
  },
  "patroni/StandbyClusterUnfed": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: listStreamingChecks(topology, selectNamedIn("leader")),
  },
  "patroni/StoreLost": {
    level: "critical",
    consequences: ["clients-refused eventually", "clients-refused on-failure"],
    explains: [
      "patroni/NoLeader",
      "patroni/FailsafeActive",
      "patroni/StoreUnwell",
      "patroni/StoreNotSeen",
      ...leaderLossSymptoms,
    ],
    checks: storeChecks,
  },
  "patroni/StoreNotSeen": { level: "degraded", consequences: ["clients-refused eventually"], checks: storeChecks },
  "patroni/StoreUnwell": { level: "watch", consequences: [], checks: storeChecks },
  "patroni/SwitchoverScheduled": { level: "watch", consequences: [] },
  "patroni/SynchronousMissing": {
    level: "degraded",
    kind: "data",
    traits: ["interruption"],
    consequences: { usually: ["data-lost on-failure"], ifCritical: ["clients-refused now"] },
    checks: synchronousChecks,
  },
  "patroni/SynchronousTooFew": { level: "watch", kind: "data", consequences: [] },
  "patroni/SystemIdentifierDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "patroni/TimelineBehind": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/NotStreaming", "patroni/ReplicaLagging"],
    checks: listStreamingChecks(topology),
  },
  "patroni/TimesUnsafe": { level: "watch", consequences: ["clients-refused eventually"] },
  "patroni/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: [
      "patroni/PrimaryUnguarded",
      "patroni/PatroniHung",
      "patroni/PatroniStopped",
      "patroni/LeaderViewsDiffer",
      "patroni/TimelineBehind",
      "patroni/NotStreaming",
      "patroni/NotListed",
    ],
    checks: "states-its-cause",
  },
  "patroni/WatchdogFailed": {
    level: "degraded",
    consequences: ["data-lost on-failure"],
    checks: [checkLogs({ failure: /watchdog/i, isLoggedOnce: true })],
  },

  // What differs here for the shared and the common findings.
  ...declareClientErrorChecks(topology),
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics(topology))] },
  "backup/Failed": { checks: listBackupChecks(topology) },
};

export const findings = declareFindings<PatroniSnapshot>(
  "patroni",
  own,
  addressCheckFindings,
  clientRoutingFindings,
  createPostgresqlServerFindings("patroni", topology),
);
