import { createMessage } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { ServerActivity } from "../api/activity";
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
} from "../shared/load/increases";
import type { JvmStats } from "./readings/jvm";
import type { CassandraNode, CassandraSnapshot } from "./snapshot";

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
  return { rows: scopes.map(({ row }) => row), failures: scopes.flatMap(({ failures }) => failures), isTimed: true };
}
