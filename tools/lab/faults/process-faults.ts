import type { RunOn } from "../clusters/cluster-recipe";

/** Selects which processes of a systemd unit a fault affects. */
export interface Whom {
  /** Affect only the unit's main process, not its children. */
  readonly onlyMain?: boolean;
}

export interface ProcessFaults {
  /** Kills a service with SIGKILL. systemd does not restart it unless `restarts` is set. */
  kill(host: string, service: string, options?: Whom & { readonly restarts?: boolean }): Promise<void>;
  /** Starts a killed service and restores its unit's original restart policy. */
  revive(host: string, service: string): Promise<void>;
  /**
   * Kills a service's main process, or all its processes, and has systemd restart it after `delaySeconds`. Returns the
   * expected restart time. Undo with `revive`.
   */
  crash(host: string, service: string, delaySeconds: number, whom?: Whom): Promise<number>;
  /** Suspends a service with SIGSTOP. The kernel still accepts connections, but they get no response. */
  hang(host: string, service: string, options?: Whom): Promise<void>;
  resume(host: string, service: string, options?: Whom): Promise<void>;
  /** Stops sshd and kills all its sessions. */
  stopSshd(host: string): Promise<void>;
  startSshd(host: string): Promise<void>;
  /** Exhausts the host's memory until the OOM killer kills the service. systemd may restart the service. */
  exhaustMemory(host: string, service: string): Promise<void>;
}

const dropIn = (service: string): string => `/run/systemd/system/${unitOf(service)}.d/90-kept-dead.conf`;

export function processFaults(run: RunOn): ProcessFaults {
  return {
    kill: async (host, service, { onlyMain = false, restarts = false } = {}) => {
      const keepDead = `mkdir -p "$(dirname ${dropIn(service)})"
printf '[Service]\\nRestart=no\\n' > ${dropIn(service)}
systemctl daemon-reload`;
      const untilDead = `for i in $(seq 200); do kill -0 $pids 2>/dev/null || break; sleep 0.02; done`;
      await run(
        host,
        `${findProcesses(service, onlyMain)}
${restarts ? "" : `if [ "$unit" = yes ]; then\n${keepDead}\nfi`}
kill -KILL $pids
${untilDead}`,
      );
    },
    crash: async (host, service, delaySeconds, { onlyMain = true } = {}) => {
      await run(
        host,
        `mkdir -p "$(dirname ${dropIn(service)})"
printf '[Service]\\nRestart=always\\nRestartSec=${delaySeconds}\\n[Unit]\\nStartLimitIntervalSec=0\\n' > ${dropIn(service)}
systemctl daemon-reload
${findProcesses(service, onlyMain)}
kill -KILL $pids`,
      );
      return Date.now() + delaySeconds * 1000;
    },
    revive: async (host, service) => {
      await run(
        host,
        `rm -f ${dropIn(service)}
systemctl daemon-reload
systemctl reset-failed ${unitOf(service)}
systemctl start ${unitOf(service)}`,
      );
    },
    hang: async (host, service, { onlyMain = false } = {}) => {
      await run(host, `${findProcesses(service, onlyMain)}\nkill -STOP $pids`);
    },
    resume: async (host, service, { onlyMain = false } = {}) => {
      await run(host, `${findProcesses(service, onlyMain)}\nkill -CONT $pids`);
    },
    stopSshd: async (host) => {
      await run(host, "systemctl stop ssh; pkill -KILL -x sshd || true");
    },
    startSshd: async (host) => {
      await run(host, "systemctl start ssh");
    },
    exhaustMemory: async (host, service) => {
      // With the highest oom_score_adj, the service is killed first, followed by the process that consumed the memory.
      await run(
        host,
        `${findProcesses(service, false)}
for pid in $pids; do echo 1000 > /proc/$pid/oom_score_adj; done
systemd-run --quiet --wait --collect tail /dev/zero || true
for pid in $pids; do ! kill -0 $pid 2>/dev/null || { echo "process $pid of ${service} was not killed" >&2; exit 1; }; done`,
      );
    },
  };
}

function unitOf(service: string): string {
  return service.includes(".") ? service : `${service}.service`;
}

/**
 * Returns a script that sets $pids to the service's processes and $unit to whether systemd manages them. Without a
 * systemd unit (Supervisor, runit or no service manager), the processes are found by name.
 */
function findProcesses(service: string, onlyMain: boolean): string {
  const unit = unitOf(service);
  return `group=$(systemctl show -P ControlGroup ${unit})
if [ -n "$group" ]; then
  unit=yes
  ${onlyMain ? `pids=$(systemctl show -P MainPID ${unit} | grep -vx 0)` : 'pids=$(cat "/sys/fs/cgroup$group/cgroup.procs")'}
else
  unit=no
  pids=$(pgrep -x ${service})
fi
[ -n "$pids" ] || { echo "no process of ${service} runs" >&2; exit 1; }`;
}
