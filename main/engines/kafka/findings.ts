import type { FindingCode } from "../../../contract/model/health";
import type { EngineFindings } from "../api/findings";
import { checkFileHolder } from "../shared/investigate/check-clients";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { declareFindings } from "../shared/findings";
import { selectSubject } from "../shared/investigate/causes";
import {
  checkCleanerLog,
  controllerChecks,
  controllersBehindChecks,
  coordinatorStuckLoadingChecks,
  logDirectoryFailedChecks,
  partitionsLackReplicasChecks,
  selectBrokers,
} from "./diagnostics";
import { checkConsumers } from "./diagnostics/consumers";
import { checkLogDirectory } from "./diagnostics/disk";
import { createExitChecks } from "./diagnostics/exit";
import { checkAutomaticRebalance } from "./diagnostics/leaders";
import { checkLoginLogs, checkQuorumLinks, selectRunningControllers } from "./diagnostics/peers";
import { checkFollowerWait, failingRequestChecks } from "./diagnostics/requests";
import { checkLagSpread } from "./diagnostics/lag";
import type messages from "./messages.en.json";
import type { KafkaSnapshot } from "./snapshot";

const serverFindingCodes: readonly FindingCode[] = ["kafka/ServerStopped", "kafka/ServerHung"];

const own: EngineFindings<keyof typeof messages, KafkaSnapshot> = {
  "kafka/AdvertisesLoopback": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
  },
  "kafka/BrokerEmpty": { level: "watch", kind: "placement", consequences: [] },
  "kafka/BrokerFenced": { level: "degraded", consequences: ["replication-stops now"], checks: controllerChecks },
  "kafka/BrokersShareAddress": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["kafka/PartitionsLackReplicas", "kafka/PartitionsReadOnly"],
    checks: "states-its-cause",
  },
  "kafka/ControllersBehind": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: controllersBehindChecks,
  },
  "kafka/CoordinatorStuckLoading": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: coordinatorStuckLoadingChecks,
  },
  "kafka/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
  },
  "kafka/GroupFallsBehind": {
    level: "watch",
    thresholds: ["consumer-lag"],
    consequences: ["data-lost eventually"],
    checks: [checkLagSpread],
  },
  "kafka/GroupHeldBack": { level: "watch", consequences: ["some-clients-refused now"] },
  "kafka/GroupKeepsRebalancing": {
    level: "degraded",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "kafka/GroupLeftAlone": { level: "watch", consequences: [] },
  "kafka/GroupStandsStill": { level: "watch", consequences: [], checks: [checkConsumers] },
  "kafka/HasLastCopies": {
    level: "degraded",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "kafka/InternalTopicNotReplicated": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused on-failure"],
  },
  "kafka/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: createExitChecks(selectSubject),
  },
  "kafka/LeadersNotPreferred": {
    level: "watch",
    kind: "placement",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkAutomaticRebalance],
  },
  "kafka/LogDirectoryFailed": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: logDirectoryFailedChecks,
  },
  "kafka/LogDirectoryFull": {
    level: "watch",
    consequences: ["replication-stops eventually"],
    checks: [checkLogDirectory],
  },
  "kafka/MetadataOutdated": { level: "degraded", consequences: ["some-clients-refused now"], checks: controllerChecks },
  "kafka/NoBroker": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: createExitChecks(selectBrokers),
  },
  "kafka/NoQuorum": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["some-clients-refused now", "some-clients-refused on-failure"],
    explains: serverFindingCodes,
    checks: [checkQuorumLinks, checkLoginLogs(selectRunningControllers)],
  },
  "kafka/NoZooKeeper": {
    level: "critical",
    consequences: ["some-clients-refused now", "some-clients-refused on-failure", "start-fails on-restart"],
    explains: ["kafka/ServerPartlyRead", "kafka/PartitionsNotTold"],
    checks: "states-its-cause",
  },
  "kafka/OfAnotherCluster": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "kafka/OffsetsNotCompacted": {
    level: "watch",
    consequences: ["some-clients-refused on-leader-change"],
    checks: [checkCleanerLog],
  },
  "kafka/OffsetsTopicCannotBeCreated": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "kafka/PartitionsAtMinimum": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "kafka/PartitionsLackReplicas": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    explains: ["kafka/PartitionsAtMinimum"],
    checks: partitionsLackReplicasChecks,
  },
  "kafka/PartitionsNotTold": { level: "unknown", kind: "data", consequences: [] },
  "kafka/PartitionsOffline": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: ["kafka/HasLastCopies", ...serverFindingCodes, "kafka/PartitionsLackReplicas"],
    checks: "states-its-cause",
  },
  "kafka/PartitionsReadOnly": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: [...serverFindingCodes, "kafka/PartitionsLackReplicas"],
    checks: "states-its-cause",
  },
  "kafka/PartitionsShareRack": { level: "watch", kind: "placement", consequences: [] },
  "kafka/PeerAddressOutdated": { level: "watch", consequences: [], checks: [] },
  "kafka/RackMissing": { level: "watch", consequences: [] },
  "kafka/ReassignmentRunning": { level: "watch", consequences: [] },
  "kafka/ReplicasOnUnknownBroker": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["kafka/PartitionsLackReplicas", "kafka/BrokerEmpty"],
    checks: "states-its-cause",
  },
  "kafka/RunsWithZooKeeper": { level: "watch", consequences: [] },
  "kafka/ServerHung": { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
  "kafka/ServerNotRead": { level: "unknown", consequences: [] },
  "kafka/ServerPartlyRead": { level: "unknown", consequences: [] },
  "kafka/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: createExitChecks(selectSubject),
  },
  "kafka/ServersUnwatched": { level: "watch", consequences: [] },
  "kafka/ThrottleLeft": { level: "watch", consequences: ["replication-stops eventually"] },
  "kafka/TransactionHangs": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["kafka/GroupHeldBack"],
    checks: "states-its-cause",
  },
  "kafka/UncleanElectionAllowed": { level: "watch", consequences: ["data-lost on-failure"] },
  "kafka/UpgradeNotFinalized": { level: "watch", consequences: [] },
  "kafka/WritesStalled": {
    level: "critical",
    consequences: { usually: ["replication-stops now"], ifCritical: ["some-clients-refused now"] },
    explains: ["kafka/ServerNotRead", "kafka/ServerPartlyRead"],
    checks: "states-its-cause",
  },

  // What differs here for the shared and the common findings.
  "assess/RequestsFailing": { checks: failingRequestChecks },
  "assess/RequestsSlow": { checks: [checkFollowerWait] },
};

export const findings = declareFindings<KafkaSnapshot>("kafka", own, addressCheckFindings);
