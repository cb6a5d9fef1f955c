import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy, removeDuplicates } from "../../../contract/logic/lists";
import { hasRecoveryTrait, hasTrait } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import { groupPreflightBlockers, type RecoveryActionPreflightResult } from "../../../contract/model/preflight";
import type { ReadinessFix } from "../../../contract/model/readiness";
import type { RecoveryTrait } from "../../../contract/model/traits";
import type { ReadinessFacts } from "../facts";
import {
  createFix,
  describeFinding,
  formatCommand,
  hasManualFailover,
  leaveUnanswered,
  type FoundRisk,
  type Verdict,
} from "./parts";

/** The recoveries that restore a service. Dry runs of all others would take several times as long. */
export const checkedRecoveryTraits: readonly RecoveryTrait[] = ["failover", "switchover", "start"];

/** The other findings about successors are in the answers on host loss and on settings. */
const dataLossFindingCodes: readonly string[] = ["safety/SuccessorLacksData", "safety/WritesMayBeSkipped"];

interface Blocker {
  readonly action: string;
  readonly isFailover: boolean;
  readonly message: Message;
}

/** Would the cluster's recoveries work with this login? */
export function answerRecovery(facts: ReadinessFacts): Verdict {
  const { cluster, plans } = facts;
  const unchecked = createMessage("readiness/risk.recovery-unchecked");
  if (plans.problem !== undefined) return leaveUnanswered(cluster, unchecked, [plans.problem]);
  const { problems, takenAt } = plans.value.preflight;
  const recoveries = plans.value.preflight.recoveries.map((one) => blockIfStranding(facts, one));
  const working = recoveries.filter(({ status }) => status === "would-work");
  const blocked = listBlockerRisks(facts, listBlockers(facts, recoveries));
  const risks = [...blocked, ...listDataLossRisks(facts)];
  const details = [
    ...working.map(({ action }) => createMessage("readiness/recovery.works", { action })),
    createMessage("readiness/recovery.method", { command: formatCommand("doctor", cluster.name) }),
  ];
  if (risks.length > 0)
    return { answer: "no", summary: summarizeRisks(blocked), details: [...problems, ...details], atMs: takenAt, risks };
  if (problems.length > 0) return leaveUnanswered(cluster, unchecked, problems);
  if (working.length === 0)
    return leaveUnanswered(cluster, unchecked, removeDuplicates(recoveries.flatMap((one) => one.reasons)));
  return { answer: "yes", summary: createMessage("readiness/short.yes"), details, atMs: takenAt };
}

/** A switchover that leaves a server unable to follow is allowed with a warning, but it would not end well. */
function blockIfStranding(
  { assessment }: ReadinessFacts,
  result: RecoveryActionPreflightResult,
): RecoveryActionPreflightResult {
  const offer = assessment.recoveries.find(({ action }) => action === result.action);
  if (offer === undefined || !hasRecoveryTrait(offer, "switchover") || result.status !== "would-work") return result;
  const checks = result.checks.map((check) => ({
    ...check,
    blockers: check.warnings.filter(({ code }) => hasTrait(assessment.traits, code, "cannot-follow")),
  }));
  return checks.some(({ blockers }) => blockers.length > 0) ? { ...result, status: "partly", checks } : result;
}

/** Returns the fix for the first blocker if a dry run has shown that no failover would work, and otherwise null. */
export function findFailoverFix(facts: ReadinessFacts): ReadinessFix | null {
  const { plans } = facts;
  if (plans.problem !== undefined) return null;
  const failovers = plans.value.preflight.recoveries.filter(
    ({ action, status }) => status !== "not-checked" && isFailover(facts, action),
  );
  if (failovers.some(({ status }) => status !== "blocked")) return null;
  return listBlockerRisks(facts, listBlockers(facts, failovers))[0]?.fix ?? null;
}

function isFailover({ assessment }: ReadinessFacts, action: string): boolean {
  return assessment.recoveries.some((offer) => offer.action === action && hasRecoveryTrait(offer, "failover"));
}

/** A recovery without any target lacks a second server, which the answer on host loss says. */
function listBlockers(facts: ReadinessFacts, recoveries: readonly RecoveryActionPreflightResult[]): readonly Blocker[] {
  return recoveries
    .filter(({ status }) => status === "blocked" || status === "partly")
    .flatMap((recovery) =>
      groupPreflightBlockers(recovery).map(({ blocker }) => ({
        action: recovery.action,
        isFailover: recovery.status === "blocked" && isFailover(facts, recovery.action),
        message: blocker,
      })),
    );
}

function getSudoers({ facts: { sudoers } }: Message): string | null {
  return typeof sudoers === "string" ? sudoers : null;
}

function listBlockerRisks(facts: ReadinessFacts, blockers: readonly Blocker[]): readonly FoundRisk[] {
  return groupBy(blockers, ({ message }) => String(getSudoers(message) === null))
    .map((group): FoundRisk => {
      const actions = [...new Set(group.map(({ action }) => action))];
      const messages = removeDuplicates(group.map(({ message }) => message));
      const needsSudo = getSudoers(group[0].message) !== null;
      const affected = actions.map((action) => createMessage("readiness/recovery.blocked", { action }));
      return {
        identity: needsSudo ? "sudo" : [...new Set(messages.map(({ code }) => code))].sort(),
        level: group.some((one) => one.isFailover) && hasManualFailover(facts) ? "critical" : "watch",
        problem: createMessage(needsSudo ? "readiness/risk.sudo" : "readiness/risk.blocked", { count: actions.length }),
        reasons: needsSudo ? affected : [...messages, ...affected],
        fix: needsSudo ? createSudoFix(facts, messages) : createUnblockFix(facts),
      };
    })
    .sort((one, other) => Number(other.level === "critical") - Number(one.level === "critical"));
}

function createSudoFix({ cluster }: ReadinessFacts, messages: readonly Message[]): ReadinessFix {
  const steps = groupBy(messages, ({ facts }) => String(facts["node"])).map((own) => {
    const node = String(own[0].facts["node"]);
    const lines = new Set(own.flatMap((one) => getSudoers(one)?.split("\n") ?? []));
    return { nodes: [node], place: createMessage("readiness/place.sudoers", { node }), text: [...lines].join("\n") };
  });
  const nodes = steps.flatMap((step) => step.nodes).sort();
  const title = createMessage("readiness/fix.sudo", { nodes: formatNameList(nodes) });
  return createFix(cluster, title, { key: JSON.stringify(["sudo", nodes]), steps });
}

function createUnblockFix({ cluster }: ReadinessFacts): ReadinessFix {
  return createFix(cluster, createMessage("readiness/fix.unblock", { name: cluster.name }));
}

function listDataLossRisks(facts: ReadinessFacts): readonly FoundRisk[] {
  const { cluster, assessment } = facts;
  const findings = assessment.findings.filter(({ code }) => dataLossFindingCodes.includes(code));
  return groupBy(findings, ({ code }) => code).map((group) => ({
    identity: [group[0].code, removeDuplicates(group.map(({ facts: { shortfall } }) => shortfall))],
    level: "watch",
    problem: createMessage("readiness/risk.loses-data"),
    reasons: removeDuplicates(group.map((one) => describeFinding(facts, one))),
    fix: createFix(cluster, createMessage("readiness/fix.replicate", { name: cluster.name }), {
      advice: [describeFinding(facts, group[0], "remedy")],
    }),
  }));
}

function summarizeRisks([worst]: readonly FoundRisk[]): Message {
  if (worst === undefined) return createMessage("readiness/short.loses-data");
  if (worst.identity === "sudo") return createMessage("readiness/short.no-sudo");
  return createMessage(worst.level === "critical" ? "readiness/short.no-failover" : "readiness/short.blocked");
}
