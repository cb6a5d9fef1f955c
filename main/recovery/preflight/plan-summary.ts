import { type Message, createMessage } from "../../../contract/i18n/message";
import { listPlanFacts, rankWarnings } from "../../../contract/logic/plan-facts";
import { explainReadOnly } from "../../../contract/logic/read-only";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlanSummary } from "../../../contract/model/plan-summary";
import type { Plan, PlanResponse } from "../../../contract/model/recovery";
import type { Services } from "../../services";

type Choice = Pick<Plan, "action" | "target">;

/** Plans a recovery as the trial of a recommendation does. The runner does not keep the plan, so nobody can approve it. */
export async function planOnTrial(deps: Services, cluster: Cluster, choice: Choice): Promise<PlanResponse> {
  const objection = findObjection(deps, cluster, choice);
  if (objection !== null) return { state: "refused", objections: [objection] };
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const { snapshot } = await deps.monitor.observe(engine, cluster);
    return deps.runner.rehearse(cluster, choice.action, choice.target, snapshot);
  });
}

/** Only what the last poll offered is planned, so no text of the caller's reaches a host. */
function findObjection(deps: Services, cluster: Cluster, { action, target }: Choice): Message | null {
  const offer = deps.monitor.latest(cluster.clusterId)?.recoveries.find((one) => one.action === action);
  if (offer === undefined) return createMessage("recovery/action-unknown", { action });
  if (!offer.targets.some((one) => one.target === target))
    return offer.objections[0] ?? createMessage("recovery/nobody-to-act-on");
  if (deps.runner.isRecoveryActive(cluster.clusterId))
    return createMessage("discover/plan-summary.recovering", { name: cluster.name });
  return explainReadOnly(deps.preferences.read(), cluster);
}

export function summarizePlan(response: PlanResponse): PlanSummary {
  if (response.state === "refused") return response;
  const { plan } = response;
  return {
    state: "planned",
    risk: plan.risk,
    facts: listPlanFacts(plan).map(({ name, answer, detail }) => ({
      name: createMessage(`recovery/fact-name.${name}`),
      answer,
      detail,
    })),
    steps: plan.steps.map(({ title, node }) => ({ title, node })),
    warnings: rankWarnings(plan).map(({ message }) => message),
  };
}
