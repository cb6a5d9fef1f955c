import { getNamedNode } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { leadsTo } from "../../../../contract/logic/consequences";
import { groupBy, removeDuplicates } from "../../../../contract/logic/lists";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { groupPreflightBlockers, type RecoveryActionPreflightResult } from "../../../../contract/model/preflight";
import type { ReadinessFix } from "../../../../contract/model/readiness";
import type { RecoveryTrait } from "../../../../contract/model/traits";
import { listUntriedConnections } from "../connections";
import type { ReadinessFacts } from "../facts";
import {
  createFix,
  findConnections,
  formatCommand,
  hasManualFailover,
  leaveUnanswered,
  type FoundRisk,
  type Verdict,
} from "./parts";
import { listHarmfulWarnings, listHarmRisks, listUncheckedParts, type HarmfulWarning } from "./plan-harms";

/** The recoveries that restore a service. Dry runs of all others would take several times as long. */
export const checkedRecoveryTraits: readonly RecoveryTrait[] = ["failover", "switchover", "start"];

interface Blocker {
  readonly action: string;
  readonly isFailover: boolean;
  readonly message: Message;
  /** Empty if the recovery is blocked for every target. */
  readonly onlyFor: readonly string[];
}

/** Would the cluster's recoveries work with this login? */
export function answerRecovery(facts: ReadinessFacts): Verdict {
  const { cluster, plans } = facts;
  const unchecked = createMessage("readiness/risk.recovery-unchecked");
  if (plans.problem !== undefined) return leaveUnanswered(cluster, unchecked, [plans.problem]);
  const { problems, takenAt } = plans.value.preflight;
  const recoveries = plans.value.preflight.recoveries.map((one) => omitFaultyTargets(facts, one));
  const harmful = recoveries.flatMap((one) => listHarmfulWarnings(facts, one));
  const working = recoveries.filter(
    (one) => one.status === "would-work" && listHarmfulWarnings(facts, one).length === 0,
  );
  const blocked = listBlockerRisks(facts, listBlockers(facts, recoveries));
  const details = [
    ...working.map(({ action }) => createMessage("readiness/recovery.works", { action })),
    createMessage("readiness/recovery.method", { command: formatCommand("readiness", "recoveries", cluster.name) }),
    ...listUncheckedParts(working),
  ];
  const summary = summarizeFaults(blocked, harmful);
  if (summary !== null) {
    const risks = [...blocked, ...listHarmRisks(facts, harmful)];
    return { answer: "no", summary, details: [...problems, ...details], atMs: takenAt, risks };
  }
  if (problems.length > 0) return leaveUnanswered(cluster, unchecked, problems);
  const untried = listUntriedConnections(findConnections(facts));
  if (untried.length > 0) return leaveUnanswered(cluster, unchecked, untried);
  if (working.length === 0)
    return leaveUnanswered(cluster, unchecked, removeDuplicates(recoveries.flatMap((one) => one.reasons)));
  return { answer: "yes", summary: createMessage("readiness/short.yes"), details, atMs: takenAt };
}

/** A failover needs only one successor. While it has one, a replica that is out of service does not count against it. */
function omitFaultyTargets(
  facts: ReadinessFacts,
  result: RecoveryActionPreflightResult,
): RecoveryActionPreflightResult {
  if (result.status !== "partly" || result.reasons.length > 0 || !isFailover(facts, result.action)) return result;
  const faulty = facts.assessment.findings
    .filter((one) => leadsTo(one, "replication-stops now"))
    .flatMap(({ subject }) => (subject.kind === "member" ? subject.member : []));
  const checks = result.checks.filter(({ target, blockers }) => blockers.length === 0 || !faulty.includes(target));
  return { ...result, checks, status: checks.some(({ blockers }) => blockers.length > 0) ? "partly" : "would-work" };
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
      groupPreflightBlockers(recovery).map(({ blocker, targets }) => ({
        action: recovery.action,
        isFailover: recovery.status === "blocked" && isFailover(facts, recovery.action),
        message: blocker,
        onlyFor: recovery.status === "partly" ? targets : [],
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
      const affected = actions.map((action) => describeBlocked(action, group));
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

function describeBlocked(action: string, blockers: readonly Blocker[]): Message {
  const targets = new Set(blockers.filter((one) => one.action === action).flatMap(({ onlyFor }) => onlyFor));
  if (targets.size === 0) return createMessage("readiness/recovery.blocked", { action });
  return createMessage("readiness/recovery.blocked-for", { action, targets: formatNameList([...targets]) });
}

function createSudoFix({ cluster }: ReadinessFacts, messages: readonly Message[]): ReadinessFix {
  const steps = groupBy(messages, ({ facts }) => getNamedNode(facts) ?? "").map((own) => {
    const node = getNamedNode(own[0].facts) ?? "";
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

function summarizeFaults([worst]: readonly FoundRisk[], [harmful]: readonly HarmfulWarning[]): Message | null {
  if (worst === undefined) return harmful === undefined ? null : createMessage(`readiness/short.${harmful.harm}`);
  if (worst.identity === "sudo") return createMessage("readiness/short.no-sudo");
  return createMessage(worst.level === "critical" ? "readiness/short.no-failover" : "readiness/short.blocked");
}
