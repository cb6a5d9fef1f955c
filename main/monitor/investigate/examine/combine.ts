// Decides how a difference on a host stands to the causes that are known already.
import { readFacts, getNamedMember, readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isProved } from "../../../../contract/logic/diagnoses";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { PathStateFacts, LineFacts } from "../../../../contract/model/message-facts";
import type { CheckResult, InvestigatedServer } from "../../../engines/api/investigation";
import { createCause, isReadFromError } from "../../../engines/shared/investigate/causes";
import { isInside } from "../../../engines/shared/investigate/disk-usage";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { RankedDifference } from "./rank";
import type { ExaminationResult } from "./stage";

export interface Suspect extends RankedDifference {
  readonly server: InvestigatedServer;
  readonly peer: string | null;
}

const wrongAddressCodes = ["investigate/link.unresolved", "investigate/link.to-loopback"];
const maxChanges = 4;

/** The best suspect becomes a cause, and the others are listed as changes. */
export function addSuspects(known: CheckResult, suspects: readonly Suspect[]): ExaminationResult {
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
  const { value, port, path, line = "" } = readSubject(facts);
  const isReadOnly = code === "investigate/differs.mount" && String(value).endsWith(" ro)");
  return causes.some(({ message }) => {
    if (isReadOnly) return message.code === "investigate/read-only";
    if (code === "investigate/differs.mount") return false;
    if (code === "investigate/differs.foreign-files") return message.code === "investigate/own-path-denied";
    if (code.startsWith("investigate/differs.route")) return message.code === "investigate/route-missing";
    const about = readSubject(message.facts);
    if (code === "investigate/differs.name") return about.address === value;
    if (port !== undefined) return String(about.port) === port;
    const { seen } = readFacts<PathStateFacts>(message.facts);
    const isSamePlace = path !== undefined && [about.path, seen].includes(path);
    return isSamePlace && String(about.line ?? "") === line;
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
  if (
    suspect.code === "investigate/differs.mount" &&
    causes.every(({ message }) => readSubject(message.facts).port === undefined)
  )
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
  if (!isLost || getNamedMember(facts) !== suspect.server.member) return false;
  return wrongAddressCodes.includes(code) || isAboutDefaultPath(cause, suspect);
}

/** Returns true if the error names the suspect's line, while the cause names at most its file. */
function isPinpointedBy(cause: Cause, { isNamed, isLongStanding, facts }: Suspect): boolean {
  if (isNamed !== true || isLongStanding === true || readSubject(facts).line === undefined) return false;
  return isReadFromError(cause) || readSubject(cause.message.facts).path === readSubject(facts).path;
}

function isInConfiguration({ facts, server }: Suspect): boolean {
  return server.files.configuration.includes(String(readSubject(facts).path));
}

/** Returns true if the server has lost a setting that names a path, and now fails at a path that it did not use before. */
function isAboutDefaultPath({ message: { facts } }: Cause, suspect: Suspect): boolean {
  const { code, breaks, server } = suspect;
  const lacksPathLine =
    code === "investigate/differs.line-removed" && (readFacts<LineFacts>(suspect.facts).text ?? "").includes("/");
  if (!isInConfiguration(suspect) || (breaks !== "server" && !lacksPathLine)) return false;
  const { path, member } = readSubject(facts);
  if (typeof path !== "string" || member !== server.member) return false;
  const known = [...server.files.directories.map((one) => one.path), ...server.files.configuration];
  return !known.some((one) => one !== "" && (isInside(path, one) || isInside(one, path)));
}

/** One command often changes several paths, and a cause about one of them stands for all. */
function isFurtherLoss({ breaks, facts }: Suspect, causes: readonly Cause[]): boolean {
  if (breaks !== "server") return breaks === "connections";
  return (
    readSubject(facts).line !== undefined ||
    causes.every(({ message }) => readSubject(message.facts).path === undefined)
  );
}

/** "Correct line 16" makes "correct the setting" needless. */
function yieldRepair(cause: Cause, { facts }: Suspect): Cause {
  const isSameFile = Object.values(cause.message.facts).includes(readSubject(facts).path ?? "?");
  return isReadFromError(cause) || isSameFile ? { ...cause, repair: null } : cause;
}

/** A server that cannot read a file may call it damaged. */
function restsOnLog({ quotes, message: { facts } }: Cause): boolean {
  const { path, port } = readSubject(facts);
  return quotes.length > 0 && path === undefined && port === undefined;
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
