import type { EngineLogs } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { hadoopLogs } from "../../shared/hadoop/logs";
import type { yarnSettings } from "../settings";
import { hadoopLogMarks } from "../../shared/hadoop/log-marks";

export const yarnLogs: EngineLogs<typeof yarnSettings> = {
  ...hadoopLogs,
  clientErrors:
    /AccessControlException|Auth failed for|Incorrect (?:RPC )?[Hh]eader|InvalidResourceRequestException|AuditLogger|Exit code from container|Exception from container-launch|Container exited with a non-zero|is running (?:\d+B )?beyond /,
  clientText: /[Dd]iagnostics?[:=]|User class threw|Exception from container-launch|Container exited with a non-zero/,
  marks: hadoopLogMarks,
  patterns: [
    {
      code: "yarn/log.no-address",
      level: "critical",
      pattern: /Retrying connect to server: 0\.0\.0\.0\/0\.0\.0\.0:803\d/,
    },
    {
      code: "yarn/log.cannot-recover",
      level: "critical",
      pattern: /Failed to load\/recover state|NativeDB\$DBException: Corruption/,
    },
    {
      code: "yarn/log.too-small",
      level: "critical",
      pattern: /Message from ResourceManager: .{0,200}doesn't satisfy minimum allocations/,
    },
    {
      code: "yarn/log.not-admitted",
      level: "critical",
      pattern: /Message from ResourceManager: Disallowed NodeManager/,
    },
    {
      code: "yarn/log.aux-service",
      level: "critical",
      pattern:
        /in yarn\.nodemanager\.aux-services is invalid|No class defi[a-z]{3} for|Class \S+(?:ShuffleService|ShuffleHandler) not found/,
    },
    { code: "yarn/log.port-in-use", level: "critical", pattern: /java\.net\.BindException/ },
    {
      code: "yarn/log.cannot-become-active",
      level: "critical",
      pattern:
        /(?:Error when|Exception while|failed to) transition(?:ing)? to (?:A|a)ctive|RMFatalEvent of type TRANSITION_TO_ACTIVE_FAILED/,
    },
    {
      code: "yarn/log.store-failed",
      level: "critical",
      pattern: /RMFatalEvent of type STATE_STORE|State store operation failed/,
    },
    {
      code: "yarn/log.disks-bad",
      level: "degraded",
      pattern:
        /Directory .* error, (?:used space above threshold|free space below limit)|Disk\(s\) failed|Most of the disks failed/,
    },
    { code: "yarn/log.node-unhealthy", level: "degraded", pattern: /reported UNHEALTHY with details/ },
    { code: "yarn/log.node-lost", level: "degraded", pattern: /Deactivating Node .* as it is now LOST/ },
    {
      code: "yarn/log.memory-exceeded",
      level: "degraded",
      pattern: /is running (?:\d+B )?beyond (?:the )?'?(?:physical|virtual)'? memory limit/i,
    },
    { code: "yarn/log.refused", level: "degraded", pattern: /Disallowed NodeManager (?:from|nodeId)/ },
    {
      code: "yarn/log.became-active",
      changesRole: true,
      level: "watch",
      noticesLoss: true,
      pattern: /Transitioned to active state/,
    },
    { code: "yarn/log.became-standby", level: "watch", pattern: /Transitioned to standby state/ },
    {
      code: "yarn/log.session-lost",
      level: "watch",
      pattern: /Session expired\. Entering neutral mode|Terminating ZK connection|Lost contact with Zookeeper/,
    },
    { code: "yarn/log.pause", level: "watch", pattern: /Detected pause in JVM or host machine/ },
    ...createStartFailurePatterns("yarn", {
      configuration:
        /[Ee]rror parsing conf|Does not contain a valid host:port authority|Illegal capacity of|ClassNotFoundException: Class \S+ not found/,
      locked: /IO error: lock \S+LOCK/,
    }),
  ],
};
