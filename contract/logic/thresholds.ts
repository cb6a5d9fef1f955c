import { thresholds, type ThresholdName, type ThresholdSetting, type ThresholdUnit } from "../model/thresholds";

export interface EffectiveLimits {
  readonly limits: readonly number[];
  readonly source: "cluster" | "all" | "default";
}

/** A cluster's own setting wins over the one for all clusters, and that over the default. */
export function findLimits(
  settings: readonly ThresholdSetting[],
  name: ThresholdName,
  clusterId: string | null,
): EffectiveLimits {
  const named = settings.filter((one) => one.name === name);
  const chosen = named.find((one) => one.clusterId === clusterId) ?? named.find((one) => one.clusterId === null);
  if (chosen === undefined) return { limits: thresholds[name].limits, source: "default" };
  return { limits: chosen.limits, source: chosen.clusterId === null ? "all" : "cluster" };
}

/** Smallest first. */
const suffixes: Readonly<Record<ThresholdUnit, Readonly<Record<string, number>>>> = {
  ratio: { "%": 0.01 },
  bytes: { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 },
  duration: { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 },
};

/** Removes the error of binary fractions, as in 95 × 0.01. */
function round(value: number): number {
  return Number(value.toFixed(6));
}

/** Writes limits as `parseLimits` reads them: `64MiB,1GiB`. */
export function formatLimits(name: ThresholdName, limits: readonly number[]): string {
  const units = Object.entries(suffixes[thresholds[name].unit]);
  const formatLimit = (limit: number): string => {
    const [suffix = "", size = 1] = units.findLast(([, one]) => limit % one === 0) ?? units[0] ?? [];
    return `${round(limit / size)}${suffix}`;
  };
  return limits.map(formatLimit).join(",");
}

/**
 * Returns null unless the text has a positive limit for each level, in rising order. A threshold that by default only asks for
 * attention may get a second limit, so that it can alert.
 */
export function parseLimits(name: ThresholdName, text: string): number[] | null {
  const { unit, limits: defaults } = thresholds[name];
  const limits = text.split(/[,，]/).map((one) => parseLimit(unit, one));
  if (limits.length < defaults.length || limits.length > Math.max(2, defaults.length)) return null;
  const isRising = limits.every((limit, at) => limit > 0 && limit >= (limits[at - 1] ?? 0));
  return isRising && (unit !== "ratio" || limits.every((limit) => limit <= 1)) ? limits : null;
}

/** `90%`, `1.5 GiB`, `30s`. `GB` is taken as `GiB`, as in postgresql.conf. */
function parseLimit(unit: ThresholdUnit, text: string): number {
  const [, amount, given = ""] = /^(\d{1,9}(?:\.\d+)?)\s*(\D+)$/.exec(text.trim()) ?? [];
  const normalize = (suffix: string): string => suffix.toLowerCase().replace("ib", "b");
  const size = Object.entries(suffixes[unit]).find(([suffix]) => normalize(suffix) === normalize(given))?.[1];
  return round(Number(amount) * (size ?? Number.NaN));
}
