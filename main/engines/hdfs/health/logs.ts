import type { EngineLogs } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { hadoopLogs } from "../../shared/hadoop/logs";
import type { hdfsSettings } from "../settings";
import { hdfsLogMarks } from "./log-marks";

export const hdfsLogs: EngineLogs<typeof hdfsSettings> = {
  ...hadoopLogs,
  clientErrors:
    /AccessControlException|Auth failed for|Incorrect (?:RPC )?[Hh]eader|LeaseExpiredException|AlreadyBeingCreatedException|QuotaExceededException/,
  clientText: null,
  marks: hdfsLogMarks,
  patterns: [
    {
      code: "hdfs/log.not-included",
      level: "critical",
      pattern: /denied communication with namenode because the host is not in the include-list/,
    },
    {
      code: "hdfs/log.address-unresolved",
      level: "critical",
      pattern: /denied communication with namenode because hostname cannot be resolved/,
    },
    {
      code: "hdfs/log.datanode-denied",
      level: "critical",
      pattern: /Datanode denied communication with namenode|DisallowedDatanodeException/,
    },
    {
      code: "hdfs/log.datanode-cloned",
      level: "critical",
      pattern: /UnregisteredNodeException|is attempting to report storage ID/,
    },
    {
      code: "hdfs/log.too-many-failed-volumes",
      level: "critical",
      pattern:
        /Too many failed volumes|All (?:specified )?directories (?:in dfs\.datanode\.data\.dir are invalid|have failed to load|are failed to load)/,
    },
    { code: "hdfs/log.cluster-id-mismatch", level: "critical", pattern: /Incompatible (?:clusterIDs|namespaceIDs)/ },
    {
      code: "hdfs/log.not-formatted",
      level: "critical",
      pattern: /NameNode is not formatted|storage directory does not exist or is not accessible/,
    },
    { code: "hdfs/log.port-in-use", level: "critical", pattern: /java\.net\.BindException/ },
    { code: "hdfs/log.fencing-failed", level: "critical", pattern: /Unable to fence service by any configured method/ },
    {
      code: "hdfs/log.journals-lost",
      level: "critical",
      pattern: /flush failed for required journal|Got too many exceptions to achieve quorum/,
    },
    { code: "hdfs/log.superseded", level: "critical", pattern: /IPC's epoch \d+ is less than the last promised epoch/ },
    { code: "hdfs/log.no-space", keepsRunning: true, level: "critical", pattern: /low on available disk space/ },
    {
      code: "hdfs/log.no-replicas",
      keepsRunning: true,
      failsRequests: true,
      level: "degraded",
      pattern: /could only be (?:written to \d+ of the \d+|replicated to \d+ nodes instead of) minReplication/,
    },
    { code: "hdfs/log.volume-failed", level: "degraded", pattern: /Removing (?:failed )?volumes?\b|failed volumes?:/i },
    {
      code: "hdfs/log.unwell",
      level: "watch",
      pattern: /Local service .* entered state: SERVICE_(?:NOT_RESPONDING|UNHEALTHY)/,
    },
    { code: "hdfs/log.taking-over", level: "watch", pattern: /Should fence: NameNode/ },
    {
      code: "hdfs/log.became-active",
      changesRole: true,
      level: "watch",
      noticesLoss: true,
      pattern: /Successfully transitioned NameNode .* to active state/,
    },
    {
      code: "hdfs/log.became-standby",
      level: "watch",
      pattern: /Successfully transitioned NameNode .* to standby state|Transitioned .* to standby/,
    },
    {
      code: "hdfs/log.fenced",
      level: "watch",
      noticesLoss: true,
      pattern: /Fencing successful by method/,
    },
    {
      code: "hdfs/log.session-lost",
      level: "watch",
      pattern: /Session expired\. Entering neutral mode|Terminating ZK connection/,
    },
    { code: "hdfs/log.pause", level: "watch", pattern: /Detected pause in JVM or host machine/ },
    {
      code: "hdfs/log.cannot-load",
      level: "critical",
      pattern:
        /There appears to be a gap in the edit log|Gap in transactions|Error replaying edit log|Failed to load (?:an )?FSImage file|Can't scan a pre-transactional edit log/,
    },
    ...createStartFailurePatterns("hdfs", {
      configuration:
        /[Ee]rror parsing conf|Invalid URI for NameNode address|Does not contain a valid host:port authority|Cannot start secure DataNode/,
      locked: /Cannot lock storage|It appears that another (?:node|namenode)/,
    }),
  ],
};
