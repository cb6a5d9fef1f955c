import type { Lab } from "../../lab/start-lab";
import type { DrillTarget } from "../drill-target";

export const eventNames = [
  "lose-leader",
  "lose-second",
  "lose-two",
  "crash-leader",
  "reboot-leader",
  "reboot-second",
  "reboot-all",
  "rehearse",
  "switch-over",
  "restart-second",
] as const;
export type EventName = (typeof eventNames)[number];

export const plannedEvents: readonly EventName[] = ["rehearse", "switch-over", "restart-second"];

/** The hosts by the roles that they have when a round begins. */
export interface Site {
  readonly lab: Lab;
  readonly hosts: readonly string[];
  readonly leader: string;
  readonly second: string;
  readonly third: string;
}

export interface Weakness {
  /** The events in which it can do harm. */
  readonly exposedBy: readonly EventName[];
  /** A round has at most one weakness of a group, because they would undo or block each other. */
  readonly group?: string;
  plant(site: Site): Promise<unknown>;
  /** For one that stores data outside the client's table: whether the present leader has that data. */
  hasData?(site: Site, leader: string): Promise<boolean>;
  /** For one that starts work: whether that still runs. */
  isWorking?(site: Site): Promise<boolean>;
}

/** A target with what the referee needs to know of it. Its `prepare` must leave a sound cluster. */
export interface RefereeTarget extends DrillTarget {
  /** The other units that a clean shutdown stops. */
  readonly otherUnits?: readonly string[];
  /** The ports on which the cluster's servers listen. */
  readonly ports: readonly number[];
  /** The number of open ports and of servers with new rows in the sound cluster. */
  readonly partCount: number;
  /** How long the client tries before it takes the cluster to be down. */
  readonly patienceMs: number;
  /** How long the engine's default timeouts let writes wait for a lost host, if that is longer than a page may take. */
  readonly healsWithinMs?: number;
  readonly restartAction: string;
  readonly impossibleEvents?: readonly EventName[];
  /** They are planted in this order. */
  readonly weaknesses: Readonly<Record<string, Weakness>>;
  /** True if only the leader answers the client's reads. */
  readonly readsOnlyFromLeader?: boolean;
}
