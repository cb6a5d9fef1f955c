import { rejectInvalidValue } from "./context";

const unitMs: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/** Parses `30m`, `2h`, `7d` or `1w`. Throws UsageError, naming the option, for anything else or more than `maxDays`. */
export function parseDurationMs(option: string, text: string, maxDays: number, expected: string): number {
  const [, count, unit = ""] = /^([1-9]\d{0,5})([mhdw])$/.exec(text) ?? [];
  const durationMs = Number(count) * (unitMs[unit] ?? Number.NaN);
  return durationMs <= maxDays * 86_400_000 ? durationMs : rejectInvalidValue(option, text, expected);
}
