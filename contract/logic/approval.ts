// What the window asks for before it approves a plan. The command line asks for the plan's own phrase instead.
import { readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { RepeatedRunFacts } from "../model/message-facts";
import type { Plan } from "../model/recovery";
import { isLastingLoss } from "./plan-risk";
import { hasRecoveryTrait, hasRoleTrait } from "./traits";

export interface ApprovalDemands {
  /** Null if nothing has to be typed. */
  readonly text: string | null;
  /** Each has a checkbox. */
  readonly statements: readonly Message[];
}

type ClusterState = Pick<Assessment, "name" | "members" | "recoveries">;

export function listApprovalDemands(plan: Plan, cluster: ClusterState): ApprovalDemands {
  const statements = [...listRiskStatements(plan), ...listRepeatStatements(plan)];
  const isClick = plan.confirmation.kind === "click" || (statements.length === 0 && onlyStartsServer(plan, cluster));
  return { text: isClick ? null : cluster.name, statements };
}

/** A start shares its recovery, and so its risk level, with a restart. It interrupts no client, though. */
function onlyStartsServer(plan: Plan, { members, recoveries }: ClusterState): boolean {
  const offer = recoveries.find(({ action }) => action === plan.action);
  const isStart = hasRecoveryTrait(plan, "start") || offer?.byItself?.kind === "start";
  const isStopped = members.some((one) => one.member === plan.target && hasRoleTrait(one, "stopped"));
  const interrupts = plan.consequences?.length !== 0 || plan.effects?.some(({ kind }) => kind === "interruption");
  return isStart && isStopped && !interrupts && plan.undoes === null;
}

function listRiskStatements({ risk, effects = [], deferredFences = [] }: Plan): readonly Message[] {
  if (risk !== "R3") return [];
  const loss = createMessage("ui/attest.loss");
  const attested = effects.flatMap(({ unlessOff }) => unlessOff ?? []);
  const risksSecondLeader = effects.some(({ kind }) => kind === "second-leader");
  if (!risksSecondLeader && attested.length === 0) return [loss];
  const nodes = [...new Set([...attested, ...deferredFences.map(({ node }) => node)])];
  const soleLeader =
    nodes.length === 0
      ? createMessage("ui/attest.sole-leader")
      : createMessage("ui/attest.off", { nodes: nodes.join(", "), count: nodes.length });
  return effects.some(isLastingLoss) ? [soleLeader, loss] : [soleLeader];
}

function listRepeatStatements({ warnings }: Plan): readonly Message[] {
  return warnings
    .filter(({ code }) => code === "recovery/often")
    .map(({ facts }) =>
      createMessage("ui/attest.repeat", { number: (readFacts<RepeatedRunFacts>(facts).count ?? NaN) + 1 }),
    );
}
