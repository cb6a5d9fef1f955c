// Shows an approved stop as a state of its own, in place of the failures that it looks like.
import { getMostSevereLevel } from "../../contract/logic/level";
import { partlyStoppedCode, plannedStopCode } from "../../contract/logic/platform";
import { getFindingKind, hasFindingTrait, hasRecoveryTrait } from "../../contract/logic/traits";
import { formatNameList } from "../../contract/logic/verdicts";
import type { Assessment } from "../../contract/model/assessment";
import type { Finding } from "../../contract/model/health";
import type { PlannedStop, PlatformRun } from "../../contract/model/platform";
import { commonConsequences, lookUpConsequences } from "../engine/api/consequences";
import { findServiceFault } from "./outage";
import { isDowntimePlanned } from "./planned-stops";

function buildFinding(code: Finding["code"], facts: Finding["facts"], firstSeenAt: number): Finding {
  const subject = { kind: "cluster" } as const;
  const consequences = lookUpConsequences(commonConsequences, { code, level: "watch" });
  return {
    code,
    consequences,
    kind: "other",
    level: "watch",
    subject,
    facts,
    evidence: [],
    firstSeenAt,
    explainedBy: null,
  };
}

/** Adds the finding that holds back automatic recovery and new alerts during a platform's start or stop. */
export function addPlatformRun(assessment: Assessment, { operator, approvedAt }: PlatformRun): Assessment {
  const findings = [
    ...assessment.findings,
    buildFinding("platform/InProgress", { operator, at: approvedAt }, approvedAt),
  ];
  return { ...assessment, level: getMostSevereLevel([assessment, ...findings]), findings };
}

/** `startsWithPlatform` is true if the cluster cannot start alone, because one that it relies on is stopped too. */
export function addPlannedStop(assessment: Assessment, stop: PlannedStop, startsWithPlatform: boolean): Assessment {
  const isSplit = assessment.findings.some((one) => hasFindingTrait(one, "split-brain") && one.level !== "unknown");
  if (isSplit || !isDowntimePlanned(stop, assessment.takenAt)) return addPartialStop(assessment, stop);
  const finding = buildFinding(plannedStopCode, { operator: stop.operator, at: stop.at }, stop.at);
  const stopped = setAsideFor(assessment, finding, (one) => followsFromStop(assessment, one));
  const withoutRedundancy = { ...stopped, tolerances: [], ifGone: [], ifHostGone: [] };
  return startsWithPlatform ? withoutRedundancy : offerStart(withoutRedundancy, finding);
}

/** Hosts may be switched off after a stop. What is confirmed about a host, a backup or stranded writes still counts. */
function followsFromStop({ engine }: Assessment, { code, level, subject }: Finding): boolean {
  if (level === "unknown") return true;
  const [area] = code.split("/");
  return area === engine || area === "safety" || area === "platform" || (area === "assess" && subject.kind !== "node");
}

function addPartialStop(assessment: Assessment, { operator, at, members }: PlannedStop): Assessment {
  const what = members.length > 0 ? { members: formatNameList(members) } : { headline: "platform/jobs-stopped" };
  const facts = { operator, at, ...what };
  const finding = buildFinding(partlyStoppedCode, facts, at);
  const isServing = findServiceFault(assessment) === undefined;
  const isExpected = (one: Finding): boolean =>
    isServing &&
    one.subject.kind === "member" &&
    members.includes(one.subject.member) &&
    getFindingKind(one) === "stopped";
  return offerStart(setAsideFor(assessment, finding, isExpected), finding);
}

function setAsideFor(assessment: Assessment, cause: Finding, isExpected: (one: Finding) => boolean): Assessment {
  const expected = assessment.findings.filter(isExpected);
  const findings = [cause, ...assessment.findings.filter((one) => !expected.includes(one))];
  const listAbout = (some: readonly Finding[], member: string): readonly Finding[] =>
    some.filter(({ subject }) => "member" in subject && subject.member === member);
  return {
    ...assessment,
    level: getMostSevereLevel(findings),
    unknowns: findings.filter(({ level }) => level === "unknown").length,
    findings,
    setAside: [...assessment.setAside, ...expected.map((one) => ({ ...one, explainedBy: cause.code }))],
    members: assessment.members.map((one) =>
      listAbout(expected, one.member).length === 0
        ? one
        : { ...one, level: getMostSevereLevel([cause, ...listAbout(findings, one.member)]) },
    ),
  };
}

function offerStart(assessment: Assessment, { code }: Finding): Assessment {
  const recoveries = assessment.recoveries.map((offer) =>
    hasRecoveryTrait(offer, "cluster-start", "resumes-jobs") ? { ...offer, answers: [...offer.answers, code] } : offer,
  );
  return { ...assessment, recoveries };
}
