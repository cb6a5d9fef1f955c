import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { ParseError, ValueUnavailableError, type HttpCall, type Probe } from "../../../remote/probe/probe";
import type { LogDirectory } from "./parsers";
import { type RequestMetrics, parseExportedRequests, readRequestBeans, requestBeans } from "./request-metrics";
import type { KafkaMemberConfig } from "../settings";

/** The bytes that clients have written to and read from a broker since it started. Replication is not included. */
export interface TrafficCounters {
  readonly inBytes: number;
  readonly outBytes: number;
  /** Null if the source does not export them. */
  readonly requests: RequestMetrics | null;
}

/** The bytes sent by each network interface of a host, except loopback. */
export type SentBytesByInterface = ReadonlyMap<string, number>;

export const metricsSources = ["jmx", "jolokia", "prometheus"];

const what = "the broker's traffic counters";
const trafficIntervalMs = 30_000;
/** The pattern matches only the broker's totals, because the beans of single topics have a third key. */
const trafficBeans = "kafka.server:type=BrokerTopicMetrics,name=Bytes*PerSec";

/** Returns null if the broker has no source of metrics. No request of Kafka's protocol reports these counters. */
export function createTrafficProbe({ settings }: KafkaMemberConfig): Probe<TrafficCounters> | null {
  const { metricsSource, metricsHost: host, metricsPort: port, metricsUser: user } = settings;
  const target = { kind: "tcp", host, port } as const;
  const buildGet = (service: string, path: string): HttpCall => ({
    kind: "http",
    login: { service, target, tls: null, ...(user !== "" && { account: { user, by: "basic" } }) },
    method: "GET",
    path,
  });
  const schedule = { everyMs: trafficIntervalMs, asked: "in-cycles", cachesFailure: true } as const;
  const beans = { [trafficBeans]: ["Count"], ...requestBeans };
  switch (metricsSource) {
    case "jmx": {
      const query = { kind: "jmx", service: "Kafka JMX", target, beans, ...(user !== "" && { user }) } as const;
      return { ...schedule, ask: query, parse: parseJmxTraffic };
    }
    case "jolokia": {
      const body = JSON.stringify(
        Object.entries(beans).map(([mbean, attribute]) => ({ type: "read", mbean, attribute })),
      );
      const query = { ...buildGet("Jolokia", "/jolokia/"), method: "POST", body, reads: true } as const;
      return { ...schedule, ask: query, parse: parseJolokiaTraffic };
    }
    case "prometheus":
      // The exporter collects all its beans for every request, which takes seconds on a large broker.
      return {
        ...schedule,
        ask: buildGet("JMX exporter", "/metrics"),
        parse: parseExporterTraffic,
        everyMs: 2 * trafficIntervalMs,
        maxBytes: 32 << 20,
      };
    default:
      return null;
  }
}

const refuse = (problem: string): ValueUnavailableError =>
  new ValueUnavailableError(createMessage("kafka/metrics-refused", { problem }));

function collectCounters(
  requests: RequestMetrics | null,
  findCount: (direction: "In" | "Out") => number | undefined,
): TrafficCounters {
  const [inBytes, outBytes] = [findCount("In"), findCount("Out")];
  if (inBytes === undefined || outBytes === undefined)
    throw new ValueUnavailableError(createMessage("kafka/traffic-not-exported"));
  return { inBytes, outBytes, requests };
}

const readBeanCounters = (beans: readonly (readonly [name: string, bean: JsonFieldReader])[]): TrafficCounters =>
  collectCounters(readRequestBeans(beans), (direction) =>
    beans.find(([name]) => name.includes(`=Bytes${direction}PerSec`))?.[1].count("Count"),
  );

/** Parses `{"beans":[{"name":"kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec","Count":4096}, …]}`. */
function parseJmxTraffic(text: string): TrafficCounters {
  const response = parseJsonObject(what, text);
  if (response.has("error")) throw refuse(response.text("error"));
  return readBeanCounters(response.objects("beans").map((bean) => [bean.text("name"), bean]));
}

function readBody(text: string): string {
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200) throw refuse(`HTTP ${status}`);
  return body;
}

/**
 * Parses `[{"value":{"kafka.server:name=BytesInPerSec,type=BrokerTopicMetrics":{"Count":4096}, …},"status":200}, …]`. A
 * refusal of the whole request is no list. The beans of errors do not exist until the first request of their kind.
 */
function parseJolokiaTraffic(text: string): TrafficCounters {
  const body = readBody(text).trim();
  const list = body.startsWith("[") ? body : `[${body}]`;
  const responses = parseJsonObject(what, `{"all":${list}}`).objects("all");
  const [traffic] = responses;
  if (traffic?.has("error")) throw refuse(traffic.text("error"));
  return readBeanCounters(responses.filter((one) => !one.has("error")).flatMap(listJolokiaBeans));
}

/** The value of a single bean holds its attributes, and that of a pattern the beans by name. */
function listJolokiaBeans(response: JsonFieldReader): readonly (readonly [string, JsonFieldReader])[] {
  const value = response.object("value");
  if (value.has("Count") || value.has("Mean")) return [[response.object("request").text("mbean"), value]];
  return value.names().map((name) => [name, value.object(name)]);
}

/**
 * Parses the output of the Prometheus JMX exporter. The names depend on its rules:
 * ```
 * kafka_server_BrokerTopicMetrics_Count{name="BytesInPerSec",} 4096.0
 * kafka_server_brokertopicmetrics_bytesin_total 4096.0
 * kafka_server_brokertopicmetrics_bytesinpersec_count 4096.0
 * ```
 */
function parseExporterTraffic(text: string): TrafficCounters {
  const body = readBody(text);
  const totals = [...body.matchAll(/^kafka_server_brokertopicmetrics_(\w+)(\{.*\})? (\S+)/gim)].filter(
    ([, , labels = ""]) => !/[{,]topic="[^"]/.test(labels),
  );
  return collectCounters(parseExportedRequests(body), (direction) => {
    const byName = new RegExp(`^bytes${direction}(?:persec)?(?:_count|_total)+$`, "i");
    const found = totals.find(
      ([, name = "", labels = ""]) =>
        byName.test(name) || (/^count(?:_total)?$/i.test(name) && labels.includes(`name="Bytes${direction}PerSec"`)),
    );
    if (found !== undefined && !(Number(found[3]) >= 0)) throw new ParseError(what, found[0]);
    return found === undefined ? undefined : Number(found[3]);
  });
}

export const networkProbe: Probe<SentBytesByInterface> = {
  ask: { kind: "read", script: 'while IFS= read -r line; do printf "%s\\n" "$line"; done </proc/net/dev' },
  parse: parseSentBytes,
  everyMs: trafficIntervalMs,
  asked: "in-cycles",
};

/** Parses /proc/net/dev, where the ninth number is the bytes sent: `  eth0: 73012 611 0 0 0 0 0 0 98744 590 0 …`. */
function parseSentBytes(text: string): SentBytesByInterface {
  const rows = [...text.matchAll(/^ *(\S+): *(?:\d+ +){8}(\d+)/gm)];
  if (rows.length === 0) throw new ParseError("the network interfaces", text);
  return new Map(rows.flatMap(([, name = "", sent]) => (name === "lo" ? [] : [[name, Number(sent)] as const])));
}

/** A sum would count the traffic of bonds, bridges and VLANs twice, so only the busiest interface counts. */
export function countBytesSentByBusiestInterface(
  before: SentBytesByInterface,
  now: SentBytesByInterface,
): number | null {
  const increases = [...now].map(([name, sent]) => sent - (before.get(name) ?? Infinity)).filter((one) => one >= 0);
  return increases.length === 0 ? null : Math.max(...increases);
}

/** Sums the growth of a broker's replicas. A replica that shrank because a segment was deleted counts as unchanged. */
export function countLogGrowthBytes(before: readonly LogDirectory[], now: readonly LogDirectory[]): number {
  let grownBytes = 0;
  for (const { path, sizes } of now) {
    const earlier = before.find((one) => one.path === path)?.sizes;
    for (const [topic, partitions] of sizes) {
      const earlierPartitions = earlier?.get(topic);
      for (const [index, size] of partitions) grownBytes += Math.max(0, size - (earlierPartitions?.get(index) ?? size));
    }
  }
  return grownBytes;
}
