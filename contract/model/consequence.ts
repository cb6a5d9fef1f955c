// What a finding or warning leads to. Risks, refusals and the answers of readiness are derived from this.
import { z } from "zod";

export const harms = [
  "data-lost",
  /** No client gets the cluster's main service, such as writes. */
  "clients-refused",
  /** Some clients, or the requests for some of the data, are refused or wait. */
  "some-clients-refused",
  "replication-stops",
  "start-fails",
  /** A backup, transaction or job that is in progress is ended. */
  "work-ended",
] as const;
export type Harm = (typeof harms)[number];

export const occasions = [
  /** For a finding, while it is open. For a warning, as a result of its plan that outlasts the run. */
  "now",
  /** While the plan runs, and no longer. */
  "during-run",
  /** If nothing is done, as when a disk fills. */
  "eventually",
  /** When the server starts the next time, as after a reboot. */
  "on-restart",
  "on-leader-change",
  /** When another server or disk fails. */
  "on-failure",
  /** When a backup is needed. */
  "on-restore",
  /** Nothing points to the harm, but the readings cannot rule it out. */
  "unchecked",
] as const;
export type Occasion = (typeof occasions)[number];

export type Consequence = `${Harm} ${Occasion}`;

/** Not an enum, so that a consequence from a later version is ignored. Read it with `leadsTo`. */
export const consequencesSchema = z.array(z.string());
