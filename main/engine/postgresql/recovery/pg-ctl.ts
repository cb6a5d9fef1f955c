import type { Command } from "../../../ssh/access";
import { quote } from "../../../ssh/quote";
import type { Effect } from "../../engine";
import { controlEffect, startEffect, stopEffect } from "../../shared/service";
import { controlOf, type ServiceControl } from "../../shared/service-control";
import type { PostgresqlSite } from "../settings";
import type { Server } from "../snapshot";
import { buildTool, isInContainer } from "../tools";

/**
 * Starts a server with the options in postmaster.opts, as `pg_ctl restart` would, but never stops one. The file is read on the host because
 * it may hold a password. A relative -D is replaced, since the directory it was relative to is unknown. PGPORT counts only if neither the
 * options nor the configuration name a port.
 */
const startScript = String.raw`pg_ctl=$1 data=$2 config=$3 log=$4 seconds=$5; export PGPORT="$6"
options=$(sed -n '1s/^[^"]*//p' "$data/postmaster.opts" 2>/dev/null)
directory=$(printf '%s\n' "$options" | sed -n 's|.*"-D" "\(/[^"]*\)".*|\1|p')
options=$(printf '%s\n' "$options" | sed 's|"-D" "[^"]*" *||g')
case $config in ""|"$data/postgresql.conf") ;; *) case $options in *config[_-]file*) ;; *) options="$options -c \"config_file=$config\"" ;; esac ;; esac
[ -n "$directory" ] || directory=$data
"$pg_ctl" start -w -t "$seconds" -D "$directory" -l "$log" -o "$options" || { tail -n 5 "$log" >&2; exit 1; }`;

export function buildPgCtl(site: PostgresqlSite, ...words: readonly string[]): Command {
  const { binDirectory, dataDirectory } = site.settings;
  return buildTool(site, [`${binDirectory}/pg_ctl`, ...words, "-D", dataDirectory], "running");
}

/** Describes a server without a service manager to the planner, which checks its program and files before anything is stopped. */
function describeByHand({
  settings: { binDirectory, dataDirectory, configFile, logFile },
}: PostgresqlSite): ServiceControl {
  return {
    kind: "script",
    start: [`${binDirectory}/pg_ctl`, "start", "-D", dataDirectory],
    stop: [`${binDirectory}/pg_ctl`, "stop", "-D", dataDirectory],
    workingDirectory: "/",
    environment: {},
    ...(logFile !== "" && { outputFile: logFile }),
    files: [`${binDirectory}/postgres`, `${dataDirectory}/PG_VERSION`, ...(configFile === "" ? [] : [configFile])],
  };
}

export function buildStartEffect(site: PostgresqlSite, withinMs: number): Effect {
  const { control, logFile, binDirectory, dataDirectory, configFile, account, port, environment } = site.settings;
  const service = controlOf(control);
  if (service !== null) return startEffect(service, account);
  // Make pg_ctl time out before the step does, so that its error message is shown.
  const seconds = String(withinMs / 1000 - 30);
  const log = logFile === "" ? `${dataDirectory}/startup.log` : logFile;
  const args = [`${binDirectory}/pg_ctl`, dataDirectory, configFile, log, seconds, String(port)];
  const variables = environment.split(/\s+/).filter((word) => /^\w+=/.test(word));
  const shell = ["/bin/sh", "-c", startScript, "sh", ...args] as const;
  const command: Command = { argv: variables.length === 0 ? shell : ["env", ...variables, ...shell], runAs: account };
  return controlEffect(command, "start", describeByHand(site), account);
}

export function buildStopEffect({ site, liveness }: Server): Effect {
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
  const { control, account } = site.settings;
  const service = controlOf(control);
  if (pid > 0 && (service?.kind === "supervisor" || service?.kind === "runit"))
    return withInterrupt(stopEffect(service, account, pid), pid);
  // Use pg_ctl for a process without a service manager. It would otherwise get SIGTERM, which makes PostgreSQL wait for
  // every client to disconnect.
  if (service !== null && service.kind !== "plain") return withFastShutdown(site, stopEffect(service, account, pid));
  const command = buildPgCtl(site, "stop", "-m", "fast", "-w", "-t", "60");
  return controlEffect(command, "stop", service ?? describeByHand(site), account, pid);
}

/**
 * Adds a fast shutdown to a container's stop command. An image without STOPSIGNAL gets SIGTERM, so PostgreSQL would
 * wait for its clients until the runtime kills it. The fast shutdown is requested after the runtime's stop has started,
 * because a restart policy would otherwise restart the container. It fails harmlessly if the server has already exited.
 */
function withFastShutdown(site: PostgresqlSite, stop: Effect): Effect {
  const fast = buildPgCtl(site, "stop", "-m", "fast", "-W");
  if (!isInContainer(site) || stop.kind !== "run" || stop.command.runAs !== fast.runAs) return stop;
  const script = `${quote(stop.command.argv)} & sleep 2; ${quote(fast.argv)} >/dev/null 2>&1; wait $!`;
  return { ...stop, command: { ...stop.command, argv: ["/bin/sh", "-c", script] } };
}

/** supervisor and runit also stop with SIGTERM. A following SIGINT turns the smart shutdown into a fast one. */
function withInterrupt(stop: Effect, pid: number): Effect {
  if (stop.kind !== "run") return stop;
  const script = `${quote(stop.command.argv)} & sleep 2; kill -INT ${pid} 2>/dev/null; wait $!`;
  return { ...stop, command: { ...stop.command, argv: ["/bin/sh", "-c", script] } };
}
