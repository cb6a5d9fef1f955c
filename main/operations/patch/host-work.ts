// The operator's command and the reboot. Each is a run of its own on one host.
import type { PatchWork } from "../../../contract/model/patch";
import { mergePartialRecoveryPlans } from "../../engines/api/plan-parts";
import type { Step } from "../../engines/api/recovery";
import { hostActions } from "../../recovery/runner/host-scope";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import { adminPath, buildCommandStep, buildRebootStep } from "./command-steps";

export interface HostTask {
  readonly state: "command" | "rebooting";
  readonly recovery: ComposedRecovery;
}

export function listHostTasks({ command, reboots, rebootTimeoutMs }: PatchWork, node: string): readonly HostTask[] {
  const place = { node, postconditions: [] };
  const tasks: HostTask[] = [];
  if (command !== "") {
    const step = buildCommandStep(place, command);
    tasks.push({ state: "command", recovery: compose(hostActions.command, step) });
  }
  if (reboots) {
    const step = buildRebootStep(place, `${adminPath} reboot`, rebootTimeoutMs);
    tasks.push({ state: "rebooting", recovery: compose(hostActions.reboot, step) });
  }
  return tasks;
}

function compose(action: string, step: Step): ComposedRecovery {
  return { action, baseEffect: "change", plan: () => mergePartialRecoveryPlans({ steps: [step] }) };
}
