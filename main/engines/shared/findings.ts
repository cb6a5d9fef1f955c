import {
  mergeFindings,
  type CommonFinding,
  type FindingDeclaration,
  type Findings,
  type FindingTable,
} from "../api/findings";
import { checkClientErrors } from "./investigate/check-client-errors";
import { checkClientPort } from "./investigate/check-client-port";
import { checkNewLogErrors } from "./investigate/check-new-errors";
import type messages from "./messages.en.json";

/** For a finding that is raised outside the engines' rules, where it also gets its level, kind and `explains`. */
type RaisedElsewhere = Pick<FindingDeclaration<unknown>, "traits" | "thresholds" | "consequences" | "checks">;

/** The findings that belong to no engine. */
export const commonFindings: Readonly<Record<CommonFinding, FindingDeclaration<unknown> | RaisedElsewhere>> = {
  "access/CanaryFails": { traits: ["interruption"], consequences: ["clients-refused now"], checks: [] },
  "access/CanaryUnusable": { consequences: [] },
  "access/ClientsNotMoved": { consequences: ["clients-refused now"], checks: "states-its-cause" },
  "access/LeaderUnreachable": {
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["clients-refused now"] },
    checks: [checkClientPort],
  },
  "access/LoginsRefused": { consequences: ["some-clients-refused now"], checks: [] },
  "access/PortUnreachable": {
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    checks: [checkClientPort],
  },
  "access/QueryFails": {
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "access/QueryUnchecked": { consequences: ["some-clients-refused unchecked"] },
  "assess/ByteRateDropped": { consequences: [] },
  "assess/CertificateEnded": { consequences: ["some-clients-refused now", "replication-stops on-restart"] },
  "assess/CertificateEnds": { consequences: ["some-clients-refused eventually"] },
  "assess/DiskFilling": { consequences: ["clients-refused eventually"] },
  "assess/EngineUnknown": { level: "unknown", consequences: [] },
  "assess/FillingUp": { consequences: ["clients-refused eventually"] },
  "assess/InMaintenance": { consequences: [] },
  "assess/LevelShifted": { consequences: [] },
  "assess/LoginsFailing": { traits: ["measured"], consequences: [], checks: [checkClientErrors()] },
  "assess/LostUnderLoad": { consequences: [], checks: "states-its-cause" },
  "assess/MembersDisagree": { consequences: [] },
  "assess/NoSuccessor": { consequences: ["clients-refused on-failure"] },
  "assess/OddFigure": { consequences: [] },
  "assess/OddTogether": { consequences: [] },
  "assess/Overloaded": { traits: ["measured"], consequences: [] },
  "assess/RequestsFailing": {
    traits: ["measured"],
    consequences: ["some-clients-refused now"],
    checks: [checkClientErrors()],
  },
  "assess/RequestsRejected": { traits: ["measured"], consequences: [], checks: [] },
  "assess/RequestsSlow": { traits: ["measured", "slowness"], consequences: ["some-clients-refused now"], checks: [] },
  "assess/RollbacksRose": { traits: ["measured"], consequences: [] },
  "assess/ThroughputDropped": { consequences: [] },
  "assess/WritesFailing": { traits: ["measured"], consequences: [], checks: [] },
  "backup/ChainBroken": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/Failed": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/LogGap": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/NoneUsable": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/OnFormerPrimary": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/OtherCluster": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/OtherTimeline": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/Overdue": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/PartsMissing": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/RestoreTestFailed": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/RestoreTestOverdue": { consequences: [] },
  "backup/Shrunk": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/StrayTimeline": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/Truncated": { traits: ["backup-fault"], consequences: ["data-lost on-restore"] },
  "backup/Unreadable": { traits: ["backup-fault"], consequences: [] },
  "discover/MemberNotMonitored": { level: "watch", consequences: [] },
  "discover/SettingsContradicted": { consequences: ["clients-refused on-failure"] },
  "discover/VersionUnsupported": { level: "watch", consequences: [] },
  "investigate/ServerAtFault": { consequences: [], checks: "states-its-cause" },
  "limit/Near": {
    thresholds: ["limit-use"],
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
  },
  "limit/NotPermitted": { consequences: ["some-clients-refused unchecked"] },
  "limit/Reached": {
    traits: ["whole-cluster"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "limit/Unread": { consequences: [] },
  "logs/NewError": { consequences: [], checks: [checkNewLogErrors()] },
  "platform/DependencyDown": { consequences: ["clients-refused now"] },
  "platform/DependencyStopped": { consequences: ["clients-refused now"] },
  "platform/InProgress": { consequences: [] },
  "platform/Outage": { consequences: ["clients-refused now"] },
  "platform/PartlyStopped": { consequences: ["some-clients-refused now"] },
  "platform/PlannedStop": { consequences: ["clients-refused now"] },
  "problem/Crashed": { level: "degraded", traits: ["past-event"], consequences: [] },
  "problem/DataLost": { level: "critical", kind: "data", traits: ["past-event"], consequences: ["data-lost now"] },
  "problem/FailoverUnfinished": { level: "degraded", consequences: ["data-lost eventually"] },
  "safety/FailoverBlocked": {
    level: "degraded",
    traits: ["absence-effect"],
    consequences: ["clients-refused on-failure"],
    checks: "states-its-cause",
  },
  // Readiness has a question of its own about a returning primary.
  "safety/StartCheckMissing": { consequences: [] },
  "safety/StartCheckOutdated": { consequences: [] },
  "safety/SuccessorDiffers": { level: "watch", consequences: [] },
  "safety/SuccessorLacksData": { level: "watch", kind: "data", consequences: ["data-lost on-leader-change"] },
  "safety/WritesMayBeSkipped": { level: "watch", consequences: ["data-lost on-leader-change"] },
  "team/FenceUnmonitored": { consequences: ["data-lost eventually"] },
  "team/RecoveryElsewhere": { consequences: [] },
  "team/RecoveryWaits": { consequences: [] },
  "team/RunUnfinished": { consequences: [] },
  "team/StrandedWrites": { traits: ["past-event"], consequences: ["data-lost now"] },
  "team/WatchSilent": { consequences: [] },
  "verify/DataDiffers": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
  },
};

const serverFindings: Findings<keyof typeof messages> = {
  VersionsDiffer: { level: "watch", consequences: [] },
};

/** Merges an engine's declarations with those of the shared message files, which lack the engine's prefix. */
export function declareFindings<S>(
  engine: string,
  own: FindingTable<S>,
  ...shared: readonly FindingTable<S>[]
): FindingTable<S> {
  const prefixed = [serverFindings, ...shared].map((table) =>
    Object.fromEntries(Object.entries(table).map(([name, entry]) => [`${engine}/${name}`, entry])),
  );
  return mergeFindings<S>(...prefixed, own);
}
