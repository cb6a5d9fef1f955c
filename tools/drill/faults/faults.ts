import type { Lab } from "../../lab/start-lab";

export interface FaultContext {
  readonly lab: Lab;
  readonly unit: string;
  readonly leader: string;
  readonly others: readonly [string, ...string[]];
  /** A random number from 0 to 1. */
  readonly chance: number;
  readonly noticeSeconds: number;
}

/**
 * How to inject a fault and how to remove its cause. Removing the cause does not repair the cluster, because the repair
 * is what the drill tests.
 */
interface Fault {
  begin(scene: FaultContext): Promise<unknown>;
  /** How long the fault lasts, if different from the default. */
  readonly lastsMs?: number;
  end?(scene: FaultContext): Promise<unknown>;
}

const leaderHang: Fault = {
  begin: ({ lab, leader, unit }) => lab.faults.hang(leader, unit),
  // Ignore failure, because a recovery may already have killed the process.
  end: ({ lab, leader, unit }) => lab.attempt(leader, `systemctl kill -s CONT ${unit}`),
};

export const drillFaults: Readonly<Record<string, Fault>> = {
  "leader-killed": { begin: ({ lab, leader, unit }) => lab.faults.kill(leader, unit) },
  "replica-killed": { begin: ({ lab, others, unit }) => lab.faults.kill(others[0], unit) },
  // With "leader-hung" the leader resumes before it can be fenced; with "leader-hung-long" it resumes afterwards.
  "leader-hung": leaderHang,
  "leader-hung-long": { ...leaderHang, lastsMs: 100_000 },
  "leader-cut-off": {
    begin: ({ lab, leader, others }) => lab.faults.partition([leader], others),
    end: ({ lab }) => lab.faults.healPartitions(),
  },
  // A loss this short must not cause a failover.
  "network-blinks": {
    begin: ({ lab, leader }) => lab.faults.losePackets(leader, 99.9),
    lastsMs: 3_000,
    end: ({ lab, leader }) => lab.faults.removePacketLoss(leader),
  },
  "host-rebooted": {
    begin: ({ lab, leader }) => lab.faults.switchOff(leader),
    end: ({ lab, leader }) => lab.faults.switchOn(leader),
  },
  "disk-full": {
    begin: ({ lab, leader }) => lab.faults.fillDisk(leader),
    end: ({ lab, leader }) => lab.faults.freeDisk(leader),
  },
  "two-killed": {
    begin: ({ lab, leader, others, unit }) =>
      Promise.all([leader, others[0]].map((host) => lab.faults.kill(host, unit))),
  },
  // systemd restarts the leader at about the time when an automatic recovery would start.
  "restart-races": {
    begin: ({ lab, leader, unit, chance, noticeSeconds }) =>
      lab.faults.crash(leader, unit, Math.max(1, Math.round(noticeSeconds - 2 + 8 * chance)), { onlyMain: false }),
  },
};
