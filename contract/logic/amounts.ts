// Durations and sizes as people write them in commands and in the configuration file.

/** Smallest first. */
const unitsMs = { m: 60_000, h: 3_600_000, d: 86_400_000 };
const byteUnits = ["B", "KiB", "MiB", "GiB"];

/** Parses `30m`, `2h`, `7d` or `1w`. Returns NaN for anything else. */
export function parseIntervalMs(text: string): number {
  const [, count, unit = ""] = /^([1-9]\d{0,5})([mhdw])$/.exec(text) ?? [];
  const sizesMs: Readonly<Record<string, number>> = { ...unitsMs, w: 7 * unitsMs.d };
  return Number(count) * (sizesMs[unit] ?? Number.NaN);
}

export function formatInterval(intervalMs: number): string {
  const [unit, sizeMs] = Object.entries(unitsMs).findLast(([, one]) => intervalMs % one === 0) ?? ["m", unitsMs.m];
  return `${Math.round(intervalMs / sizeMs)}${unit}`;
}

/** Parses `16MiB`, or returns NaN. Only 0 needs no unit, because `16` could be meant as bytes or as MiB. */
export function parseSizeBytes(text: string): number {
  const [, digits, unit = ""] = /^(\d+)([KMG]iB|B)$/.exec(text) ?? [];
  return text === "0" ? 0 : Number(digits) * 1024 ** byteUnits.indexOf(unit);
}

export function formatSize(bytes: number): string {
  const power = byteUnits.findLastIndex((_unit, at) => bytes % 1024 ** at === 0);
  return bytes === 0 ? "0" : `${bytes / 1024 ** power}${byteUnits[power]}`;
}

export function describeSizeRange(maxBytes: number): string {
  return `0..${formatSize(maxBytes)} (${byteUnits.join(", ")})`;
}
