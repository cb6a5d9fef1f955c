import { createMessage } from "../../../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";
import type {
  Condition,
  RecoveryStepCommand,
  CommandWithConditions,
  Step,
  RollbackConditions,
} from "../../../../api/recovery";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { fencingFileHeader, type StartupBlocker } from "../../reading/on-disk";
import type { PostgresqlMemberConfig } from "../../settings";
import type { PostgresServerSnapshot } from "../../snapshot";
import { getDataDirectoryOsAccount, findHostDataDirectory } from "../../reading/tools";
import { conditions } from "../conditions";
import { getPrimaryRestartConditions, buildIrreversibleStepNotice } from "../steps";
import { buildFlushCommand, directoryOwner } from "../../../../shared/control/portable-shell";

const lockTimeoutMs = 15_000;

/**
 * Returns the commands that an operator can run on the host to prevent a server from starting, even after a reboot, and
 * to allow it again.
 */
export function buildPreventStartupCommands(
  memberConfig: PostgresqlMemberConfig,
  lock: StartupBlocker,
): { readonly command: string; readonly back: string } {
  const file = `${findHostDataDirectory(memberConfig)}/recovery.conf`;
  const service = parseServiceControl(memberConfig.settings.control);
  return lock === "masked" && service?.kind === "systemd"
    ? {
        command: quoteShellArgs(["systemctl", "mask", service.unit]),
        back: quoteShellArgs(["systemctl", "unmask", service.unit]),
      }
    : { command: quoteShellArgs(["touch", file]), back: quoteShellArgs(["rm", file]) };
}

const lockText = `${fencingFileHeader} this server is kept down while another takes over. Check which server is the primary before you remove this file.`;

/**
 * A shell script that prevents a server from starting by creating recovery.conf, unless the file already exists. The
 * script fails if it finds a postmaster other than the expected one (`$3`), before or after writing the file. The file
 * is synced so that it survives a power failure, and it prevents startup even if a full disk leaves it empty.
 */
const lockScript = `cd "$1" || exit 1; set -C; text=$2 known=$3 made=
runs() { pid=; read -r pid 2>/dev/null <postmaster.pid; pid=\${pid#-}
 [ "$pid" != "$known" ] && [ "/proc/$pid/cwd" -ef . ] && echo "A server was started here meanwhile, as process $pid." >&2; }
runs && exit 1
[ -e recovery.conf ] || { made=yes; printf '%s\\n' "$text" >recovery.conf; } || [ -e recovery.conf ] || exit 1
runs && { [ -z "$made" ] || rm recovery.conf; exit 1; }
[ -O . ] || chown ${directoryOwner} recovery.conf
${buildFlushCommand("recovery.conf")} || exit 1`;
/** Kills the backends that outlived a dead postmaster, because they would keep running their queries. */
const killOrphansScript = `
for p in /proc/[0-9]*; do name=; [ "$p/cwd" -ef . ] && read -r name <"$p/comm"
 case $name in postgres|postmaster) kill -KILL "\${p#/proc/}";; esac; done 2>/dev/null; exit 0`;
const unlockScript = `cd "$1" && read -r line <recovery.conf && case $line in ${quoteShellArgs([fencingFileHeader])}*) rm recovery.conf ;; esac`;

function buildScriptEffect(
  { memberConfig }: PostgresServerSnapshot,
  script: string,
  ...words: readonly string[]
): RecoveryStepCommand {
  const directory = findHostDataDirectory(memberConfig);
  const argv = ["/bin/sh", "-c", script, "sh", directory, ...words] as const;
  const essence = `${script === unlockScript ? "rm" : "echo <a notice> >"} ${directory}/recovery.conf`;
  return { kind: "run", command: { argv, runAs: getDataDirectoryOsAccount(memberConfig) }, essence };
}

/**
 * Builds a step that keeps a server from starting, however the start is attempted, by writing recovery.conf as the
 * server's OS account. `running` is the PID of the server's current postmaster, which a later step stops, or null if
 * the server is already stopped.
 */
function buildLockStep(
  server: PostgresServerSnapshot,
  running: number | null,
  preconditions: readonly Condition[],
  rollback: Pick<CommandWithConditions, "preconditions"> & RollbackConditions,
): Step {
  const { member, node } = server;
  return {
    title: createMessage("postgresql/step.lock", { member }),
    node,
    effect:
      running === null
        ? buildScriptEffect(server, `${lockScript}${killOrphansScript}`, lockText)
        : buildScriptEffect(server, lockScript, lockText, String(running)),
    changes: true,
    deadlineMs: lockTimeoutMs,
    preconditions,
    postconditions: [conditions.locked(member)],
    undo: {
      kind: "by",
      title: createMessage("postgresql/step.unlock", { member }),
      node,
      effect: buildScriptEffect(server, unlockScript),
      deadlineMs: lockTimeoutMs,
      ...rollback,
      postconditions: [conditions.unlocked(member)],
    },
  };
}

/**
 * Builds the step that prevents a down or unresponsive primary from starting again. The step can be rolled back as long
 * as no other server has been promoted.
 */
export function buildDisableFailedPrimaryStep(lost: PostgresServerSnapshot): Step {
  const { member, memberState } = lost;
  const rollback = { preconditions: [conditions.noOtherPrimary(member)] };
  return memberState.kind === "hung" || memberState.kind === "silent"
    ? buildLockStep(
        lost,
        memberState.pid,
        [conditions.noPrimary(), conditions.silentAs({ member, pid: memberState.pid })],
        rollback,
      )
    : buildLockStep(lost, null, [conditions.noPrimary(), conditions.stopped(member)], rollback);
}

/** Builds the step that prevents a primary from starting again after a switchover has stopped it. */
export function buildDisableStoppedPrimaryStep(primary: PostgresServerSnapshot): Step {
  return buildLockStep(
    primary,
    null,
    [conditions.noPrimary(), conditions.stopped(primary.member)],
    getPrimaryRestartConditions(primary),
  );
}

/**
 * Builds the step that blocks any future start of a second primary that is still running. The step does not stop the
 * server.
 */
export function buildPreventPrimaryRestartStep(
  primary: PostgresServerSnapshot,
  preconditions: readonly Condition[],
): Step {
  const { liveness, member } = primary;
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
  return buildLockStep(primary, pid, [conditions.primary(member), ...preconditions], {
    preconditions: [conditions.primary(member)],
  });
}

const lockAnyStateScript = `cd "$1" || exit 1; set -C
[ -e recovery.conf ] || printf '%s\\n' "$2" >recovery.conf || [ -e recovery.conf ] || exit 1
[ -O . ] || chown ${directoryOwner} recovery.conf
${buildFlushCommand("recovery.conf")}`;

/**
 * Builds the step that prevents an old primary from starting when its host comes back after a failover. It works
 * whether the server is stopped, starting or running, because the state can change while the host boots.
 */
export function buildDisableReturnedPrimaryStep(
  server: PostgresServerSnapshot,
  preconditions: readonly Condition[],
): Step {
  return {
    ...buildLockStep(server, null, preconditions, { preconditions: [] }),
    effect: buildScriptEffect(server, lockAnyStateScript, lockText),
    undo: buildIrreversibleStepNotice("postgresql/no-undo.fenced", server.member),
  };
}

/**
 * Builds the step that lets a stopped server start again by removing the recovery.conf that Evenkeel wrote to fence it.
 */
export function buildAllowServerStartupStep(server: PostgresServerSnapshot, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: createMessage("postgresql/step.unlock", { member }),
    node,
    effect: buildScriptEffect(server, unlockScript),
    changes: true,
    deadlineMs: lockTimeoutMs,
    preconditions: [conditions.stopped(member), ...preconditions],
    postconditions: [conditions.unlocked(member)],
    undo: { kind: "none", reason: createMessage("postgresql/no-undo.unlocked", { member }), isReversible: true },
  };
}

/** Returns the step that removes Evenkeel's recovery.conf fencing file, or no steps if the server does not have one. */
export function planFencingFileRemoval(
  server: PostgresServerSnapshot,
  preconditions: readonly Condition[],
): readonly Step[] {
  const { liveness } = server;
  return liveness.kind === "value" && liveness.value.locks.includes("own")
    ? [buildAllowServerStartupStep(server, preconditions)]
    : [];
}
