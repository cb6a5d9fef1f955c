import type { Unit } from "../model/figure";
import type { Language } from "./message";

/**
 * Formats NaN and infinite values; returns null for any other value. A host can report any number, and that must not
 * break a view or report.
 */
function odd(value: number, language: Language): string | null {
  if (Number.isNaN(value)) return language === "en" ? "not a number" : "不是数字";
  return Number.isFinite(value) ? null : value < 0 ? "−∞" : "∞";
}

const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

const formats = new Map<string, Intl.NumberFormat>();

/** Returns a cached formatter, because creating one takes about 100 times as long as formatting a number. */
export function numberFormat(language: Language, options: Intl.NumberFormatOptions): Intl.NumberFormat {
  const key = `${language} ${JSON.stringify(options)}`;
  const format = formats.get(key) ?? new Intl.NumberFormat(language, options);
  formats.set(key, format);
  return format;
}

const dateFormats = new Map<string, Intl.DateTimeFormat>();

/** Returns a cached date formatter that uses this computer's time zone. */
export function dateFormat(language: Language, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = `${language} ${JSON.stringify(options)}`;
  const format = dateFormats.get(key) ?? new Intl.DateTimeFormat(language, options);
  dateFormats.set(key, format);
  return format;
}

function decimal(value: number, language: Language, digits: number): string {
  const said = odd(value, language);
  if (said !== null) return said;
  // Very large numbers are easier to read in scientific notation.
  const notation = Math.abs(value) < 1e15 ? "standard" : "scientific";
  return numberFormat(language, { maximumFractionDigits: digits, notation }).format(value);
}

function bytes(value: number, language: Language): string {
  const said = odd(value, language);
  if (said !== null) return said;
  const size = Math.abs(value);
  // A rate can be less than one byte per second.
  const power = size < 1 ? 0 : Math.min(byteUnits.length - 1, Math.floor(Math.log2(size) / 10));
  const scaled = value / 2 ** (10 * power);
  return `${decimal(scaled, language, Number.isInteger(scaled) || scaled >= 100 ? 0 : 1)} ${byteUnits[power] ?? ""}`;
}

const durationSteps: readonly { readonly ms: number; readonly en: string; readonly zh: string }[] = [
  { ms: 86_400_000, en: "d", zh: "天" },
  { ms: 3_600_000, en: "h", zh: "小时" },
  { ms: 60_000, en: "min", zh: "分" },
  { ms: 1_000, en: "s", zh: "秒" },
];

function duration(value: number, language: Language): string {
  const said = odd(value, language);
  if (said !== null) return said;
  const sign = value < 0 ? "−" : "";
  const size = Math.abs(value);
  if (size < 1_000) return `${sign}${decimal(size, language, 0)} ${language === "en" ? "ms" : "毫秒"}`;
  const at = durationSteps.findIndex((step) => size >= step.ms);
  const first = durationSteps[at];
  const second = durationSteps[at + 1];
  if (first === undefined) return `${sign}${size} ms`;
  const word = (step: (typeof durationSteps)[number]): string => (language === "en" ? step.en : step.zh);
  if (second === undefined) return `${sign}${decimal(size / 1_000, language, size < 10_000 ? 1 : 0)} ${word(first)}`;
  const rest = Math.floor((size % first.ms) / second.ms);
  const whole = `${Math.floor(size / first.ms)} ${word(first)}`;
  return `${sign}${whole}${rest > 0 ? ` ${rest} ${word(second)}` : ""}`;
}

/**
 * Returns null if the time is outside the range of Date, which ends in the year 275760. An unset clock or a garbled
 * response can produce such a value.
 */
export function dateOf(atMs: number): Date | null {
  const date = new Date(atMs);
  return Number.isNaN(date.getTime()) ? null : date;
}

function instant(value: number, language: Language): string {
  const date = dateOf(value);
  if (date === null) return language === "en" ? `no date (${value} ms)` : `不是日期（${value} 毫秒）`;
  // This format is unambiguous in every language and matches the logs.
  return date
    .toISOString()
    .replace("T", " ")
    .replace(/\.\d+Z$/, " UTC");
}

function ratio(value: number, language: Language): string {
  return Number.isFinite(value)
    ? `${decimal(value * 100, language, value < 0.1 ? 1 : 0)}%`
    : decimal(value, language, 0);
}

/** The formats that message templates can use, as in `{{lagBytes, bytes}}`. */
export const messageFormats: Readonly<Record<string, (value: number, language: Language) => string>> = {
  bytes,
  bytesPerSecond: (value, language) => `${bytes(value, language)}/s`,
  count: (value, language) => decimal(value, language, 2),
  ratio,
  duration,
  instant,
  perSecond: (value, language) => `${decimal(value, language, 1)}/s`,
};

/** Formats a value for display according to its unit. */
export function formatUnit(value: string | number | boolean, unit: Unit, language: Language): string {
  if (typeof value === "boolean") return language === "en" ? (value ? "yes" : "no") : value ? "是" : "否";
  if (typeof value === "string") return value;
  switch (unit) {
    case "bytes":
      return bytes(value, language);
    case "bytes-per-second":
      return `${bytes(value, language)}/s`;
    case "per-second":
      return `${decimal(value, language, 1)}/s`;
    case "ratio":
      return ratio(value, language);
    case "duration":
      return duration(value, language);
    case "instant":
      return instant(value, language);
    case "count":
      return decimal(value, language, 2);
    case "text":
    case "flag":
      return String(value);
  }
}
