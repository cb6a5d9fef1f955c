import type { EngineFindings } from "../../api/findings";
import { clientRoutingFindings } from "../../shared/client-routing/findings";
import { declareFindings } from "../../shared/findings";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { createPostgresqlServerFindings } from "../server/findings";
import { listBackupChecks, listSlowLinkChecks, selectStandbys } from "../server/investigate/checks";
import { declareClientErrorChecks } from "../server/investigate/client-errors";
import { checkHolder } from "../server/investigate/sessions";
import { checkUpstreamLink } from "../server/investigate/streaming";
import { exitChecks, streamingChecks, topology } from "./diagnostics";
import { checkSynchronousStandbys } from "./investigate-commits";
import { checkStatistics } from "../../shared/load/table-statistics";
import { readTableStatistics } from "../server/activity/statistics";
import type messages from "./messages.en.json";
import type { PostgresClusterSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, PostgresClusterSnapshot> = {
  "postgresql/CommitsHang": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkUpstreamLink(topology, selectStandbys), checkDirectories(selectStandbys)],
  },
  "postgresql/FollowsAnother": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "postgresql/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "postgresql/NoPrimary": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["postgresql/ServerStopped", "postgresql/ServerHung", "postgresql/StandbyNotStreaming"],
    checks: "states-its-cause",
  },
  "postgresql/ReplayBehind": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["replay-lag", "wal-lag"],
    consequences: [],
    checks: [checkHolder(topology, "replay-conflict")],
  },
  "postgresql/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["wal-lag"],
    consequences: ["data-lost on-failure"],
    checks: listSlowLinkChecks(topology),
  },
  "postgresql/RepmgrRecordsWrong": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "postgresql/RepmgrdNotRunning": {
    level: "degraded",
    kind: "other",
    traits: ["run-effect"],
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "postgresql/ServerHung": { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
  "postgresql/ServerNotRead": { level: "unknown", consequences: [] },
  "postgresql/ServerPartlyRead": { level: "unknown", consequences: [] },
  "postgresql/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "postgresql/ServerWillNotStart": {
    level: "degraded",
    consequences: ["start-fails on-restart"],
    checks: "states-its-cause",
  },
  "postgresql/SlotInactive": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["clients-refused eventually"],
  },
  "postgresql/DelayedStandbyWaits": { level: "watch", traits: ["run-effect"], consequences: ["replication-stops now"] },
  "postgresql/SlotLeftOver": { level: "watch", traits: ["run-effect"], consequences: ["replication-stops eventually"] },
  "postgresql/StandbyNotStreaming": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["postgresql/ReplicaLagging"],
    checks: streamingChecks,
  },
  "postgresql/SynchronousStandbyMissing": {
    level: "critical",
    kind: "data",
    traits: ["interruption", "whole-cluster"],
    consequences: ["clients-refused now"],
    checks: [checkSynchronousStandbys],
  },
  "postgresql/SystemIdentifierDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["postgresql/StandbyNotStreaming"],
    checks: "states-its-cause",
  },
  "postgresql/TimelineDiffers": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["postgresql/StandbyNotStreaming"],
    checks: streamingChecks,
  },
  "postgresql/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["postgresql/StandbyNotStreaming", "postgresql/TimelineDiffers"],
    checks: "states-its-cause",
  },

  // What differs here for the shared and the common findings.
  ...declareClientErrorChecks(topology),
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics(topology))] },
  "backup/Failed": { checks: listBackupChecks(topology) },
};

export const findings = declareFindings<PostgresClusterSnapshot>(
  "postgresql",
  own,
  clientRoutingFindings,
  createPostgresqlServerFindings("postgresql", topology),
);
