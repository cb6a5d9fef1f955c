/** A lightweight request that tests between polls whether a member still responds. */
export interface LivenessCheck {
  readonly node: string;
  /** Set if a poll shows a hang of this service within six seconds, so that the service can be checked less often. */
  readonly timesOutSoon?: boolean;
  readonly send: () => Promise<boolean>;
}

/**
 * Checks between polls that members still respond. A failed check is never shown to the user; it only triggers an early
 * poll of the cluster.
 */
export interface LivenessMonitor {
  /**
   * Starts or replaces a cluster's liveness checks after a poll. Pass checks only for the members that responded in
   * that poll.
   */
  arm(clusterId: string, checks: readonly LivenessCheck[]): void;
  /** Suspends a cluster's checks until `arm` is called again, and ignores those in progress. */
  disarm(clusterId: string): void;
  /** Immediately runs a cluster's liveness checks for one host. Returns false if there are none. */
  checkNow(clusterId: string, node: string): boolean;
  close(): void;
}

export interface LivenessDeps {
  /** Polls the cluster immediately. */
  readonly pollNow: (clusterId: string) => void;
  /** Schedules an earlier poll of the cluster without exceeding the CPU limit for polling. */
  readonly pollSoon: (clusterId: string) => void;
}

/**
 * The interval of the timer that sends liveness checks in batches, which saves CPU time. Timeouts are counted in timer
 * ticks, so a pause of this process does not make responses appear late.
 */
const tickMs = 500;
/**
 * Each member is checked every 13 ticks (6.5 seconds). Polling a hung PostgreSQL server takes 8 more seconds, so a hang
 * is detected within 15 seconds.
 */
const intervalTicks = 13;
/** The interval for services whose polls time out sooner: 9.5 seconds. */
const longIntervalTicks = 19;
/** The liveness checks that one tick may always send. A larger fleet gets as many as its interval needs. */
const minChecksPerTick = 160;
/**
 * A liveness check that is unanswered for this many ticks triggers a poll, without waiting for the check's own timeout.
 */
const lateAfterTicks = 3;
/**
 * The maximum burst of immediate polls that failed or late liveness checks may trigger. If many checks are late at
 * once, the cause is usually this computer or its network. Polling all those clusters at once would overload this
 * computer and cause false timeouts.
 */
const maxImmediatePolls = 8;
const immediatePollsPerTick = 0.25;

interface ArmedCluster {
  readonly checks: readonly LivenessCheck[];
  dueTick: number;
  /** The liveness checks that await a response, each with the tick at which it was sent. */
  readonly pending: Map<LivenessCheck, number>;
}

export function startLivenessMonitor(deps: LivenessDeps): LivenessMonitor {
  const armed = new Map<string, ArmedCluster>();
  let tick = 0;
  let immediatePolls = maxImmediatePolls;

  function triggerEarlyPoll(clusterId: string, cluster: ArmedCluster): void {
    if (armed.get(clusterId) !== cluster) return;
    armed.delete(clusterId);
    if (immediatePolls < 1) return deps.pollSoon(clusterId);
    immediatePolls -= 1;
    deps.pollNow(clusterId);
  }

  function send(clusterId: string, cluster: ArmedCluster, check: LivenessCheck): void {
    if (cluster.pending.has(check)) return;
    cluster.pending.set(check, tick);
    const settle = (hasResponse: boolean): void => {
      cluster.pending.delete(check);
      if (!hasResponse) triggerEarlyPoll(clusterId, cluster);
    };
    // Treat an error as a failed check. The poll that this triggers will report the error.
    check.send().then(settle, () => settle(false));
  }

  function advance(): void {
    tick += 1;
    immediatePolls = Math.min(maxImmediatePolls, immediatePolls + immediatePollsPerTick);
    const due: (readonly [string, ArmedCluster])[] = [];
    let checkCount = 0;
    armed.forEach((cluster, clusterId) => {
      const { pending, checks, dueTick } = cluster;
      if (pending.size > 0 && tick - Math.min(...pending.values()) >= lateAfterTicks)
        return triggerEarlyPoll(clusterId, cluster);
      checkCount += checks.length;
      if (dueTick <= tick) due.push([clusterId, cluster]);
    });
    const maxChecksPerTick = Math.max(minChecksPerTick, (2 * checkCount) / intervalTicks);
    let sentCount = 0;
    for (const [clusterId, cluster] of due.sort(([, one], [, other]) => one.dueTick - other.dueTick)) {
      if (sentCount >= maxChecksPerTick) return;
      sentCount += cluster.checks.length;
      cluster.dueTick = tick + getIntervalTicks(cluster.checks);
      for (const check of cluster.checks) send(clusterId, cluster, check);
    }
  }

  const timer = setInterval(advance, tickMs).unref();
  return {
    arm: (clusterId, checks) =>
      void armed.set(clusterId, { checks, dueTick: tick + getIntervalTicks(checks), pending: new Map() }),
    disarm: (clusterId) => void armed.delete(clusterId),
    checkNow: (clusterId, node) => {
      const cluster = armed.get(clusterId);
      if (cluster === undefined) return false;
      const checks = cluster.checks.filter((check) => check.node === node);
      for (const check of checks) send(clusterId, cluster, check);
      return checks.length > 0;
    },
    close: () => clearInterval(timer),
  };
}

function getIntervalTicks(checks: readonly LivenessCheck[]): number {
  return checks.every(({ timesOutSoon }) => timesOutSoon) ? longIntervalTicks : intervalTicks;
}
