// A broker's counters of the requests that applications send. Evenkeel's polls send none of these kinds.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { Counts } from "../../shared/load/increases";

export interface RequestTotals {
  readonly count: number;
  /** Null if the source does not export the mean. */
  readonly busyMs: number | null;
  /** The part of that time that was spent waiting for followers. */
  readonly remoteMs: number | null;
  /** By error name. The broker counts an error once for each partition of a request. */
  readonly errors: Counts;
}

/** By the kind of request. */
export type RequestMetrics = ReadonlyMap<string, RequestTotals>;

interface Sample {
  readonly name: string;
  readonly request: string;
  readonly error: string;
  readonly attribute: string;
  readonly value: number;
}

/** A fetch waits for new messages on purpose, so only its work on the broker is timed. */
const timers = { Produce: "TotalTimeMs", OffsetCommit: "TotalTimeMs", FetchConsumer: "LocalTimeMs" };
/** The errors of fetches are left out, because they include those of followers. */
const requestsWithErrors = ["Produce", "OffsetCommit"];
const beanPrefix = "kafka.network:type=RequestMetrics";

export const requestBeans: Readonly<Record<string, readonly string[]>> = {
  [`${beanPrefix},name=RemoteTimeMs,request=Produce`]: ["Mean"],
  ...Object.fromEntries(
    Object.entries(timers).map(([request, name]) => [
      `${beanPrefix},name=${name},request=${request}`,
      ["Count", "Mean"],
    ]),
  ),
  ...Object.fromEntries(
    requestsWithErrors.map((request) => [`${beanPrefix},name=ErrorsPerSec,request=${request},*`, ["Count"]]),
  ),
};

/** Reads a key of a bean's name, or a label of a Prometheus sample. */
function findKey(text: string, key: string): string {
  return new RegExp(`[:,{]${key}="?(\\w+)`).exec(text)?.[1] ?? "";
}

function buildSample(keys: string, attribute: string, value: number): Sample {
  return {
    name: findKey(keys, "name"),
    request: findKey(keys, "request"),
    error: findKey(keys, "error"),
    attribute,
    value,
  };
}

/** `kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce` with `{"Count":120,"Mean":3.5}` */
export function readRequestBeans(beans: readonly (readonly [string, JsonFieldReader])[]): RequestMetrics | null {
  return collectTotals(
    beans.flatMap(([name, bean]) =>
      ["Count", "Mean"]
        .filter((one) => bean.has(one))
        .map((one) => buildSample(name, one.toLowerCase(), bean.number(one))),
    ),
  );
}

/**
 * The names depend on the exporter's rules, and its sample rules export no mean:
 * ```
 * kafka_network_RequestMetrics_Mean{name="TotalTimeMs",request="Produce",} 3.5
 * kafka_network_requestmetrics_totaltimems_count{request="Produce",} 120.0
 * kafka_network_requestmetrics_errors_total{request="Produce",error="NONE",} 120.0
 * ```
 */
export function parseExportedRequests(body: string): RequestMetrics | null {
  const pattern = /^kafka_network_requestmetrics_(?:([a-z]+)_)??(count|total|mean)(?:_total)?(\{.*\}) (\d\S*)/gim;
  const samples = [...body.matchAll(pattern)]
    .filter(([, , , labels = ""]) => /"(?:Produce|OffsetCommit|FetchConsumer)"/.test(labels))
    .map(([, name, attribute = "", labels = "", value]) => ({
      ...buildSample(labels, attribute.toLowerCase().replace("total", "count"), Number(value)),
      ...(name !== undefined && { name }),
    }));
  return collectTotals(samples);
}

/** The mean covers the broker's whole uptime, so the mean times the count is a running sum. */
function collectTotals(samples: readonly Sample[]): RequestMetrics | null {
  const totals = Object.entries(timers).flatMap(([request, timer]) => {
    const own = samples.filter((one) => one.request === request);
    const findValue = (name: string, attribute: string): number | undefined =>
      own.find((one) => one.name.toLowerCase() === name.toLowerCase() && one.attribute === attribute)?.value;
    const count = findValue(timer, "count");
    if (count === undefined) return [];
    const sumMs = (name: string): number | null => {
      const meanMs = findValue(name, "mean");
      return meanMs === undefined ? null : count * meanMs;
    };
    const errors = new Map(
      own.filter(({ error }) => error !== "" && error !== "NONE").map((one) => [one.error, one.value]),
    );
    return [[request, { count, busyMs: sumMs(timer), remoteMs: sumMs("RemoteTimeMs"), errors }] as const];
  });
  return totals.length === 0 ? null : new Map(totals);
}
