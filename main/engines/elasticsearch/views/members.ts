import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { EngineMember } from "../../api/member";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createMetricWithValue, createMissingMetric, extractMetric } from "../../shared/views/metric-values";
import { getValueOrNotReportedMessage } from "../../shared/views/not-reported";
import { buildRoleMetric } from "../../shared/views/role-metric";
import type { NodeStats } from "../readings/node";
import { getValue } from "../readings/response";
import { listShardsOn } from "../shards";
import {
  type SearchNode,
  type SearchSnapshot,
  explainUnreadCluster,
  getLayoutEvidence,
  getTier,
  isMasterEligible,
} from "../snapshot";

export function listSearchMembers(snapshot: SearchSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric("elasticsearch", one, one.view, nameRole(one)),
    isAwaited: isAwaited(snapshot, one),
    figures: listFigures(snapshot, one),
  }));
}

/** Writes wait for a silent node's shards until the master removes it. It removes a stopped node at once. */
function isAwaited({ layout }: SearchSnapshot, node: SearchNode): boolean {
  if (node.memberState.kind === "stopped" || getTier(node) === "") return false;
  return layout?.nodes.has(node.id) ?? true;
}

function nameRole(node: SearchNode): string {
  if (node.memberState.kind !== "joined") return node.memberState.kind;
  if (isMasterEligible(node)) return node.roles.includes("voting_only") ? "voter" : "eligible";
  return getTier(node) === "" ? "coordinating" : "data";
}

/** The counters of a shard leave the node's sum when the shard moves away, so a sum can fall without a restart. */
export function measureGrowthPerSecond(
  { stats, previous }: SearchNode,
  pick: (stats: NodeStats) => number,
): number | Message {
  const [now, before] = [getValue(stats), getValue(previous?.stats)];
  const elapsedMs = stats.evidence.takenAt - (previous?.stats.evidence.takenAt ?? Infinity);
  if (now === null || before === null || elapsedMs <= 0 || now.uptimeMs < before.uptimeMs || pick(now) < pick(before))
    return createMessage("elasticsearch/needs-two-readings");
  return (1_000 * (pick(now) - pick(before))) / elapsedMs;
}

export function measureRequests(node: SearchNode): ObservedMetric {
  return extractMetric(node.stats, "per-second", () =>
    measureGrowthPerSecond(node, ({ indexedCount, searchCount }) => indexedCount + searchCount),
  );
}

export function countShards(snapshot: SearchSnapshot, { id }: SearchNode): ObservedMetric {
  const evidence = getLayoutEvidence(snapshot);
  return snapshot.layout === null
    ? createMissingMetric(explainUnreadCluster(snapshot), evidence)
    : createMetricWithValue(listShardsOn(snapshot.layout, id).length, "count", evidence);
}

export function computeDiskUse({ dataPaths }: NodeStats): number | Message {
  const ratios = dataPaths.filter(({ totalBytes }) => totalBytes > 0).map((one) => 1 - one.freeBytes / one.totalBytes);
  return getValueOrNotReportedMessage(ratios.length === 0 ? null : Math.max(...ratios));
}

function listFigures(snapshot: SearchSnapshot, node: SearchNode): readonly NamedMetric[] {
  const chart = (name: string, unit: MetricUnit, pick: (stats: NodeStats) => number | Message): NamedMetric => ({
    name: `elasticsearch/figure.${name}`,
    figure: extractMetric(node.stats, unit, pick),
    charted: unit,
  });
  const ofDataNode: readonly NamedMetric[] = [
    { name: "elasticsearch/figure.requests", figure: measureRequests(node), charted: "per-second" },
    { name: "elasticsearch/figure.shards", figure: countShards(snapshot, node), charted: "count" },
    chart("indexing", "per-second", () => measureGrowthPerSecond(node, ({ indexedCount }) => indexedCount)),
    chart("searches", "per-second", () => measureGrowthPerSecond(node, ({ searchCount }) => searchCount)),
    chart("store", "bytes", ({ storeBytes }) => storeBytes),
    { ...chart("disk", "ratio", computeDiskUse), fillsUp: true },
  ];
  const pendingTasks = extractMetric(node.readings.health, "count", ({ pendingTaskCount }) => pendingTaskCount);
  return [
    ...(getTier(node) === "" ? [] : ofDataNode),
    chart("heap", "ratio", ({ heapPressure }) => heapPressure),
    chart("cpu", "ratio", ({ cpuRatio }) => getValueOrNotReportedMessage(cpuRatio)),
    { ...chart("queued", "count", ({ queuedCount }) => queuedCount), notableRise: anomalyThresholds.waiting },
    ...(node === snapshot.master
      ? [{ name: "elasticsearch/figure.pendingTasks", figure: pendingTasks, charted: "count" as const }]
      : []),
    {
      name: "elasticsearch/figure.roles",
      figure: extractMetric(node.identity, "text", ({ roles }) => roles.join(", ") || "-"),
    },
    { name: "elasticsearch/figure.version", figure: extractMetric(node.identity, "text", ({ version }) => version) },
    { name: "elasticsearch/figure.uptime", figure: extractMetric(node.stats, "duration", ({ uptimeMs }) => uptimeMs) },
  ];
}
