import type { Command } from "../../../../remote/ssh/access";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { RecoveryStepCommand } from "../../../api/recovery";
import { unsetOwnLocale } from "../../../shared/control/launch-commands";
import {
  createServiceControlStepCommand,
  createStartStepCommand,
  createStopStepCommand,
} from "../../../shared/control/service";
import { parseServiceControl, type ServiceControl } from "../../../shared/control/service-control";
import type { PostgresqlMemberConfig } from "../settings";
import type { PostgresServerSnapshot } from "../snapshot";
import { buildCommandAsPostgresUser, isInContainer } from "../reading/tools";

/**
 * A shell script that starts a server with pg_ctl, reusing the options in postmaster.opts. It reads that file on the
 * host, because the file may hold a password. A relative -D path is replaced with the known data directory. PGPORT
 * applies only if neither the options nor the configuration set a port.
 */
const startScript = String.raw`pg_ctl=$1 data=$2 config=$3 log=$4 seconds=$5; export PGPORT="$6"
options=$(sed -n '1s/^[^"]*//p' "$data/postmaster.opts" 2>/dev/null)
directory=$(printf '%s\n' "$options" | sed -n 's|.*"-D" "\(/[^"]*\)".*|\1|p')
options=$(printf '%s\n' "$options" | sed 's|"-D" "[^"]*" *||g')
case $config in ""|"$data/postgresql.conf") ;; *) case $options in *config[_-]file*) ;; *) options="$options -c \"config_file=$config\"" ;; esac ;; esac
[ -n "$directory" ] || directory=$data
"$pg_ctl" start -w -t "$seconds" -D "$directory" -l "$log" -o "$options" || { tail -n 5 "$log" >&2; exit 1; }`;

export function buildPgCtlCommand(memberConfig: PostgresqlMemberConfig, ...words: readonly string[]): Command {
  const { binDirectory, dataDirectory } = memberConfig.settings;
  return buildCommandAsPostgresUser(memberConfig, [`${binDirectory}/pg_ctl`, ...words, "-D", dataDirectory], "running");
}

/**
 * Describes the pg_ctl start and stop commands and the files that they need, for a server without a service manager.
 * The planner checks that these files exist before it stops the server.
 */
function describePgCtlControl({
  settings: { binDirectory, dataDirectory, configFile, logFile },
}: PostgresqlMemberConfig): ServiceControl {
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

export function buildPostgresStartCommand(memberConfig: PostgresqlMemberConfig, withinMs: number): RecoveryStepCommand {
  const { control, logFile, binDirectory, dataDirectory, configFile, account, port, environment } =
    memberConfig.settings;
  const service = parseServiceControl(control);
  if (service !== null) return createStartStepCommand(service, account);
  // Make pg_ctl time out before the step does, so that its error message is shown.
  const seconds = String(withinMs / 1000 - 30);
  const log = logFile === "" ? `${dataDirectory}/startup.log` : logFile;
  const args = [`${binDirectory}/pg_ctl`, dataDirectory, configFile, log, seconds, String(port)];
  const variables = environment.split(/\s+/).filter((word) => /^\w+=/.test(word));
  const names = variables.map((word) => word.slice(0, word.indexOf("=")));
  const shell = ["/bin/sh", "-c", unsetOwnLocale(startScript, names), "sh", ...args] as const;
  const command: Command = { argv: variables.length === 0 ? shell : ["env", ...variables, ...shell], runAs: account };
  return createServiceControlStepCommand(command, "start", describePgCtlControl(memberConfig), account);
}

export function buildPostgresStopCommand({ memberConfig, liveness }: PostgresServerSnapshot): RecoveryStepCommand {
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
  const { control, account } = memberConfig.settings;
  const service = parseServiceControl(control);
  if (pid > 0 && (service?.kind === "supervisor" || service?.kind === "runit"))
    return addSigint(createStopStepCommand(service, account, pid), pid);
  // Use the service manager's start and stop commands if the server has a service manager. A server without one
  // (`plain`) is controlled with pg_ctl, because a plain SIGTERM would make PostgreSQL wait for every client to
  // disconnect.
  if (service !== null && service.kind !== "plain")
    return addFastShutdown(memberConfig, createStopStepCommand(service, account, pid));
  const command = buildPgCtlCommand(memberConfig, "stop", "-m", "fast", "-w", "-t", "60");
  return createServiceControlStepCommand(command, "stop", service ?? describePgCtlControl(memberConfig), account, pid);
}

/**
 * Adds `pg_ctl stop -m fast` to a container's stop command. Without it, an image with no STOPSIGNAL gets SIGTERM, and
 * PostgreSQL waits for its clients until it is killed. pg_ctl runs after the container stop has begun, so that no
 * restart policy is triggered, and its failure is ignored because the server may already have exited.
 */
function addFastShutdown(memberConfig: PostgresqlMemberConfig, stop: RecoveryStepCommand): RecoveryStepCommand {
  const fast = buildPgCtlCommand(memberConfig, "stop", "-m", "fast", "-W");
  if (!isInContainer(memberConfig) || stop.kind !== "run" || stop.command.runAs !== fast.runAs) return stop;
  const script = `${quoteShellArgs(stop.command.argv)} & sleep 2; ${quoteShellArgs(fast.argv)} >/dev/null 2>&1; wait $!`;
  const essence = `${stop.essence ?? quoteShellArgs(stop.command.argv)}; pg_ctl stop -m fast`;
  return { ...stop, essence, command: { ...stop.command, argv: ["/bin/sh", "-c", script] } };
}

/**
 * Extends a supervisor or runit stop command to send SIGINT (fast shutdown) after two seconds. These service managers
 * send SIGTERM, which would make PostgreSQL wait for all clients to disconnect.
 */
function addSigint(stop: RecoveryStepCommand, pid: number): RecoveryStepCommand {
  if (stop.kind !== "run") return stop;
  const script = `${quoteShellArgs(stop.command.argv)} & sleep 2; kill -INT ${pid} 2>/dev/null; wait $!`;
  const essence = `${quoteShellArgs(stop.command.argv)}; kill -INT ${pid}`;
  return { ...stop, essence, command: { ...stop.command, argv: ["/bin/sh", "-c", script] } };
}
