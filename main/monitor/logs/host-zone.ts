import type { HostTimeZone } from "../../../contract/model/logs";
import type { Command } from "../../remote/ssh/access";

const hourMs = 3_600_000;

/**
 * Builds the command that prints a host's UTC offset at many points in time, so that daylight saving changes are found.
 * It samples hourly from a week ago to two days ahead, and daily before that. Without GNU `date -f`, only the current
 * offset is printed. `TZ` is unset because Evenkeel runs commands in UTC. A service that uses a different time zone
 * from its host is not detected.
 */
export function buildTimeZoneCommand(nowMs: number): Command {
  const dailyOffsets = Array.from({ length: 400 }, (_, at) => (at - 407) * 24);
  const hourlyOffsets = Array.from({ length: 9 * 24 }, (_, at) => at - 7 * 24);
  const sampleTimes = [...dailyOffsets, ...hourlyOffsets].map(
    (hours) => `@${Math.floor((nowMs + hours * hourMs) / 1000)}\n`,
  );
  const script = "unset TZ; date -f - '+%s %z %Z' 2>/dev/null || date '+%s %z %Z'";
  return { argv: ["/bin/sh", "-c", script], stdin: sampleTimes.join("") };
}

/**
 * Parses `date` output into periods with a constant UTC offset, newest first. These lines yield two periods:
 * ```
 * 1792890000 -0400 EDT
 * 1793512800 -0500 EST
 * ```
 */
export function parseHostTimeZone(stdout: string): HostTimeZone {
  const periods: HostTimeZone = [];
  for (const line of stdout.split("\n")) {
    const [, seconds, offset = "", name = ""] = /^(\d+) ([+-]\d{4}) (\S+)$/.exec(line) ?? [];
    const offsetMs = parseUtcOffset(offset);
    const last = periods[0];
    if (offsetMs !== null && (last?.offsetMs !== offsetMs || last.name !== name))
      periods.unshift({ fromMs: Number(seconds) * 1000, offsetMs, name });
  }
  return periods;
}

/**
 * Converts a log timestamp to Unix milliseconds using the host's time zone. Returns null if the timestamp is invalid or
 * names a zone that the host does not use.
 */
export function parseLogTimestamp(written: string, zone: HostTimeZone): number | null {
  const [, wall = "", zoneText = ""] = /^(\d{4}-\d\d-\d\dT[\d:.]+) ?(.*)$/.exec(written) ?? [];
  const wallMs = Date.parse(`${wall}Z`);
  if (Number.isNaN(wallMs)) return null;
  const offsetMs = parseUtcOffset(zoneText);
  if (offsetMs !== null) return wallMs - offsetMs;
  const named = zoneText === "" ? zone : zone.filter(({ name }) => name === zoneText);
  const period = named.find((one) => wallMs - one.offsetMs >= one.fromMs) ?? named.at(-1);
  return period === undefined ? null : wallMs - period.offsetMs;
}

function parseUtcOffset(zoneText: string): number | null {
  if (/^(?:Z|UTC|GMT)$/.test(zoneText)) return 0;
  const [, sign, hours, minutes = "0"] = /^([+-])(\d\d):?(\d\d)?$/.exec(zoneText) ?? [];
  return sign === undefined ? null : (sign === "-" ? -1 : 1) * (Number(hours) + Number(minutes) / 60) * hourMs;
}
