// The two questions about a reboot: do the servers come back, and does a replaced primary stay down?
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { removeDuplicates } from "../../../../contract/logic/lists";
import { describeLeadership } from "../../../../contract/logic/statements/leadership";
import { findOffer, hasRoleTrait } from "../../../../contract/logic/traits";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { ConnectionObstacleFacts } from "../../../../contract/model/message-facts";
import type { ReadinessFix } from "../../../../contract/model/readiness";
import type { DriftReport, Instruction } from "../../../../contract/model/verification";
import { judgeConnections } from "../../../engines/shared/connections/rule";
import type { BootCondition } from "../../../engines/shared/control/boot";
import { runInShell } from "../../../engines/shared/verify/instructions";
import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { ReadinessFacts, ServerBoot } from "../facts";
import {
  createFix,
  createPlanFix,
  createUnreadRisk,
  findConnections,
  markNotApplicable,
  hasManualFailover,
  leaveUnanswered,
  type FoundRisk,
  type Verdict,
} from "./parts";
import { toRemarks, type RebootRemark } from "../../../engines/api/reboot";

function listConditions({ conditions }: ServerBoot): readonly BootCondition[] {
  return conditions.flatMap((one) => (one.problem === undefined ? one.value : []));
}

function listUnmet(boot: ServerBoot): readonly (BootCondition & { isMet: false })[] {
  return listConditions(boot).filter((one) => !one.isMet);
}

function listProblems({ conditions }: ServerBoot): readonly Message[] {
  return conditions.flatMap(({ problem }) => problem ?? []);
}

function toInstruction(node: string, { argv, runAs }: Command): Instruction {
  const sudo = runAs === undefined ? [] : runAs === "root" ? ["sudo"] : ["sudo", "-u", runAs];
  return runInShell(node, quoteShellArgs([...sudo, ...argv]));
}

/** Does every running server return from a reboot with its data and its role? */
export function answerReboot(facts: ReadinessFacts): Verdict {
  const { cluster, boots } = facts;
  const remarks = listRemarks(facts);
  const select = (kind: RebootRemark["kind"]): readonly Message[] =>
    removeDuplicates(remarks.filter((one) => one.kind === kind).map(({ message }) => message));
  const staying = boots.filter((boot) => listUnmet(boot).length > 0);
  const faults = faultKinds.filter((kind) => select(kind).length > 0);
  const connections = judgeConnections(findConnections(facts)?.restarts ?? []);
  const unread = [...select("unread"), ...connections.untried];
  const unknown = createMessage("readiness/risk.boot-unread");
  const risks = [
    ...(staying.length > 0 ? [buildBootRisk(facts, staying)] : []),
    ...faults.map((kind) => buildFaultRisk(facts, kind, select(kind))),
    ...(connections.faults.length > 0 ? [buildConnectionRisk(facts, connections.faults)] : []),
    ...(unread.length > 0 ? [createUnreadRisk(cluster, unknown, unread)] : []),
  ];
  if (staying.length > 0)
    return { answer: "no", summary: createMessage("readiness/short.stay-down", { count: staying.length }), risks };
  const [worst] = faults;
  if (worst !== undefined) return { answer: "no", summary: createMessage(`readiness/short.${worst}`), risks };
  if (connections.faults.length > 0) return { answer: "no", summary: createMessage("readiness/short.cut-off"), risks };
  if (unread.length > 0 || boots.length === 0) return leaveUnanswered(cluster, unknown, unread);
  const details = [
    createMessage("readiness/reboot.checked", { count: boots.length }),
    ...select("limit"),
    ...connections.spared,
    createMessage("readiness/reboot.limits"),
  ];
  return { answer: "yes", summary: createMessage("readiness/short.yes"), details };
}

function buildBootRisk(facts: ReadinessFacts, staying: readonly ServerBoot[]): FoundRisk {
  const names = staying.map(({ member }) => member);
  const members = { members: formatNameList(names), count: names.length };
  const steps = staying.flatMap((boot) =>
    listUnmet(boot).flatMap(({ enable }) => (enable === undefined ? [] : toInstruction(boot.node, enable))),
  );
  const advice = [
    ...(steps.length < staying.length ? [createMessage("readiness/fix.boot.how")] : []),
    ...(hasManualFailover(facts) ? [createMessage("readiness/fix.boot.primary")] : []),
  ];
  const title = createMessage("readiness/fix.boot", { ...members, name: facts.cluster.name });
  return {
    identity: names,
    level: "watch",
    problem: createMessage("readiness/risk.stay-down", members),
    reasons: removeDuplicates(staying.flatMap(listUnmet).map(({ reason }) => reason)),
    fix: createFix(facts.cluster, title, { advice, steps: removeDuplicates(steps) }),
  };
}

/** The fix is that of a lost leader with the same cause, so that it is listed once. */
function buildConnectionRisk({ cluster }: ReadinessFacts, reasons: readonly Message[]): FoundRisk {
  return {
    identity: [
      "connections",
      reasons.map(({ facts }) => [
        readFacts<ConnectionObstacleFacts>(facts).members,
        readFacts<ConnectionObstacleFacts>(facts).peer,
        readFacts<ConnectionObstacleFacts>(facts).connectionCause,
      ]),
    ],
    level: "watch",
    problem: createMessage("readiness/risk.cut-off"),
    reasons,
    fix: createFix(
      cluster,
      createMessage("readiness/fix.in", { name: cluster.name, what: "readiness/loss.unconnected.fix" }),
    ),
  };
}

const faultKinds = ["returns-empty", "start-fails", "returns-changed"] as const;

function buildFaultRisk(
  { cluster }: ReadinessFacts,
  kind: (typeof faultKinds)[number],
  reasons: readonly Message[],
): FoundRisk {
  return {
    identity: reasons,
    level: kind === "returns-changed" ? "watch" : "critical",
    problem: createMessage(`readiness/risk.${kind}`),
    reasons,
    fix: createFix(cluster, createMessage("readiness/fix.reboot", { name: cluster.name })),
  };
}

function listRemarks({ assessment, boots, plans, drift }: ReadinessFacts): readonly RebootRemark[] {
  const ofRoles = assessment.members.flatMap(({ role }) => (role.state === "missing" ? role.reason : []));
  const unread = toRemarks(
    "unread",
    ...ofRoles,
    ...boots.filter((boot) => listUnmet(boot).length === 0).flatMap(listProblems),
  );
  if (plans.problem !== undefined) return [...unread, ...toRemarks("unread", plans.problem)];
  const ofServers = boots.flatMap(({ member }) => plans.value.nextBoots.get(member) ?? []);
  const named = ofServers.flatMap(({ settings = [] }) => settings);
  const ofDrift = drift.problem === undefined ? remarkOnDrift(drift.value, named) : toRemarks("unread", drift.problem);
  return [...unread, ...ofServers, ...ofDrift];
}

/** A change that waits in a file is a fault if data safety or failover depends on it. Any other is only named. */
function remarkOnDrift({ entries, gaps }: DriftReport, named: readonly string[]): readonly RebootRemark[] {
  const pending = entries.filter(({ kind, setting }) => kind === "at-restart" && !named.includes(setting));
  return [
    ...pending.flatMap(({ consequence, details }) =>
      toRemarks(
        consequence === "data" || consequence === "failover" ? "returns-changed" : "limit",
        ...details.map(({ code, facts }) => createMessage("prediction/boot.pending", { ...facts, detail: code })),
      ),
    ),
    ...toRemarks("limit", ...gaps.map(({ member, source }) => createMessage(`verify/drift.gap.${source}`, { member }))),
  ];
}

export function answerOldLeader(facts: ReadinessFacts): Verdict {
  const { cluster, assessment, boots, plans } = facts;
  const leaders = assessment.members.filter((one) => hasRoleTrait(one, "leads"));
  const boot = boots.find(({ member }) => member === leaders[0]?.member);
  if (boot === undefined || leaders.length > 1 || !hasManualFailover(facts)) return explainIrrelevance(facts);
  const member = boot.member;
  const staysDown = (reason: Message): Verdict => ({
    answer: "yes",
    summary: createMessage("readiness/short.yes"),
    details: [reason],
  });
  if (listUnmet(boot).length > 0) return staysDown(createMessage("readiness/old-leader.not-started", { member }));
  const isCheckOutdated = assessment.findings.some(({ code }) => code === "safety/StartCheckOutdated");
  if (!isCheckOutdated && listConditions(boot).some((one) => one.isMet && one.hasStartCheck === true))
    return staysDown(createMessage("readiness/old-leader.start-check", { member }));
  if (plans.problem === undefined && plans.value.startingReadOnly.includes(member))
    return staysDown(createMessage("readiness/old-leader.read-only", { member }));
  const problems = [...listProblems(boot), ...(plans.problem === undefined ? [] : [plans.problem])];
  if (problems.length > 0) return leaveUnanswered(cluster, createMessage("readiness/risk.boot-unread"), problems);
  const risk: FoundRisk = {
    identity: "returns",
    level: "watch",
    problem: createMessage("readiness/risk.old-leader"),
    reasons: [createMessage("readiness/old-leader.returns", { member })],
    fix: chooseOldLeaderFix(facts),
  };
  return { answer: "no", summary: createMessage("readiness/short.returns"), risks: [risk] };
}

function explainIrrelevance({ assessment }: ReadinessFacts): Verdict {
  if (assessment.members.length === 1) return markNotApplicable(createMessage("readiness/one-server"));
  const canPromote =
    findOffer(assessment, "needs-redirect") !== undefined && describeLeadership(assessment).kind !== "leaderless";
  const isPredicted = assessment.members.some(
    (one) =>
      hasRoleTrait(one, "leads") &&
      assessment.ifGone.some(({ member, level }) => member === one.member && level !== "critical"),
  );
  if (!canPromote || isPredicted) return markNotApplicable(createMessage("readiness/old-leader.elects"));
  const details = [createMessage("readiness/old-leader.no-failover")];
  return { answer: "unknown", summary: createMessage("readiness/short.unknown"), details };
}

function chooseOldLeaderFix({ cluster, assessment, boots }: ReadinessFacts): ReadinessFix {
  const { name } = cluster;
  const offer = findOffer(assessment, "start-check");
  const target = offer?.targets[0]?.target;
  if (offer !== undefined && target !== undefined && offer.objections.length === 0)
    return createPlanFix(cluster, createMessage("readiness/fix.start-check", { name }), {
      action: offer.action,
      target,
    });
  const leader = assessment.members.find((one) => hasRoleTrait(one, "leads"));
  const steps = boots
    .filter(({ member }) => member === leader?.member)
    .flatMap((boot) => {
      const [own] = listConditions(boot);
      return own?.isMet === true && own.disable !== undefined ? toInstruction(boot.node, own.disable) : [];
    });
  const advice = [createMessage("readiness/fix.no-boot.how")];
  return createFix(cluster, createMessage("readiness/fix.no-boot", { name }), { advice, steps });
}
