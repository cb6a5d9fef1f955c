// What the stages of an examination get and return.
import type { Message } from "../../../../contract/i18n/message";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import type { Link } from "../../../engines/shared/investigate/check-link";
import type { Baseline } from "./baselines";
import type { ServerComparison } from "./compare";

export interface ExaminationResult extends CheckResult {
  readonly changes?: readonly Message[];
}

/** What is known of the cluster, whichever finding is examined. */
export interface ExaminationFacts {
  /** The connections that the members need. */
  readonly links: readonly Link[];
  readonly readBaselines: () => readonly Baseline[];
  /** Reads each server once, however often it is called. */
  readonly compare: (inquiry: Inquiry<unknown>, server: InvestigatedServer) => Promise<ServerComparison>;
  readonly listRecentChanges: (inquiry: Inquiry<unknown>) => Promise<readonly Message[]>;
}

/** Gets what the earlier stages have found, and returns it with what this one adds or corrects. */
export type Stage = (
  inquiry: Inquiry<unknown>,
  found: ExaminationResult,
  facts: ExaminationFacts,
) => Promise<ExaminationResult>;
