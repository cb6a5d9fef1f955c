import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import { extractMetric, notApplicable, type Selected } from "../../shared/views/metric-values";
import { countClientTransactions, getTally } from "../clients/canary/tally";
import { getGaleraStatus, getMembership } from "../model/groups";
import { countMissingTransactions } from "../model/gtid";
import {
  findGreatestLag,
  listLinksOfServer,
  measureLagBytes,
  measureLagMs,
  measureLagTransactions,
  type ReplicationLink,
} from "../model/lag";
import type { ServerStatus } from "../reading/activity";
import { assignsGtids, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { getProductName } from "../reading/versions";
import { hasPair, selectPairInbound, selectPairSide } from "./pair";

export const keyMetrics = ["figure.requests", "figure.lagTime", "figure.queue", "figure.connections", "figure.commits"];

const needsTwoReadings = createMessage("mysql/needs-two-readings");
const notClustered = notApplicable("mysql/is-not-clustered");

const fromState = createSource(({ state }: MysqlServer) => state);
const fromStatus = createSource(({ status }: MysqlServer) => status);
const fromVariables = createSource(({ variables }: MysqlServer) => variables);
const fromSessions = createSource(({ sessions }: MysqlServer) => sessions);
const fromHistoryLength = createSource(({ historyLength }: MysqlServer) => historyLength);
const fromMembership = createSource(getMembershipReading);

const hasReplication = (_: MysqlServer, { servers }: MysqlSnapshot) => servers.some((one) => one.clustering === null);

export const mysqlMetrics = {
  pairSide: { unit: "text", traits: ["first-column"], when: hasPair, read: fromState(selectPairSide) },
  pairInbound: { unit: "text", traits: ["first-column"], when: hasPair, read: fromState(selectPairInbound) },
  lagBytes: {
    unit: "bytes",
    charted: true,
    notableRise: anomalyThresholds.lagBytes,
    when: hasReplication,
    read: readLag((_, link) => measureLagBytes(link)),
  },
  lagTime: {
    unit: "duration",
    charted: true,
    notableRise: anomalyThresholds.lagMs,
    traits: ["lag", "lag-time", "lag-time-title"],
    when: hasReplication,
    read: readLag(measureLagMs),
  },
  lagTransactions: {
    unit: "count",
    charted: true,
    traits: ["lag"],
    when: hasReplication,
    read: readLag(measureLagTransactions),
  },
  queue: {
    unit: "count",
    charted: true,
    when: (_, { clustering }) => clustering !== null,
    read: fromMembership((_, one) => (one.clustering === null ? notClustered : getMembership(one)?.queueLength)),
  },
  flowControl: {
    unit: "ratio",
    charted: true,
    when: (_, { clustering }) => clustering === "galera",
    read: fromStatus((_, server) =>
      getGaleraStatus(server) === null ? notClustered : (measureFlowControlShare(server) ?? needsTwoReadings),
    ),
  },
  connections: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.connections,
    read: fromStatus(({ connectionCount }) => connectionCount),
  },
  connectionLimit: { unit: "count", read: fromVariables(({ maxConnections }) => maxConnections) },
  requests: { unit: "per-second", charted: true, traits: ["column"], read: readRate(({ queryCount }) => queryCount) },
  commits: { unit: "per-second", charted: true, traits: ["additive"], read: getCommitRateMetric },
  slowQueries: { unit: "per-second", charted: true, traits: ["featured"], read: readRate((one) => one.slowQueryCount) },
  runningThreads: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.connections,
    traits: ["featured"],
    read: fromStatus(({ runningThreadCount }) => runningThreadCount),
  },
  lockWaits: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.waiting,
    traits: ["featured"],
    read: fromStatus(({ rowLockWaitCount }) => rowLockWaitCount),
  },
  longestStatement: {
    unit: "duration",
    charted: true,
    traits: ["featured"],
    read: fromSessions(({ longestStatementSeconds: seconds }) =>
      seconds === null ? notApplicable("mysql/no-running-statement") : seconds * 1_000,
    ),
  },
  historyLength: { unit: "count", charted: true, read: fromHistoryLength(Number) },
  hitRatio: { unit: "ratio", charted: true, traits: ["featured"], read: fromStatus(computeHitRatio) },
  version: { unit: "text", read: fromVariables((one) => `${getProductName(one)} ${one.version}`) },
  uptime: { unit: "duration", read: fromStatus(({ uptimeSeconds }) => uptimeSeconds * 1_000) },
} satisfies MetricTable<MysqlServer, MysqlSnapshot>;

export function getMembershipReading({ clustering, groupMembers, status }: MysqlServer): Reading<unknown> {
  return clustering === "group" ? groupMembers : status;
}

/** A replica with several sources shows the greatest lag. */
function readLag(
  measureLink: (snapshot: MysqlSnapshot, link: ReplicationLink) => number | Message,
): MetricReader<MysqlServer, MysqlSnapshot> {
  return fromState((_, server, snapshot) => {
    const links = server.memberState.kind === "primary" && !server.isInRing ? [] : listLinksOfServer(snapshot, server);
    if (links.length === 0) return notApplicable("mysql/is-no-replica");
    return findGreatestLag(links.map((link) => measureLink(snapshot, link)));
  });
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

function readRate(pick: (status: ServerStatus) => number): MetricReader<MysqlServer> {
  return fromStatus((_, server) => {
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

function computeHitRatio(_: ServerStatus, server: MysqlServer): Selected {
  const requests = measureIncrease(server, ({ bufferRequestCount }) => bufferRequestCount);
  const misses = measureIncrease(server, ({ bufferMissCount }) => bufferMissCount);
  if (requests === null || misses === null) return needsTwoReadings;
  if (requests.amount === 0) return notApplicable("probe/nothing-read");
  return Math.max(0, 1 - misses.amount / requests.amount);
}
