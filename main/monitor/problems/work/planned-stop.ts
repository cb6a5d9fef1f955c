// Shows an approved stop as a state of its own, in place of the failures that it looks like.
import { createMessage } from "../../../../contract/i18n/message";
import { isDowntimePlanned, partlyStoppedCode, plannedStopCode } from "../../../../contract/logic/platform";
import { hasFindingTrait, hasRecoveryTrait } from "../../../../contract/logic/traits";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { withChanges } from "../../../../contract/logic/with-changes";
import type { Assessment } from "../../../../contract/model/assessment";
import type { PlannedStopFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import { lookUpConsequences } from "../../../engines/api/consequences";
import { commonConsequences } from "../../assess/common-findings";
import { findMember, type Scene } from "../scene";
import { findServiceFault } from "../service-fault";
import { hasCrashed } from "./proof";

function buildFinding(code: Finding["code"], facts: Finding["facts"], firstSeenAt: number): Finding {
  return {
    code,
    consequences: lookUpConsequences(commonConsequences, { code, level: "watch" }),
    kind: "other",
    level: "watch",
    subject: { kind: "cluster" },
    facts,
    evidence: [],
    firstSeenAt,
    causedBy: null,
    explainedBy: null,
  };
}

/** This finding holds back automatic recovery during a platform's start or stop. */
export function describePlatformRun({ platform: { run } }: Scene): Finding[] {
  if (run === undefined) return [];
  return [buildFinding("platform/InProgress", { operator: run.operator, at: run.approvedAt }, run.approvedAt)];
}

/** Returns the finding of a stopped cluster, or of the servers that are still stopped after its downtime has ended. */
export function describeStop(
  findings: readonly Finding[],
  { platform: { stop }, assessment }: Scene,
): Finding | undefined {
  if (stop === undefined) return undefined;
  const { operator, at, members } = stop;
  const isSplit = findings.some((one) => hasFindingTrait(one, "split-brain") && one.level !== "unknown");
  if (!isSplit && isDowntimePlanned(stop, assessment.takenAt))
    return buildFinding(plannedStopCode, { operator, at } satisfies PlannedStopFacts, at);
  const what = members.length > 0 ? { members: formatNameList(members) } : { headline: "platform/jobs-stopped" };
  return buildFinding(partlyStoppedCode, { operator, at, ...what }, at);
}

export function setAsideForStop(
  finding: Finding,
  stop: Finding,
  all: readonly Finding[],
  scene: Scene,
): Finding | undefined {
  const member = findMember(finding);
  const isStillStopped = member !== null && scene.platform.stop?.members.includes(member) === true;
  if (member !== null && !isStillStopped && hasCrashed(member, scene)) return undefined;
  const isCovered =
    stop.code === plannedStopCode
      ? followsFromStop(scene.assessment, finding)
      : isStillStopped && finding.kind === "stopped" && isServing(all, scene);
  if (!isCovered) return undefined;
  const work = createMessage("problem/work.stop", stop.facts);
  const causedBy = { code: stop.code, subject: stop.subject };
  return { ...finding, causedBy, explainedBy: stop.code, expected: { during: "run", work } };
}

/** Hosts may be switched off after a stop. What is confirmed about a host, a backup or lost writes still counts. */
function followsFromStop({ engine }: Assessment, { code, level, subject }: Finding): boolean {
  if (level === "unknown") return true;
  const [area] = code.split("/");
  return area === engine || area === "safety" || area === "platform" || (area === "assess" && subject.kind !== "node");
}

function isServing(findings: readonly Finding[], { assessment }: Scene): boolean {
  return findServiceFault(withChanges(assessment, { findings: [...findings] })) === undefined;
}

/** A stopped cluster has no redundancy to state, and its start is the answer to the stop's finding. */
export function applyStopToOffers(findings: readonly Finding[], { assessment, platform }: Scene): Partial<Assessment> {
  const stop = findings.find(({ code }) => code === plannedStopCode || code === partlyStoppedCode);
  if (stop === undefined) return {};
  const isWhole = stop.code === plannedStopCode;
  const redundancy = isWhole ? { tolerances: [], ifGone: [], ifHostGone: [] } : {};
  if (isWhole && platform.startsWithPlatform === true) return redundancy;
  const recoveries = assessment.recoveries.map((offer) =>
    hasRecoveryTrait(offer, "cluster-start", "resumes-jobs")
      ? { ...offer, answers: [...offer.answers, stop.code] }
      : offer,
  );
  return { ...redundancy, recoveries };
}
