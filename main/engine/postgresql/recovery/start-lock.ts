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

/** What keeps a server down across boots and colleagues, to be run by hand on its node, and what takes it back. */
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
 * Nothing is touched where a postmaster runs that is not the one to be ended: something may have started it since the last look. It is looked
 * for again beside the lock, which one that was started in between may have missed; a later one cannot. The lock outlives a power cut. On a
 * full disk it may be an empty file, which does as well; a recovery.conf that is there already is somebody else's and stays.
 */
const lockScript = `cd "$1" || exit 1; set -C; text=$2 known=$3 made=
runs() { pid=; read -r pid 2>/dev/null <postmaster.pid; pid=\${pid#-}
 [ "$pid" != "$known" ] && [ "/proc/$pid/cwd" -ef . ] && echo "A server was started here meanwhile, as process $pid." >&2; }
runs && exit 1
[ -e recovery.conf ] || { made=yes; printf '%s\\n' "$text" >recovery.conf; } || [ -e recovery.conf ] || exit 1
runs && { [ -z "$made" ] || rm recovery.conf; exit 1; }
[ -O . ] || chown --reference=. recovery.conf
sync recovery.conf || exit 1`;
/** Sessions that a dead server left behind go on with what they were doing. */
const endLeftScript = `
for p in /proc/[0-9]*; do name=; [ "$p/cwd" -ef . ] && read -r name <"$p/comm"
 case $name in postgres|postmaster) kill -KILL "\${p#/proc/}";; esac; done 2>/dev/null; exit 0`;
const unlockScript = `cd "$1" && read -r line <recovery.conf && case $line in ${quote([ownLock])}*) rm recovery.conf ;; esac`;

function run({ site }: Server, script: string, ...words: readonly string[]): Effect {
  const argv = ["/bin/sh", "-c", script, "sh", findHostDirectory(site), ...words] as const;
  return { kind: "run", command: { argv, runAs: findHostAccount(site) } };
}

/**
 * Makes a server refuse to start, whoever starts it: systemd, a line of cron, a boot, a colleague. It takes the server's own account alone.
 * `running`: the process that a later step ends, which does not notice; null for a server that is stopped by then.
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

/** For a primary that is gone, or does not answer. Should it wake after all, the lock can be taken back as long as nobody took its place. */
export function lockLost(lost: Server): Step {
  const { member, standing } = lost;
  const wayBack = { preconditions: [holds.noOtherPrimary(member)] };
  return standing.kind === "hung" || standing.kind === "silent"
    ? lockStep(lost, standing.pid, [holds.noPrimary(), holds.silentAs({ member, pid: standing.pid })], wayBack)
    : lockStep(lost, null, [holds.noPrimary(), holds.stopped(member)], wayBack);
}

/** For a primary that the step before stopped. */
export function lockStopped(primary: Server): Step {
  return lockStep(primary, null, [holds.noPrimary(), holds.stopped(primary.member)], backToPrimary(primary));
}

/** For one of two primaries, which the next step stops. */
export function lockRunning(primary: Server, preconditions: readonly Condition[]): Step {
  const { liveness, member } = primary;
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
  return lockStep(primary, pid, [holds.primary(member), ...preconditions], { preconditions: [holds.primary(member)] });
}

/** Takes the lock back from a server that is stopped, once it may start. */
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

/** The same where the lock of a failover is there; those of others are objections. */
export function unlockIfLocked(server: Server, preconditions: readonly Condition[]): readonly Step[] {
  const { liveness } = server;
  return liveness.kind === "value" && liveness.value.locks.includes("own") ? [unlock(server, preconditions)] : [];
}
