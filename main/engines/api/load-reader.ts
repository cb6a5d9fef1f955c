import type { Probe, Reading } from "../../remote/probe/probe";

/** Reads from one server on an operator's request. */
export interface LoadReader {
  read<T>(this: void, probe: Probe<T>): Promise<Reading<T>>;
  /** Waits between the two samples of a rate. */
  waitForNextSample(this: void): Promise<void>;
}
