// Turns findings into the tasks of a receipt, an incident or a checklist.
import { getNamedMember, readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { StrandedFacts } from "../model/finding-facts";
import type { Finding } from "../model/health";
import type { IncidentTask } from "../model/history/incident";
import type { HostCommandFacts } from "../model/message-facts";
import { getDiagnosis, listCauseRepairs, listRepairs } from "./diagnoses";
import { getShortFindingMessage, strandedWritesCode } from "./findings";
import { areWritesSaved } from "./saved-writes";
import {
  isWayBack,
  selectTopSuggestedActions,
  trialDueCode,
  waysBack,
  type SuggestedAction,
} from "./suggested-actions";
import { findOffer, hasRecoveryTrait } from "./traits";
import { formatNameList } from "./verdicts";

export type HasMessage = (code: string) => boolean;

const maxFindingTasks = 5;

export function createTask(clusterId: string, messages: readonly Message[]): IncidentTask {
  return { kind: "finding", clusterId, level: "watch", messages: [...messages], acts: [] };
}

/** Stranded writes come first, because the way back destroys them. */
export function listFindingTasks(
  assessment: Assessment,
  findings: readonly Finding[],
  has: HasMessage,
): readonly IncidentTask[] {
  const stranded = findings.filter(({ code }) => code === strandedWritesCode);
  const others = findings.filter((one) => !stranded.includes(one));
  const unsaved = stranded.filter(({ facts }) => !areWritesSaved(assessment, getNamedMember(facts) ?? ""));
  const tasks = unsaved.map((finding) => describeStrandedWrites(assessment, finding, has));
  const told = new Set<Finding>();
  for (const finding of others) {
    if (tasks.length === unsaved.length + maxFindingTasks) break;
    if (told.has(finding)) continue;
    const task = describeFinding(assessment, finding, has);
    // A task with a recovery keeps its own line, because each host needs its own run.
    const alike = task.acts.length === 0 ? others.filter((one) => isAlikeOnOtherHost(finding, one)) : [];
    for (const one of alike) told.add(one);
    tasks.push(nameOtherHosts(task, alike));
  }
  return tasks;
}

function isAlikeOnOtherHost(one: Finding, other: Finding): boolean {
  if (one.subject.kind !== "node" || other.subject.kind !== "node") return false;
  return one.code === other.code && one.level === other.level && one.subject.node !== other.subject.node;
}

function nameOtherHosts(task: IncidentTask, alike: readonly Finding[]): IncidentTask {
  if (alike.length === 0) return task;
  const nodes = new Set(alike.flatMap(({ subject }) => (subject.kind === "node" ? [subject.node] : [])));
  const others = createMessage("incident/task.other-hosts", { nodes: formatNameList([...nodes]) });
  return { ...task, messages: task.messages.toSpliced(1, 0, others) };
}

export function listSaveActs(assessment: Assessment, member: string): IncidentTask["acts"] {
  const offer = findOffer(assessment, "saves-writes");
  const own = offer?.targets.find(({ target }) => target === member);
  if (offer === undefined || own === undefined) return [];
  const obstacles = [...offer.objections, ...own.objections, ...(own.notSuggested ?? [])];
  return obstacles.length === 0 ? [{ action: offer.action, target: member }] : [];
}

export function describeStrandedWrites(assessment: Assessment, finding: Finding, has: HasMessage): IncidentTask {
  const { clusterId } = assessment;
  const { facts, level } = finding;
  const command = readFacts<StrandedFacts>(facts).command ?? "";
  const title = getShortFindingMessage(finding, has);
  const acts = listSaveActs(assessment, getNamedMember(facts) ?? "");
  if (acts.length > 0) return { ...createTask(clusterId, [title]), level, acts };
  const messages = [title, createMessage("incident/task.save", facts)];
  if (command === "") return { ...createTask(clusterId, messages), level };
  return {
    ...createTask(clusterId, [...messages, createMessage("incident/task.save.list")]),
    level,
    command,
    commandMember: getNamedMember(facts) ?? "",
  };
}

export function describeFinding(assessment: Assessment, finding: Finding, has: HasMessage): IncidentTask {
  const { clusterId, findings, recoveries } = assessment;
  const title = getShortFindingMessage(finding, has);
  const suggested = selectTopSuggestedActions(finding, findings, recoveries);
  const acts = suggested.flatMap(({ action, target, objections }) =>
    objections.length === 0 && target !== null ? [{ action, target }] : [],
  );
  const task = { ...createTask(clusterId, [title]), level: finding.level };
  // A blocked recovery, such as the start of a leader that has been replaced, must not hide the way back.
  const waysOffered = new Set(recoveries.filter(isWayBack).map(({ action }) => action));
  const best = suggested.find(({ action, objections }) => objections.length === 0 || waysOffered.has(action));
  const wayBack = describeWayBack(assessment, best);
  if (wayBack.length > 0) return { ...task, kind: "way-back", messages: [title, ...wayBack], acts: acts.slice(0, 1) };
  const diagnosis = getDiagnosis(finding, findings);
  const causes = diagnosis?.causes ?? [];
  if (acts.length === 0) {
    const commands = causes.flatMap((one) => one.commands);
    const onHosts = commands.map(({ node, text, place }) =>
      createMessage("investigate/on-host", { node, command: text, ...(place && { place }) } satisfies HostCommandFacts),
    );
    return { ...task, messages: [title, ...listRepairs(finding, diagnosis, has), ...onHosts] };
  }
  // The server would fail again without the repair.
  const messages = [
    title,
    ...listCauseRepairs(
      causes.filter(({ message }) => message.code !== "logs/exit.killed"),
      has,
    ),
  ];
  return { ...task, messages, acts: finding.level === "critical" ? acts : acts.slice(0, 1) };
}

/** Returns no message unless the best suggestion is a way back. */
function describeWayBack({ recoveries }: Assessment, best: SuggestedAction | undefined): readonly Message[] {
  const offer = recoveries.find(({ action }) => action === best?.action);
  const way = offer && waysBack.find((trait) => hasRecoveryTrait(offer, trait));
  if (way === undefined || best?.target == null) return [];
  const [objection] = best.objections;
  const member = best.target;
  if (objection === undefined) return [createMessage(`incident/way-back.${way}`, { member })];
  if (objection.code === trialDueCode) return [createMessage("incident/way-back.due", { member })];
  return [createMessage("incident/way-back.refused", { member }), objection];
}
