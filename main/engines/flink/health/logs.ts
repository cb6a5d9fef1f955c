import { formatHostAndPort } from "../../../remote/probe/parse/connection-outcomes";
import type { EngineLogs, LogSource } from "../../api/logs";
import { hadoopLogs } from "../../shared/hadoop/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { getMemberKind, type FlinkMemberConfig, type flinkSettings } from "../settings";
import { buildApplicationsPath } from "../reading/yarn-application";
import { flinkLogMarks } from "./log-marks";

/**
 * Prints the end of the JobManager's log, which the NodeManager of its container serves. The ResourceManager's list names
 * that container as in `"amContainerLogs":"http://y2:8042/node/containerlogs/container_1797526639198_0001_01_000001/flink"`.
 * A standby redirects the request, and its host then prints an empty log, so that the lines are not shown twice.
 */
const containerLogScript = String.raw`list=$1 mark=$2 login=$3 count=$4
get() { curl -q -fgsSk --noproxy '*' -m 8 $login "$1"; }
apps=$(get "$list") || exit
case $apps in '{'*) ;; *) echo; exit ;; esac
apps=$(printf '%s\n' "$apps" | awk '{ gsub(/[{]"id":"application_/, "\n&"); print }' | grep -F -e "$mark" | sort -r)
url=$({ printf '%s\n' "$apps" | grep -F '"state":"RUNNING"'; printf '%s\n' "$apps"; } |
 sed -n 's|.*"amContainerLogs":"\(https\{0,1\}://[][A-Za-z0-9.:_-]*\)/node/containerlogs/\([a-z0-9_]*\)/.*|\1/ws/v1/node/containerlogs/\2|p' | head -n 1)
[ "$url" ] || { echo "YARN lists no container of this application." >&2; exit 1; }
get "$url/jobmanager.log?size=-1048576" | tail -n "$count"`;

function buildContainerLogSource({ settings }: FlinkMemberConfig): LogSource {
  const { host, port, yarnTls, kerberos, followsName, applicationName, applicationId } = settings;
  const list = `${yarnTls ? "https" : "http"}://${formatHostAndPort({ host, port })}${buildApplicationsPath(settings)}`;
  const mark = followsName ? `"name":${JSON.stringify(applicationName)}` : `"id":${JSON.stringify(applicationId)}`;
  const login = kerberos ? "--negotiate -u :" : "";
  return { kind: "command", command: { argv: ["/bin/sh", "-c", containerLogScript, "sh", list, mark, login] } };
}

function listLogSources(memberConfig: FlinkMemberConfig): readonly LogSource[] {
  if (getMemberKind(memberConfig) === "application") return [buildContainerLogSource(memberConfig)];
  return hadoopLogs
    .sources(memberConfig)
    .map((source) =>
      source.kind === "file" && source.path.includes("*") ? { kind: "numbered", pattern: source.path } : source,
    );
}

/** Flink's default log4j pattern starts with the same timestamp as Hadoop's. */
export const flinkLogs: EngineLogs<typeof flinkSettings> = {
  ...hadoopLogs,
  sources: listLogSources,
  clientErrors: /switched from (?:state )?\w+ to FAIL(?:ED|ING)/,
  clientText: /(?:to|terminal state) FAIL(?:ED|ING)|(?:Job|JobExecution|ProgramInvocation)Exception/,
  marks: flinkLogMarks,
  patterns: [
    {
      code: "flink/log.fatal",
      level: "critical",
      pattern: /Fatal error occurred (?:in the cluster entrypoint|while executing the TaskManager)/,
    },
    {
      code: "flink/log.application-failed",
      level: "critical",
      pattern: /Shutting \w+ down with application status FAILED/,
    },
    // A critical line counts as the cause of an exit, and a session's JobManager outlives its jobs.
    { code: "flink/log.job-failed", level: "degraded", pattern: /switched from state FAILING to FAILED/ },
    {
      code: "flink/log.state-mismatch",
      level: "degraded",
      pattern: /Failed to rollback to checkpoint\/savepoint|Cannot map checkpoint\/savepoint state for operator/,
    },
    {
      code: "flink/log.not-registered",
      level: "critical",
      pattern: /Could not register at the ResourceManager within/,
    },
    {
      code: "flink/log.no-slots",
      level: "degraded",
      pattern: /NoResourceAvailableException|Could not fulfill resource requirements of job/,
    },
    {
      code: "flink/log.heartbeat",
      level: "degraded",
      pattern:
        /[Hh]eartbeat of (?:TaskManager|JobManager|ResourceManager) with id \S+ +timed out|with id \S+ is no longer reachable/,
    },
    {
      code: "flink/log.checkpoint-failed",
      level: "degraded",
      pattern:
        /Failed to trigger (?:or complete )?checkpoint \d+|Checkpoint \d+ of job \w+ expired|Exceeded checkpoint tolerable failure threshold/,
    },
    { code: "flink/log.zookeeper", level: "degraded", pattern: /Connection to ZooKeeper (?:suspended|lost)/ },
    { code: "flink/log.job-restarting", level: "watch", pattern: /switched from state RUNNING to RESTARTING/ },
    {
      code: "flink/log.became-leader",
      changesRole: true,
      level: "watch",
      noticesLoss: true,
      pattern: /was granted leadership with leaderSessionID/,
    },
    { code: "flink/log.restored", level: "ok", pattern: /Restoring job \w+ from (?:Checkpoint|Savepoint) \d+/ },
    ...createStartFailurePatterns("flink", {
      configuration: /IllegalConfigurationException|Could not parse value '[^']*' for key/,
    }),
  ],
};
