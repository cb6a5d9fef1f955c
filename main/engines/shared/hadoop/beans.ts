import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { readOptionalField, requireField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError, type HttpCall, type HttpLogin } from "../../../remote/probe/probe";

/** A daemon's JMX beans, looked up by name. */
export interface JmxBeans {
  /** Returns null if there is no bean with that name. */
  bean(name: string): JsonFieldReader | null;
  /** Returns the first bean whose name starts with the prefix, such as `RpcActivityForPort8020`. */
  beanLike(prefix: string): JsonFieldReader | null;
  beansLike(prefix: string): readonly JsonFieldReader[];
}

/**
 * Builds the HTTP request that fetches all of a daemon's Hadoop JMX beans at once, because the daemon logs every
 * request. The JVM's own beans are excluded because of their size: the flight recorder bean alone is 200 kB.
 */
export function buildJmxRequest(login: HttpLogin): HttpCall {
  return { kind: "http", login, method: "GET", path: "/jmx?qry=Hadoop:*" };
}

/**
 * Matches `NaN` and `Infinity` values in a JMX response. Hadoop writes them, for example for an average of no samples,
 * although they are not valid JSON.
 */
const nonFinite = /(" ?: ?)-?(?:NaN|Infinity)(?=\s*[,}])/g;

/**
 * Parses a response from /jmx, for example:
 * ```
 * { "beans" : [ { "name" : "Hadoop:service=NameNode,name=NameNodeStatus", "State" : "active", …
 * ```
 */
export function parseJmxBeans(what: string, text: string): JmxBeans {
  const { status, body } = parseHttpResponse(what, text);
  if (status === 401) throw new ValueUnavailableError(createMessage("probe/wants-kerberos"));
  if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  const beans = new Map<string, JsonFieldReader>(
    requireField(what, parseJsonObject(what, body.replace(nonFinite, "$1null")), "beans")
      .objects("beans")
      .map((bean) => [/,name=(.*)$/.exec(bean.text("name"))?.[1] ?? "", bean] as const),
  );
  const beansLike = (prefix: string): readonly JsonFieldReader[] =>
    [...beans].filter(([name]) => name.startsWith(prefix)).map(([, bean]) => bean);
  return {
    bean: (name) => beans.get(name) ?? null,
    beanLike: (prefix) => beansLike(prefix)[0] ?? null,
    beansLike,
  };
}

/** A daemon's heap and RPC load. Metrics that it does not report are null. */
export interface HadoopLoadMetrics {
  readonly heapRatio: number | null;
  /**
   * The daemon's RPC metrics. Counts are summed over all ports, and times are those of the slowest port. Null if the
   * daemon reports none, as a ResourceManager does after becoming standby in Hadoop 3.4.
   */
  readonly calls: {
    readonly waiting: number | null;
    /** The number of busy handlers; reported since Hadoop 3.4. */
    readonly handled: number | null;
    readonly connections: number | null;
    readonly queueMs: number | null;
    readonly takesMs: number | null;
  } | null;
}

/**
 * Reads a Hadoop daemon's heap usage and RPC metrics from its JMX beans. Returns null if the daemon is still starting
 * and has no JVM metrics yet.
 */
export function readHadoopLoadMetrics({ bean, beansLike }: JmxBeans): HadoopLoadMetrics | null {
  const [memory, ports] = [bean("JvmMetrics"), beansLike("RpcActivityForPort")];
  if (memory === null) return null;
  const sum = (name: string): number | null =>
    readOptionalField(() => ports.reduce((total, port) => total + port.count(name), 0));
  const max = (name: string): number | null =>
    readOptionalField(() => Math.max(...ports.map((port) => port.number(name))));
  return {
    heapRatio: readOptionalField(() => {
      const maxMb = memory.number("MemHeapMaxM");
      return maxMb > 0 ? memory.number("MemHeapUsedM") / maxMb : null;
    }),
    calls:
      ports.length === 0
        ? null
        : {
            waiting: sum("CallQueueLength"),
            handled: sum("NumInProcessHandler"),
            connections: sum("NumOpenConnections"),
            queueMs: max("RpcQueueTimeAvgTime"),
            takesMs: max("RpcProcessingTimeAvgTime"),
          },
  };
}
