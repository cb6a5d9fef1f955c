import type { Lab } from "../lab/start-lab";

export interface Scene {
  readonly lab: Lab;
  readonly unit: string;
  readonly leader: string;
  readonly others: readonly [string, ...string[]];
  /** From 0 to 1. */
  readonly chance: number;
}

/** What befalls a cluster, and how its cause ends. What it has broken stays broken: to mend that is what is drilled. */
interface Fault {
  begin(scene: Scene): Promise<unknown>;
  /** Where it is not the usual time. */
  readonly lastsMs?: number;
  end?(scene: Scene): Promise<unknown>;
}

const hung: Fault = {
  begin: ({ lab, leader, unit }) => lab.faults.hang(leader, unit),
  // A recovery may have ended it meanwhile.
  end: ({ lab, leader, unit }) => lab.attempt(leader, `systemctl kill -s CONT ${unit}`),
};

export const faults: Readonly<Record<string, Fault>> = {
  "leader-killed": { begin: ({ lab, leader, unit }) => lab.faults.kill(leader, unit) },
  "replica-killed": { begin: ({ lab, others, unit }) => lab.faults.kill(others[0], unit) },
  // The first wakes before it can be fenced, the second after.
  "leader-hung": hung,
  "leader-hung-long": { ...hung, lastsMs: 100_000 },
  "leader-cut-off": {
    begin: ({ lab, leader, others }) => lab.faults.partition([leader], others),
    end: ({ lab }) => lab.faults.healPartitions(),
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
  // Its unit starts it again at about the time at which an automatic recovery would begin.
  "restart-races": {
    begin: ({ lab, leader, unit, chance }) =>
      lab.faults.crash(leader, unit, Math.round(28 + 14 * chance), { onlyMain: false }),
  },
};
