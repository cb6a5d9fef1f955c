import { type Message, createMessage } from "../../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { PlanSummary } from "../../../../contract/model/plan-summary";
import type { RecoveryActionAvailability } from "../../../../contract/model/recovery";
import {
  type CommandContext,
  fetchFreshAssessment,
  parseChoice,
  rejectInvalidValue,
  sendCoreRequest,
} from "../context";
import { formatRecoverCommand } from "../next-steps";
import { printTable } from "../output";
import { findClusterRecoveryBlockers } from "../read-runs";
import { describeAction, stripEnginePrefix } from "../run-text";
import { chooseRecoveryTarget } from "../subcommands/recover-commands";

export async function showOffers(context: CommandContext, cluster: string): Promise<number> {
  const { deps, translate } = context;
  const { clusterId, recoveries } = await fetchFreshAssessment(context, cluster);
  for (const blocker of await findClusterRecoveryBlockers(context, clusterId)) deps.out(translate(blocker));
  const open = recoveries.filter((offer) => listOpenTargets(offer).length > 0);
  const headings = (["action", "what", "target"] as const).map((one) => translate(createMessage(`cli/column.${one}`)));
  const rows = open.map((offer) => [
    stripEnginePrefix(offer.action),
    translate({ code: offer.action, facts: {} }),
    listOpenTargets(offer).join(", "),
  ]);
  if (rows.length === 0) deps.out(translate(createMessage("cli/actions.none")));
  else printTable(context, [headings, ...rows]);
  const closed = recoveries.filter((offer) => !open.includes(offer)).map(({ action }) => stripEnginePrefix(action));
  if (closed.length > 0) deps.out(`${translate(createMessage("cli/actions.not-now"))} ${closed.join(", ")}`);
  return 0;
}

function listOpenTargets({ objections, targets }: RecoveryActionAvailability): readonly string[] {
  return objections.length > 0 ? [] : targets.filter((one) => one.objections.length === 0).map((one) => one.target);
}

export async function showPlanSummary(
  context: CommandContext,
  cluster: string,
  actionName: string,
  targetName: string | undefined,
): Promise<number> {
  const { deps, translate } = context;
  const { clusterId, name, recoveries } = await fetchFreshAssessment(context, cluster);
  const names = recoveries.map(({ action }) => stripEnginePrefix(action));
  const offer =
    recoveries[names.indexOf(stripEnginePrefix(actionName))] ?? rejectInvalidValue("action", actionName, names);
  const target = resolveTarget(offer, targetName);
  if (typeof target !== "string") return printRefusal(context, target);

  const choice = { action: offer.action, target };
  const summary = await sendCoreRequest(context, "plan-summary:read", { clusterId, ...choice });
  if (summary.state === "refused") return printRefusal(context, summary.objections);
  for (const blocker of await findClusterRecoveryBlockers(context, clusterId)) deps.out(translate(blocker));
  const heading = { cluster: name, title: describeAction(translate, choice), risk: `cli/risk.${summary.risk}` };
  deps.out(translate(createMessage("cli/plan.heading", heading)));
  for (const line of formatSummary(context, summary)) deps.out(line);
  deps.out(translate(createMessage("cli/mcp.trial", { command: formatRecoverCommand(name, choice) })));
  return 0;
}

function resolveTarget(offer: RecoveryActionAvailability, given: string | undefined): string | readonly Message[] {
  const targets = offer.targets.map(({ target }) => target);
  if (given !== undefined && targets.length > 0) return parseChoice("target", given, targets);
  return chooseRecoveryTarget(offer, hasRecoveryTrait(offer, "failover", "switchover"));
}

function printRefusal({ deps, translate }: CommandContext, reasons: readonly Message[]): number {
  for (const message of [createMessage("cli/mcp.refused"), ...reasons]) deps.out(translate(message));
  return 1;
}

function formatSummary(
  { translate }: CommandContext,
  { facts, steps, warnings }: Extract<PlanSummary, { state: "planned" }>,
): readonly string[] {
  return [
    ...facts.flatMap(({ name, answer, detail }) => [
      `  ${translate(name)}: ${translate(answer)}`,
      ...(detail === null ? [] : [`    ${translate(detail)}`]),
    ]),
    ...(warnings.length === 0 ? [] : [translate(createMessage("cli/plan.warnings"))]),
    ...warnings.map((one) => `  - ${translate(one)}`),
    translate(createMessage("cli/plan.steps")),
    ...steps.map(({ title, node }, at) => `  ${at + 1}. [${node}] ${translate(title)}`),
  ];
}
