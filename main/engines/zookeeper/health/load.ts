import type { OpenFileFacts } from "../../../../contract/model/finding-facts";
import type { FindingGroup } from "../../api/findings";
import { checkFileHolder } from "../../shared/investigate/check-clients";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { sumOver } from "../../shared/load/increases";
import { measureClientWork } from "../activity/record";
import { slownessChecks, writesStalledChecks, connectionsRejectedChecks } from "./diagnostics";
import type { ZookeeperServer, EnsembleSnapshot } from "../snapshot";
import { type Rule, createServerRule, createMetricReader, hasState } from "./common";
import { quotaErrorSuffix } from "../reading/probes";

const mebibyte = 1 << 20;
const latencyWatchMs = 10;
const latencyDegradedMs = 100;
/**
 * The number of requests needed between two polls before their mean latency is checked, so that one slow request on a
 * quiet ensemble raises no warning. With fewer requests, the mean is checked only if their total latency reaches
 * `minTotalLatencyMs`.
 */
const minLatencySamples = 20;
const minTotalLatencyMs = 1_000;
const outstandingWatch = 10;
const outstandingDegraded = 100;
const fsyncWatchMs = 20;
const fsyncDegradedMs = 100;
const dataWatchBytes = 500 * mebibyte;
const dataDegradedBytes = 1024 * mebibyte;
const filesWatchRatio = 0.8;

export const loadFindings = {
  // Checks the mean request latency since the previous poll. `avg_latency` is not used, because it covers the server's
  // entire uptime and barely reflects a recent stall.
  "zookeeper/LatencyHigh": {
    level: "watch",
    consequences: [],
    checks: slownessChecks,
    find: createThresholdRule(
      "latencyMs",
      (server) => {
        const work = measureClientWork(server);
        const rows = work.kind === "value" ? work.value.rows : [];
        const count = sumOver(rows, ({ requests }) => requests);
        const tookMs = sumOver(rows, ({ busyMs }) => busyMs ?? 0);
        return count >= minLatencySamples || tookMs >= minTotalLatencyMs ? tookMs / Math.max(1, count) : null;
      },
      latencyWatchMs,
      latencyDegradedMs,
    ),
  },
  // Fallback latency rule for versions without cumulative latency counters, such as ZooKeeper 3.5. It checks the mean
  // latency since the server started.
  "zookeeper/LatencyHighSinceStart": {
    level: "watch",
    consequences: [],
    checks: slownessChecks,
    find: createThresholdRule(
      "latencyMs",
      (server) =>
        createMetricReader("cnt_readlatency")(server) === null ? createMetricReader("avg_latency")(server) : null,
      latencyWatchMs,
      latencyDegradedMs,
    ),
  },
  "zookeeper/StandaloneStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: [checkDirectories(), ...slownessChecks],
    find: createServerRule(({ standaloneStall }) =>
      standaloneStall === null ? null : { facts: { ...standaloneStall } },
    ),
  },
  "zookeeper/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: writesStalledChecks,
    find: createServerRule((server, { servers }) => {
      const waiting = servers.reduce((sum, one) => sum + countRequestsStillWaiting(one), 0);
      return waiting > 0 && hasStoppedCommitting(server) ? { facts: { waiting } } : null;
    }),
  },
  "zookeeper/RequestsWaiting": {
    level: "watch",
    consequences: [],
    checks: slownessChecks,
    find: createThresholdRule(
      "waiting",
      createMetricReader("outstanding_requests"),
      outstandingWatch,
      outstandingDegraded,
    ),
  },
  "zookeeper/FsyncSlow": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
    find: createThresholdRule(
      "tookMs",
      ({ since }) => {
        const [took, count] = [since?.grown("sum_fsynctime") ?? null, since?.grown("cnt_fsynctime") ?? null];
        return took === null || count === null || count === 0 ? null : took / count;
      },
      fsyncWatchMs,
      fsyncDegradedMs,
    ),
  },
  "zookeeper/DataLarge": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
    find: createThresholdRule(
      "dataBytes",
      createMetricReader("approximate_data_size"),
      dataWatchBytes,
      dataDegradedBytes,
    ),
  },
  "zookeeper/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
    find: createServerRule((server) => {
      const [openFiles, maxFiles] = [
        createMetricReader("open_file_descriptor_count")(server),
        createMetricReader("max_file_descriptor_count")(server),
      ];
      if (openFiles === null || maxFiles === null || maxFiles === 0 || openFiles / maxFiles < filesWatchRatio)
        return null;
      return { facts: { openFiles, maxFiles } satisfies OpenFileFacts };
    }),
  },
  "zookeeper/ConnectionsRejected": {
    level: "watch",
    consequences: ["some-clients-refused now"],
    checks: connectionsRejectedChecks,
    find: createServerRule(({ since }) => {
      if (since === null) return null;
      const count = (since.grown("connection_rejected") ?? 0) + (since.grown("tls_handshake_exceeded") ?? 0);
      return count > 0 ? { facts: { count, seconds: Math.round(since.seconds) } } : null;
    }),
  },
  "zookeeper/QuotaExceeded": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createServerRule(({ since, measured }) => {
      if (since === null || measured.kind !== "value") return null;
      // A counter appears with its first error, so the previous poll may lack it.
      const refusing = (measured.value.quotaNamespaces ?? []).filter(
        (name) => since.grown(name + quotaErrorSuffix) !== 0,
      );
      return refusing.length === 0 ? null : { facts: { path: refusing.map((name) => `/${name}`).join(", ") } };
    }),
  },
  "zookeeper/RequestsRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: slownessChecks,
    find: createServerRule(({ since }) => {
      if (since === null) return null;
      const count = (since.grown("throttled_ops") ?? 0) + (since.grown("large_requests_rejected") ?? 0);
      return count > 0 ? { facts: { count, seconds: Math.round(since.seconds) } } : null;
    }),
  },
} satisfies FindingGroup<"zookeeper", EnsembleSnapshot>;

/**
 * Creates a rule that checks one metric on each server against two thresholds: one for the "watch" level and a higher
 * one for "degraded".
 */
function createThresholdRule(
  paramName: string,
  measure: (server: ZookeeperServer) => number | null,
  watch: number,
  degraded: number,
): Rule {
  return createServerRule((server) => {
    const value = measure(server);
    if (value === null || value <= watch) return null;
    return { facts: { [paramName]: value }, level: value > degraded ? "degraded" : "watch" };
  });
}

/**
 * Returns true if a leader had uncommitted proposals in the previous poll and has committed none since (3.6 and newer).
 * That alone proves no stall, because the counters also differ for good after a reconfiguration or a lost leadership.
 */
function hasStoppedCommitting(server: ZookeeperServer): boolean {
  const [proposed, committed] = ["proposal_count", "commit_count"].map((name) => createMetricReader(name)(server));
  const newlyProposed = server.since?.grown("proposal_count") ?? null;
  if (!hasState(server, "leader") || proposed == null || committed == null || newlyProposed === null) return false;
  return server.since?.grown("commit_count") === 0 && proposed - newlyProposed > committed;
}

/** Returns how many requests were outstanding in the previous poll, or 0 if the queue has become shorter since. */
function countRequestsStillWaiting(server: ZookeeperServer): number {
  const added = server.since?.grown("outstanding_requests") ?? null;
  return added === null ? 0 : (createMetricReader("outstanding_requests")(server) ?? added) - added;
}
