/** Sends one cheap request to a member, and resolves to whether it was answered. */
export interface LivenessCheck {
  readonly node: string;
  readonly send: () => Promise<boolean>;
}

/**
 * Checks between polls that members still answer. A failed check proves nothing and is never shown. It only moves the
 * cluster's next poll forward, and that poll decides.
 */
export interface LivenessWatch {
  /** Replaces a cluster's checks after a poll. They should cover only the members that answered that poll. */
  arm(clusterId: string, checks: readonly LivenessCheck[]): void;
  /** Suspends a cluster's checks until `arm` is called again, and ignores those in progress. */
  disarm(clusterId: string): void;
  /** Checks a cluster's members on one host without waiting for their turn. Returns false if it has no such check. */
  checkNow(clusterId: string, node: string): boolean;
  close(): void;
}

export interface LivenessDeps {
  /** Polls the cluster immediately. */
  readonly pollNow: (clusterId: string) => void;
  /** Polls the cluster early, but within the polling budget. */
  readonly pollSoon: (clusterId: string) => void;
}

/**
 * Checks are sent in batches, because waking the process costs more than a check does. All times are counted in these
 * ticks, so a stall of this process does not make every answer look late.
 */
const tickMs = 500;
/** With the 8 seconds that a poll of a hung PostgreSQL server takes, a hang is shown within 15 seconds. */
const intervalTicks = 13;
/** Beyond 2,080 members the interval grows instead of the CPU time. */
const maxChecksPerTick = 160;
/** The poll starts before the check has timed out, so that the two timeouts overlap. */
const lateAfterTicks = 3;
/**
 * Limits immediate polls. If many members are late at once, the cause is usually this computer or its network, and
 * polling them all would overload it and cause false timeouts.
 */
const maxImmediatePolls = 8;
const immediatePollsPerTick = 0.25;

interface ArmedCluster {
  readonly checks: readonly LivenessCheck[];
  dueTick: number;
  /** The unanswered checks, with the tick at which each was sent. */
  readonly pending: Map<LivenessCheck, number>;
}

export function startLivenessWatch(deps: LivenessDeps): LivenessWatch {
  const armed = new Map<string, ArmedCluster>();
  let tick = 0;
  let immediatePolls = maxImmediatePolls;

  function suspect(clusterId: string, cluster: ArmedCluster): void {
    if (armed.get(clusterId) !== cluster) return;
    armed.delete(clusterId);
    if (immediatePolls < 1) return deps.pollSoon(clusterId);
    immediatePolls -= 1;
    deps.pollNow(clusterId);
  }

  function send(clusterId: string, cluster: ArmedCluster, check: LivenessCheck): void {
    if (cluster.pending.has(check)) return;
    cluster.pending.set(check, tick);
    const settle = (isAnswered: boolean): void => {
      cluster.pending.delete(check);
      if (!isAnswered) suspect(clusterId, cluster);
    };
    // The poll meets the same error and reports it.
    check.send().then(settle, () => settle(false));
  }

  function advance(): void {
    tick += 1;
    immediatePolls = Math.min(maxImmediatePolls, immediatePolls + immediatePollsPerTick);
    for (const [clusterId, cluster] of armed)
      if ([...cluster.pending.values()].some((sentTick) => tick - sentTick >= lateAfterTicks))
        suspect(clusterId, cluster);
    const due = [...armed].filter(([, { dueTick }]) => dueTick <= tick);
    let sentCount = 0;
    for (const [clusterId, cluster] of due.sort(([, one], [, other]) => one.dueTick - other.dueTick)) {
      if (sentCount >= maxChecksPerTick) return;
      sentCount += cluster.checks.length;
      cluster.dueTick = tick + Math.max(intervalTicks, Math.ceil(cluster.checks.length / maxChecksPerTick));
      for (const check of cluster.checks) send(clusterId, cluster, check);
    }
  }

  const timer = setInterval(advance, tickMs).unref();
  return {
    arm: (clusterId, checks) =>
      void armed.set(clusterId, { checks, dueTick: tick + intervalTicks, pending: new Map() }),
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
