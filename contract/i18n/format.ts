import type { MetricUnit } from "../model/metric";
import type { Language } from "./message";
import { formatUtcOffset, getUtcOffsetMs } from "./time-zone";

/**
 * Formats NaN and infinite values, and returns null for all other numbers. A host can report such values, and they must
 * not break a view or report.
 */
function formatNonFinite(value: number, language: Language): string | null {
  if (Number.isNaN(value)) return language === "en" ? "not a number" : "不是数字";
  return Number.isFinite(value) ? null : value < 0 ? "−∞" : "∞";
}

const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

const numberFormatCache = new Map<string, Intl.NumberFormat>();

/** Returns a cached formatter, because creating one takes about 100 times as long as formatting a number. */
export function getNumberFormat(language: Language, options: Intl.NumberFormatOptions): Intl.NumberFormat {
  const key = `${language} ${JSON.stringify(options)}`;
  const format = numberFormatCache.get(key) ?? new Intl.NumberFormat(language, options);
  numberFormatCache.set(key, format);
  return format;
}

const dateFormatCache = new Map<string, Intl.DateTimeFormat>();

/** Returns a cached date formatter. It uses this computer's time zone unless the options name another. */
export function getDateFormat(language: Language | "en-GB", options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = `${language} ${JSON.stringify(options)}`;
  const format = dateFormatCache.get(key) ?? new Intl.DateTimeFormat(language, options);
  dateFormatCache.set(key, format);
  return format;
}

/** Such a number reads the same in every language. It needs no `Intl`, whose first use takes half as long as starting Node. */
export function isSmallCount(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value < 1_000;
}

function formatDecimal(value: number, language: Language, digits: number): string {
  const nonFiniteText = formatNonFinite(value, language);
  if (nonFiniteText !== null) return nonFiniteText;
  if (isSmallCount(value)) return String(value);
  // Very large numbers are easier to read in scientific notation.
  const notation = Math.abs(value) < 1e15 ? "standard" : "scientific";
  return getNumberFormat(language, { maximumFractionDigits: digits, notation }).format(value);
}

function formatByteSize(value: number, language: Language): string {
  const nonFiniteText = formatNonFinite(value, language);
  if (nonFiniteText !== null) return nonFiniteText;
  const size = Math.abs(value);
  // Pick the index of the byte unit (B, KiB, MiB, ...). Values below 1 use plain bytes, because their logarithm is
  // negative.
  const power = size < 1 ? 0 : Math.min(byteUnits.length - 1, Math.floor(Math.log2(size) / 10));
  const scaled = value / 2 ** (10 * power);
  return `${formatDecimal(scaled, language, Number.isInteger(scaled) || scaled >= 100 ? 0 : 1)} ${byteUnits[power] ?? ""}`;
}

const durationSteps: readonly { readonly ms: number; readonly en: string; readonly zh: string }[] = [
  { ms: 86_400_000, en: "d", zh: "天" },
  { ms: 3_600_000, en: "h", zh: "小时" },
  { ms: 60_000, en: "min", zh: "分钟" },
  { ms: 1_000, en: "s", zh: "秒" },
];

function formatDurationMs(value: number, language: Language): string {
  const nonFiniteText = formatNonFinite(value, language);
  if (nonFiniteText !== null) return nonFiniteText;
  const sign = value < 0 ? "−" : "";
  const size = Math.abs(value);
  // Request latencies are often a fraction of a millisecond, which must not be shown as zero.
  const digits = size < 1 ? 2 : size < 5 ? 1 : 0;
  if (size < 1_000) return `${sign}${formatDecimal(size, language, digits)} ${language === "en" ? "ms" : "毫秒"}`;
  const at = durationSteps.findIndex((step) => size >= step.ms);
  const first = durationSteps[at];
  const second = durationSteps[at + 1];
  if (first === undefined) return `${sign}${size} ms`;
  const getUnitLabel = (step: (typeof durationSteps)[number]): string => (language === "en" ? step.en : step.zh);
  if (second === undefined)
    return `${sign}${formatDecimal(size / 1_000, language, size < 10_000 ? 1 : 0)} ${getUnitLabel(first)}`;
  const rest = Math.floor((size % first.ms) / second.ms);
  const whole = `${Math.floor(size / first.ms)} ${getUnitLabel(first)}`;
  if (rest === 0) return sign + whole;
  // Chinese shortens the minutes before seconds: 5 分钟, but 5 分 12 秒.
  return `${sign}${whole.replace("分钟", "分")} ${rest} ${getUnitLabel(second)}`;
}

/**
 * Converts a timestamp to a Date, or returns null if it is outside Date's range (which ends in the year 275760). An
 * unset clock or a garbled response can produce such a timestamp.
 */
export function toValidDate(atMs: number): Date | null {
  const date = new Date(atMs);
  return Number.isNaN(date.getTime()) ? null : date;
}

function formatInstant(value: number, language: Language, timeZone = "UTC"): string {
  const offsetMs = toValidDate(value) === null ? 0 : getUtcOffsetMs(value, timeZone);
  const date = toValidDate(value + offsetMs);
  if (date === null) return language === "en" ? `no date (${value} ms)` : `不是日期（${value} 毫秒）`;
  // Uses `YYYY-MM-DD hh:mm:ss UTC`, which is unambiguous in every language and matches the logs.
  return date
    .toISOString()
    .replace("T", " ")
    .replace(/\.\d+Z$/, ` ${formatUtcOffset(offsetMs)}`);
}

/** For a sentence that is shown beside its date and zone. */
function formatTimeOfDay(value: number, language: Language, timeZone = "UTC"): string {
  if (toValidDate(value) === null) return formatInstant(value, language);
  return getDateFormat(language, { hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZone }).format(value);
}

function formatClockTime(value: number, language: Language, timeZone = "UTC"): string {
  if (toValidDate(value) === null) return formatInstant(value, language);
  return getDateFormat(language, { timeStyle: "medium", hourCycle: "h23", timeZone }).format(value);
}

function formatRatio(value: number, language: Language): string {
  return Number.isFinite(value)
    ? `${formatDecimal(value * 100, language, value < 0.1 ? 1 : 0)}%`
    : formatDecimal(value, language, 0);
}

/** The formats that message templates can use, as in `{{lagBytes, bytes}}`. */
export const placeholderFormatters: Readonly<
  Record<string, (value: number, language: Language, timeZone?: string) => string>
> = {
  bytes: formatByteSize,
  bytesPerSecond: (value, language) => `${formatByteSize(value, language)}/s`,
  count: (value, language) => formatDecimal(value, language, 2),
  ratio: formatRatio,
  duration: formatDurationMs,
  instant: formatInstant,
  time: formatTimeOfDay,
  clock: formatClockTime,
  perSecond: (value, language) => `${formatDecimal(value, language, 1)}/s`,
};

/** Formats a value for display according to its unit. */
export function formatValueWithUnit(
  value: string | number | boolean,
  unit: MetricUnit,
  language: Language,
  timeZone?: string,
): string {
  if (typeof value === "boolean") return language === "en" ? (value ? "yes" : "no") : value ? "是" : "否";
  if (typeof value === "string") return value;
  switch (unit) {
    case "bytes":
      return formatByteSize(value, language);
    case "bytes-per-second":
      return `${formatByteSize(value, language)}/s`;
    case "per-second":
      return `${formatDecimal(value, language, 1)}/s`;
    case "ratio":
      return formatRatio(value, language);
    case "duration":
      return formatDurationMs(value, language);
    case "instant":
      return formatInstant(value, language, timeZone);
    case "count":
      return formatDecimal(value, language, 2);
    case "text":
    case "flag":
      return String(value);
  }
}
