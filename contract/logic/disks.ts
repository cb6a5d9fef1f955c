import { createMessage, type Message } from "../i18n/message";
import type { Disk } from "../model/disk";
import { buildSeriesId } from "../model/history/metric-history";

/** A week of history says nothing about later years. */
const maxForecastMs = 365 * 86_400_000;

export const diskHeadings = [
  "assess/disk.mounted-on",
  "assess/disk.used",
  "assess/disk.size",
  "assess/disk.growth",
] as const;

export function buildDiskSeriesId(node: string, mountedOn: string): string {
  return buildSeriesId({ kind: "disk", name: node, figure: mountedOn });
}

export function describeDiskGrowth({ growth }: Disk): Message {
  if (typeof growth === "string") return createMessage(`assess/disk.growth.${growth}`);
  return createMessage(
    growth.fullInMs > maxForecastMs ? "assess/disk.growth.slow" : "assess/disk.growth.fills",
    growth,
  );
}
