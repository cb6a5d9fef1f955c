import type { HostScriptRunner } from "../clusters/cluster-recipe";

/** Selects which processes of a systemd unit a fault affects. */
export interface ProcessSelection {
  /** Affect only the unit's main process, not its children. */
  readonly onlyMain?: boolean;
}

export interface ProcessFaults {
  /** Kills a service with SIGKILL. systemd does not restart it unless `restarts` is set. */
  kill(host: string, service: string, options?: ProcessSelection & { readonly restarts?: boolean }): Promise<void>;
  /** Starts a killed service and restores its unit's original restart policy. */
  revive(host: string, service: string): Promise<void>;
  /**
   * Kills a service's main process, or all its processes, and has systemd restart it after `delaySeconds`. Returns the
   * expected restart time. Undo with `revive`.
   */
  crash(host: string, service: string, delaySeconds: number, selection?: ProcessSelection): Promise<number>;
  /** Suspends a service with SIGSTOP. The kernel still accepts connections, but they get no response. */
  hang(host: string, service: string, options?: ProcessSelection): Promise<void>;
  resume(host: string, service: string, options?: ProcessSelection): Promise<void>;
  /** Stops sshd and kills all its sessions. */
  stopSshd(host: string): Promise<void>;
  startSshd(host: string): Promise<void>;
  /** Exhausts the host's memory until the OOM killer kills the service. systemd may restart the service. */
  exhaustMemory(host: string, service: string): Promise<void>;
}

const getDropInPath = (service: string): string => `/run/systemd/system/${toUnitName(service)}.d/90-kept-dead.conf`;

export function createProcessFaults(run: HostScriptRunner): ProcessFaults {
  return {
    kill: async (host, service, { onlyMain = false, restarts = false } = {}) => {
      const disableRestart = `mkdir -p "$(dirname ${getDropInPath(service)})"
printf '[Service]\\nRestart=no\\n' > ${getDropInPath(service)}
systemctl daemon-reload`;
      const waitForExit = `for i in $(seq 200); do kill -0 $pids 2>/dev/null || break; sleep 0.02; done`;
      await run(
        host,
        `${buildFindPidsScript(service, onlyMain)}
${restarts ? "" : `if [ "$unit" = yes ]; then\n${disableRestart}\nfi`}
kill -KILL $pids
${waitForExit}`,
      );
    },
    crash: async (host, service, delaySeconds, { onlyMain = true } = {}) => {
      await run(
        host,
        `mkdir -p "$(dirname ${getDropInPath(service)})"
printf '[Service]\\nRestart=always\\nRestartSec=${delaySeconds}\\n[Unit]\\nStartLimitIntervalSec=0\\n' > ${getDropInPath(service)}
systemctl daemon-reload
${buildFindPidsScript(service, onlyMain)}
kill -KILL $pids`,
      );
      return Date.now() + delaySeconds * 1000;
    },
    revive: async (host, service) => {
      await run(
        host,
        `rm -f ${getDropInPath(service)}
systemctl daemon-reload
systemctl reset-failed ${toUnitName(service)}
systemctl start ${toUnitName(service)}`,
      );
    },
    hang: async (host, service, { onlyMain = false } = {}) => {
      await run(host, `${buildFindPidsScript(service, onlyMain)}\nkill -STOP $pids`);
    },
    resume: async (host, service, { onlyMain = false } = {}) => {
      await run(host, `${buildFindPidsScript(service, onlyMain)}\nkill -CONT $pids`);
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
        `${buildFindPidsScript(service, false)}
for pid in $pids; do echo 1000 > /proc/$pid/oom_score_adj; done
systemd-run --quiet --wait --collect tail /dev/zero || true
for pid in $pids; do ! kill -0 $pid 2>/dev/null || { echo "process $pid of ${service} was not killed" >&2; exit 1; }; done`,
      );
    },
  };
}

function toUnitName(service: string): string {
  return service.includes(".") ? service : `${service}.service`;
}

/**
 * Returns a script that sets $pids to the service's processes and $unit to whether systemd manages them. Without a
 * systemd unit (Supervisor, runit or no service manager), the processes are found by name.
 */
function buildFindPidsScript(service: string, onlyMain: boolean): string {
  const unit = toUnitName(service);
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
