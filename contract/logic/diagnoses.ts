// Selects what the window, `status`, alerts and incidents say about the cause of a finding.
import { getNamedNode, readFacts, getNamedMember } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Cause, Diagnosis } from "../model/diagnosis";
import type { DiskFacts, FencedFacts } from "../model/finding-facts";
import type { Finding } from "../model/health";
import {
  failsToStart,
  findOrigin,
  getFindingMessage,
  identifyFinding,
  isDoubt,
  isProbablyDown,
  isThingsToCheck,
  listDownMembers,
  listFindingsCausedBy,
} from "./findings";
import { groupBy } from "./lists";
import { hasFindingTrait } from "./traits";

/** A critical alert waits this long for its cause, so that one message can carry both. */
export const maxCauseWaitMs = 3_000;

const maxCauses = 3;
const maxNotes = 4;
const sameCauseCode = "investigate/same-on";
const fullDiskCode = "investigate/disk-full";

export function isProved({ certainty }: Pick<Cause, "certainty">): boolean {
  return certainty !== "likely";
}

/** A proved cause makes the likely ones needless. */
export function selectBestCauses(causes: readonly Cause[]): readonly Cause[] {
  return causes.some(isProved) ? causes.filter(isProved) : causes;
}

export function getCauseLabel(causes: readonly Cause[]): "cause" | "likely-cause" {
  return causes.every(isProved) ? "cause" : "likely-cause";
}

/**
 * Joins the diagnoses of a finding and of those that it stands for, so that a summary such as "no primary" does not hide why
 * a server stopped. Returns null if none of them was investigated.
 */
export function getDiagnosis(finding: Finding, findings: readonly Finding[]): Diagnosis | null {
  // Any finding that refuses clients stands for a measured one, so the causes of that need not be its own.
  const caused = listFindingsCausedBy(finding, findings).filter((one) => !hasFindingTrait(one, "measured"));
  const all = omitEffectsOfStop([finding, ...caused.filter((one) => !merelyMisses(one, finding))])
    .flatMap(({ diagnosis }) => diagnosis ?? [])
    .filter((one) => hasContent(one) && (finding.level !== "unknown" || one.explainsDoubt === true));
  if (all.length === 0 || isExplainedByFence(finding, all)) return null;
  // What is likely for one symptom is needless once the cause of another is proved.
  const proving = all.filter(({ causes }) => causes.some(isProved));
  const telling = proving.length > 0 ? proving : all;
  const collect = <T>(select: (one: Diagnosis) => readonly T[]): T[] =>
    keepDistinct(telling.flatMap(select), (one) => one).slice(0, maxNotes);
  const found = telling.flatMap((one) => one.causes).map((one) => yieldToFreeing(one, caused));
  const causes = poolCauses(keepOneRepair(found));
  const ruledOut = keepDistinct(
    telling.flatMap((one) => one.ruledOut),
    omitSizes,
  );
  return {
    takenAt: Math.min(...all.map(({ takenAt }) => takenAt)),
    causes,
    ruledOut: causes.length > 0 ? [] : ruledOut.slice(0, maxNotes),
    unread: proving.length > 0 ? [] : collect(({ unread }) => unread),
    lastErrors: proving.length > 0 ? [] : collect(({ lastErrors }) => lastErrors),
    changes: collect(({ changes }) => changes),
    ...(finding.diagnosis?.diskUsage && { diskUsage: finding.diagnosis.diskUsage }),
  };
}

/** A fenced server is down because Evenkeel keeps it so. Only a cause or an error of its own adds to that. */
function isExplainedByFence({ facts }: Finding, diagnoses: readonly Diagnosis[]): boolean {
  if (readFacts<FencedFacts>(facts).fencedAt === undefined) return false;
  return diagnoses.every(({ causes, lastErrors }) => causes.length + lastErrors.length === 0);
}

/** Returns true for a full disk whose largest content a recovery can remove. */
export function isFreedByRecovery(finding: Finding): boolean {
  return finding.diagnosis?.diskUsage !== undefined && (listCures(finding)?.length ?? 0) > 0;
}

/** "Free some space" says less than the recovery that does so. */
function yieldToFreeing(cause: Cause, symptoms: readonly Finding[]): Cause {
  const { code, facts } = cause.message;
  if (code !== fullDiskCode) return cause;
  const isSameDisk = (one: Finding): boolean =>
    getNamedNode(one.facts) === getNamedNode(facts) &&
    readFacts<DiskFacts>(one.facts).mountedOn === readFacts<DiskFacts>(facts).mountedOn;
  return symptoms.some((one) => isFreedByRecovery(one) && isSameDisk(one)) ? withoutRepair(cause) : cause;
}

/** What the cluster lacks without a stopped server has that stop as its cause, unless a test has shown a fault on another. */
function merelyMisses(symptom: Finding, root: Finding): boolean {
  return root.kind === "stopped" && hasFindingTrait(symptom, "absence-effect") && findOrigin(symptom) === null;
}

/** Once a server's exit has a cause, the errors of those that merely miss it add nothing. */
function omitEffectsOfStop(related: readonly Finding[]): readonly Finding[] {
  const hasCause = ({ diagnosis }: Finding): boolean => (diagnosis?.causes.length ?? 0) > 0;
  if (!related.some((one) => one.kind === "stopped" && hasCause(one))) return related;
  return related.filter((one) => hasCause(one) || one.kind === "stopped" || one.kind === "start-failure");
}

/**
 * Two remedies are never joined. Each server has the repair of its first proved cause, and a problem without any has that of
 * its first likely cause. Causes with the same code, such as two blocking sessions, are parts of one.
 */
function keepOneRepair(causes: readonly Cause[]): readonly Cause[] {
  const repairable = selectBestCauses(causes.filter(({ repair }) => repair !== null));
  const isRival = (one: Cause, other: Cause): boolean => one === other || !isProved(one) || isSamePlace(one, other);
  return causes.map((cause) => {
    const first = repairable.find((other) => isRival(cause, other));
    const isKept = cause.repair === null || first?.message.code === cause.message.code;
    return isKept ? cause : withoutRepair(cause);
  });
}

/** A cause on a host, such as a file that fills its disk, names no server. */
function isSamePlace({ message: one }: Cause, { message: other }: Cause): boolean {
  const [own, others] = [getNamedMember(one.facts), getNamedMember(other.facts)];
  if (own !== undefined && others !== undefined) return own === others;
  const node = getNamedNode(one.facts);
  return node !== undefined && node === getNamedNode(other.facts);
}

export function withoutRepair(cause: Cause): Cause {
  return { ...cause, repair: null, commands: [] };
}

/** Gives a cause with its label, for a text that only mentions the problem. */
export function quoteCause(cause: Cause): Message {
  const { code, facts } = cause.message;
  return createMessage(`investigate/quoted-${getCauseLabel([cause])}`, { ...facts, quotedCause: code });
}

/** Two checks of the same directory or server rarely measure the same sizes. */
function omitSizes({ code, facts }: Message): Message {
  const { freeBytes: _freeBytes, usedBytes: _usedBytes, bytes: _bytes, ...others } = facts;
  const { count: _count, total: _total, idle: _idle, ...rest } = others;
  return { code, facts: rest };
}

/** Is equal for causes that differ only in the server that has them. */
function identifyCause({ message: { code, facts } }: Cause): string {
  const { member: _member, node: _node, ...rest } = facts;
  return JSON.stringify([code, rest]);
}

/** Is equal for findings with the same causes, on whichever servers. */
export function identifyCauses(causes: readonly Cause[]): string {
  return JSON.stringify(causes.filter(({ message }) => message.code !== sameCauseCode).map(identifyCause));
}

/** A cause that several servers have stands once. The others are named after it, and keep their commands. */
function poolCauses(causes: readonly Cause[]): Cause[] {
  const distinct = keepDistinct(causes, ({ message }) => omitSizes(message));
  return groupBy(distinct, identifyCause)
    .slice(0, maxCauses)
    .flatMap(([first, ...others]) => {
      if (others.length === 0) return [first];
      const members = others.map(({ message: { facts } }) => getNamedMember(facts) ?? getNamedNode(facts)).join(", ");
      const message = { code: sameCauseCode, facts: { members } };
      return [first, { ...first, message, quotes: [], repair: null, commands: others.flatMap((one) => one.commands) }];
    });
}

/** The other servers that have a cause are named after it, and go with it. */
export function omitCauses(causes: readonly Cause[], codes: readonly string[]): readonly Cause[] {
  const getCode = ({ message }: Cause, at: number): string =>
    message.code === sameCauseCode ? (causes[at - 1]?.message.code ?? "") : message.code;
  return causes.filter((one, at) => !codes.includes(getCode(one, at)));
}

/** The checks may all have been beside the point, which is not worth saying. */
function hasContent({ causes, ruledOut, unread, lastErrors }: Diagnosis): boolean {
  return causes.length + ruledOut.length + unread.length + lastErrors.length > 0;
}

/** A server in a restart loop is stopped in one poll, and failing or unreadable in the next. */
function isAboutProcess(finding: Finding): boolean {
  return finding.subject.kind === "member" && (finding.kind === "stopped" || failsToStart(finding) || isDoubt(finding));
}

/** Copies the diagnoses from the findings of another poll of the same cluster. */
export function addDiagnoses(findings: readonly Finding[], investigated: readonly Finding[]): Finding[] {
  const diagnoses = new Map(investigated.map((one) => [identifyFinding(one), one.diagnosis]));
  const explained = investigated.filter((one) => isAboutProcess(one) && one.diagnosis !== undefined);
  const byProcess = new Map(explained.map((one) => [JSON.stringify(one.subject), one.diagnosis]));
  return findings.map((one) => {
    const isReplaced = isAboutProcess(one) && !isDoubt(one) && !diagnoses.has(identifyFinding(one));
    const diagnosis = isReplaced ? byProcess.get(JSON.stringify(one.subject)) : diagnoses.get(identifyFinding(one));
    return diagnosis ? { ...one, diagnosis, isInvestigating: undefined, isUninvestigated: undefined } : one;
  });
}

export function isBeingInvestigated(finding: Finding, findings: readonly Finding[]): boolean {
  return [finding, ...listFindingsCausedBy(finding, findings)].some(({ isInvestigating }) => isInvestigating);
}

/** True until the first result for a problem. A symptom that appears later does not withdraw the advice again. */
export function isAwaitingCause(finding: Finding, findings: readonly Finding[]): boolean {
  if (isProbablyDown(finding)) return false;
  const related = [finding, ...listFindingsCausedBy(finding, findings)];
  return related.some((one) => one.isInvestigating) && related.every((one) => one.diagnosis === undefined);
}

/** True if a command that polls once has not looked for the finding's cause, and so has no advice yet. */
export function isUninvestigated(finding: Finding, findings: readonly Finding[]): boolean {
  return [finding, ...listFindingsCausedBy(finding, findings)].some((one) => one.isUninvestigated);
}

/**
 * Returns the remedy of an outage that stopped servers have caused, if their causes' repairs have replaced it. Those keep the
 * servers from failing again, but only the remedy brings the service back.
 */
export function findWayBack(
  finding: Finding,
  findings: readonly Finding[],
  has: (code: string) => boolean,
): Message | null {
  const diagnosis = getDiagnosis(finding, findings);
  const explained = listFindingsCausedBy(finding, findings).filter((one) => one.diagnosis?.causes.some(isProved));
  if (diagnosis === null || finding.level !== "critical" || finding.diagnosis?.causes.some(isProved)) return null;
  if (listDownMembers(explained.filter(({ kind }) => kind === "stopped")).length === 0) return null;
  const remedy = getFindingMessage(finding, has, "remedy");
  const isListed = listRepairs(finding, diagnosis, has).some(({ code }) => code === remedy.code);
  return has(remedy.code) && !isListed && !isThingsToCheck(remedy) ? remedy : null;
}

/** Lists the repairs of the causes, or else the finding's own remedy. A symptom has things to check in its place. */
export function listRepairs(
  finding: Finding,
  diagnosis: Diagnosis | null,
  has: (code: string) => boolean,
): readonly Message[] {
  const repairs = listCauseRepairs(diagnosis?.causes ?? [], has);
  const remedy = getFindingMessage(finding, has, "remedy");
  return repairs.length === 0 && has(remedy.code) ? [remedy] : repairs;
}

/** A log line that only reports an effect has no remedy. */
export function listCauseRepairs(causes: readonly Cause[], has: (code: string) => boolean): readonly Message[] {
  const repairs = causes.flatMap(({ repair }) => repair ?? []).filter(({ code }) => has(code));
  return keepDistinct(repairs, (one) => one);
}

/** Returns the recoveries that cure a finding's proved causes, or null if the finding's usual suggestions apply. */
export function listCures({ diagnosis }: Finding): NonNullable<Cause["recoveries"]> | null {
  const named = diagnosis?.causes.filter((one) => isProved(one) && one.recoveries !== undefined) ?? [];
  return named.length === 0 ? null : named.flatMap(({ recoveries = [] }) => recoveries);
}

function keepDistinct<T>(all: readonly T[], identify: (one: T) => unknown): T[] {
  const keys = all.map((one) => JSON.stringify(identify(one)));
  return all.filter((_one, at) => keys.indexOf(keys[at] ?? "") === at);
}
