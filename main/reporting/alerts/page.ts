// A page has four parts: what clients get, which servers are affected and why, since when, and one command.
import { createMessage, type Message } from "../../../contract/i18n/message";
import {
  getCauseLabel,
  getDiagnosis,
  isProved,
  listCauseRepairs,
  omitCauses,
  selectBestCauses,
} from "../../../contract/logic/diagnoses";
import {
  failsToStart,
  findRejectedLogin,
  getDismissalCode,
  getFindingMessage,
  getShortFindingMessage,
  getStandingSinceMs,
  isProbablyDown,
  isServerFailure,
} from "../../../contract/logic/findings";
import { describeClients } from "../../../contract/logic/problems";
import { redact } from "../../../contract/logic/redact";
import { isServed, judgeService } from "../../../contract/logic/service";
import { hasFindingTrait, hasRoleTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cause } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import type { DueProblem } from "../../monitor/problems/due";
import { nameExit } from "../../monitor/problems/events/findings";
import { findMember } from "../../monitor/problems/scene";
import { describeFailover, describeRecovery, pointToStatus } from "./next-step";
import { formatLabelled, type AlertTranslator } from "./text";

const maxServers = 4;
/** The sentence about a server says these already. */
const exitCauseCodes = ["logs/exit.killed", "logs/exit.out-of-memory", "investigate/shut-down"];

export function formatPage(problem: DueProblem, assessment: Assessment, translator: AlertTranslator): string {
  const { headline } = problem;
  const startedAt = Math.min(problem.startedAt, getStandingSinceMs(headline));
  const causes = listCauses(problem, assessment);
  const format = (messages: readonly Message[]): string[] => messages.map((one) => translator.format(one));
  const news = omitCauses(causes, exitCauseCodes);
  const parts = [
    ...format(describeService(problem, assessment)),
    ...format(describeServers(problem, assessment, translator.has)),
    ...formatLabelled(getCauseLabel(news), format(news.map(({ message }) => message)), translator),
    ...formatLabelled("last-error", causes.length === 0 ? listExitErrors(problem) : [], translator),
    ...format(hasFindingTrait(headline, "past-event") ? [] : [createMessage("problem/since", { at: startedAt })]),
    ...format(describeWayOut(problem, causes, assessment, translator.has)),
  ];
  return [...new Set(parts)].join(" ");
}

function describeService(problem: DueProblem, assessment: Assessment): readonly Message[] {
  const message = describeClients(problem, problem.headline, assessment);
  if (message !== null) return [message];
  return isServed(judgeService(assessment)) ? [createMessage("problem/clients.served")] : [];
}

function describeServers(problem: DueProblem, assessment: Assessment, has: AlertTranslator["has"]): readonly Message[] {
  const { root, headline, symptoms, absentMembers } = problem;
  const rejectedLogin = headline.mayBeCritical ? findRejectedLogin(assessment.findings) : undefined;
  if (rejectedLogin !== undefined) return [rejectedLogin];

  // The title of a probable outage names its lost hosts, and its reason says who else has lost them.
  const lostHosts = symptoms.flatMap(({ subject, isCorroborated }) =>
    subject.kind === "node" && isCorroborated ? subject.node : [],
  );
  const absent = assessment.members.filter(
    ({ member, node }) => absentMembers.includes(member) && !lostHosts.includes(node),
  );
  const others = symptoms.filter((one) => addsToPage(one, problem));
  const sentences = [
    ...(headline.reason !== undefined && (lostHosts.length > 0 || absent.length === 0) ? [headline.reason] : []),
    ...absent.slice(0, maxServers).map((server) => describeAbsence(server, assessment)),
    ...[...(root === headline ? [] : [root]), ...others.slice(0, maxServers)].map((one) =>
      getShortFindingMessage(one, has),
    ),
  ];
  const count = absent.length - maxServers;
  return count > 0 ? [...sentences, createMessage("problem/servers.more", { count })] : sentences;
}

/** While servers are down, what the others lack goes without saying. Otherwise a warning from elsewhere may be the cause. */
function addsToPage(symptom: Finding, { headline, absentMembers }: DueProblem): boolean {
  if (symptom === headline || symptom.explainedBy !== null) return false;
  if (symptom.level === "critical") return true;
  const isFromElsewhere = symptom.subject.kind !== "object" && findMember(symptom) !== findMember(headline);
  return symptom.level === "degraded" && isFromElsewhere && absentMembers.length === 0;
}

function describeAbsence(server: Assessment["members"][number], { nodes, findings, setAside }: Assessment): Message {
  const { member, node } = server;
  const isOwn = ({ subject }: Finding): boolean => subject.kind === "member" && subject.member === member;
  if (setAside.some((one) => isOwn(one) && one.expected?.during === "maintenance"))
    return createMessage("problem/server.maintenance", { member });
  if (nodes.some((one) => one.node === node && one.reachability.state !== "reachable"))
    return createMessage("problem/server.host-lost", { member });
  if (hasRoleTrait(server, "hung")) return createMessage("problem/server.hung", { member });
  if (!hasRoleTrait(server, "stopped")) return createMessage("problem/server.unread", { member });
  const exit = findings.find((one) => isOwn(one) && one.exit !== undefined)?.exit ?? "unknown";
  return createMessage("problem/server.ended", { member, ended: nameExit(exit) });
}

function listFailures({ root, symptoms }: DueProblem): readonly Finding[] {
  return [root, ...symptoms].filter((one) => isServerFailure(one) || failsToStart(one));
}

/** While servers are missing, what the survivors complain of is no cause. Only a weakness is, or a fault that a test has shown. */
function listCauses(problem: DueProblem, { findings }: Assessment): readonly Cause[] {
  const { root, absentMembers } = problem;
  const all = getDiagnosis(root, findings)?.causes ?? [];
  if (absentMembers.length === 0 || root.subject.kind !== "cluster" || root.level !== "critical") return all;
  const ofFailures = listFailures(problem).flatMap(({ diagnosis }) => diagnosis?.causes ?? []);
  const isAboutAbsent = ({ message }: Cause): boolean => ofFailures.some((one) => one.message === message);
  const isTested = (one: Cause): boolean => one.isWeakness === true || (isProved(one) && one.origin !== undefined);
  return selectBestCauses(all.filter((one) => isAboutAbsent(one) || isTested(one)));
}

/** The lines with which a server exited are its cause, even if no pattern knows them. */
function listExitErrors(problem: DueProblem): readonly string[] {
  const exited = listFailures(problem).filter((one) => one.kind === "stopped" || failsToStart(one));
  const errors = exited
    .filter(({ exit }) => exit !== "killed" && exit !== "orderly")
    .flatMap(({ diagnosis }) => diagnosis?.lastErrors ?? []);
  return errors.slice(-1).map(({ text }) => redact(text));
}

/** A cause is repaired first, or the server would fail again. The finding's own remedy is for a page without a command. */
function describeWayOut(
  { root, headline, absentMembers }: DueProblem,
  causes: readonly Cause[],
  assessment: Assessment,
  has: AlertTranslator["has"],
): readonly Message[] {
  const repairs = listCauseRepairs(
    causes.filter(({ message }) => message.code !== "logs/exit.killed"),
    has,
  );
  const [command, ...further] = causes.flatMap(({ commands }) => commands);
  if (command !== undefined && further.length === 0)
    return [...repairs, createMessage("investigate/on-host", { node: command.node, command: command.text })];
  if (command !== undefined) return [...repairs, pointToStatus(assessment.name)];

  // A cluster has one run at a time.
  if (assessment.findings.some(({ expected }) => expected?.during === "run"))
    return [...repairs, pointToStatus(assessment.name)];
  const recovery = describeFailover(headline, assessment) ?? describeRecovery(root, assessment);
  if (recovery !== null) return [...repairs, recovery];
  const remedy = getFindingMessage(headline, has, "remedy");
  if (getDismissalCode(headline) !== null) return [remedy];
  // The refusal of a login names its own repair. That of the suspected outage would not fit.
  const isLoginRejected = headline.mayBeCritical === true && findRejectedLogin(assessment.findings) !== undefined;
  const advice = repairs.length > 0 || isLoginRejected || !has(remedy.code) ? repairs : [remedy];
  return [...advice, ...(adviseStart(headline, absentMembers, assessment) ?? [pointToStatus(assessment.name)])];
}

/** While no failover is possible, a server that was stopped earlier may be the vote or the successor that is missing. */
function adviseStart(
  outage: Finding,
  absentMembers: readonly string[],
  assessment: Assessment,
): readonly Message[] | null {
  const stopped = assessment.findings.find(
    (one) =>
      one.kind === "stopped" && one.firstSeenAt < outage.firstSeenAt && absentMembers.includes(findMember(one) ?? ""),
  );
  const start = stopped && isProbablyDown(outage) ? describeRecovery(stopped, assessment) : null;
  return stopped && start ? [createMessage("problem/start-too", { member: findMember(stopped) ?? "" }), start] : null;
}
