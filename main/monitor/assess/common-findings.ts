// Collects the findings that belong to no engine.
import { contradictedSettingsFindings } from "../../engines/api/contradicted-settings";
import {
  type CommonFinding,
  type FindingProperties,
  collectTraits,
  collectConsequences,
} from "../../engines/api/findings";
import { checkClientPort } from "../../engines/shared/investigate/check-client-port";
import { checkNewLogErrors } from "../../engines/shared/investigate/check-new-errors";
import { activityFindings } from "./activity/findings";
import { anomalyFindings } from "./anomalies";
import { backupFindings } from "./backups";
import { capacityFindings } from "./capacity-forecast";
import { certificateFindings } from "./certificates";
import { disagreementFindings } from "./disagreements";
import { limitFindings } from "./limits/assess-limits";
import { lostRedundancyFindings } from "./readiness";
import { throughputFindings } from "./throughput-drops";

/** `defineEngine` adds these to each engine that can raise them. */
type RaisedByEngines =
  | "assess/EngineUnknown"
  | "discover/MemberNotMonitored"
  | "discover/VersionUnsupported"
  | "verify/DataDiffers"
  | "safety/FailoverBlocked"
  | "safety/SuccessorDiffers"
  | "safety/SuccessorLacksData"
  | "safety/WritesMayBeSkipped";

/** A finding that no rule raises may get its level, kind and `explains` where it is created. */
type Declared = Partial<FindingProperties<unknown>> & Pick<FindingProperties<unknown>, "consequences">;

/** The findings that `assessPoll` looks for in every cluster. */
export const assessedFindings = {
  ...activityFindings,
  ...anomalyFindings,
  ...backupFindings,
  ...capacityFindings,
  ...certificateFindings,
  ...disagreementFindings,
  ...limitFindings,
  ...lostRedundancyFindings,
  ...throughputFindings,
  ...contradictedSettingsFindings,
};

export const commonFindings = {
  ...assessedFindings,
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
  "assess/InMaintenance": { consequences: [] },
  "investigate/ServerAtFault": { consequences: [], checks: "states-its-cause" },
  "limit/NotPermitted": { consequences: ["some-clients-refused unchecked"] },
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
  // Readiness has a question of its own about a returning primary.
  "safety/StartCheckMissing": { consequences: [] },
  "safety/StartCheckOutdated": { consequences: [] },
  "team/FenceUnmonitored": { consequences: ["data-lost eventually"] },
  "team/RecoveryElsewhere": { consequences: [] },
  "team/RecoveryWaits": { consequences: [] },
  "team/RunUnfinished": { consequences: [] },
  "team/StrandedWrites": { traits: ["past-event"], consequences: ["data-lost now"] },
  "team/WatchSilent": { consequences: [] },
} satisfies Record<Exclude<CommonFinding, RaisedByEngines>, Declared>;

export const commonTraits = collectTraits<never>(commonFindings);
export const commonConsequences = collectConsequences<never>(commonFindings);
