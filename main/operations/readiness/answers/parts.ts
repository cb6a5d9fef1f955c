// What the answers to the questions are built from.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { DeclaredHarm } from "../../../../contract/logic/consequences";
import type { Harm } from "../../../../contract/model/consequence";
import { getFindingMessage } from "../../../../contract/logic/findings";
import type { Finding } from "../../../../contract/model/health";
import type { Cluster } from "../../../../contract/model/inventory";
import type { ReadinessAnswer, ReadinessFix, ReadinessRisk } from "../../../../contract/model/readiness";
import type { DriftEntry } from "../../../../contract/model/verification";
import type { ConnectionSurvey } from "../../../engines/shared/connections/survey";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { ReadinessFacts } from "../facts";

/** Auditors ask every quarter, so an older verification or rehearsal proves too little. */
export const maxProofAgeMs = 92 * 86_400_000;

export interface FoundRisk extends Pick<ReadinessRisk, "level" | "problem" | "fix"> {
  /** What an acceptance covers. Leave out whatever changes while the risk stays the same, such as ages. */
  readonly identity: unknown;
  readonly reasons?: readonly Message[];
  /** The findings and differences that the risk consists of. Accepting the risk accepts them, and the reverse. */
  readonly findings?: readonly Finding[];
  readonly differences?: readonly DriftEntry[];
}

export interface Verdict extends Pick<ReadinessAnswer, "answer" | "summary"> {
  readonly details?: readonly Message[];
  /** By default, the time of the poll. */
  readonly atMs?: number | null;
  readonly evidence?: readonly string[];
  readonly risks?: readonly FoundRisk[];
}

export function markNotApplicable(reason: Message): Verdict {
  return { answer: "not-applicable", summary: createMessage("readiness/short.none"), details: [reason], atMs: null };
}

export function formatCommand(...words: readonly string[]): string {
  return quoteShellArgs(["evenkeel", ...words]);
}

/** Creates a fix that concerns one cluster. Give it a `key` if it may serve others too. */
export function createFix({ clusterId }: Cluster, title: Message, rest: Partial<ReadinessFix> = {}): ReadinessFix {
  return {
    key: `${clusterId} ${JSON.stringify(title)}`,
    title,
    advice: [],
    steps: [],
    command: null,
    opens: null,
    ...rest,
  };
}

export function describeHarm({ harm, occasion }: DeclaredHarm): Message {
  if (occasion === "now") return createMessage(`readiness/risk.${harm}`);
  // A selector of a message cannot contain a hyphen.
  return createMessage("readiness/risk.harm", {
    harm: `readiness/harm.${harm}`,
    occasion: occasion.replaceAll("-", "_"),
  });
}

export function createHarmFix(cluster: Cluster, harm: Harm, rest: Partial<ReadinessFix> = {}): ReadinessFix {
  return createFix(cluster, createMessage(`readiness/fix.${harm}`, { name: cluster.name }), rest);
}

export function createPlanFix(
  cluster: Cluster,
  title: Message,
  plan: { action: string; target: string },
): ReadinessFix {
  const command = formatCommand("recover", cluster.name, plan.action.replace(/^.*\//, ""), plan.target);
  return createFix(cluster, title, { command, opens: { kind: "plan", action: plan.action, target: plan.target } });
}

export function createRehearsalFix(cluster: Cluster): ReadinessFix {
  const { name } = cluster;
  return createFix(cluster, createMessage("readiness/fix.rehearse", { name }), {
    command: formatCommand("rehearse", name),
    opens: { kind: "rehearsal" },
  });
}

/** The risk of a question whose readings are missing. One fix serves all questions of a cluster. */
export function createUnreadRisk(cluster: Cluster, problem: Message, reasons: readonly Message[]): FoundRisk {
  const { name } = cluster;
  const fix = createFix(cluster, createMessage("readiness/fix.read", { name }), {
    command: formatCommand("status", name),
    opens: { kind: "tab", tab: "overview" },
  });
  return { identity: problem.code, level: "unknown", problem, reasons, fix };
}

export function leaveUnanswered(cluster: Cluster, problem: Message, reasons: readonly Message[]): Verdict {
  const risks = [createUnreadRisk(cluster, problem, reasons)];
  return { answer: "unknown", summary: createMessage("readiness/short.unknown"), risks };
}

export function describeFinding(facts: ReadinessFacts, finding: Finding, part: "title" | "remedy" = "title"): Message {
  return getFindingMessage(finding, (code) => facts.hasMessage(code), part);
}

/** Returns true if the cluster has a leader that only an operator, or Evenkeel, would replace. */
export function hasManualFailover({ assessment }: ReadinessFacts): boolean {
  return assessment.ifGone.some(({ isManualFailover }) => isManualFailover);
}

export function findConnections({ plans }: ReadinessFacts): ConnectionSurvey | undefined {
  return plans.problem === undefined ? plans.value.connections : undefined;
}
