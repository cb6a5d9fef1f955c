// The examination that every engine's servers get, whatever the finding. It needs only the facts that an engine declares.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { leadsTo } from "../../../../contract/logic/consequences";
import { isProved, selectBestCauses } from "../../../../contract/logic/diagnoses";
import { explainExit } from "../../../../contract/logic/exit-cause";
import { isDoubt } from "../../../../contract/logic/findings";
import { groupBy } from "../../../../contract/logic/lists";
import { getLineBody } from "../../../../contract/logic/log-entries";
import { newLogErrorCode } from "../../../../contract/logic/log-memory";
import { parseLogHead } from "../../../../contract/logic/log-head";
import { refusesClients } from "../../../../contract/logic/service";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import { listServiceLogSources } from "../../../engines/shared/control/logs";
import {
  checkEach,
  createCause,
  hasCause,
  hasProvedCause,
  isReadFromError,
  maxServersPerCheck as maxServers,
  mergeResults,
  selectLeaders,
  selectNamedIn,
  selectSubject,
} from "../../../engines/shared/investigate/causes";
import { isPlainStop } from "../../../engines/shared/investigate/check-exit";
import { checkLinks, leadsToRunningPeer, type Link } from "../../../engines/shared/investigate/check-link";
import { checkLogs } from "../../../engines/shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../engines/shared/investigate/check-new-errors";
import { checkDirectories } from "../../../engines/shared/investigate/check-paths";
import { checkServerProcess } from "../../../engines/shared/investigate/check-process";
import { isInside } from "../../../engines/shared/investigate/disk-usage";
import { explainSystemError, findAnsweredSystemError } from "../../../engines/shared/investigate/system-errors";
import { checkDisplacedServer } from "../../../engines/shared/network/port-conflict";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { Baseline } from "./baselines";
import type { ServerComparison } from "./compare";
import { checkOpenFiles, explainOpenFiles } from "./open-files";
import { rankDifferences, type RankedDifference, type Symptom } from "./rank";

export interface ExaminationResult extends CheckResult {
  readonly changes?: readonly Message[];
}

/** Gets what the engine's own checks have found, and returns it with what the examination adds or corrects. */
export type Examination = (inquiry: Inquiry<unknown>, found: CheckResult) => Promise<ExaminationResult>;

export interface ExaminationFacts {
  /** The connections that the members need. */
  readonly links: readonly Link[];
  readonly compare: (inquiry: Inquiry<unknown>, server: InvestigatedServer) => Promise<ServerComparison>;
}

interface Suspect extends RankedDifference {
  readonly server: InvestigatedServer;
  readonly peer: string | null;
}

const unknownErrorCode = "investigate/java-failure";
const wrongAddressCodes = ["investigate/link.unresolved", "investigate/link.to-loopback"];
const maxChanges = 4;

export function createExamination({ links, compare }: ExaminationFacts): Examination {
  return async (inquiry, checked) => {
    const affected = selectAffected(inquiry);
    const servers = affected.slice(0, maxServers);
    const found = await addProcessFaults(inquiry, servers, await explainOpenFiles(inquiry, checked));
    // Further reads would hang on the same disk.
    if (found.causes?.some(({ message }) => message.code === "investigate/waits-for-disk")) return found;
    if (followsFromStop(inquiry)) return found;
    const comparisons = await Promise.all(servers.map((server) => compare(inquiry, server)));
    const causes = (found.causes ?? []).map((cause) => dropNeedlessHint(cause, comparisons));
    const current = dropOutdatedStop({ ...found, causes }, comparisons);
    const known = isExplained(current) ? current : addObstacles(current, await findObstacles(inquiry, servers, links));
    const suspects = await Promise.all(comparisons.map((one) => listSuspects(inquiry, one, known)));
    const notes = mergeResults(comparisons.map(describeCoverage));
    const isOpen = !hasCause(known) && suspects.flat().every(({ certainty }) => certainty === null);
    const others = await Promise.all(
      (isOpen ? selectOthers(inquiry, servers) : []).map((one) => compare(inquiry, one)),
    );
    const result = addSuspects(mergeResults([known, notes]), [...suspects.flat(), ...others.flatMap(listLosses)]);
    if (hasCause(result)) return result;
    if (isAboutExit(inquiry)) return blameLastErrors(result, comparisons);
    const evidence = arrangeEvidence(result, affected);
    // While a server is away, the others' errors are about that.
    if (inquiry.servers.some(({ isStopped, isUnread }) => isStopped || isUnread)) return evidence;
    const newErrors = await explainOpenFiles(inquiry, await findNewErrors(inquiry, servers));
    return addNewErrors(await addLastErrors(inquiry, servers, evidence), newErrors);
  };
}

/**
 * A finding that states its cause, such as two leaders, may still follow from a server that has started without its
 * configuration or its disk. Only the servers that have restarted since they were healthy are read.
 */
export function createRestartExamination(
  compare: ExaminationFacts["compare"],
  readBaselines: () => readonly Baseline[],
): Examination {
  return async (inquiry) => {
    if (followsFromStop(inquiry)) return {};
    const baselines = readBaselines();
    const restarted = selectConcerned(inquiry).filter(({ member, pid }) =>
      baselines.some((one) => one.member === member && pid != null && one.latest.pid !== pid),
    );
    const comparisons = await Promise.all(restarted.slice(0, maxServers).map((one) => compare(inquiry, one)));
    return addSuspects({}, comparisons.flatMap(listLosses));
  };
}

/** A stopped server is examined for its own finding. Those that miss it have nothing to add. */
function followsFromStop(inquiry: Inquiry<unknown>): boolean {
  const { finding, servers } = inquiry;
  if (isAboutExit(inquiry) || !servers.some(({ isStopped }) => isStopped)) return false;
  return hasFindingTrait(finding, "absence-effect") || selectSubject(inquiry).every(({ isStopped }) => isStopped);
}

async function checkUnreadProcess(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const [server] = selectSubject(inquiry);
  if (server === undefined) return {};
  const displaced = await checkDisplacedServer(inquiry, server);
  if (hasCause(displaced)) return displaced;
  const text = findAnsweredSystemError(inquiry.finding);
  const answer = text === null ? [] : [{ member: server.member, node: server.node, at: null, text, explanation: null }];
  const cause = await explainSystemError(inquiry, server, answer);
  // The finding quotes that answer already.
  return cause === null ? checkRunningProcess(inquiry, server) : { causes: [{ ...cause, quotes: [] }] };
}

async function checkRunningProcess(inquiry: Inquiry<unknown>, server: InvestigatedServer): Promise<CheckResult> {
  if (server.pid == null) return {};
  const state = await checkServerProcess(inquiry, server, server.pid);
  return hasCause(state) ? state : mergeResults([state, await checkOpenFiles(inquiry, server)]);
}

/** Looks for a server that is suspended, waits for a disk, or has no file left. */
async function addProcessFaults(
  inquiry: Inquiry<unknown>,
  servers: readonly InvestigatedServer[],
  found: CheckResult,
): Promise<CheckResult> {
  if (isDoubt(inquiry.finding)) return checkUnreadProcess(inquiry);
  if (hasProvedCause(found) || isAboutExit(inquiry) || followsFromStop(inquiry)) return found;
  const { causes = [] } = await checkEach(servers, (server) => checkRunningProcess(inquiry, server));
  const faults = causes.map((cause) => gradeFault(inquiry, cause));
  return { ...found, causes: selectBestCauses([...faults, ...(found.causes ?? [])]) };
}

/** Only the first few notes are shown, so those about the finding's own server come first. */
function arrangeEvidence(result: ExaminationResult, affected: readonly InvestigatedServer[]): ExaminationResult {
  const { ruledOut = [], unread = [] } = result;
  const rank = ({ facts }: Message): number => affected.findIndex(({ member }) => member === facts["member"]);
  const count = affected.length - maxServers;
  return {
    ...result,
    ruledOut: ruledOut.toSorted((one, other) => rank(one) - rank(other)),
    unread: count > 0 ? [...unread, createMessage("investigate/not-examined", { count })] : unread,
  };
}

/** An engine's check may have quoted the line that reports the failure itself, which says more than any other. */
async function addLastErrors(
  inquiry: Inquiry<unknown>,
  servers: readonly InvestigatedServer[],
  result: ExaminationResult,
): Promise<ExaminationResult> {
  if ((result.lastErrors ?? []).length > 0) return result;
  return { ...result, ...mergeResults([result, await checkLogs({ of: () => servers })(inquiry)]) };
}

/** The finding's own server is asked first, because the others often only log that they miss it. */
async function findNewErrors(inquiry: Inquiry<unknown>, servers: readonly InvestigatedServer[]): Promise<CheckResult> {
  const check = checkNewLogErrors();
  if (inquiry.finding.code === newLogErrorCode) return check(inquiry);
  for (const { member } of servers) {
    const result = await check({ ...inquiry, finding: { ...inquiry.finding, subject: { kind: "member", member } } });
    if (hasCause(result)) return result;
  }
  return {};
}

/** An exception that no rule knows says how a server failed, and the host may still show why. */
function isExplained({ causes = [] }: CheckResult): boolean {
  return causes.some((one) => isProved(one) && one.message.code !== unknownErrorCode);
}

function addObstacles(found: CheckResult, obstacles: CheckResult): CheckResult {
  if (!hasProvedCause(obstacles)) return mergeResults([found, obstacles]);
  const errors = (found.causes ?? []).filter(isProved).map((one) => ({ ...one, repair: null }));
  return mergeResults([obstacles, { ...found, causes: errors }]);
}

/** If a server has exited with a failure and nothing else explains that, its last errors do. The first leads to the others. */
function blameLastErrors(result: ExaminationResult, comparisons: readonly ServerComparison[]): ExaminationResult {
  const [first, ...quotes] = result.lastErrors ?? [];
  if (first === undefined || !comparisons.every(({ hasFailed }) => hasFailed)) return result;
  const facts = { member: first.member, error: parseLogHead(getLineBody({ ...first, explanation: null })).message };
  const cause = createCause(unknownErrorCode, facts, { certainty: "likely", quotes, repair: null });
  return { ...result, causes: [cause], lastErrors: [] };
}

/** An error that began with the finding says more than the last one of the same log. */
function addNewErrors(result: ExaminationResult, { causes = [] }: CheckResult): ExaminationResult {
  const explained = causes.map(({ message }) => message.facts["member"]);
  const lastErrors = (result.lastErrors ?? []).filter(({ member }) => !explained.includes(member));
  return { ...result, causes, lastErrors };
}

/** A running server may suffer from its leader. One that has stopped is examined for its own finding. */
function selectAffected(inquiry: Inquiry<unknown>): readonly InvestigatedServer[] {
  const isAlone = isAboutExit(inquiry) || isDoubt(inquiry.finding);
  return isAlone ? selectSubject(inquiry).filter(({ isReachable }) => isReachable) : selectConcerned(inquiry);
}

/** Selects the running servers that a finding is about or names, and then the leaders. */
function selectConcerned(inquiry: Inquiry<unknown>): readonly InvestigatedServer[] {
  const { facts, subject } = inquiry.finding;
  const named = Object.keys(facts).flatMap((fact) => selectNamedIn(fact)(inquiry));
  const own = subject.kind === "cluster" ? named : selectSubject(inquiry);
  const all = new Set([...own, ...selectLeaders(inquiry), ...named, ...selectSubject(inquiry)]);
  return [...all].filter(({ isReachable, isStopped }) => isReachable && !isStopped);
}

/** A server can be cut off by a change at the other end. */
function selectOthers(
  inquiry: Inquiry<unknown>,
  examined: readonly InvestigatedServer[],
): readonly InvestigatedServer[] {
  if (isAboutExit(inquiry) || inquiry.finding.level === "watch") return [];
  const others = inquiry.servers.filter(
    ({ node, isReachable }) => isReachable && examined.every((one) => one.node !== node),
  );
  return groupBy(others, ({ node }) => node)
    .map(([first]) => first)
    .slice(0, maxServers - examined.length);
}

/** A running server notices a change in the network at once, and most other losses only when it restarts. */
function listLosses({ server, own, hasRestarted }: ServerComparison): readonly Suspect[] {
  return own
    .filter(({ breaks }) => breaks === "connections" || (breaks === "server" && hasRestarted === true))
    .filter(({ isLongStanding, requiredError }) => isLongStanding !== true && requiredError === undefined)
    .map((one) => ({ ...one, server, peer: null, certainty: "likely" }));
}

function isAboutExit({ finding: { kind } }: Inquiry<unknown>): boolean {
  return kind === "stopped" || kind === "start-failure";
}

/** A fault on a host is a fact. It proves to be the cause only if that one server has stopped serving or replicating. */
function isFailure(inquiry: Inquiry<unknown>): boolean {
  const { finding } = inquiry;
  if (finding.subject.kind !== "member") return false;
  return (
    isAboutExit(inquiry) ||
    isDoubt(finding) ||
    finding.kind === "unresponsive" ||
    refusesClients(finding) ||
    leadsTo(finding, "replication-stops now")
  );
}

async function findObstacles(
  inquiry: Inquiry<unknown>,
  servers: readonly InvestigatedServer[],
  links: readonly Link[],
): Promise<CheckResult> {
  const isAffected = (member: string | undefined): boolean => servers.some((one) => one.member === member);
  const isSubject = (member: string | undefined): boolean =>
    selectSubject(inquiry).some((one) => one.member === member);
  const needed = links
    .filter((link) => (isSubject(link.from) || isSubject(link.to)) && leadsToRunningPeer(inquiry, link))
    .filter(({ from, to }) => isAffected(from) || isAffected(to));
  const [directories, ports] = await Promise.all([
    checkDirectories(() => servers)(inquiry),
    isAboutExit(inquiry) ? {} : checkLinks(() => needed)(inquiry),
  ]);
  const { causes = [], ...rest } = mergeResults(hasCause(directories) ? [directories] : [directories, ports]);
  return { ...rest, causes: causes.map((cause) => gradeFault(inquiry, cause)) };
}

function gradeFault(inquiry: Inquiry<unknown>, cause: Cause): Cause {
  const isOwn = selectSubject(inquiry).some(({ member }) => member === cause.message.facts["member"]);
  // A server may be unreadable for a reason of Evenkeel's own, such as its password.
  return isOwn && isFailure(inquiry) && !isDoubt(inquiry.finding) ? cause : { ...cause, certainty: "likely" };
}

/** A server that fails before it opens its log leaves the requested shutdown as the log's last word. */
function dropOutdatedStop(found: CheckResult, comparisons: readonly ServerComparison[]): CheckResult {
  const causes = (found.causes ?? []).flatMap((cause): readonly Cause[] => {
    const state = comparisons.find(({ server }) => server.member === cause.message.facts["member"]);
    if (state === undefined || !isPlainStop(cause)) return [cause];
    if (state.isUnread) return [{ ...cause, certainty: "likely" }];
    return state.hasFailed || state.isStarting === true ? [] : [cause];
  });
  return { ...found, causes };
}

/** A repair points to the file that was edited last, which misleads if the server has run well with every line of it. */
function dropNeedlessHint(cause: Cause, comparisons: readonly ServerComparison[]): Cause {
  const { message, repair } = cause;
  const comparison = comparisons.find(({ server }) => server.member === message.facts["member"]);
  if (repair?.code !== "investigate/repair-after-edit" || comparison?.wellAtMs == null) return cause;
  if (comparison.own.some(({ facts }) => facts["path"] === repair.facts["path"])) return cause;
  return { ...cause, repair: { code: String(repair.facts["repair"]), facts: repair.facts } };
}

async function listSuspects(
  inquiry: Inquiry<unknown>,
  comparison: ServerComparison,
  known: CheckResult,
): Promise<readonly Suspect[]> {
  const { server, own } = comparison;
  // A server that only Evenkeel cannot read may be as healthy as its peer.
  const peer = isDoubt(inquiry.finding) ? null : comparison.peer;
  if (own.length === 0 && !peer?.differences.length) return [];
  const symptom = await describeSymptom(inquiry, comparison, known);
  return [
    ...rankDifferences(own, symptom, false).map((one) => ({ ...one, server, peer: null })),
    ...rankDifferences(peer?.differences ?? [], symptom, true).map((one) => ({
      ...one,
      server,
      peer: peer?.member ?? null,
    })),
  ];
}

async function describeSymptom(
  inquiry: Inquiry<unknown>,
  { server, hasFailed, hasRestarted }: ServerComparison,
  known: CheckResult,
): Promise<Symptom> {
  const { firstSeenAt, facts } = inquiry.finding;
  const beganAtMs = Math.min(firstSeenAt, Number(facts["onsetAt"] ?? firstSeenAt));
  const { causes = [], lastErrors = [] } =
    isAboutExit(inquiry) || hasCause(known)
      ? known
      : mergeResults([known, await checkLogs({ of: () => [server] })(inquiry)]);
  const quotes = [...causes.flatMap((one) => one.quotes), ...lastErrors].filter(
    ({ member }) => member === server.member,
  );
  const said = [...quotes.map(({ text }) => text), ...causes.map(({ message }) => message.facts["error"] ?? "")];
  if (!isAboutExit(inquiry) && !hasFailed)
    return { beganAtMs, hasRestarted, errors: said.join("\n"), server: isFailure(inquiry) ? "failing" : "running" };

  const [service] = listServiceLogSources(server.control);
  const output = hasFailed && service !== undefined ? explainExit(await inquiry.readLog(server, service)).lines : [];
  const hasEndedInError = hasFailed || (quotes.length > 0 && !causes.some(isPlainStop));
  return {
    beganAtMs,
    errors: [...said, ...output.map(({ text }) => text)].join("\n"),
    server: hasEndedInError ? "failed" : "ended",
  };
}

function describeCoverage({ server: { member }, own, wellAtMs, unread }: ServerComparison): CheckResult {
  const isSame = wellAtMs !== null && own.every(({ requiredError }) => requiredError !== undefined);
  return { unread, ruledOut: isSame ? [createMessage("investigate/unchanged", { member, at: wellAtMs })] : [] };
}

/** The best suspect becomes a cause, and the others are listed as changes. */
function addSuspects(known: CheckResult, suspects: readonly Suspect[]): ExaminationResult {
  const { causes = [] } = known;
  // A peer's differences are no news beside a proved cause, unless that can follow from them.
  const explainsAll = (one: Suspect): boolean =>
    causes.filter(isProved).every((cause) => followsFromLostFile(cause, one) || isPinpointedBy(cause, one));
  const news = suspects
    .filter((one) => !isRepeated(one, causes))
    .filter((one) => one.peer === null || explainsAll(one));
  const best =
    news.find(({ certainty }) => certainty === "proved") ?? news.find(({ certainty }) => certainty === "likely");
  const listChanges = (all: readonly Suspect[]): readonly Message[] => all.slice(0, maxChanges).map(describeSuspect);
  const combined = best === undefined ? null : combine(causes, best);
  if (combined === null) return { ...known, changes: listChanges(news) };
  return { ...known, causes: combined, changes: listChanges(news.filter((one) => one !== best)) };
}

function isRepeated({ code, facts }: Suspect, causes: readonly Cause[]): boolean {
  const isReadOnly = code === "investigate/differs.mount" && String(facts["value"]).endsWith(" ro)");
  return causes.some(({ message }) => {
    if (isReadOnly) return message.code === "investigate/read-only";
    if (code === "investigate/differs.mount") return false;
    if (code === "investigate/differs.foreign-files") return message.code === "investigate/own-path-denied";
    if (code.startsWith("investigate/differs.route")) return message.code === "investigate/route-missing";
    if (code === "investigate/differs.name") return message.facts["address"] === facts["value"];
    if ("port" in facts) return String(message.facts["port"]) === facts["port"];
    const isSamePlace =
      facts["path"] !== undefined && [message.facts["path"], message.facts["seen"]].includes(facts["path"]);
    return isSamePlace && String(message.facts["line"] ?? "") === (facts["line"] ?? "");
  });
}

/**
 * Returns null if the suspect adds nothing to the causes.
 * 1. Another disk replaces what was concluded from the files that are now in its place: their repair would start an empty server.
 *    For the same reason, a lost setting takes the repair from a cause about the default path.
 * 2. A loss on the host replaces a cause that was only read from an error. If the loss is not proved, both are likely.
 * 3. Any other suspect follows the causes, unless it is only likely and adds no loss or line to an exact cause.
 */
function combine(causes: readonly Cause[], suspect: Suspect): readonly Cause[] | null {
  const cause = toCause(suspect);
  const quotes = causes.flatMap((one) => one.quotes);
  if (suspect.code === "investigate/differs.mount" && causes.every(({ message }) => !("port" in message.facts)))
    return [{ ...cause, quotes }];
  if (causes.some((one) => isAboutDefaultPath(one, suspect)))
    return [cause, ...causes.map((one): Cause => ({ ...one, certainty: "likely", repair: null, commands: [] }))];
  if (isProved(cause) && suspect.breaks === undefined)
    return [...causes.map((one) => yieldRepair(one, suspect)), cause];
  const mayFollow = (one: Cause): boolean =>
    isReadFromError(one) || (suspect.breaks === "server" && restsOnLog(one)) || followsFromLostFile(one, suspect);
  const isExact = causes.some((one) => isProved(one) && !mayFollow(one));
  const addsDetail = isFurtherLoss(suspect, causes) || causes.some((one) => isPinpointedBy(one, suspect));
  if (isExact) return isProved(cause) || addsDetail ? [...causes, cause] : null;
  if (suspect.breaks !== "server") return [...causes, cause];
  return isProved(cause)
    ? [{ ...cause, quotes }]
    : [cause, ...causes.map((one): Cause => ({ ...one, certainty: "likely" }))];
}

/** A server that lacks a configuration file uses default addresses and directories, or takes an alias for a host name. */
function followsFromLostFile(cause: Cause, suspect: Suspect): boolean {
  const { code, facts } = cause.message;
  const isLost = suspect.breaks === "server" && isInConfiguration(suspect);
  if (!isLost || facts["member"] !== suspect.server.member) return false;
  return wrongAddressCodes.includes(code) || isAboutDefaultPath(cause, suspect);
}

/** Returns true if the error names the suspect's line, while the cause names at most its file. */
function isPinpointedBy(cause: Cause, { isNamed, isLongStanding, facts }: Suspect): boolean {
  if (isNamed !== true || isLongStanding === true || !("line" in facts)) return false;
  return isReadFromError(cause) || cause.message.facts["path"] === facts["path"];
}

function isInConfiguration({ facts, server }: Suspect): boolean {
  return server.files.configuration.includes(String(facts["path"]));
}

/** Returns true if the server has lost a setting that names a path, and now fails at a path that it did not use before. */
function isAboutDefaultPath({ message: { facts } }: Cause, suspect: Suspect): boolean {
  const { code, breaks, server } = suspect;
  const lacksPathLine = code === "investigate/differs.line-removed" && String(suspect.facts["text"]).includes("/");
  if (!isInConfiguration(suspect) || (breaks !== "server" && !lacksPathLine)) return false;
  const { path, member } = facts;
  if (typeof path !== "string" || member !== server.member) return false;
  const known = [...server.files.directories.map((one) => one.path), ...server.files.configuration];
  return !known.some((one) => one !== "" && (isInside(path, one) || isInside(one, path)));
}

/** One command often changes several paths, and a cause about one of them stands for all. */
function isFurtherLoss({ breaks, facts }: Suspect, causes: readonly Cause[]): boolean {
  if (breaks !== "server") return breaks === "connections";
  return "line" in facts || causes.every(({ message }) => !("path" in message.facts));
}

/** "Correct line 16" makes "correct the setting" needless. */
function yieldRepair(cause: Cause, { facts }: Suspect): Cause {
  const isSameFile = Object.values(cause.message.facts).includes(facts["path"] ?? "?");
  return isReadFromError(cause) || isSameFile ? { ...cause, repair: null } : cause;
}

/** A server that cannot read a file may call it damaged. */
function restsOnLog({ quotes, message: { facts } }: Cause): boolean {
  return quotes.length > 0 && !("path" in facts) && !("port" in facts);
}

function describeSuspect({ code, facts, server: { member, node }, peer }: Suspect): Message {
  const then = peer === null ? "investigate/differs.when-well" : "investigate/differs.on-peer";
  return createMessage(code, { ...facts, member, node, then, peer: peer ?? "" });
}

function toCause(suspect: Suspect): Cause {
  const { code, server, undo = [], certainty } = suspect;
  const commands = undo.map((argv) => ({ node: server.node, text: quoteShellArgs(argv) }));
  // No recovery undoes a change on the host, but a stopped server needs its start afterwards.
  const cures = server.pid == null ? {} : { recoveries: [] };
  const rest: Partial<Cause> = certainty === "proved" ? cures : { certainty: "likely" };
  return createCause(code, describeSuspect(suspect).facts, { ...rest, commands });
}
