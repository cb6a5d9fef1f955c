// Why a problem sends no alert yet. Each hold has a time limit, and the problem is then sent if it is still there.
import { createMessage } from "../../../../contract/i18n/message";
import { mayBeOutage } from "../../../../contract/logic/findings";
import { findSubjectHost } from "../../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import type { Finding } from "../../../../contract/model/health";
import type { Hold } from "../../../../contract/model/problem";
import { findAftermath } from "../aftermath";
import type { ServerExit } from "../events/record";
import { comesWithAbsence, findMember, getAgeMs, listServers, type Scene } from "../scene";
import { hasLeftInOrder, isFailure, isFault, isOrderly } from "./proof";
import { describeRun, findSettlingRun } from "./runs";

/** How long an orderly restart may take: until the process is back, and until a slow one such as a JVM answers. */
const restartMs = { confirmed: 15_000, unread: 90_000 };
/** The signs of a restart begin this long before it is noticed, and up to this long after the server is back. */
const restartSpreadMs = { before: 15_000, after: 15_000 };
const bootMs = 90_000;

export function findHold(
  root: Finding,
  headline: Finding,
  findings: readonly Finding[],
  scene: Scene,
): Hold | undefined {
  if (headline.expected !== undefined) return { kind: headline.expected.during, work: headline.expected.work };
  if (hasFindingTrait(headline, "past-event")) return undefined;
  const byWork = isFault(root, scene)
    ? undefined
    : (holdForSettling(headline, scene) ?? holdForRestart(headline, findings, scene));
  return byWork ?? findAftermath(headline, scene) ?? holdForBoot(headline, scene);
}

function holdForSettling(finding: Finding, scene: Scene): Hold | undefined {
  const run = findSettlingRun(finding, scene);
  return run && { kind: "run", work: describeRun(run).work };
}

/** Nobody has declared the restart, but the server's log shows that it was asked to stop. */
function holdForRestart(finding: Finding, findings: readonly Finding[], scene: Scene): Hold | undefined {
  const isUnread = finding.level === "unknown" && !mayBeOutage(finding);
  if (getAgeMs(finding, scene) >= (isUnread ? restartMs.unread : restartMs.confirmed)) return undefined;
  const exit = scene.events.exits.find(
    (one) => isOrderly(one, scene) && wasUnderWay(one, finding) && comesWithRestart(one, finding, scene),
  );
  if (exit === undefined) return undefined;
  // What is about the whole cluster may as well be the effect of another server's failure.
  const failed = findMember(finding) === exit.member ? [] : findings.filter(isFailure);
  if (!failed.flatMap((one) => listServers(one, scene)).every((member) => hasLeftInOrder(member, scene)))
    return undefined;
  return { kind: "restart", work: createMessage("problem/work.restart", { member: exit.member }) };
}

/** A server that was stopped before the first poll, or long ago, is not being restarted. */
function wasUnderWay({ member, runningAtMs, noticedAtMs, backAtMs }: ServerExit, finding: Finding): boolean {
  if (runningAtMs === null || finding.firstSeenAt < runningAtMs - restartSpreadMs.before) return false;
  const isStarting = backAtMs === undefined && findMember(finding) === member;
  return isStarting || finding.firstSeenAt <= (backAtMs ?? noticedAtMs) + restartSpreadMs.after;
}

function comesWithRestart({ member, wasLeader }: ServerExit, finding: Finding, scene: Scene): boolean {
  if (hasFindingTrait(finding, "interruption") || hasFindingTrait(finding, "absence-effect")) return true;
  if (hasFindingTrait(finding, "split-brain") || !comesWithAbsence(finding)) return false;
  if (listServers(finding, scene).includes(member)) return true;
  return hasFindingTrait(finding, "run-effect") && (wasLeader || finding.subject.kind === "cluster");
}

/**
 * The servers of a host that has just returned get time to start and catch up, because SSH answers before they do. That
 * includes a new attempt to connect, during which the host has no finding that could stand for them.
 */
function holdForBoot(finding: Finding, { assessment, memory }: Scene): Hold | undefined {
  if (mayBeOutage(finding) || !comesWithAbsence(finding)) return undefined;
  const host = assessment.nodes.find(({ node }) => node === findSubjectHost(finding.subject, assessment));
  if (host === undefined || host.reachability.state === "unreachable") return undefined;
  const isBooting = assessment.takenAt - (memory.unreachableAtMs.get(host.node) ?? -Infinity) < bootMs;
  return isBooting ? { kind: "boot" } : undefined;
}
