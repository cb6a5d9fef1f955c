import type { BaseDaemonStatus } from "../daemons/daemon-state";
import type { StartFiles } from "./start-files/probes";

export interface DaemonStatus<Config> extends BaseDaemonStatus<Config> {
  /** The files that the daemon would load at its next start; null if they were not read. */
  readonly startFiles: StartFiles | null;
}
