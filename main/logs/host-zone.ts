import type { HostZone } from "../../contract/model/logs";
import type { Command } from "../ssh/access";

const hourMs = 3_600_000;

/**
 * Asks for the host's own offset from UTC, now and in the past, since a line of the winter has another than one of the summer: hour by hour
 * for the week before and two days to come, before that day by day. Only GNU's `date -f` tells that; any other tells the offset of now alone.
 * `TZ` is left out, because commands run in UTC. A service that was started with another zone than its host's is not known by this.
 */
export function zoneAsk(nowMs: number): Command {
  const ofDays = Array.from({ length: 400 }, (_, at) => (at - 407) * 24);
  const ofHours = Array.from({ length: 9 * 24 }, (_, at) => at - 7 * 24);
  const moments = [...ofDays, ...ofHours].map((hours) => `@${Math.floor((nowMs + hours * hourMs) / 1000)}\n`);
  const script = "unset TZ; date -f - '+%s %z %Z' 2>/dev/null || date '+%s %z %Z'";
  return { argv: ["/bin/sh", "-c", script], stdin: moments.join("") };
}

/**
 * Pure. The newest period first; of these lines two:
 * ```
 * 1792890000 -0400 EDT
 * 1793512800 -0500 EST
 * ```
 */
export function readZone(stdout: string): HostZone {
  const periods: HostZone = [];
  for (const line of stdout.split("\n")) {
    const [, seconds, offset = "", name = ""] = /^(\d+) ([+-]\d{4}) (\S+)$/.exec(line) ?? [];
    const offsetMs = offsetOf(offset);
    const last = periods[0];
    if (offsetMs !== null && (last?.offsetMs !== offsetMs || last.name !== name))
      periods.unshift({ fromMs: Number(seconds) * 1000, offsetMs, name });
  }
  return periods;
}

/** Pure. The moment that a line's own words mean on a host; null where its zone has a name that the host's clock does not use. */
export function momentOf(written: string, zone: HostZone): number | null {
  const [, wall = "", told = ""] = /^(\d{4}-\d\d-\d\dT[\d:.]+) ?(.*)$/.exec(written) ?? [];
  const wallMs = Date.parse(`${wall}Z`);
  if (Number.isNaN(wallMs)) return null;
  const offsetMs = offsetOf(told);
  if (offsetMs !== null) return wallMs - offsetMs;
  const named = told === "" ? zone : zone.filter(({ name }) => name === told);
  const period = named.find((one) => wallMs - one.offsetMs >= one.fromMs) ?? named.at(-1);
  return period === undefined ? null : wallMs - period.offsetMs;
}

function offsetOf(told: string): number | null {
  if (/^(?:Z|UTC|GMT)$/.test(told)) return 0;
  const [, sign, hours, minutes = "0"] = /^([+-])(\d\d):?(\d\d)?$/.exec(told) ?? [];
  return sign === undefined ? null : (sign === "-" ? -1 : 1) * (Number(hours) + Number(minutes) / 60) * hourMs;
}
