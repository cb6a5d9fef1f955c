import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { EngineMember } from "../../api/member";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createNotApplicableValue, extractMetric } from "../../shared/views/metric-values";
import type { ServerStatus } from "../readings/activity";
import { getGaleraStatus, getMembership, isClusterWriter } from "../groups";
import { countMissingTransactions } from "../gtid";
import {
  findGreatestLag,
  listLinksOfServer,
  measureLagBytes,
  measureLagMs,
  measureLagTransactions,
  type ReplicationLink,
} from "../lag";
import { assignsGtids, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { getProductName } from "../versions";
import { listPairMetrics } from "./pair";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { countClientTransactions, getTally } from "../canary/tally";

const needsTwoReadings = createMessage("mysql/needs-two-readings");

export function listMysqlMembers(snapshot: MysqlSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: getRoleMetric(server),
    figures: [
      ...listPairMetrics(snapshot, server),
      ...(snapshot.servers.some(({ clustering }) => clustering === null) ? listLagMetrics(snapshot, server) : []),
      ...(snapshot.clustering === null ? [] : listClusterMetrics(snapshot, server)),
      ...listWorkloadMetrics(server),
    ],
  }));
}

export function getRoleMetric(server: MysqlServer): ObservedMetric {
  if (server.memberState.kind !== "clustered") return buildRoleMetric("mysql", server, server.state);
  const reading = server.clustering === "group" ? server.groupMembers : server.status;
  return extractMetric<unknown>(reading, "text", () => findClusterRole(server) ?? createMessage("probe/not-told"));
}

function findClusterRole(server: MysqlServer): MessageCode | null {
  const kind = getMembership(server)?.kind;
  if (kind === undefined) return null;
  if (kind !== "synced" || server.lastState?.group?.isSinglePrimary !== true) return `mysql/role.${kind}`;
  return isClusterWriter(server) ? "mysql/role.primary" : "mysql/role.secondary";
}

/** A replica with several sources shows the greatest lag. */
function getLagMetric(
  snapshot: MysqlSnapshot,
  server: MysqlServer,
  unit: MetricUnit,
  measure: (link: ReplicationLink) => number | Message,
): ObservedMetric {
  return extractMetric(server.state, unit, () => {
    const lags =
      server.memberState.kind === "primary" && !server.isInRing ? [] : listLinksOfServer(snapshot, server).map(measure);
    if (lags.length === 0) return createNotApplicableValue(createMessage("mysql/is-no-replica"));
    return findGreatestLag(lags);
  });
}

function listLagMetrics(snapshot: MysqlSnapshot, server: MysqlServer): readonly NamedMetric[] {
  return [
    {
      name: "mysql/figure.lagBytes",
      charted: "bytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getLagMetric(snapshot, server, "bytes", (link) => measureLagBytes(link)),
    },
    {
      name: "mysql/figure.lagTime",
      charted: "duration",
      notableRise: anomalyThresholds.lagMs,
      figure: getLagMetric(snapshot, server, "duration", (link) => measureLagMs(snapshot, link)),
    },
    {
      name: "mysql/figure.lagTransactions",
      charted: "count",
      figure: getLagMetric(snapshot, server, "count", (link) => measureLagTransactions(snapshot, link)),
    },
  ];
}

function listClusterMetrics(snapshot: MysqlSnapshot, server: MysqlServer): readonly NamedMetric[] {
  const notClustered = createNotApplicableValue(createMessage("mysql/is-not-clustered"));
  const queue: NamedMetric = {
    name: "mysql/figure.queue",
    charted: "count",
    figure: extractMetric<unknown>(server.clustering === "group" ? server.groupMembers : server.status, "count", () =>
      server.clustering === null
        ? notClustered
        : (getMembership(server)?.queueLength ?? createMessage("probe/not-told")),
    ),
  };
  if (snapshot.clustering !== "galera") return [queue];
  const paused = extractMetric(server.status, "ratio", () =>
    getGaleraStatus(server) === null ? notClustered : (measureFlowControlShare(server) ?? needsTwoReadings),
  );
  return [queue, { name: "mysql/figure.flowControl", charted: "ratio", figure: paused }];
}

/** Returns how much a status counter has grown since the previous poll. Returns null after a restart. */
export function measureIncrease(
  { status, previous }: MysqlServer,
  pick: (status: ServerStatus) => number | undefined,
): { readonly amount: number; readonly elapsedMs: number } | null {
  const before = previous?.status;
  if (status.kind !== "value" || before?.kind !== "value") return null;
  const amount = (pick(status.value) ?? Number.NaN) - (pick(before.value) ?? Number.NaN);
  const elapsedMs = status.evidence.takenAt - before.evidence.takenAt;
  const isSameProcess = status.value.uptimeSeconds >= before.value.uptimeSeconds;
  return isSameProcess && amount >= 0 && elapsedMs > 0 ? { amount, elapsedMs } : null;
}

/** Returns the share of the time since the previous poll for which Galera's flow control held up writes. */
export function measureFlowControlShare(server: MysqlServer): number | null {
  const paused = measureIncrease(server, ({ galera }) => galera?.flowControlPausedMs);
  return paused === null ? null : Math.min(1, paused.amount / paused.elapsedMs);
}

export function getRateMetric(server: MysqlServer, pick: (status: ServerStatus) => number): ObservedMetric {
  return extractMetric(server.status, "per-second", () => {
    const increase = measureIncrease(server, pick);
    return increase === null ? needsTwoReadings : (increase.amount * 1_000) / increase.elapsedMs;
  });
}

function getCommitRateMetric({ state, gtids, canaryTally, previous, previousState }: MysqlServer): ObservedMetric {
  return extractMetric(state, "per-second", (now) => {
    if (!assignsGtids(now) || (!now.hasBinaryLog && now.channels.length === 0)) return createMessage("mysql/no-gtids");
    const [tally, before] = [getTally(canaryTally), getTally(previous?.canaryTally)];
    const talliedMs = canaryTally.evidence.takenAt - (previous?.canaryTally.evidence.takenAt ?? Infinity);
    if (tally !== null && before !== null && talliedMs > 0)
      return (Math.max(0, countClientTransactions(tally) - countClientTransactions(before)) * 1_000) / talliedMs;
    const elapsedMs = gtids.evidence.takenAt - (previous?.gtids.evidence.takenAt ?? Infinity);
    if (previousState === null || elapsedMs <= 0) return needsTwoReadings;
    return (Number(countMissingTransactions(previousState.gtids.executed, now.gtids.executed)) * 1_000) / elapsedMs;
  });
}

function getHitRatioMetric(server: MysqlServer): ObservedMetric {
  return extractMetric(server.status, "ratio", () => {
    const requests = measureIncrease(server, ({ bufferRequestCount }) => bufferRequestCount);
    const misses = measureIncrease(server, ({ bufferMissCount }) => bufferMissCount);
    if (requests === null || misses === null) return needsTwoReadings;
    if (requests.amount === 0) return createNotApplicableValue(createMessage("probe/nothing-read"));
    return Math.max(0, 1 - misses.amount / requests.amount);
  });
}

function listWorkloadMetrics(server: MysqlServer): readonly NamedMetric[] {
  const { status, variables, sessions } = server;
  return [
    {
      name: "mysql/figure.connections",
      charted: "count",
      notableRise: anomalyThresholds.connections,
      figure: extractMetric(status, "count", ({ connectionCount }) => connectionCount),
    },
    { name: "mysql/figure.connectionLimit", figure: extractMetric(variables, "count", (one) => one.maxConnections) },
    { name: "mysql/figure.requests", charted: "per-second", figure: getRateMetric(server, (one) => one.queryCount) },
    { name: "mysql/figure.commits", charted: "per-second", figure: getCommitRateMetric(server) },
    {
      name: "mysql/figure.slowQueries",
      charted: "per-second",
      figure: getRateMetric(server, ({ slowQueryCount }) => slowQueryCount),
    },
    {
      name: "mysql/figure.runningThreads",
      charted: "count",
      notableRise: anomalyThresholds.connections,
      figure: extractMetric(status, "count", ({ runningThreadCount }) => runningThreadCount),
    },
    {
      name: "mysql/figure.lockWaits",
      charted: "count",
      notableRise: anomalyThresholds.waiting,
      figure: extractMetric(status, "count", ({ rowLockWaitCount }) => rowLockWaitCount),
    },
    {
      name: "mysql/figure.longestStatement",
      charted: "duration",
      figure: extractMetric(sessions, "duration", ({ longestStatementSeconds: seconds }) =>
        seconds === null ? createNotApplicableValue(createMessage("mysql/no-running-statement")) : seconds * 1_000,
      ),
    },
    {
      name: "mysql/figure.historyLength",
      charted: "count",
      figure: extractMetric(server.historyLength, "count", Number),
    },
    { name: "mysql/figure.hitRatio", charted: "ratio", figure: getHitRatioMetric(server) },
    {
      name: "mysql/figure.version",
      figure: extractMetric(variables, "text", (one) => `${getProductName(one)} ${one.version}`),
    },
    { name: "mysql/figure.uptime", figure: extractMetric(status, "duration", (one) => one.uptimeSeconds * 1_000) },
  ];
}
