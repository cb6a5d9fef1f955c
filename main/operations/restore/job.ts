// A command for a copy, as a run in the scope of its host.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import type { Warning } from "../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../engines/api/plan-parts";
import type { Step } from "../../engines/api/recovery";
import { applyImportedLogin, getSavedLogins } from "../../fleet/inventory/logins";
import { buildJobScope } from "../../recovery/runner/host-scope";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import type { Services } from "../../services";
import { Refusal } from "./deps";

/** No poll shows its effect, so the command must test its own conditions. */
export interface CopyJob extends Pick<Step, "title" | "node" | "deadlineMs" | "effect"> {
  readonly action: string;
  readonly wayBack: Message;
  readonly warnings: readonly Warning[];
}

function compose({ action, wayBack, warnings, ...command }: CopyJob): ComposedRecovery {
  const undo = { kind: "none", reason: wayBack, isReversible: true } as const;
  const step: Step = { ...command, changes: false, preconditions: [], postconditions: [], undo };
  const plan = () => mergePartialRecoveryPlans({ steps: [step], warnings });
  return { action, traits: ["host-job"], baseEffect: "change", plan };
}

/** Throws Refusal. */
export async function planJob(deps: Services, clusterId: string, job: CopyJob): Promise<Plan> {
  const { node } = job;
  const login =
    getSavedLogins(deps.inventory.read()).get(node) ?? applyImportedLogin(deps.hosts.read(), { host: node });
  const response = await deps.runner.plan(buildJobScope({ node, login }, clusterId), compose(job), node);
  if (response.state === "planned") return { ...response.plan, clusterId };
  const [first = createMessage("recovery/nothing-to-do"), ...more] = response.objections;
  throw new Refusal(first, ...more);
}

/** A scope has one run at a time, so the jobs of a cluster take turns. */
const lastJobs = new Map<string, Promise<unknown>>();

/** Resolves when the command has ended. `onStart` gets the run's ID as soon as it is approved. */
export function runJob(
  { runner }: Services,
  { planId, clusterId }: Plan,
  { fingerprint, reason, isAutomatic }: Pick<RunRecord, "fingerprint" | "reason" | "isAutomatic">,
  onStart?: (runId: string) => Promise<unknown>,
): Promise<RunRecord> {
  const job = Promise.allSettled([lastJobs.get(clusterId)]).then(async () => {
    const { runId } = await runner.approve(planId, fingerprint, "", reason, isAutomatic ? { isAutomatic } : {});
    await onStart?.(runId);
    return runner.ended(runId);
  });
  lastJobs.set(clusterId, job);
  return job;
}
