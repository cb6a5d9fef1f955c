import { parseIntervalMs } from "../../../contract/logic/amounts";
import { rejectInvalidValue } from "./context";

/** Parses `30m`, `2h`, `7d` or `1w`. Throws UsageError, naming the option, for anything else or more than `maxDays`. */
export function parseDurationMs(option: string, text: string, maxDays: number, expected: string): number {
  const durationMs = parseIntervalMs(text);
  return durationMs <= maxDays * 86_400_000 ? durationMs : rejectInvalidValue(option, text, expected);
}
