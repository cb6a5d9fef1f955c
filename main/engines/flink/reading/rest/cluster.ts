import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import { ParseError } from "../../../../remote/probe/probe";
import { parseAddress } from "../../../shared/hadoop/configuration";
import type { JobManagerConfiguration, JvmLoad, TaskManagerRegistration } from "../../model/types";
import { getOption, parseDurationMs, readHighAvailability } from "../options";
import type { NetworkAddress } from "../../settings";
import { createCondenser, isElectionResponse, parseRestResponse } from "./response";

/** Parses `{"refresh-interval":3000,"flink-version":"1.20.5",…}`. Returns null if the JobManager knows no leader. */
export function parseVersion(text: string): string | null {
  return isElectionResponse(text) ? null : parseRestResponse("the Flink version", text).text("flink-version");
}

/** The options that are kept. The others may hold secrets that Flink does not mask, such as JVM options. */
const keptOptionPattern =
  /^(?:high-availability|recovery\.|restart-strategy|execution\.(?:checkpointing\.|target$)|state\.(?:backend|checkpoint|savepoint)|savepoints\.|heartbeat\.|web\.(?:submit|cancel)\.|jobmanager\.(?:rpc\.|scheduler$)|scheduler-mode$|parallelism\.|yarn\.application-attempt|taskmanager\.(?:numberOfTaskSlots|memory\.segment-size)$|internal\.cluster\.execution-mode$)/;

export const condenseConfiguration = createCondenser((body) =>
  body
    .objects("items")
    .map((option) => ({
      key: option.text("key"),
      value: (option.textOrNull("value") ?? "").replace(/:\/\/[^/]*:[^/]*@/, "://"),
    }))
    .filter(({ key }) => keptOptionPattern.test(key)),
);

/** Parses `[{"key":"jobmanager.rpc.port","value":"38211"},…]`, where the port is the one that the process really has. */
export function parseConfiguration(text: string): JobManagerConfiguration {
  const entries = parseRestResponse("the JobManager's configuration", text).objects("items");
  const options = new Map(entries.map((entry) => [entry.text("key"), entry.text("value")]));
  const [host, port] = [getOption(options, "rpcHost"), getOption(options, "rpcPort")];
  const attempts = getOption(options, "yarnAttempts");
  return {
    rpcAddress: host === null || port === null ? null : parseAddress(`${host}:${port}`, 0),
    ...readHighAvailability(options),
    sessionTimeoutMs: parseDurationMs(getOption(options, "sessionTimeout") ?? "") ?? 60_000,
    checkpointDirectory: getOption(options, "checkpointDirectory"),
    savepointDirectory: getOption(options, "savepointDirectory"),
    highAvailabilityDirectory: getOption(options, "highAvailabilityDirectory"),
    target: options.get("execution.target") ?? null,
    yarnAttempts: attempts === null ? null : Number(attempts),
    options,
  };
}

/** Parses an address such as `pekko.tcp://flink@f1:38211/user/rpc/dispatcher_1` (`akka.tcp` before Flink 1.18). */
export function parseRpcAddress(url: string): NetworkAddress {
  const address = /^[\w.]+:\/\/[^@/]*@([^/]+:\d+)\//.exec(url)?.[1];
  if (address === undefined) throw new ParseError("an RPC address", url);
  return parseAddress(address, 0);
}

/** Parses `{"taskmanagers":[{"id":"10.0.0.3:40211-9c1f2a","path":"pekko.tcp://…","slotsNumber":2,"freeSlots":1,…}]}`. */
export function parseTaskManagers(text: string): readonly Omit<TaskManagerRegistration, "jvm">[] {
  const body = parseRestResponse("the list of TaskManagers", text);
  if (!body.has("taskmanagers")) throw new ParseError("the list of TaskManagers", text);
  return body
    .objects("taskmanagers")
    .map((one) => ({
      id: one.text("id"),
      address: parseRpcAddress(one.text("path")),
      slots: one.count("slotsNumber"),
      freeSlots: one.count("freeSlots"),
      processBytes: readMemorySize(one, "totalProcessMemory"),
      networkBytes: readMemorySize(one, "networkMemory"),
    }))
    .sort((one, other) => (one.id < other.id ? -1 : 1));
}

function readMemorySize(taskManager: JsonFieldReader, name: string): number | null {
  const bytes = taskManager.objectOrNull("memoryConfiguration")?.untyped(name);
  return typeof bytes === "number" ? bytes : null;
}

const jvmMetrics = {
  metaspaceUsed: "Status.JVM.Memory.Metaspace.Used",
  metaspaceMax: "Status.JVM.Memory.Metaspace.Max",
  used: "Status.JVM.Memory.Heap.Used",
  max: "Status.JVM.Memory.Heap.Max",
  collecting: "Status.JVM.GarbageCollector.All.TimeMsPerSecond",
};
export const jvmMetricsQuery = `metrics?get=${Object.values(jvmMetrics).join(",")}`;

/** Parses `[{"id":"Status.JVM.Memory.Heap.Used","value":"41943040"},…]`. The list is empty until Flink has fetched the metrics. */
export function parseJvmLoad(text: string): JvmLoad {
  const items = parseRestResponse("the JVM's metrics", text).objects("items");
  const read = (id: string): number =>
    Number(items.find((item) => item.text("id") === id)?.text("value") ?? Number.NaN);
  const toRatio = (ratio: number): number | null => (Number.isFinite(ratio) && ratio >= 0 ? Math.min(ratio, 1) : null);
  return {
    heapRatio: toRatio(read(jvmMetrics.used) / read(jvmMetrics.max)),
    metaspaceRatio: toRatio(read(jvmMetrics.metaspaceUsed) / read(jvmMetrics.metaspaceMax)),
    garbageCollectionRatio: toRatio(read(jvmMetrics.collecting) / 1_000),
  };
}
