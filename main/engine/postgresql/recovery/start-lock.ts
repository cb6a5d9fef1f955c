import { sentence } from "../../../../contract/i18n/message";
import { quote } from "../../../ssh/quote";
import type { Condition, Effect, Operation, Step, WayBack } from "../../engine";
import { controlOf } from "../../shared/service-control";
import { ownLock, type StartLock } from "../on-disk";
import type { PostgresqlSite } from "../settings";
import type { Server } from "../snapshot";
import { findHostAccount, findHostDirectory } from "../tools";
import { holds } from "./judges";
import { backToPrimary, noUndo } from "./steps";

const lockMs = 15_000;

/**
 * Returns the commands that an operator can run on the host to prevent a server from starting, even after a reboot, and
 * to allow it again.
 */
export function lockCommands(
  site: PostgresqlSite,
  lock: StartLock,
): { readonly command: string; readonly back: string } {
  const file = `${findHostDirectory(site)}/recovery.conf`;
  const service = controlOf(site.settings.control);
  return lock === "masked" && service?.kind === "systemd"
    ? { command: quote(["systemctl", "mask", service.unit]), back: quote(["systemctl", "unmask", service.unit]) }
    : { command: quote(["touch", file]), back: quote(["rm", file]) };
}

const lockText = `${ownLock} this server is kept down while another takes over. Check which server is the primary before you remove this file.`;

/**
 * Creates the recovery.conf start lock. The script fails if an unexpected postmaster is running, because one may have
 * started since the last poll. It checks again after writing the lock, in case a postmaster started in between. The
 * lock is synced to disk so that it survives a power failure. On a full disk the file may be empty, which works too. An
 * existing recovery.conf is left unchanged.
 */
const lockScript = `cd "$1" || exit 1; set -C; text=$2 known=$3 made=
runs() { pid=; read -r pid 2>/dev/null <postmaster.pid; pid=\${pid#-}
 [ "$pid" != "$known" ] && [ "/proc/$pid/cwd" -ef . ] && echo "A server was started here meanwhile, as process $pid." >&2; }
runs && exit 1
[ -e recovery.conf ] || { made=yes; printf '%s\\n' "$text" >recovery.conf; } || [ -e recovery.conf ] || exit 1
runs && { [ -z "$made" ] || rm recovery.conf; exit 1; }
[ -O . ] || chown --reference=. recovery.conf
sync recovery.conf || exit 1`;
/** Kills the backends that outlived a dead postmaster, because they would keep running their queries. */
const endLeftScript = `
for p in /proc/[0-9]*; do name=; [ "$p/cwd" -ef . ] && read -r name <"$p/comm"
 case $name in postgres|postmaster) kill -KILL "\${p#/proc/}";; esac; done 2>/dev/null; exit 0`;
const unlockScript = `cd "$1" && read -r line <recovery.conf && case $line in ${quote([ownLock])}*) rm recovery.conf ;; esac`;

function run({ site }: Server, script: string, ...words: readonly string[]): Effect {
  const argv = ["/bin/sh", "-c", script, "sh", findHostDirectory(site), ...words] as const;
  return { kind: "run", command: { argv, runAs: findHostAccount(site) } };
}

/**
 * Builds a step that prevents a server from starting, whether through systemd, cron, a reboot or an operator. It needs
 * only the server's own OS account. `running` is the PID of a postmaster that a later step stops and that the lock does
 * not affect, or null if the server is already stopped.
 */
function lockStep(
  server: Server,
  running: number | null,
  preconditions: readonly Condition[],
  wayBack: Pick<Operation, "preconditions"> & WayBack,
): Step {
  const { member, node } = server;
  return {
    title: sentence("postgresql/step.lock", { member }),
    node,
    effect:
      running === null
        ? run(server, `${lockScript}${endLeftScript}`, lockText)
        : run(server, lockScript, lockText, String(running)),
    changes: true,
    deadlineMs: lockMs,
    preconditions,
    postconditions: [holds.locked(member)],
    undo: {
      kind: "by",
      title: sentence("postgresql/step.unlock", { member }),
      node,
      effect: run(server, unlockScript),
      deadlineMs: lockMs,
      ...wayBack,
      postconditions: [holds.unlocked(member)],
    },
  };
}

/**
 * Builds the lock step for a primary that is down or unresponsive. The lock can be rolled back as long as no other
 * server has been promoted.
 */
export function lockLost(lost: Server): Step {
  const { member, standing } = lost;
  const wayBack = { preconditions: [holds.noOtherPrimary(member)] };
  return standing.kind === "hung" || standing.kind === "silent"
    ? lockStep(lost, standing.pid, [holds.noPrimary(), holds.silentAs({ member, pid: standing.pid })], wayBack)
    : lockStep(lost, null, [holds.noPrimary(), holds.stopped(member)], wayBack);
}

/** Builds the lock step for a primary that the previous step stopped. */
export function lockStopped(primary: Server): Step {
  return lockStep(primary, null, [holds.noPrimary(), holds.stopped(primary.member)], backToPrimary(primary));
}

/** Builds the lock step for a running second primary, which the next step stops. */
export function lockRunning(primary: Server, preconditions: readonly Condition[]): Step {
  const { liveness, member } = primary;
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
  return lockStep(primary, pid, [holds.primary(member), ...preconditions], { preconditions: [holds.primary(member)] });
}

/** Builds the step that removes the start lock from a stopped server. */
export function unlock(server: Server, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: sentence("postgresql/step.unlock", { member }),
    node,
    effect: run(server, unlockScript),
    changes: true,
    deadlineMs: lockMs,
    preconditions: [holds.stopped(member), ...preconditions],
    postconditions: [holds.unlocked(member)],
    undo: noUndo("postgresql/no-undo.unlocked", member),
  };
}

/** Builds an unlock step if the server has Evenkeel's failover lock. Other locks are reported as blockers instead. */
export function unlockIfLocked(server: Server, preconditions: readonly Condition[]): readonly Step[] {
  const { liveness } = server;
  return liveness.kind === "value" && liveness.value.locks.includes("own") ? [unlock(server, preconditions)] : [];
}
