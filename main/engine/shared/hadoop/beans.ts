import { sentence } from "../../../../contract/i18n/message";
import { parseHttpAnswer } from "../../../probe/parse/http-answer";
import { parseJsonObject, type JsonObject } from "../../../probe/parse/json";
import { readOptional, requireField } from "../../../probe/parse/optional";
import { NotThere, type HttpCall, type HttpLogin } from "../../../probe/probe";

/** What a daemon measures, by the names of its beans. */
export interface Beans {
  /** Null where it has none of that name. */
  bean(name: string): JsonObject | null;
  /** The first whose name begins so, as `RpcActivityForPort8020`. */
  beanLike(beginning: string): JsonObject | null;
  beansLike(beginning: string): readonly JsonObject[];
}

/**
 * One request a daemon and look, because each is a line in its own log. Java's own beans are left out: one of them, of the flight recorder,
 * has 200 kB.
 */
export function beansCall(login: HttpLogin): HttpCall {
  return { kind: "http", login, method: "GET", path: "/jmx?qry=Hadoop:*" };
}

/** Hadoop writes a bare NaN for an average of no samples, which is not JSON. */
const nonFinite = /(" ?: ?)-?(?:NaN|Infinity)(?=\s*[,}])/g;

/**
 * ```
 * { "beans" : [ { "name" : "Hadoop:service=NameNode,name=NameNodeStatus", "State" : "active", …
 * ```
 */
export function parseBeans(what: string, text: string): Beans {
  const { status, body } = parseHttpAnswer(what, text);
  if (status === 401) throw new NotThere(sentence("probe/wants-kerberos"));
  if (status !== 200) throw new NotThere(sentence("probe/answered-status", { status }));
  const beans = new Map<string, JsonObject>(
    requireField(what, parseJsonObject(what, body.replace(nonFinite, "$1null")), "beans")
      .objects("beans")
      .map((bean) => [/,name=(.*)$/.exec(bean.text("name"))?.[1] ?? "", bean] as const),
  );
  const beansLike = (beginning: string): readonly JsonObject[] =>
    [...beans].filter(([name]) => name.startsWith(beginning)).map(([, bean]) => bean);
  return {
    bean: (name) => beans.get(name) ?? null,
    beanLike: (beginning) => beansLike(beginning)[0] ?? null,
    beansLike,
  };
}

/** How busy a daemon is. A metric that it does not report is null. */
export interface Load {
  readonly heapRatio: number | null;
  /** Over all its ports, with the slowest port's times; null if it counts none, as a ResourceManager that was active once (3.4). */
  readonly calls: {
    readonly waiting: number | null;
    /** Busy handlers; reported since 3.3.5. */
    readonly handled: number | null;
    readonly connections: number | null;
    readonly queueMs: number | null;
    readonly takesMs: number | null;
  } | null;
}

/** Null while it starts. */
export function loadIn({ bean, beansLike }: Beans): Load | null {
  const [memory, ports] = [bean("JvmMetrics"), beansLike("RpcActivityForPort")];
  if (memory === null) return null;
  const sum = (name: string): number | null =>
    readOptional(() => ports.reduce((total, port) => total + port.count(name), 0));
  const max = (name: string): number | null => readOptional(() => Math.max(...ports.map((port) => port.number(name))));
  return {
    heapRatio: readOptional(() => {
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
