import { createMessage } from "../../../../contract/i18n/message";
import type { FailureCount } from "../../../../contract/model/activity";
import type { Reading } from "../../../remote/probe/probe";
import type { ServerActivity } from "../../api/activity";
import {
  type Counts,
  type OperationWork,
  type WorkIncrease,
  compareReadings,
  describeIncrease,
  listNewFailures,
  selectPart,
  sumGrowthByOwner,
  sumOver,
} from "../../shared/load/increases";
import type { ClientRequests } from "../reading/client-requests";
import type { JvmStats } from "../reading/jvm";
import type { CassandraNode, CassandraSnapshot } from "../snapshot";

const unexecutedRequest = "not executed";
/** gocql's, the shortest among the drivers. The others send a heartbeat only after 30 idle seconds. */
const minHeartbeatMs = 5_000;
/** The counters are read one after another, so on a busy node they differ a little. */
const minUnexecutedShare = 0.05;
/** Evenkeel and other monitors read virtual tables, which are parsed but not coordinated. */
const maxVirtualReadsPerMs = 0.01;

export function listCassandraActivity({ nodes }: CassandraSnapshot): readonly ServerActivity[] {
  return nodes.map(({ member, readings, previous }) => {
    const tables = compareReadings(previous && sumTableRequests(previous), sumTableRequests(readings), (before, now) =>
      sumGrowthByOwner("table", before, now, (table) => table),
    );
    const refusedCount = readings.jvm.kind === "value" ? readings.jvm.value.clients.refusedLoginCount : undefined;
    return {
      member,
      unit: "request",
      programs: ["java"],
      ...describeIncrease(compareReadings(previous?.jvm, readings.jvm, compareRequests), tables),
      rejectedKinds: [unexecutedRequest],
      deniedLoginCount: refusedCount,
      access: { servesInEveryRole: true, refusedCount },
      notes: [createMessage("cassandra/activity.note")],
    };
  });
}

function sumTableRequests({ tableReads, tableWrites }: CassandraNode["readings"]): Reading<Counts> {
  if (tableWrites.kind !== "value") return tableWrites;
  const addWrites = ([table, count]: readonly [string, number]) =>
    [table, count + (tableWrites.value.get(table) ?? 0)] as const;
  return selectPart(tableReads, (reads) => new Map([...reads].map(addWrites)));
}

function compareRequests(before: JvmStats, now: JvmStats, elapsedMs: number): WorkIncrease | null {
  if (now.uptimeMs < Math.max(before.uptimeMs, elapsedMs) || now.clients.byScope.size === 0) return null;
  const ownScanCount = now.clients.ownScanCount - before.clients.ownScanCount;
  const scopes = [...now.clients.byScope].map(([name, to]) => {
    const from = before.clients.byScope.get(name);
    const count = to.count - (from?.count ?? 0);
    const meanMs = (to.tookMicroseconds - (from?.tookMicroseconds ?? 0)) / 1_000 / Math.max(1, count);
    const requests = Math.max(0, name === "RangeSlice" ? count - ownScanCount : count);
    const errors = requests === 0 ? [] : listNewFailures(from?.errors ?? new Map(), to.errors);
    const row: OperationWork = {
      kind: "command",
      name,
      requests,
      busyMs: requests * meanMs,
      failed: sumOver(errors, (one) => one.count),
    };
    return { row, failures: errors.map((one) => ({ ...one, kind: `${name} ${one.kind}` })) };
  });
  const oversizedCount = (now.clients.oversizedCount ?? 0) - (before.clients.oversizedCount ?? 0);
  const unexecutedCount = countUnexecuted(before.clients, now.clients, elapsedMs) - oversizedCount;
  const refused = [
    { kind: "oversized mutation", count: oversizedCount },
    { kind: unexecutedRequest, count: unexecutedCount, mayBeDeliberate: true as const },
  ].filter(({ count }) => count > 0);
  const toRow = ({ kind, count }: FailureCount): OperationWork => ({
    kind: "command",
    name: kind,
    requests: count,
    busyMs: null,
  });
  return {
    rows: [...scopes.map(({ row }) => row), ...refused.map(toRow)],
    failures: [...scopes.flatMap(({ failures }) => failures), ...refused],
    isTimed: true,
  };
}

/** Returns a lower bound. A syntax error or a missing table ends a statement before it is parsed, and a bad value afterwards. */
function countUnexecuted(before: ClientRequests, now: ClientRequests, elapsedMs: number): number {
  if (before.messages === null || now.messages === null) return 0;
  const sumCoordinated = ({ byScope }: ClientRequests): number => sumOver([...byScope.values()], ({ count }) => count);
  const coordinatedCount = sumCoordinated(now) - sumCoordinated(before);
  const parsedCount = now.messages.parsedCount - before.messages.parsedCount;
  const executedCount = Math.max(
    coordinatedCount,
    Math.min(parsedCount, coordinatedCount + maxVirtualReadsPerMs * elapsedMs),
  );
  const connectionCount = Math.max(before.messages.connectionCount, now.messages.connectionCount);
  const heartbeatCount = connectionCount * Math.ceil(elapsedMs / minHeartbeatMs);
  const receivedCount = now.messages.receivedCount - before.messages.receivedCount;
  const count = Math.floor(receivedCount - executedCount - heartbeatCount);
  return count > 0 && count >= minUnexecutedShare * receivedCount ? count : 0;
}
