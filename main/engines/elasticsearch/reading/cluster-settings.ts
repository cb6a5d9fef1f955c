// The cluster settings that govern allocation.
import { parseBody, readFlatSettings, splitList } from "./response";
import type { DataPath, NodeIdentity } from "./node";

/** A transient setting overrides a persistent one, which overrides the master's file and the defaults. */
export type SettingLayer = "transient" | "persistent";
export type ClusterSettings = Readonly<Record<SettingLayer | "defaults", ReadonlyMap<string, string>>>;

const allocation = "cluster.routing.allocation";
export const allocationSetting = `${allocation}.enable`;
export const exclusionPrefix = `${allocation}.exclude.`;
export const rebalanceSetting = "cluster.routing.rebalance.enable";

export const settingsPath =
  "/_cluster/settings?flat_settings=true&include_defaults=true&filter_path=*.search*max_open_scroll_context," +
  [
    "allocation*enable",
    "allocation*exclude*",
    "allocation*disk*",
    "awareness*",
    "rebalance*enable",
    "max_shards_per_node",
  ]
    .map((pattern) => `*.cluster*${pattern}`)
    .join(",");

/** `{"persistent":{"cluster.routing.allocation.enable":"primaries"},"defaults":{"cluster.max_shards_per_node":"1000",…}}` */
export function parseClusterSettings(text: string): ClusterSettings {
  const body = parseBody("the cluster settings", text);
  return {
    transient: readFlatSettings(body.objectOrNull("transient")),
    persistent: readFlatSettings(body.objectOrNull("persistent")),
    defaults: readFlatSettings(body.object("defaults")),
  };
}

export function getSetting({ transient, persistent, defaults }: ClusterSettings, name: string): string {
  return transient.get(name) ?? persistent.get(name) ?? defaults.get(name) ?? "";
}

/** Returns the layer in which a change takes effect. */
export function findDecidingLayer({ transient }: ClusterSettings, name: string): SettingLayer {
  return transient.has(name) ? "transient" : "persistent";
}

export function getAllocationMode(settings: ClusterSettings): string {
  return getSetting(settings, allocationSetting).toLowerCase() || "all";
}

export function listAwarenessAttributes(settings: ClusterSettings): readonly string[] {
  return splitList(getSetting(settings, `${allocation}.awareness.attributes`));
}

export const watermarks = ["flood_stage", "high", "low"] as const;
export type Watermark = (typeof watermarks)[number];

/** Returns the free space below which a disk is past the watermark. Null if watermarks are off. */
export function computeMinFreeBytes(
  settings: ClusterSettings,
  watermark: Watermark,
  totalBytes: number,
): number | null {
  if (getSetting(settings, `${allocation}.disk.threshold_enabled`) === "false") return null;
  const name = `${allocation}.disk.watermark.${watermark}`;
  const value = getSetting(settings, name);
  const [, number, percent] = /^([\d.]+)(%?)$/.exec(value) ?? [];
  if (number === undefined) return parseBytes(value);
  const usedRatio = percent === "" ? Number(number) : Number(number) / 100;
  // Since Elasticsearch 8.5, a large disk needs no more free space than the headroom. Without one, the setting is -1.
  return Math.min(totalBytes * (1 - usedRatio), parseBytes(getSetting(settings, `${name}.max_headroom`)) ?? Infinity);
}

function parseBytes(text: string): number | null {
  const [, number, unit = ""] = /^([\d.]+) ?([kmgtp]?)b?$/.exec(text.toLowerCase()) ?? [];
  return number === undefined ? null : Number(number) * 1024 ** (unit === "" ? 0 : "kmgtp".indexOf(unit) + 1);
}

export function findExceededWatermark(
  settings: ClusterSettings,
  { totalBytes, freeBytes }: DataPath,
): Watermark | null {
  return watermarks.find((one) => freeBytes < (computeMinFreeBytes(settings, one, totalBytes) ?? 0)) ?? null;
}

export interface Exclusion {
  readonly setting: string;
  /** The item of the setting's list that matches the node. */
  readonly pattern: string;
}

/** Lists the allocation filters that keep all shards off a node. */
export function listExclusions(settings: ClusterSettings, node: NodeIdentity): readonly Exclusion[] {
  const names = [settings.transient, settings.persistent, settings.defaults].flatMap((layer) => [...layer.keys()]);
  return [...new Set(names.filter((name) => name.startsWith(exclusionPrefix)))].flatMap((setting) => {
    const values = listAttributeValues(node, setting.slice(exclusionPrefix.length));
    return splitList(getSetting(settings, setting))
      .filter((pattern) => values.some((value) => matchesPattern(pattern, value)))
      .map((pattern) => ({ setting, pattern }));
  });
}

function listAttributeValues({ id, name, host, ip, attributes }: NodeIdentity, attribute: string): readonly string[] {
  if (attribute === "_id") return [id];
  if (attribute === "_name" || attribute === "name") return [name];
  if (attribute === "_host") return [host, ip];
  if (["_ip", "_host_ip", "_publish_ip"].includes(attribute)) return [ip];
  return [attributes.get(attribute) ?? []].flat();
}

function matchesPattern(pattern: string, value: string): boolean {
  if (!pattern.includes("*")) return pattern === value;
  const parts = pattern.split("*").map((part) => part.replaceAll(/\W/g, String.raw`\$&`));
  return new RegExp(`^${parts.join(".*")}$`).test(value);
}
