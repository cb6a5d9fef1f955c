// The server's files, and the checks that `findings.ts` uses.
import type { Check, CheckResult, EngineDiagnostics, Inquiry } from "../../../api/investigation";
import { checkEach, selectNamedIn, selectSubject } from "../../../shared/investigate/causes";
import { checkLog, checkLogs } from "../../../shared/investigate/check-logs";
import { checkProcesses } from "../../../shared/investigate/check-process";
import type { kafkaSettings } from "../../settings";
import { findServer, type KafkaSnapshot } from "../../snapshot";
import { explainTopicSize, listKafkaFiles } from "./disk";
import { createExitChecks } from "./exit";
import {
  checkAbsentReplicas,
  checkControllerLinks,
  checkLoginLogs,
  checkReplicaLinks,
  checkStoppedControllers,
  selectFencedFollowers,
  selectLaggingFollowers,
} from "./peers";

export const selectBrokers = ({ servers, snapshot }: Inquiry<KafkaSnapshot>): Inquiry<KafkaSnapshot>["servers"] =>
  servers.filter(({ member, isStopped }) => isStopped && findServer(snapshot, member)?.memberConfig.settings.isBroker);

/** Kafka's default logging configuration gives the cleaner a file of its own. */
export function checkCleanerLog(inquiry: Inquiry<KafkaSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), (server) => {
    const logFile = findServer(inquiry.snapshot, server.member)?.memberConfig.settings.logFile ?? "";
    const check = { failure: /Error due to|Unexpected exception thrown when cleaning/, isLoggedOnce: true } as const;
    if (logFile === "") return checkLog(inquiry, server, check);
    return checkLog(inquiry, server, check, { kind: "file", path: logFile.replace(/[^/]+$/, "log-cleaner.log") });
  });
}

export const controllerChecks = [checkControllerLinks(selectSubject), checkLoginLogs(selectSubject)];
const laggingControllers = selectNamedIn("members");

export const controllersBehindChecks: readonly Check<KafkaSnapshot>[] = [
  checkStoppedControllers,
  checkControllerLinks(laggingControllers),
  checkProcesses(laggingControllers),
  checkLoginLogs(laggingControllers),
];

export const partitionsLackReplicasChecks: readonly Check<KafkaSnapshot>[] = [
  checkControllerLinks(selectFencedFollowers),
  checkAbsentReplicas,
  checkReplicaLinks,
  checkProcesses(selectLaggingFollowers),
  checkLoginLogs(selectLaggingFollowers),
];

export const logDirectoryFailedChecks: readonly Check<KafkaSnapshot>[] = [
  checkLogs({
    failure: /ERROR.{0,80}(?:Error while|Disk error while|Failed to create or validate data directory)/,
    isLoggedOnce: true,
  }),
];

export const coordinatorStuckLoadingChecks: readonly Check<KafkaSnapshot>[] = [
  checkLogs({
    failure: /Error loading offsets|Failed to load metadata from|lang\.OutOfMemoryError/,
    isLoggedOnce: true,
  }),
];

export const kafkaDiagnostics: EngineDiagnostics<typeof kafkaSettings, KafkaSnapshot> = {
  exitChecks: createExitChecks(selectSubject),
  listFiles: listKafkaFiles,
  explainContent: explainTopicSize,
};
