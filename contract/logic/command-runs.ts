import type { PlanStep, RunRecord } from "../model/recovery";
import { isHarmless } from "./traits";

export function isCustomCommand(step: Pick<PlanStep, "task" | "reboots"> | undefined): boolean {
  return step?.task?.kind === "command" || step?.reboots === true;
}

/** Returns true if another plan's approval would end this run. */
export function canGiveWay(run: RunRecord): boolean {
  return isHarmless(run) && run.endedAt === null;
}
