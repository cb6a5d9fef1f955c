import { createMessage } from "../../../../contract/i18n/message";
import { isSalvageStep } from "../../../../contract/logic/salvage";
import { defaultMaxLagBytes } from "../../../../contract/model/automatic";
import type { Cluster } from "../../../../contract/model/inventory";
import type { RunRecord } from "../../../../contract/model/recovery";
import { mayContinueWithoutSalvage } from "../../../engines/shared/safety/salvage";
import { getRunStep, type StepFailure } from "./live-run";

/** Returns how a run ends at a failed step of its salvage. Returns null for any other step, or if the run may promote. */
export function findSalvageEnding(
  run: RunRecord,
  { maxLagBytes = defaultMaxLagBytes }: Cluster,
  index: number,
  failure: StepFailure,
): StepFailure | null {
  if (!isSalvageStep(getRunStep(run, index).step)) return null;
  // A command that is still running would write the old leader's log into the new leader.
  if (failure.state === "unknown") return failure;
  return mayContinueWithoutSalvage(run.effects ?? [], run.isAutomatic === true ? maxLagBytes : undefined)
    ? null
    : { ...failure, verdict: createMessage("safety/salvage.failed") };
}
