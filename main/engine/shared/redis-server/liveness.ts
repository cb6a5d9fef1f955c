import { sentence } from "../../../../contract/i18n/message";
import { NotThere, ParseError, type Ask, type Probe } from "../../../probe/probe";
import { quote } from "../../../ssh/quote";
import { activityScript, parseActivity, type Activity } from "../process-activity";
import type { Liveness } from "../process-liveness";
import { controlOfServer, findOwnPort, type RedisServerSite } from "./settings";
import { findContainer } from "../control/container";
import { ownsProcessScript } from "../control/identity";
import { findDirectControl } from "../service-control";

/** NSpid lists one number for each PID namespace that the process is in. */
const isOnHostScript = `{ inner=; while read -r field _ inner; do [ "$field" = NSpid: ] && break; inner=; done <"$d/status"; [ -z "$inner" ]; }`;

/**
 * Leaves the stat line of the process that serves the port in `found`. Builtins only. The process named by the pid file is looked at first, so that all others are only where something is wrong. A server
 * writes its address into its title (`/usr/bin/redis-server 0.0.0.0:6379 [cluster]`); its saving children keep its name and have a title of
 * their own. A zombie has no title and serves nobody. A process of the pid file or of the unit that serves another port is the member itself,
 * asked at the wrong one.
 */
function searchScript(site: RedisServerSite): string {
  const pidFile = maySharePidFile(site) ? "" : site.settings.pidFile;
  const port = findOwnPort(site);
  const control = controlOfServer(site);
  const owns = ownsProcessScript(control, "$d");
  // Containers on a bridge network can all use the same port, which a hand-started server on the host may use too.
  const filter =
    findContainer(control) !== null
      ? (owns ?? ":")
      : control?.kind === "plain" && control.environment !== undefined
        ? isOnHostScript
        : ":";
  return `f=${quote([pidFile])} found= unclear= elsewhere= p=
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
 * Hand-started servers on one host often share a PID file, by default or through a copied configuration. Its process is then a neighbour
 * on another port. The file still counts if the port is no longer the discovered one.
 */
function maySharePidFile(site: RedisServerSite): boolean {
  const { pidFile, port } = site.settings;
  const control = findDirectControl(controlOfServer(site));
  if (control?.kind !== "plain" || control.match?.includes(`:${port}`) === false) return false;
  return control.hasTwin === true || /^(?:\/var)?\/run\/(?:redis|valkey)\.pid$/.test(pidFile);
}

function livenessScript(site: RedisServerSite): string {
  return `${searchScript(site)}
if [ -n "$found" ]; then echo "running $found"
elif [ ! -r /proc/1/comm ]; then echo closed
elif [ -n "$elsewhere" ]; then echo elsewhere
elif [ -n "$unclear" ]; then echo unclear
else echo absent; fi`;
}

/**
 * ```
 * running 57 (redis-server) S 1 57 57 0 -1 4194304 …
 * ```
 * or one of `absent`, `elsewhere` (it runs and serves another port), `unclear` (a process without an address in its title) and `closed` (the
 * login sees only its own processes).
 */
export function parseLiveness(text: string): Liveness {
  const line = text.trim();
  if (line === "absent") return { kind: "not-running" };
  if (line === "elsewhere") throw new NotThere(sentence("probe/process-serves-other-port"));
  if (line === "unclear") throw new NotThere(sentence("probe/processes-unclear"));
  if (line === "closed") throw new NotThere(sentence("probe/processes-closed"));
  const found = /^running (\d+) \(.*\) (\w) /.exec(line);
  if (found === null) throw new ParseError("whether the server runs", line);
  // T: stopped by a signal; it holds its port and answers nobody.
  return { kind: "running", pid: Number(found[1]), isStopped: found[2] === "T" || found[2] === "t", ageMs: null };
}

export function livenessProbe(site: RedisServerSite): Probe<Liveness> {
  return { ask: buildRead(site, livenessScript(site)), parse: parseLiveness };
}

export function serverActivityProbe(site: RedisServerSite): Probe<Activity> {
  const script = `${searchScript(site)}
[ -z "$found" ] || ${activityScript('"${found%% *}"', findOwnPort(site))}`;
  return { ask: buildRead(site, script), parse: parseActivity, asked: "when-silent" };
}

function buildRead({ settings }: RedisServerSite, script: string): Ask {
  return { kind: "read", script, ...(settings.hidesProcesses && { runAs: "root" }) };
}
