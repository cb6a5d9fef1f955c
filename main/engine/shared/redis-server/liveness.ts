import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type ProbeQuery, type Probe } from "../../../probe/probe";
import { quoteShellArgs } from "../../../ssh/quote";
import { buildActivityScript, parseActivity, type ProcessActivityStats } from "../process-activity";
import type { Liveness } from "../process-liveness";
import { getRedisServiceControl, findInternalPort, type RedisServerConfig } from "./settings";
import { findContainer } from "../control/container";
import { buildProcessOwnerTest } from "../control/identity";
import { findDirectControl } from "../service-control";

/** NSpid lists one number for each PID namespace that the process is in. */
const isOnHostScript = `{ inner=; while read -r field _ inner; do [ "$field" = NSpid: ] && break; inner=; done <"$d/status"; [ -z "$inner" ]; }`;

/**
 * Builds a script, using only shell builtins, that sets `found` to the stat line of the process serving the port. The
 * process in the PID file is checked first, so the others are scanned only if something is wrong. A server shows its
 * address in its title (`/usr/bin/redis-server 0.0.0.0:6379 [cluster]`). Background save processes have the same name
 * but a different title, and zombies are skipped. If the process of the PID file or service serves another port, the
 * member is running but its configured port is wrong.
 */
function buildProcessSearchScript(memberConfig: RedisServerConfig): string {
  const pidFile = maySharePidFile(memberConfig) ? "" : memberConfig.settings.pidFile;
  const port = findInternalPort(memberConfig);
  const control = getRedisServiceControl(memberConfig);
  const owns = buildProcessOwnerTest(control, "$d");
  // Containers on a bridge network can all use the same port, and a manually started server on the host may use it too.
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
 * Manually started servers on one host often share a PID file, by default or through a copied configuration, so the
 * file may name another server. The file is still used if the configured port differs from the discovered one.
 */
function maySharePidFile(memberConfig: RedisServerConfig): boolean {
  const { pidFile, port } = memberConfig.settings;
  const control = findDirectControl(getRedisServiceControl(memberConfig));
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
export function parseLiveness(text: string): Liveness {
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

export function createRedisLivenessProbe(memberConfig: RedisServerConfig): Probe<Liveness> {
  return { ask: buildReadQuery(memberConfig, buildLivenessScript(memberConfig)), parse: parseLiveness };
}

export function createRedisActivityProbe(memberConfig: RedisServerConfig): Probe<ProcessActivityStats> {
  const script = `${buildProcessSearchScript(memberConfig)}
[ -z "$found" ] || ${buildActivityScript('"${found%% *}"', findInternalPort(memberConfig))}`;
  return { ask: buildReadQuery(memberConfig, script), parse: parseActivity, asked: "when-silent" };
}

function buildReadQuery({ settings }: RedisServerConfig, script: string): ProbeQuery {
  return { kind: "read", script, ...(settings.hidesProcesses && { runAs: "root" }) };
}
