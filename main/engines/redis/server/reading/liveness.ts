import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type ProbeQuery, type Probe } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Command } from "../../../../remote/ssh/access";
import {
  buildCpuAndConnectionsScript,
  parseActivity,
  type ProcessActivityStats,
} from "../../../shared/process/process-activity";
import type { ProcessRunningState } from "../../../shared/process/process-liveness";
import { findContainer } from "../../../shared/control/container";
import { buildProcessInServiceTest } from "../../../shared/control/identity";
import { getUnderlyingProcessControl } from "../../../shared/control/service-control";
import { getRedisServiceControl, getRedisListenPort, type RedisServerConfig } from "../settings";

/**
 * Shell test that succeeds if a process runs directly on the host and not in a container. Such a process has only one
 * number in the NSpid line of its /proc status file.
 */
const isOnHostScript = `{ inner=; while read -r field _ inner; do [ "$field" = NSpid: ] && break; inner=; done <"$d/status"; [ -z "$inner" ]; }`;

/**
 * Builds a shell script that finds the Redis process for the member's port and stores its /proc stat line in `found`.
 * It matches the port in the process title (`/usr/bin/redis-server 0.0.0.0:6379 [cluster]`) and skips background saves
 * and zombies. The process in the PID file is checked first, so a full scan is rarely needed. The script sets
 * `elsewhere` if the member's process serves a different port. It uses only shell builtins.
 */
function buildProcessSearchScript(memberConfig: RedisServerConfig): string {
  const pidFile = maySharePidFile(memberConfig) ? "" : memberConfig.settings.pidFile;
  const port = getRedisListenPort(memberConfig);
  const control = getRedisServiceControl(memberConfig);
  const owns = buildProcessInServiceTest(control, "$d");
  // Containers and the host can all use the same port number, so the port alone does not identify the server. For a
  // server in a container, consider only that container's processes. For a manually started server, consider only
  // processes outside containers.
  const filter =
    findContainer(control) !== null
      ? (owns ?? ":")
      : control?.kind === "plain" && control.environment !== undefined
        ? isOnHostScript
        : ":";
  return `f=${quoteShellArgs([pidFile])} found= unclear= elsewhere= p=
[ -n "$f" ] && [ -r "$f" ] && read -r p <"$f"
for d in "/proc/\${p:-none}" /proc/[0-9]*; do
 name=; [ -r "$d/comm" ] && read -r name <"$d/comm"
 case $name in redis-server|redis-sentinel|valkey-server|valkey-sentinel) ;; *) continue ;; esac
 line=; read -r line <"$d/stat"; case \${line##*) } in ''|[ZX]*) continue ;; esac
 ${filter} || continue
 title=; read -r title <"$d/cmdline"
 case $title in *redis-rdb-*|*redis-aof-*|*redis-module-*|*valkey-rdb-*|*valkey-aof-*|*valkey-module-*) ;;
 *:${port}|*:${port}" "*) found=$line; break ;;
 *:[0-9]*) [ "$d" = "/proc/$p" ] && elsewhere=1
  ${owns ?? "false"} && elsewhere=1 ;;
 *) unclear=1 ;; esac
done 2>/dev/null`;
}

/**
 * Returns true if another Redis server may have overwritten this server's PID file, so that the file must be ignored.
 * Manually started servers on one host often share a PID file, through the default path or a copied configuration.
 * Always returns false if this server's port setting in Evenkeel has been changed since discovery.
 */
function maySharePidFile(memberConfig: RedisServerConfig): boolean {
  const { pidFile, port } = memberConfig.settings;
  const control = getUnderlyingProcessControl(getRedisServiceControl(memberConfig));
  if (control?.kind !== "plain" || control.match?.includes(`:${port}`) === false) return false;
  return control.hasTwin === true || /^(?:\/var)?\/run\/(?:redis|valkey)\.pid$/.test(pidFile);
}

function buildLivenessScript(memberConfig: RedisServerConfig): string {
  return `${buildProcessSearchScript(memberConfig)}
if [ -n "$found" ]; then echo "running $found"
elif [ ! -r /proc/1/comm ]; then echo closed
elif [ -n "$elsewhere" ]; then echo elsewhere
elif [ -n "$unclear" ]; then echo unclear
else echo absent; fi`;
}

/**
 * Parses output such as:
 * ```
 * running 57 (redis-server) S 1 57 57 0 -1 4194304 …
 * ```
 * Other results are `absent`, `elsewhere` (the server is running on another port), `unclear` (a process has no address
 * in its title) and `closed` (the SSH user can see only its own processes).
 */
export function parseLiveness(text: string): ProcessRunningState {
  const line = text.trim();
  if (line === "absent") return { kind: "not-running" };
  if (line === "elsewhere") throw new ValueUnavailableError(createMessage("probe/process-serves-other-port"));
  if (line === "unclear") throw new ValueUnavailableError(createMessage("probe/processes-unclear"));
  if (line === "closed") throw new ValueUnavailableError(createMessage("probe/processes-closed"));
  const found = /^running (\d+) \(.*\) (\w) /.exec(line);
  if (found === null) throw new ParseError("whether the server runs", line);
  // State T means stopped by a signal: the process keeps its port open but does not respond.
  return { kind: "running", pid: Number(found[1]), isStopped: found[2] === "T" || found[2] === "t", ageMs: null };
}

export function createRedisLivenessProbe(memberConfig: RedisServerConfig): Probe<ProcessRunningState> {
  return { ask: buildReadQuery(memberConfig, buildLivenessScript(memberConfig)), parse: parseLiveness };
}

export function createRedisProcessActivityProbe(memberConfig: RedisServerConfig): Probe<ProcessActivityStats> {
  const script = `${buildProcessSearchScript(memberConfig)}
[ -z "$found" ] || ${buildCpuAndConnectionsScript('"${found%% *}"', getRedisListenPort(memberConfig))}`;
  return { ask: buildReadQuery(memberConfig, script), parse: parseActivity, asked: "when-silent" };
}

function buildReadQuery({ settings }: RedisServerConfig, script: string): ProbeQuery {
  return { kind: "read", script, ...(settings.hidesProcesses && { runAs: "root" }) };
}

/** Builds a command that terminates the server, for a plan that cannot know its process ID yet. */
export function buildTerminateCommand(memberConfig: RedisServerConfig): Command {
  const script = `${buildProcessSearchScript(memberConfig)}\n[ -z "$found" ] || kill -TERM "\${found%% *}"`;
  return { argv: ["/bin/sh", "-c", script], runAs: memberConfig.settings.account };
}
