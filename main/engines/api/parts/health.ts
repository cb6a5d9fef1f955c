import type { TotalsTable } from "../totals";
import type { FindingTable } from "../findings";
import type { EngineDiagnostics } from "../investigation";
import type { SettingFields } from "../member";
import type { EngineLogs } from "../logs";

/** What can be wrong, and how its cause is found. */
export interface EngineHealth<F extends SettingFields, S> {
  /** Each finding with its rule, level, consequences and checks, in the order in which they are reported. */
  readonly findings: FindingTable<NoInfer<S>>;
  /** Where the largest parts of its findings come from. `defineEngine` adds those of the common findings. */
  readonly totals: TotalsTable<NoInfer<S>>;
  /** What the checks of the findings need to know of the servers. Absent only for an engine that has no servers. */
  readonly diagnostics?: EngineDiagnostics<F, S>;
  /** Null if the engine has no useful logs. */
  readonly logs: EngineLogs<F> | null;
  /**
   * The text setting in which a snapshot gets the codes of the events that are accepted without an end, separated by
   * commas. A finding is about an event if it has the fact `dismissalCode`. Rules need not hide accepted findings.
   */
  readonly dismissalSetting?: string;
}
