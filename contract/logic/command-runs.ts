// Runs that wait for an operator's command or reboot on one host. That may take an hour, so they give way to a recovery.
import type { PlanStep, RunRecord } from "../model/recovery";
import { isHarmless } from "./traits";

export function isCustomCommand(step: Pick<PlanStep, "task" | "reboots"> | undefined): boolean {
  return step?.task?.kind === "command" || step?.reboots === true;
}

/** Returns the host on which the run's custom command or reboot may still be running, or null. */
export function findCommandHost({ steps }: RunRecord): string | null {
  const open = steps.find(({ step, state }) => isCustomCommand(step) && (state === "sent" || state === "unknown"));
  return open?.step.node ?? null;
}

/** Returns true if a person's approval of a plan for the other hosts would end this run. A harmless one gives way to any. */
export function canGiveWay(run: RunRecord): boolean {
  if (isHarmless(run)) return run.endedAt === null;
  return run.state === "running" && findCommandHost(run) !== null;
}
