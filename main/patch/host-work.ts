// The operator's command and the reboot. Each is a run of its own on one host.
import type { PatchWork } from "../../contract/model/patch";
import { mergePartialRecoveryPlans } from "../engine/api/plan-parts";
import type { Step } from "../engine/api/recovery";
import { hostActions } from "../recovery/host-scope";
import type { ComposedRecovery } from "../recovery/plan/composed";
import { buildCommandStep, buildRebootStep } from "../recovery/plan/custom-command";

export interface HostTask {
  readonly state: "command" | "rebooting";
  readonly recovery: ComposedRecovery;
}

/**
 * Nobody can answer a question, so Debian's tools take their defaults and keep edited configuration files, which hold
 * the servers' roles. DPKG_FORCE replaces dpkg's two default flags, so it repeats them. The command has no input.
 */
const unattended =
  "export DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 DPKG_FORCE=security-mac,downgrade,confdef,confold";

/** apt-get fails at once on a lock that another program has just taken. dnf, yum and zypper wait without being told. */
const lockWait = `export APT_CONFIG=/run/evenkeel-apt.conf; echo 'DPkg::Lock::Timeout "1800";' >"$APT_CONFIG"`;

/** A login's PATH may lack the directories of `reboot`, `ldconfig` and the like. */
const adminPath = 'PATH="$PATH:/usr/sbin:/sbin"';

export function listHostTasks({ command, reboots, rebootTimeoutMs }: PatchWork, node: string): readonly HostTask[] {
  const place = { node, postconditions: [] };
  const tasks: HostTask[] = [];
  if (command !== "") {
    const step = buildCommandStep(place, `${unattended} ${adminPath}; ${lockWait}; ${command}`);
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
