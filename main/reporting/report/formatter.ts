import { getFindingMessage } from "../../../contract/logic/findings";
import { formatValueWithUnit, getDateFormat, toValidDate } from "../../../contract/i18n/format";
import type { Finding } from "../../../contract/model/health";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Report } from "../../../contract/model/history/report";
import { formatMessage, getMessageTemplate } from "../../../contract/i18n/format-message";
import {
  createMessage,
  type Catalogue,
  type MessageCode,
  type MessageParam,
  type Language,
  type Message,
} from "../../../contract/i18n/message";
import { getDiagnosis, listRepairs } from "../../../contract/logic/diagnoses";

export interface ReportFormatter {
  readonly language: Language;
  readonly has: (code: string) => boolean;
  readonly translateMessage: (one: Message) => string;
  readonly translate: (code: MessageCode, params?: Readonly<Record<string, MessageParam>>) => string;
  readonly finding: (finding: Finding) => string;
  /** Returns the advice on how to fix a detected problem, or an empty string if there is none. */
  readonly remedy: (finding: Finding, all: readonly Finding[]) => string;
  readonly act: (run: Pick<RunRecord, "action" | "target">) => string;
  readonly at: (atMs: number) => string;
  readonly length: (lengthMs: number) => string;
  readonly timeZone: string;
  /** These give `14:31`, `29 Dec`, `29 Dec, 14:31`, `December 2026` and `23 – 30 Dec 2026`. */
  readonly time: (atMs: number) => string;
  readonly day: (atMs: number) => string;
  readonly moment: (atMs: number) => string;
  readonly month: (atMs: number) => string;
  readonly days: (fromMs: number, untilMs: number) => string;
  /** Adds a full stop unless the text ends a sentence already. */
  readonly sentence: (text: string) => string;
  readonly join: (sentences: readonly string[]) => string;
}

/** Creates the text formatters for a report's language. */
export function createReportFormatter(
  { language, timeZone }: Pick<Report, "language" | "timeZone">,
  catalogue: Catalogue,
): ReportFormatter {
  const hasText = (code: string): boolean => getMessageTemplate(catalogue, code) !== undefined;
  const translateMessage = (one: Message): string => formatMessage(catalogue, language, one, timeZone);
  return {
    language,
    has: hasText,
    translateMessage,
    translate: (code, params) => translateMessage(createMessage(code, params)),
    finding: (finding) => translateMessage(getFindingMessage(finding, hasText)),
    remedy: (finding, all) => listRepairs(finding, getDiagnosis(finding, all), hasText).map(translateMessage).join(" "),
    act: ({ action, target }) =>
      hasText(`${action}.on`)
        ? translateMessage({ code: `${action}.on`, facts: { target } })
        : `${translateMessage({ code: action, facts: {} })} → ${target}`,
    at: (atMs) => formatValueWithUnit(atMs, "instant", language, timeZone),
    length: (lengthMs) => formatEventDuration(lengthMs, language),
    ...createDateFormatters(language, timeZone ?? "UTC"),
    sentence: (text) =>
      /[.!?…。！？]["”')）]?$/.test(text.trim()) ? text : text.trim() + (language === "en" ? "." : "。"),
    join: (sentences) => sentences.filter((one) => one !== "").join(language === "en" ? " " : ""),
  };
}

function createDateFormatters(
  language: Language,
  timeZone: string,
): Pick<ReportFormatter, "timeZone" | "time" | "day" | "moment" | "month" | "days"> {
  const getFormat = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat =>
    getDateFormat(language === "en" ? "en-GB" : language, { ...options, timeZone });
  const format = (options: Intl.DateTimeFormatOptions) => (atMs: number) =>
    toValidDate(atMs) === null ? formatValueWithUnit(atMs, "instant", language) : getFormat(options).format(atMs);
  const time = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
  const day = { day: "numeric", month: "short" } as const;
  const date = format({ ...day, year: "numeric" });
  return {
    timeZone,
    time: format(time),
    day: format(day),
    moment: format({ ...day, ...time }),
    month: format({ month: "long", year: "numeric" }),
    days: (fromMs, untilMs) => {
      const [first, last] = [date(fromMs), date(Math.max(fromMs, untilMs - 1))];
      return first === last ? first : `${first} – ${last}`;
    },
  };
}

/** Formats a duration, rounding anything shorter than one second up to one second. */
export function formatEventDuration(lengthMs: number, language: Language): string {
  return formatValueWithUnit(Math.max(1_000, lengthMs), "duration", language);
}
