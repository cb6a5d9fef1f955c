// The steps that follow a change of leader. Health, the receipt, the incident and the command line all show them.
import { getNamedMember, readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { Finding, MemberHealthAndMetrics } from "../model/health";
import type { IncidentTask } from "../model/history/incident";
import type { OtherManagerFacts, PausedManagerFacts } from "../model/message-facts";
import type { LossComparison } from "../model/plan-effects";
import type { RunRecord } from "../model/recovery";
import { assessComparison } from "./data-loss";
import { isAwaitingCause } from "./diagnoses";
import {
  createTask,
  describeFinding,
  describeStrandedWrites,
  listFindingTasks,
  listSaveActs,
  type HasMessage,
} from "./finding-tasks";
import {
  inMaintenanceCode,
  isFindingSeenOnlyOnce,
  listRootCauseFindings,
  mayBeOutage,
  strandedWritesCode,
} from "./findings";
import { isAwaitingAcknowledgement } from "./run-caveat";
import { endsServer } from "./run-effects";
import { findSavedWrites } from "./saved-writes";
import { isGuardedByStartCheck } from "./start-check";
import { findClientRedirect, hasChangedLeader } from "./statements/client-redirect";
import { isWayBack } from "./suggested-actions";
import { hasFindingTrait, hasRecoveryTrait, hasRoleTrait, isSharedMessage } from "./traits";
import { maxAftermathMs } from "./history/outages";

/** The run decides which steps there are, so they keep their places. Polls and later runs change only their states. */
export interface ChecklistStep {
  readonly name: "redirect" | "return" | "save" | "rejoin" | "manager";
  readonly title: Message;
  /** The replaced leader that it is about. */
  readonly member?: string;
  /** `skipped`: it can no longer be done. */
  readonly state: "open" | "running" | "done" | "skipped";
  /** What can be done now. An open step without it waits for an earlier step or for a poll. */
  readonly task?: IncidentTask;
  /** What came of it. */
  readonly outcome?: Message;
}

export interface ChecklistInput {
  readonly assessment: Assessment;
  readonly change: RunRecord;
  /** All runs of the cluster. */
  readonly runs: readonly RunRecord[];
  readonly isRedirected: boolean;
  readonly has: HasMessage;
}

/** Returns the last change of leader while its receipt is due, or while the server that it replaced is not back. */
export function findChecklistRun(assessment: Assessment, runs: readonly RunRecord[]): RunRecord | null {
  const run = runs.toSorted((one, other) => one.approvedAt - other.approvedAt).findLast(hasChangedLeader);
  if (run === undefined || assessment.takenAt - run.approvedAt > maxAftermathMs) return null;
  if (hasLostLead(assessment, findPromotedMember(run), run)) return null;
  const returns = runs.filter((one) => one.approvedAt > run.approvedAt && one.state === "done" && isWayBack(one));
  const isRecent = [run, ...returns].some((one) => isAwaitingAcknowledgement(one, assessment.takenAt));
  return isRecent || listAwayLeaders(assessment, run, runs).length > 0 ? run : null;
}

/** Returns true if the server that a run promoted has another role by now, or cannot be read while an outage is suspected. */
export function hasLostLead(
  { members, findings, takenAt }: Assessment,
  promoted: string | undefined,
  run: RunRecord,
): boolean {
  const server = members.find(({ member }) => member === promoted);
  if (server === undefined || takenAt <= (run.endedAt ?? 0)) return false;
  return server.role.state === "known" ? !hasRoleTrait(server, "leads") : findings.some(mayBeOutage);
}

/** Lists the servers that the run replaced and that have not come back as replicas. */
export function listAwayLeaders(
  { members }: Assessment,
  change: RunRecord,
  runs: readonly RunRecord[],
): readonly string[] {
  return members
    .filter((one) => isOldLeader(change, one.member) && !isBack(one, change, runs))
    .map(({ member }) => member);
}

/** A switchover takes care of the old leader itself. A failover stops it, doubts its writes, or fences it when its host returns. */
function isOldLeader(run: RunRecord, member: string): boolean {
  const { target, steps, effects = [], deferredFences = [] } = run;
  if (member === target || member === findPromotedMember(run) || hasRecoveryTrait(run, "switchover")) return false;
  return (
    deferredFences.some((fence) => fence.member === member) ||
    effects.some(({ unsentBy }) => unsentBy === member) ||
    steps.some(({ step }) => endsServer(step, member))
  );
}

/** A server that has followed the new leader and then fails again is an ordinary problem. */
function isBack(server: MemberHealthAndMetrics, change: RunRecord, runs: readonly RunRecord[]): boolean {
  const { member, role, level, lastLag } = server;
  if (listLaterRuns(change, runs, member).some((run) => run.state === "done" && isWayBack(run))) return true;
  if (hasRoleTrait(server, "leads")) return false;
  return (
    hasRoleTrait(server, "replica") ||
    (level === "ok" && role.state === "known") ||
    (lastLag?.atMs ?? 0) > change.approvedAt
  );
}

function listLaterRuns(change: RunRecord, runs: readonly RunRecord[], member: string): readonly RunRecord[] {
  return runs.filter(({ approvedAt, target }) => approvedAt > change.approvedAt && target === member);
}

/** A poll during a run shows states that the run has since repaired, such as a replica that did not follow yet. */
export function wasPolledAfter({ takenAt, tookMs }: Assessment, runs: readonly RunRecord[]): boolean {
  return runs.every(({ steps }) => steps.every(({ endedAt }) => takenAt - tookMs >= (endedAt ?? 0)));
}

function findPromotedMember({ steps }: RunRecord): string | undefined {
  return steps.findLast(({ promotes }) => promotes !== undefined)?.promotes;
}

/** Lists the applications first, because they cannot write until they reach the new leader. */
export function listChecklistSteps(input: ChecklistInput): readonly ChecklistStep[] {
  const { assessment, change, isRedirected, has } = input;
  const { clusterId, members } = assessment;
  const toStep = (name: ChecklistStep["name"], task: IncidentTask): readonly ChecklistStep[] =>
    task.messages
      .slice(0, 1)
      .map((title) =>
        name === "redirect" && isRedirected ? { name, title, state: "done" } : { name, title, state: "open", task },
      );
  return [
    ...listRedirectTasks(clusterId, change).flatMap((task) => toStep("redirect", task)),
    ...members.filter(({ member }) => isOldLeader(change, member)).flatMap((one) => listReturnSteps(input, one)),
    ...listManagerTasks(clusterId, change, has).flatMap((task) => toStep("manager", task)),
  ];
}

/** Lists what can be done now: the open steps, and then the findings that no step stands for. */
export function listChecklist(input: ChecklistInput): readonly IncidentTask[] {
  return [...listChecklistSteps(input).flatMap(({ task }) => task ?? []), ...listFurtherTasks(input)];
}

export function listFurtherTasks({ assessment, change, runs, has }: ChecklistInput): readonly IncidentTask[] {
  if (!wasPolledAfter(assessment, runs)) return [];
  const away = listAwayLeaders(assessment, change, runs);
  // A maintenance window belongs to other work, such as a patch, which ends it.
  const left = listRootCauseFindings(assessment.findings).filter(
    (one) => !isCoveredBySteps(one, assessment, away) && one.code !== inMaintenanceCode,
  );
  return listFindingTasks(assessment, left, has);
}

/** Returns true for a finding that ends when the replaced leaders are back, such as an unused slot. */
export function isCoveredBySteps(finding: Finding, { members }: Assessment, away: readonly string[]): boolean {
  const servers = members.filter(({ member }) => away.includes(member));
  if (servers.length === 0) return false;
  if (hasFindingTrait(finding, "split-brain")) return servers.some((one) => hasRoleTrait(one, "leads"));
  if (servers.some((one) => isAbout(finding, one))) return true;
  const isEffect =
    hasFindingTrait(finding, "absence-effect") || (finding.level === "watch" && hasFindingTrait(finding, "run-effect"));
  return isEffect && !mayBeOutage(finding);
}

/** A host that answers can have faults of its own, such as a full disk. */
function isAbout({ subject, code, facts, level }: Finding, { member, node }: MemberHealthAndMetrics): boolean {
  if (code === strandedWritesCode) return getNamedMember(facts) === member;
  if (subject.kind === "node") return subject.node === node && level === "unknown";
  return "member" in subject && subject.member === member;
}

/** A replaced leader, with what its steps need to know. */
interface OldLeader extends ChecklistInput {
  readonly server: MemberHealthAndMetrics;
  /** The runs on it since the change. */
  readonly later: readonly RunRecord[];
  /** False during a run and until the next poll, whose findings would advise what the run has just done. */
  readonly isSettled: boolean;
  readonly hasReturned: boolean;
}

type Progress = Pick<ChecklistStep, "state" | "task" | "outcome">;

function listReturnSteps(input: ChecklistInput, server: MemberHealthAndMetrics): readonly ChecklistStep[] {
  const { assessment, change, runs } = input;
  const { member, node } = server;
  const later = listLaterRuns(change, runs, member);
  const isSettled = wasPolledAfter(assessment, runs) && runs.every(({ endedAt }) => endedAt !== null);
  const old = { ...input, server, later, isSettled, hasReturned: isBack(server, change, runs) };
  const wasLost = change.deferredFences?.some((one) => one.member === member) === true;
  const mayHaveWrites =
    wasLost || change.effects?.some(({ unsentBy }) => unsentBy === member) === true || findLossTask(old) !== undefined;
  const steps: readonly (ChecklistStep | false)[] = [
    wasLost && { name: "return", member, title: createMessage("incident/task.host", { node }), ...judgeReturn(old) },
    mayHaveWrites && { name: "save", member, title: createMessage("incident/step.save"), ...judgeSave(old) },
    { name: "rejoin", member, title: createMessage("incident/step.rejoin", { member }), ...judgeRejoin(old) },
  ];
  return steps.filter((one) => one !== false);
}

function isOutOfService({ server }: OldLeader): boolean {
  return server.role.state === "known" && !hasRoleTrait(server, "leads");
}

function isRunning({ later }: OldLeader, isOfStep: (run: RunRecord) => boolean): boolean {
  return later.some((run) => run.endedAt === null && isOfStep(run));
}

/** A server that is stopped while its host boots may still start as a leader, so only a run on it ends this step. */
function judgeReturn(old: OldLeader): Progress {
  const { assessment, change, runs, server, later, isSettled, hasReturned, has } = old;
  const { member, node } = server;
  const leads = hasRoleTrait(server, "leads");
  const isFenced = later.some((run) => run.state === "done" || isWayBack(run));
  if (hasReturned || (isFenced && !(isSettled && leads))) return { state: "done" };
  if (isRunning(old, () => true)) return { state: "running" };
  const split = assessment.findings.find((one) => hasFindingTrait(one, "split-brain") && !isFindingSeenOnlyOnce(one));
  if (leads && split !== undefined && isSettled)
    return { state: "open", task: describeFinding(assessment, split, has) };
  if (server.role.state === "known")
    return { state: "open", outcome: createMessage("incident/step.unfenced", { member }) };
  const atBoot = isGuardedByStartCheck(runs, member, change.target) ? "guarded" : "fence";
  const advice = [
    createMessage("incident/task.host", { node }),
    createMessage(`incident/task.host.${atBoot}`, { member }),
  ];
  return { state: "open", task: createTask(assessment.clusterId, advice) };
}

function judgeSave(old: OldLeader): Progress {
  const { change, runs, server, isSettled, hasReturned } = old;
  const saved = findSavedWrites(
    runs.filter(({ approvedAt }) => approvedAt > change.approvedAt),
    server.member,
  );
  if (saved !== undefined) return { state: "done", outcome: saved };
  if (isRunning(old, (run) => hasRecoveryTrait(run, "saves-writes"))) return { state: "running" };
  const task = findLossTask(old);
  const isCounted = change.comparisons?.some(({ member, count }) => member === server.member && count !== null);
  if (task === undefined && isCounted === true)
    return { state: "done", outcome: createMessage("incident/step.none-found") };
  if (hasReturned || isRunning(old, isWayBack)) return { state: "skipped" };
  return { state: "open", ...(task !== undefined && isSettled && isOutOfService(old) && { task }) };
}

/** A server that was fenced in the failover itself has had its writes counted without a finding. */
function findLossTask({ assessment, change, server: { member }, has }: OldLeader): IncidentTask | undefined {
  const stranded = assessment.findings.find(
    (one) => one.code === strandedWritesCode && getNamedMember(one.facts) === member && !isFindingSeenOnlyOnce(one),
  );
  if (stranded !== undefined) return describeStrandedWrites(assessment, stranded, has);
  const counted = change.comparisons?.find((one) => one.member === member && mayHoldLostWrites(one));
  if (counted === undefined) return undefined;
  const acts = listSaveActs(assessment, member);
  const advice = acts.length > 0 ? [] : [createMessage("incident/task.save", { member })];
  const found = counted.count === 0 ? counted.doubts : assessComparison(counted).results;
  return {
    ...createTask(assessment.clusterId, [...found, ...advice]),
    level: counted.count === 0 ? "watch" : "critical",
    acts,
  };
}

/** A key that differs may have been changed on either side, so it is a doubt and is not counted. */
function mayHoldLostWrites({ count, unit, doubts }: LossComparison): boolean {
  return count !== null && (count > 0 || (unit === "keys" && doubts.length > 0));
}

function judgeRejoin(old: OldLeader): Progress {
  const { assessment, server, isSettled, hasReturned, has } = old;
  if (isRunning(old, isWayBack)) return { state: "running" };
  if (hasReturned) return { state: "done" };
  if (!isSettled || !isOutOfService(old)) return { state: "open" };
  const tasks = listRootCauseFindings(assessment.findings)
    .filter((one) => one.level !== "unknown" && one.code !== strandedWritesCode && isAbout(one, server))
    .filter((one) => !isAwaitingCause(one, assessment.findings))
    .map((one) => describeFinding(assessment, one, has));
  const task = tasks.find(({ kind }) => kind === "way-back") ?? tasks[0];
  return { state: "open", ...(task !== undefined && { task }) };
}

export function listRedirectTasks(clusterId: string, run: RunRecord): readonly IncidentTask[] {
  const redirect = findClientRedirect(run);
  if (redirect === null) return [];
  return [{ ...createTask(clusterId, [redirect, createMessage("report/point-applications.why")]), kind: "redirect" }];
}

/** Evenkeel cannot read these tools' records, so their tasks stay as long as the checklist does. */
function listManagerTasks(clusterId: string, run: RunRecord, has: HasMessage): readonly IncidentTask[] {
  // The warning lists them with their hosts: "pgpool (db-1), pgpool (db-2)"
  const running = (run.effects ?? [])
    .filter(({ message }) => isSharedMessage(message, "warning.other-managers"))
    .flatMap(({ message }) => (readFacts<OtherManagerFacts>(message.facts).managers ?? "").split(", "))
    .map((entry) => entry.replace(/ .*/, ""));
  const updates = [...new Set(running)].map((manager) => {
    const code = has(`incident/manager.${manager}`) ? `incident/manager.${manager}` : "incident/manager.other";
    const facts = { manager, member: run.target };
    return createTask(clusterId, [createMessage("incident/task.manager", facts), { code, facts }]);
  });
  const resumptions = run.goal
    .filter((condition) => isSharedMessage(condition, "holds.manager-paused"))
    .map(({ facts }) => ({
      ...createTask(clusterId, [
        createMessage("incident/task.resume", facts),
        createMessage("incident/task.resume.how", facts),
      ]),
      command: readFacts<PausedManagerFacts>(facts).command ?? "",
      commandMember: getNamedMember(facts) ?? "",
    }));
  return [...updates, ...resumptions];
}
