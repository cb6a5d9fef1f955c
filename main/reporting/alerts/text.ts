// Formats alerts as plain text for chat and e-mail.
import { alertLevels } from "../../../contract/model/choices";
import { formatMessage, getMessageTemplate } from "../../../contract/i18n/format-message";
import { createMessage, type Catalogue, type Language, type Message } from "../../../contract/i18n/message";
import { getCauseLabel, getDiagnosis, listRepairs } from "../../../contract/logic/diagnoses";
import { isThingsToCheck, findRejectedLogin } from "../../../contract/logic/findings";
import { splitAtLabel } from "../../../contract/logic/postgresql-labels";
import { redact, redactAll } from "../../../contract/logic/redact";
import type { Quote } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import type { AlertEvent } from "./state";

/** Formats messages in the operator's language. */
export interface AlertTranslator {
  has(this: void, code: string): boolean;
  format(message: Message): string;
}

/** These put a label before sentences that the translator has formatted already. */
const labelCodes: readonly string[] = ["investigate/labelled", "alerts/also"];

/** Only a message's parameters are filtered. The filter would take the word after "set masterauth" in a remedy for a password. */
export function createAlertTranslator(catalogue: Catalogue, language: Language): AlertTranslator {
  return {
    has: (code) => getMessageTemplate(catalogue, code) !== undefined,
    format: (message) =>
      formatMessage(catalogue, language, labelCodes.includes(message.code) ? message : redactAll(message)),
  };
}

const maxLineBytes = 900;
/** Bytes reserved for the line that states how many events were omitted. */
const omissionBytes = 120;

/** Formats an event as a single line, so that text from a host cannot inject extra lines or mail headers. */
export function formatAlertHeadline(event: AlertEvent, translator: AlertTranslator): string {
  const { type, level, cluster, title } = event;
  const label = translator.format(createMessage(`alerts/label.${type === "firing" ? level : type}`));
  const line = cluster === "" ? `[${label}] ${title}` : `[${label}] ${cluster}: ${title}`;
  return truncateBytes(line.replace(/[\s\p{Cc}]+/gu, " "), maxLineBytes);
}

export function formatLabelled(
  label: "cause" | "likely-cause" | "last-error" | "repair",
  texts: readonly string[],
  translator: AlertTranslator,
): readonly string[] {
  if (texts.length === 0) return [];
  const facts = { label: `investigate/label.${label}`, text: texts.join(" ") };
  return [translator.format(createMessage("investigate/labelled", facts))];
}

/** Gives the causes with their repairs, or else the server's last error and the finding's own remedy, if it has one. */
export function formatCauseAndRepair(
  finding: Finding,
  findings: readonly Finding[],
  translator: AlertTranslator,
): string {
  const diagnosis = getDiagnosis(finding, findings);
  const label = (part: Parameters<typeof formatLabelled>[0], texts: readonly string[]): readonly string[] =>
    formatLabelled(part, texts, translator);
  const causes = diagnosis?.causes ?? [];
  const advice = listRepairs(finding, diagnosis, translator.has);
  const repairs = advice.filter((one) => !isThingsToCheck(one)).map((one) => translator.format(one));
  const checks = advice.filter(isThingsToCheck).map((one) => translator.format(one));
  const commands = causes
    .flatMap((one) => one.commands)
    .map(({ node, text }) => translator.format(createMessage("investigate/on-host", { node, command: text })));
  // The error of a reading says why a finding is not confirmed.
  const reason = finding.mayBeCritical ? findRejectedLogin(findings) : finding.reason;
  const explanations = [...causes.map(({ message }) => message), ...(reason === undefined ? [] : [reason])];
  const isUnexplained = diagnosis !== null && explanations.length + repairs.length === 0;
  const found = [
    ...(isUnexplained ? [translator.format(createMessage("investigate/label.no-cause"))] : []),
    ...label(
      getCauseLabel(causes),
      explanations.map((one) => translator.format(one)),
    ),
    ...label("last-error", quoteLastError(diagnosis?.lastErrors ?? [])),
  ];
  // The refusal of a login names its own repair. That of the suspected outage would not fit.
  if (finding.mayBeCritical && reason !== undefined) return found.join(" ");
  const explained = found.length === 0 ? repairs : [...found, ...label("repair", [...repairs, ...commands])];
  return [...explained, ...checks].join(" ");
}

/** Returns the events to show in chat and e-mail messages: all except withdrawn alerts. */
export function listNotifiableEvents(events: readonly AlertEvent[]): readonly AlertEvent[] {
  return events.filter(({ type }) => type !== "withdrawn");
}

/** Sorts events: recovery notifications first, then firing alerts by level, then the rest. */
export function sortEventsByUrgency(events: readonly AlertEvent[]): readonly AlertEvent[] {
  const rank = ({ type, level }: AlertEvent): number => {
    if (type === "recovery") return -1;
    return type === "firing" ? alertLevels.indexOf(level) : alertLevels.length;
  };
  return events.toSorted((one, other) => rank(one) - rank(other));
}

/**
 * Formats events as one message of at most `maxBytes`, measured after escaping. If not all events fit, the most severe
 * are included. The causes and next steps get the space that the headlines leave.
 */
export function formatAlertText(
  events: readonly AlertEvent[],
  translator: AlertTranslator,
  maxBytes: number,
  escape: (text: string) => string = (text) => text,
): string {
  const lines = new Map<AlertEvent, string>();
  let freeBytes = maxBytes - omissionBytes;
  for (const event of sortEventsByUrgency(events)) {
    const line = truncateBytes(escape(formatAlertHeadline(event, translator)), maxBytes - omissionBytes - 1);
    freeBytes -= Buffer.byteLength(line) + 1;
    if (freeBytes < 0) break;
    lines.set(event, line);
  }
  for (const [event, headline] of lines) {
    if (event.type !== "firing" || event.remedy === "") continue;
    const remedy = escape(truncateBytes(event.remedy.replace(/\s+/g, " "), maxLineBytes));
    freeBytes -= Buffer.byteLength(remedy) + 1;
    if (freeBytes < 0) break;
    lines.set(event, `${headline}\n${remedy}`);
  }
  const count = events.length - lines.size;
  const omission = count === 0 ? [] : [translator.format(createMessage("alerts/more", { count }))];
  return [...events.flatMap((event) => lines.get(event) ?? []), ...omission].join("\n");
}

export function truncateBytes(text: string, maxBytes: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= maxBytes) return text;
  const prefix = bytes.toString("utf8", 0, maxBytes - Buffer.byteLength("…")).replace(/\uFFFD$/, "");
  return `${prefix}…`;
}

/** PostgreSQL's detail or context follows its error, and says little without it. */
function quoteLastError(quotes: readonly Quote[]): readonly string[] {
  const isDetail = ({ text }: Quote): boolean => ["DETAIL", "CONTEXT"].includes(splitAtLabel(text)?.label ?? "");
  const last = quotes.findLast((one) => !isDetail(one)) ?? quotes.at(-1);
  return last === undefined ? [] : [redact(last.text)];
}
