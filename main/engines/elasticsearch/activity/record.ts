import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { FailureCount } from "../../../../contract/model/activity";
import { unnamedError, type ServerActivity, convertReading } from "../../api/activity";
import { canaryName } from "../../api/clients";
import {
  type OperationWork,
  type WorkIncrease,
  compareReadings,
  describeIncrease,
  listNewFailures,
  sumOver,
} from "../../shared/load/increases";
import { memoizeByObject } from "../../shared/memoize";
import type { CopyProgress } from "../reading/activity";
import type { NodeStats } from "../reading/node";
import type { ShardWork } from "../reading/work";
import { type SearchSnapshot, listDataNodes } from "../snapshot";

export function listSearchActivity(snapshot: SearchSnapshot): readonly ServerActivity[] {
  const { master } = snapshot;
  const byNode =
    master &&
    compareReadings(master.previous?.copies, master.readings.copies, (before, now) => compareCopies(before)(now));
  return listDataNodes(snapshot).map(({ member, id, stats, previous }) => {
    const indices = byNode === null ? [] : [convertReading(byNode, (all) => all.get(id) ?? [])];
    const missesFailures = stats.kind === "value" && stats.value.work?.countsFailedSearches === false;
    return {
      member,
      unit: "request",
      programs: ["java"],
      connectionCount: stats.kind === "value" ? stats.value.acceptedCount : undefined,
      refusedWriteKinds: ["index_failed"],
      ...describeIncrease(compareReadings(previous?.stats, stats, compareWork), ...indices),
      notes: [
        createMessage("elasticsearch/activity.note"),
        ...(missesFailures ? [createMessage("elasticsearch/activity.no-search-failures")] : []),
      ],
    };
  });
}

/** Failed writes include version conflicts, on which applications rely. */
function compareWork(before: NodeStats, now: NodeStats): WorkIncrease | null {
  if (before.work === null || now.work === null || now.uptimeMs < before.uptimeMs) return null;
  const earlierRows = before.work.commands;
  const rows = now.work.commands.map((row, at) => {
    const getGrowth = (field: "requests" | "busyMs" | "failed") =>
      Math.max(0, (row[field] ?? 0) - (earlierRows[at]?.[field] ?? 0));
    return { ...row, requests: getGrowth("requests"), busyMs: getGrowth("busyMs"), failed: getGrowth("failed") };
  });
  const countFailed = (name: string): number => rows.find((one) => one.name === name)?.failed ?? 0;
  const failures: FailureCount[] = [
    ...listNewFailures(before.rejections, now.rejections).map(({ kind, count }) => ({
      kind: `${kind} rejected`,
      count,
    })),
    { kind: "query_failure", count: countFailed("search") },
    { kind: "index_failed", count: countFailed("index"), mayBeDeliberate: true },
    { kind: unnamedError, count: countUnindexedWrites(before.work, now.work) },
  ];
  return { rows, failures: failures.filter(({ count }) => count > 0), isTimed: true };
}

/**
 * A document that its mapping refuses is neither counted nor logged. It shows only if the node's primaries take in writes
 * and finish them, while no shard of the node applies any.
 */
function countUnindexedWrites(before: ShardWork, now: ShardWork): number {
  const isAllRefused = now.primaryBytes > before.primaryBytes && now.appliedCount === before.appliedCount;
  return isAllRefused ? now.writeTaskCount - before.writeTaskCount : 0;
}

/** Sums the work by node and index, once for the many polls that share two readings. */
const compareCopies = memoizeByObject((before: readonly CopyProgress[]) =>
  memoizeByObject((now: readonly CopyProgress[]) => {
    const earlier = new Map(before.map((one) => [`${one.nodeId} ${one.shard}`, one]));
    const grown = now.flatMap(({ nodeId, shard, index, requestCount, busyMs }) => {
      const from = earlier.get(`${nodeId} ${shard}`);
      if (from === undefined || from.requestCount === null || requestCount === null || busyMs < from.busyMs) return [];
      if (index === canaryName) return [];
      return { nodeId, index, requests: Math.max(0, requestCount - from.requestCount), busyMs: busyMs - from.busyMs };
    });
    const sumByIndex = (copies: readonly (typeof grown)[number][]): OperationWork[] =>
      groupBy(copies, ({ index }) => index).map((group) => ({
        kind: "index",
        name: group[0].index,
        requests: sumOver(group, ({ requests }) => requests),
        busyMs: sumOver(group, ({ busyMs }) => busyMs),
      }));
    return new Map(groupBy(grown, ({ nodeId }) => nodeId).map((own) => [own[0].nodeId, sumByIndex(own)]));
  }),
);
