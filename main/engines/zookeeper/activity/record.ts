import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { ServerActivity } from "../../api/activity";
import {
  type OperationWork,
  type WorkIncrease,
  describeIncrease,
  selectPart,
  sumOver,
} from "../../shared/load/increases";
import { type ServerMetrics, quotaErrorSuffix } from "../reading/probes";
import type { EnsembleSnapshot, ZookeeperServer } from "../snapshot";

type GetGrowth = (counter: string) => number;

/** These requests end before the step that counts the others. */
const dropCounters = ["large_requests_rejected", "stale_requests_dropped"];

/** The counters leave out four-letter words and the AdminServer, and so Evenkeel's own requests. */
export function listZookeeperActivity({ servers }: EnsembleSnapshot): readonly ServerActivity[] {
  return servers.map((server) => {
    const { member, measured } = server;
    const lacksCounters = measured.kind === "value" && measured.value.number("cnt_readlatency") === null;
    return {
      member,
      unit: "request",
      programs: ["java"],
      ...describeIncrease(measureClientWork(server), compare(server, listPaths)),
      connectionCount:
        (measured.kind === "value" ? measured.value.number("connection_request_count") : null) ?? undefined,
      blindSpot: lacksCounters ? createMessage("zookeeper/blind.uncounted") : undefined,
      notes: [createMessage(lacksCounters ? "zookeeper/activity.uncounted" : "zookeeper/activity.note")],
    };
  });
}

export function measureClientWork(server: ZookeeperServer): Reading<WorkIncrease> {
  return compare(server, countRequests);
}

function compare<T>(
  { measured, since }: ZookeeperServer,
  describe: (metrics: ServerMetrics, getGrowth: GetGrowth) => T,
): Reading<T> {
  const counted = selectPart(measured, (metrics) => (metrics.number("cnt_readlatency") === null ? null : metrics));
  if (counted.kind !== "value") return counted;
  if (since === null)
    return { kind: "not-there", reason: createMessage("probe/needs-two-readings"), evidence: counted.evidence };
  return { ...counted, value: describe(counted.value, (counter) => since.grown(counter) ?? 0) };
}

/** The server times the pings of idle sessions as reads, but nobody waits for them. Only the reads of a znode are kept. */
function measureReads({ usedNamespaces = [] }: ServerMetrics, getGrowth: GetGrowth): OperationWork {
  const timedCount = getGrowth("cnt_readlatency");
  const znodeCount = sumOver(usedNamespaces, (name) => getGrowth(`cnt_${name}_read_per_namespace`));
  const requests = Math.min(timedCount, znodeCount);
  const meanMs = getGrowth("sum_readlatency") / Math.max(1, timedCount);
  return { kind: "command", name: "read", requests, busyMs: requests * meanMs };
}

function countRequests(metrics: ServerMetrics, getGrowth: GetGrowth): WorkIncrease {
  const updates: OperationWork = {
    kind: "command",
    name: "update",
    requests: getGrowth("cnt_updatelatency") + sumOver(dropCounters, getGrowth),
    busyMs: getGrowth("sum_updatelatency"),
  };
  const overQuotaCount = sumOver(metrics.quotaNamespaces ?? [], (name) => getGrowth(name + quotaErrorSuffix));
  const failures = [
    ...["throttled_ops", ...dropCounters].map((kind) => ({ kind, count: getGrowth(kind) })),
    { kind: "quota_exceeded", count: overQuotaCount },
  ];
  return {
    rows: [measureReads(metrics, getGrowth), updates],
    failures: failures.filter(({ count }) => count > 0),
    isTimed: true,
  };
}

function listPaths({ usedNamespaces = [] }: ServerMetrics, getGrowth: GetGrowth): OperationWork[] {
  return usedNamespaces.map((name) => {
    const requests = sumOver(["read", "write"], (use) => getGrowth(`cnt_${name}_${use}_per_namespace`));
    return { kind: "path", name: `/${name}`, requests, busyMs: null };
  });
}
