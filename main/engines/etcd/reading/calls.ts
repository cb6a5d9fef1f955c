// The calls of a member's clients, from its gRPC counters.
import type { PrometheusMetrics } from "../../../remote/probe/parse/metrics";
import type { SessionSample } from "../../api/activity";
import { type Counts, type WorkIncrease, listNewFailures, sumOver } from "../../shared/load/increases";

export interface CallCounts {
  /** By method and status code. Streams such as Watch are left out, because they stay open on purpose. */
  readonly handled: ReadonlyMap<string, Counts>;
  /** By method. Empty without `--metrics=extensive`. */
  readonly seconds: Counts;
  readonly started: Counts;
}

export const handledMetric = "grpc_server_handled_total";
export const startedMetric = "grpc_server_started_total";
export const handlingTimeMetric = "grpc_server_handling_seconds_sum";

/** Monitoring and administration, and the calls that wait for another client. */
const uncountedMethodPattern =
  /^(?:Status|Member\w+|Hash|HashKV|Alarm|Defragment|Compact|MoveLeader|Check|Lock|Campaign)$/;
/** An expired lease or token, a compacted revision and a call that its client withdrew are all routine. */
const deliberateCodes = [
  "NotFound",
  "Unauthenticated",
  "OutOfRange",
  "Canceled",
  "AlreadyExists",
  "FailedPrecondition",
];

/** `grpc_server_handled_total{grpc_code="OK",grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 4` */
export function readCallCounts(metrics: PrometheusMetrics): CallCounts | null {
  if (metrics.sum(handledMetric) === null) return null;
  const handled = new Map<string, Map<string, number>>();
  for (const { getLabel, value } of metrics.list(handledMetric)) {
    if (value === 0 || getLabel("grpc_type") !== "unary") continue;
    const method = getLabel("grpc_method");
    handled.set(method, (handled.get(method) ?? new Map<string, number>()).set(getLabel("grpc_code"), value));
  }
  return {
    handled,
    seconds: metrics.by(handlingTimeMetric, "grpc_method"),
    started: new Map([...metrics.by(startedMetric, "grpc_method")].filter(([method]) => handled.has(method))),
  };
}

/** A call that was started but not handled is under way. One Range may be that of the poll itself. */
export function sampleOpenCalls({ handled, started }: CallCounts): SessionSample {
  const active = [...handled].flatMap(([method, byCode]) => {
    const ownCount = method === "Range" ? 1 : 0;
    const count = (started.get(method) ?? 0) - sumOver([...byCode.values()], (one) => one) - ownCount;
    if (count <= 0 || uncountedMethodPattern.test(method)) return [];
    return { what: method, client: null, wait: method === "Range" ? "running" : "commit", count } as const;
  });
  return { active, clients: [] };
}

export function compareCalls(before: CallCounts, now: CallCounts): WorkIncrease {
  const listOutcomes = (method: string) =>
    listNewFailures(before.handled.get(method) ?? new Map(), now.handled.get(method) ?? new Map());
  const pollCount = sumOver(listOutcomes("Status"), ({ count }) => count);
  const isTimed = now.seconds.size > 0;
  const failures = new Map<string, number>();
  const methods = [...now.handled.keys()].filter((method) => !uncountedMethodPattern.test(method));
  const rows = methods.map((name) => {
    const outcomes = listOutcomes(name);
    const ofClients = name === "Range" ? removeOwnReads(outcomes, pollCount) : outcomes;
    const errors = ofClients.filter(({ kind }) => kind !== "OK");
    for (const { kind, count } of errors) failures.set(kind, (failures.get(kind) ?? 0) + count);
    const requests = sumOver(ofClients, ({ count }) => count);
    const totalMs = 1_000 * ((now.seconds.get(name) ?? 0) - (before.seconds.get(name) ?? 0));
    const meanMs =
      totalMs /
      Math.max(
        1,
        sumOver(outcomes, ({ count }) => count),
      );
    const failed = sumOver(errors, ({ count }) => count);
    return { kind: "command" as const, name, requests, busyMs: isTimed ? requests * meanMs : null, failed };
  });
  return { rows, failures: listNewFailures(new Map(), failures, deliberateCodes), isTimed };
}

type Outcomes = readonly { readonly kind: string; readonly count: number }[];

/**
 * Each poll sends one Status and one Range, which fails without a login, so errors are taken off first. The two race with
 * the reading of the counters, so a single further Range may be Evenkeel's as well.
 */
function removeOwnReads(outcomes: Outcomes, pollCount: number): Outcomes {
  if (sumOver(outcomes, ({ count }) => count) <= pollCount + 1) return [];
  let ownCount = pollCount;
  const errorsFirst = outcomes.toSorted((one, other) => Number(one.kind === "OK") - Number(other.kind === "OK"));
  return errorsFirst.map(({ kind, count }) => {
    const removed = Math.min(count, ownCount);
    ownCount -= removed;
    return { kind, count: count - removed };
  });
}
