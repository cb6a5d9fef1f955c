// How Kafka's findings are investigated.
import type { CheckResult, EngineDiagnostics, Inquiry } from "../../api/investigation";
import { checkEach, selectNamedIn, selectSubject } from "../../shared/investigate/causes";
import { checkLog, checkLogs } from "../../shared/investigate/check-logs";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { checkProcesses } from "../../shared/investigate/check-peers";
import { declareInvestigations } from "../../shared/investigate/declare";
import type { kafkaSettings } from "../settings";
import { findServer, type KafkaSnapshot } from "../snapshot";
import { checkConsumers } from "./consumers";
import { checkLogDirectory, explainTopicSize, listKafkaFiles } from "./disk";
import { checkDisplacedServers, createExitChecks } from "./exit";
import { checkAutomaticRebalance } from "./leaders";
import {
  checkAbsentReplicas,
  checkControllerLinks,
  checkLoginLogs,
  checkQuorumLinks,
  checkReplicaLinks,
  checkStoppedControllers,
  selectFencedFollowers,
  selectLaggingFollowers,
  selectRunningControllers,
} from "./peers";
import { checkFollowerWait, failingRequestChecks } from "./requests";

const listServers = ({ servers }: KafkaSnapshot): KafkaSnapshot["servers"] => servers;

const selectBrokers = ({ servers, snapshot }: Inquiry<KafkaSnapshot>): Inquiry<KafkaSnapshot>["servers"] =>
  servers.filter(({ member, isStopped }) => isStopped && findServer(snapshot, member)?.memberConfig.settings.isBroker);

/** Kafka's default logging configuration gives the cleaner a file of its own. */
function checkCleanerLog(inquiry: Inquiry<KafkaSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), (server) => {
    const logFile = findServer(inquiry.snapshot, server.member)?.memberConfig.settings.logFile ?? "";
    const check = { failure: /Error due to|Unexpected exception thrown when cleaning/, isLoggedOnce: true } as const;
    if (logFile === "") return checkLog(inquiry, server, check);
    return checkLog(inquiry, server, check, { kind: "file", path: logFile.replace(/[^/]+$/, "log-cleaner.log") });
  });
}

const controllerChecks = [checkControllerLinks(selectSubject), checkLoginLogs(selectSubject)];
const laggingControllers = selectNamedIn("members");

export const kafkaDiagnostics: EngineDiagnostics<typeof kafkaSettings, KafkaSnapshot> = {
  listFiles: listKafkaFiles,
  explainContent: explainTopicSize,
  investigations: declareInvestigations<KafkaSnapshot>("kafka", {
    "assess/RequestsFailing": failingRequestChecks,
    "assess/RequestsSlow": [checkFollowerWait],
    ServerStopped: createExitChecks(selectSubject),
    KeepsRestarting: createExitChecks(selectSubject),
    NoBroker: createExitChecks(selectBrokers),
    NoQuorum: [checkQuorumLinks, checkLoginLogs(selectRunningControllers)],
    ControllersBehind: [
      checkDisplacedServers,
      checkStoppedControllers,
      checkControllerLinks(laggingControllers),
      checkProcesses(listServers, laggingControllers),
      checkLoginLogs(laggingControllers),
    ],
    BrokerFenced: controllerChecks,
    MetadataOutdated: controllerChecks,
    PartitionsLackReplicas: [
      checkDisplacedServers,
      checkControllerLinks(selectFencedFollowers),
      checkAbsentReplicas,
      checkReplicaLinks,
      checkProcesses(listServers, selectLaggingFollowers),
      checkLoginLogs(selectLaggingFollowers),
    ],
    LogDirectoryFailed: [
      checkLogs({
        failure: /ERROR.{0,80}(?:Error while|Disk error while|Failed to create or validate data directory)/,
        isLoggedOnce: true,
      }),
      checkDirectories(),
    ],
    LogDirectoryFull: [checkLogDirectory],
    CoordinatorStuckLoading: [
      checkLogs({
        failure: /Error loading offsets|Failed to load metadata from|lang\.OutOfMemoryError/,
        isLoggedOnce: true,
      }),
    ],
    OffsetsNotCompacted: [checkCleanerLog],
    LeadersNotPreferred: [checkAutomaticRebalance],
    GroupKeepsRebalancing: "states-its-cause",
    GroupStandsStill: [checkConsumers],
    PartitionsOffline: "states-its-cause",
    PartitionsReadOnly: "states-its-cause",
    PartitionsAtMinimum: "states-its-cause",
    HasLastCopies: "states-its-cause",
    OfAnotherCluster: "states-its-cause",
    NoZooKeeper: "states-its-cause",
    WritesStalled: "states-its-cause",
    OffsetsTopicCannotBeCreated: "states-its-cause",
    BrokersShareAddress: "states-its-cause",
    ReplicasOnUnknownBroker: "states-its-cause",
    TransactionHangs: "states-its-cause",
  }),
};
