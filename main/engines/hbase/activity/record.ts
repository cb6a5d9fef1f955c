import { createMessage } from "../../../../contract/i18n/message";
import type { FailureCount } from "../../../../contract/model/activity";
import type { ServerActivity } from "../../api/activity";
import {
  type Counts,
  type OperationWork,
  type WorkIncrease,
  compareReadings,
  describeIncrease,
  listNewFailures,
  listTimedCommands,
  sumGrowthByOwner,
} from "../../shared/load/increases";
import { getValue } from "../reading/probes";
import type { CallMetrics } from "../reading/beans";
import type { HbaseSnapshot } from "../snapshot";

/** What the last two readings of the RPC metrics show. They are further apart than two polls. */
interface RecentCalls {
  readonly queueMs: number;
  readonly failures: readonly FailureCount[];
  readonly elapsedMs: number;
}

/** Clients get over these by themselves, as after every move or split of a region. */
const routineExceptions = [
  "NotServingRegionException",
  "ScannerResetException",
  "UnknownScannerException",
  "OutOfOrderScannerNextException",
];
/** These only tell the client where or how to continue. */
const redirects = ["RegionMovedException", "multiResponseTooLarge"];

/** Only reads and writes are counted, and Evenkeel's polls send none. */
export function listHbaseActivity({ servers }: HbaseSnapshot): readonly ServerActivity[] {
  return servers.flatMap(({ member, readings: { calls, server, regions }, previous }) => {
    if (calls === undefined || server === undefined) return [];
    const recent = getValue(compareReadings(previous?.calls, calls, compareCalls));
    const work = compareReadings(previous?.server, server, (before, now, elapsedMs) =>
      before.name === now.name ? addCalls(listTimedCommands(before.commands, now.commands), recent, elapsedMs) : null,
    );
    const tables = regions === undefined ? [] : [compareReadings(previous?.regions, regions, compareTables)];
    return {
      member,
      unit: "request",
      programs: ["java"],
      ...describeIncrease(work, ...tables),
      deniedLoginCount: getValue(calls)?.refusedLoginCount,
      access: {
        servesInEveryRole: true,
        refusedCount: getValue(calls)?.refusedLoginCount,
        refusalAdvice: "access/refusal.hadoop.remedy",
      },
      notes: [createMessage("hbase/activity.note")],
    };
  });
}

function compareCalls(before: CallMetrics, now: CallMetrics, elapsedMs: number): RecentCalls {
  const exceptions = listNewFailures(before.exceptions, now.exceptions, routineExceptions);
  return { queueMs: now.queueMs ?? 0, failures: exceptions.filter(({ kind }) => !redirects.includes(kind)), elapsedMs };
}

/** Adds the wait in the queue, and the failures at their latest rate. */
function addCalls(commands: readonly OperationWork[], recent: RecentCalls | null, elapsedMs: number): WorkIncrease {
  if (recent === null) return { rows: commands, failures: null, isTimed: true };
  return {
    rows: commands.map((row) => ({ ...row, busyMs: (row.busyMs ?? 0) + row.requests * recent.queueMs })),
    failures: recent.failures.map((one) => ({ ...one, count: (one.count * elapsedMs) / recent.elapsedMs })),
    isTimed: true,
  };
}

function compareTables(before: Counts, now: Counts): readonly OperationWork[] {
  return sumGrowthByOwner("table", before, now, (region) => region.slice(0, region.indexOf(",")));
}
