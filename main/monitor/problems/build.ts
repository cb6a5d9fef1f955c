// The one function that turns findings, events and declared work into problems. It reads nothing and has no clock.
import { getMostSevereLevel } from "../../../contract/logic/level";
import { plannedStopCode } from "../../../contract/logic/platform";
import { withChanges } from "../../../contract/logic/with-changes";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { separateAccepted } from "../assess/acceptance";
import type { Poll } from "../assess/assess";
import { getHostLevel, getMemberLevel } from "../assess/levels";
import { dropLeftovers, rememberCauses } from "./aftermath";
import { noCircumstances, type Circumstances } from "./circumstances";
import { listCrashEvents, listLossFindings, markExit } from "./events/findings";
import { listUnfinishedFailovers, markFenced } from "./failovers";
import { groupIntoProblems } from "./group";
import { linkSymptoms } from "./link";
import { addPeerEvidence } from "./lost-hosts";
import { emptyProblemMemory, rememberServers, type ProblemMemory } from "./memory";
import { addServersAtFault } from "./origins";
import { addPlatformOutage } from "./platform-outage";
import { findMember, type Scene } from "./scene";
import { companionRules, effectRules } from "./symptoms";
import { explainByWork } from "./work/explain";
import { applyStopToOffers } from "./work/planned-stop";
import { isRestartByRun } from "./work/proof";
import { selectOwnWindows } from "./work/windows";
import { addWeaknesses } from "./weaknesses";

export function buildProblems(
  poll: Poll,
  circumstances: Circumstances,
  before: ProblemMemory,
): { readonly assessment: Assessment; readonly memory: ProblemMemory } {
  const windows = selectOwnWindows(poll.assessment, circumstances.windows);
  const memory = rememberServers(before, poll.assessment, circumstances.unfenced);
  const scene: Scene = { ...poll, ...circumstances, windows, memory };

  const { open, accepted } = separateAccepted(listFindings(scene), scene.acceptances);
  const summarised = addPlatformOutage(addPeerEvidence(open, scene), scene);
  const { counted, setAside } = explainByWork(summarised, scene);

  const withEffects = linkSymptoms(counted, effectRules, scene);
  const withOrigins = addServersAtFault(dropLeftovers(withEffects, scene));
  const findings = [...addWeaknesses(linkSymptoms(withOrigins, companionRules, scene), poll.assessment.takenAt)];

  const events = listCrashEvents(scene);
  const problems = groupIntoProblems({ findings, setAside, events }, scene);
  const assessment = withChanges(poll.assessment, {
    ...rateLevels(findings, setAside, scene),
    ...applyStopToOffers(findings, scene),
    findings,
    setAside: linkSetAside(setAside, scene),
    problems,
    ...(events.length > 0 && { events }),
    ...(accepted.length > 0 && { accepted }),
  });
  return { assessment, memory: rememberCauses(assessment, scene) };
}

/** For a poll that stands alone, such as that of a cluster that is not saved yet. */
export function buildProblemsAlone(poll: Poll, known: Partial<Circumstances> = {}): Assessment {
  return buildProblems(poll, { ...noCircumstances, ...known }, emptyProblemMemory).assessment;
}

/** Joins the findings of the poll with those that only earlier polls and the journal can show. */
function listFindings(scene: Scene): Finding[] {
  const polled = scene.assessment.findings.filter((finding) => !isRestartByRun(finding, scene));
  const all = [...listUnfinishedFailovers(scene), ...polled, ...listLossFindings(scene)];
  return all.map((finding) => {
    const diagnosis = scene.findDiagnosis(finding);
    const marked = markFenced({ ...markExit(finding, scene), ...(diagnosis && { diagnosis }) }, scene);
    return { ...marked, causedBy: null, explainedBy: null };
  });
}

/** What a window has set aside sends nothing, but a report still shows which of it is an effect. */
function linkSetAside(setAside: readonly Finding[], scene: Scene): Finding[] {
  const inWindows = setAside.filter(({ explainedBy }) => explainedBy === null);
  return [...linkSymptoms(inWindows, effectRules, scene), ...setAside.filter((one) => !inWindows.includes(one))];
}

function rateLevels(
  findings: readonly Finding[],
  setAside: readonly Finding[],
  { assessment, windows, staleAfter }: Scene,
): Pick<Assessment, "level" | "unknowns" | "staleAfterMs" | "members" | "nodes"> {
  const level = getMostSevereLevel(findings);
  const stopped = setAside.filter(({ explainedBy }) => explainedBy !== null);
  const stoppedMembers = new Set(stopped.map(findMember));
  const members = assessment.members.map((one) => {
    const isStopped = stoppedMembers.has(one.member);
    const own = getMemberLevel(one, findings, isStopped || windows.has(one.node));
    return { ...one, level: isStopped && own === "ok" ? "watch" : own } as const;
  });
  // A stop says nothing of the hosts, so one that has been switched off stays unknown.
  const aboutHosts = [...findings, ...stopped.filter(({ explainedBy }) => explainedBy === plannedStopCode)];
  return {
    level,
    unknowns: findings.filter((one) => one.level === "unknown").length,
    staleAfterMs: staleAfter(level),
    members,
    nodes: assessment.nodes.map((one) => ({ ...one, level: getHostLevel(one.node, aboutHosts) })),
  };
}
