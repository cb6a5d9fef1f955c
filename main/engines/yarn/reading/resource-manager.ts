import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseYarnRestResponse } from "./web-service";
import { readHadoopLoadMetrics, parseJmxBeans, type JmxBeans, type HadoopLoadMetrics } from "../../shared/hadoop/beans";

/**
 * The status that a ResourceManager reports. The NodeManager and queue data are accurate only on the active
 * ResourceManager.
 */
export interface ResourceManagerStatus extends HadoopLoadMetrics {
  /**
   * The ResourceManager's HA state: `active`, `standby` or `initializing`. Null before Hadoop 3.3, where the state is
   * available only from the REST API (`YarnClusterInfo`).
   */
  readonly state: string | null;
  /** NodeManagers that have sent a heartbeat recently. */
  readonly nodeManagers: readonly NodeManagerReport[];
  readonly queues: readonly SchedulerQueue[];
  readonly applications: { readonly running: number; readonly waiting: number };
  /** The containers allocated since the ResourceManager became active. */
  readonly allocationCount: number | null;
  readonly memory: { readonly usedMb: number; readonly availableMb: number; readonly pendingMb: number };
}

/** A NodeManager as reported by a ResourceManager. */
export interface NodeManagerReport {
  /**
   * The NodeManager's web address, such as `y1:8042`, which serves as its name because it stays the same across
   * restarts. For an inactive NodeManager the RPC address is used, because YARN reports no web address.
   */
  readonly name: string;
  readonly host: string;
  readonly rack: string;
  /** The node state, such as `RUNNING`, `UNHEALTHY`, `DECOMMISSIONING`, `DECOMMISSIONED` or `LOST`. */
  readonly state: string;
  /** The NodeManager's health report; empty if it is healthy. */
  readonly report: string;
  readonly containers: number;
  readonly usedMb: number;
  readonly availableMb: number;
  /** Set if the NodeManager is reported with a capacity of zero, as opposed to no capacity being reported. */
  readonly hasNoMemory?: boolean;
}

/** A leaf queue, to which applications can be submitted. */
export interface SchedulerQueue {
  /** The full queue path, such as `root.default`. */
  readonly name: string;
  readonly usedMb: number;
  /** Memory that the queue's applications have requested but not yet been allocated. */
  readonly pendingMb: number;
  /**
   * The queue's guaranteed share of memory, as opposed to its maximum (`maxMb`). Null if the scheduler does not report
   * it, as with the Fair Scheduler.
   */
  readonly shareMb: number | null;
  readonly maxMb: number | null;
}

const responseLabel = "the ResourceManager's status";

export function parseResourceManagerStatus(text: string): ResourceManagerStatus {
  // Detects the redirect that a standby ResourceManager returns for JMX requests before Hadoop 3.3. Hadoop 2.7 returns
  // a "This is standby RM" page instead of a redirect status.
  if (/^(?:HTTP\S* )?30[27]\b|^This is standby RM/m.test(text.slice(0, 200)))
    throw new ValueUnavailableError(createMessage("yarn/only-active-tells"));
  const beans = parseJmxBeans(responseLabel, text);
  const { bean } = beans;
  const [info, listed, root] = [bean("RMInfo"), bean("RMNMInfo"), bean("QueueMetrics,q0=root")];
  const load = readHadoopLoadMetrics(beans);
  // Treats the ResourceManager as still starting if its node list or JVM metrics are missing. Queue metrics are not
  // required, because a ResourceManager that has never been active has none.
  if (listed === null || load === null) throw new ValueUnavailableError(createMessage("yarn/starting"));
  return {
    state: info?.textOrNull("State") ?? null,
    nodeManagers: omitReplacedEntries(
      parseJsonObject(responseLabel, `{"nodes":${listed.text("LiveNodeManagers")}}`).objects("nodes"),
    ).map(readLiveNodeManager),
    queues: readLeafQueues(beans),
    applications: { running: root?.count("AppsRunning") ?? 0, waiting: root?.count("AppsPending") ?? 0 },
    allocationCount: readOptionalField(() => root && root.count("AggregateContainersAllocated")),
    memory: {
      usedMb: root?.count("AllocatedMB") ?? 0,
      // Clamps the value at zero, because the Fair Scheduler reports negative available memory if the cluster is
      // overcommitted.
      availableMb: Math.max(0, root?.number("AvailableMB") ?? 0),
      pendingMb: root?.count("PendingMB") ?? 0,
    },
    ...load,
  };
}

/**
 * Keeps the newest entry for each web address. By default a NodeManager chooses a new RPC port at each start, and the
 * entry with its old port stays RUNNING for ten minutes.
 */
function omitReplacedEntries(nodes: readonly JsonFieldReader[]): readonly JsonFieldReader[] {
  const getUpdatedAt = (node: JsonFieldReader): number => readOptionalField(() => node.count("LastHealthUpdate")) ?? 0;
  const newest = new Map<string, JsonFieldReader>();
  for (const node of nodes) {
    const other = newest.get(node.text("NodeHTTPAddress"));
    if (other === undefined || getUpdatedAt(node) > getUpdatedAt(other)) newest.set(node.text("NodeHTTPAddress"), node);
  }
  return [...newest.values()];
}

/**
 * Reads one entry of `LiveNodeManagers`, for example:
 * ```
 * {"HostName":"y2","Rack":"/default-rack","State":"RUNNING","NodeId":"y2:8041","NodeHTTPAddress":"y2:8042","LastHealthUpdate":1797527000553, …
 * ```
 */
function readLiveNodeManager(node: JsonFieldReader): NodeManagerReport {
  return {
    name: node.text("NodeHTTPAddress"),
    host: node.text("HostName"),
    rack: node.textOrNull("Rack") ?? "",
    state: node.text("State"),
    report: node.textOrNull("HealthReport") ?? "",
    containers: node.countOrZero("NumContainers"),
    usedMb: node.countOrZero("UsedMemoryMB"),
    availableMb: Math.max(0, node.has("AvailableMemoryMB") ? node.number("AvailableMemoryMB") : 0),
    hasNoMemory: ["UsedMemoryMB", "AvailableMemoryMB"].every((field) => node.has(field) && node.number(field) === 0),
  };
}

/**
 * Reads the memory metrics of each leaf queue from JMX beans such as `QueueMetrics,q0=root,q1=default`. Per-user beans
 * are skipped.
 */
function readLeafQueues({ beansLike }: JmxBeans): readonly SchedulerQueue[] {
  const all = beansLike("QueueMetrics,q0=root").filter((bean) => bean.textOrNull("tag.User") === null);
  const names = all.map((bean) => bean.text("tag.Queue"));
  return all
    .filter((_, at) => !names.some((name) => name.startsWith(`${names[at] ?? ""}.`)))
    .map((bean) => ({
      name: bean.text("tag.Queue"),
      usedMb: bean.count("AllocatedMB"),
      pendingMb: bean.count("PendingMB"),
      shareMb: readOptionalField(() => bean.count("GuaranteedMB")),
      maxMb: readOptionalField(() => bean.count("MaxCapacityMB")),
    }));
}

/** The information that a ResourceManager reports about itself, whether it is active or standby. */
export interface YarnClusterInfo {
  /** `active`, `standby` or `initializing`. */
  readonly haState: string | null;
  readonly version: string | null;
  readonly startedAt: number | null;
  /**
   * The ZooKeeper connection state: `CONNECTED`, `DISCONNECTED` or `TERMINATED`; null if the ResourceManager does not
   * use leader election.
   */
  readonly zooKeeper: string | null;
  /** True if it says that automatic failover is off, so that only an operator makes it active. */
  readonly lacksElector: boolean;
  /** True if a state store is configured, so running applications survive a failover or restart. */
  readonly keepsApplications: boolean;
}

/**
 * Parses the response of /ws/v1/cluster/info, for example:
 * ```
 * {"clusterInfo":{"id":1797526494482,"startedOn":1797526494482,"state":"STARTED","haState":"STANDBY","rmStateStoreName":"org.apache.hadoop.yarn.
 * server.resourcemanager.recovery.ZKRMStateStore","resourceManagerVersion":"3.4.3", … ,"haZooKeeperConnectionState":"CONNECTED"}}
 * ```
 */
export function parseClusterInfo(text: string): YarnClusterInfo {
  const info = parseYarnRestResponse("the ResourceManager's own report", text).object("clusterInfo");
  const connection = info.textOrNull("haZooKeeperConnectionState") ?? "";
  return {
    haState: info.textOrNull("haState")?.toLowerCase() ?? null,
    version: info.textOrNull("resourceManagerVersion") ?? info.textOrNull("hadoopVersion"),
    startedAt: info.countOrNull("startedOn"),
    zooKeeper: /^[A-Z]+$/.test(connection) ? connection : null,
    lacksElector: connection.startsWith("Could not find leader elector"),
    keepsApplications: !info.text("rmStateStoreName").endsWith(".NullRMStateStore"),
  };
}

/**
 * Parses the REST API's list of NodeManagers that no longer send heartbeats, which JMX omits. Their web address
 * (`nodeHTTPAddress`) is empty.
 * ```
 * {"nodes":{"node":[{"rack":"/default-rack","state":"LOST","id":"y3:8041","nodeHostName":"y3","nodeHTTPAddress":"", …
 * ```
 */
export function parseInactiveNodeManagers(text: string): readonly NodeManagerReport[] {
  const nodes = parseYarnRestResponse("the inactive NodeManagers", text).objectOrNull("nodes")?.objects("node") ?? [];
  return nodes.map((node) => ({
    name: node.text("id"),
    host: node.text("nodeHostName"),
    rack: node.textOrNull("rack") ?? "",
    state: node.text("state"),
    report: node.textOrNull("healthReport") ?? "",
    containers: 0,
    usedMb: 0,
    availableMb: 0,
  }));
}

export type ListedApplication = Pick<PendingApplication, "id" | "name" | "user" | "queue">;

export interface RunningApplication extends ListedApplication {
  /**
   * The application's run time. This field and `usedMb` are null if YARN reports 0 or -1, as it does for an application
   * that the user is not permitted to view.
   */
  readonly elapsedMs: number | null;
  readonly usedMb: number | null;
}

const readPositive = (value: number): number | null => (value > 0 ? value : null);

/**
 * Parses the REST API's list of running applications. The response has the same format as the sample at
 * `parsePendingApplications`.
 */
export function parseRunningApplications(text: string): readonly RunningApplication[] {
  const applications =
    parseYarnRestResponse("the running applications", text).objectOrNull("apps")?.objects("app") ?? [];
  return applications.map((one) => ({
    id: one.text("id"),
    name: one.textOrNull("name") ?? "",
    user: one.textOrNull("user") ?? "",
    queue: one.text("queue"),
    elapsedMs: readPositive(one.number("elapsedTime")),
    usedMb: readPositive(one.number("allocatedMB")),
  }));
}

/** An application that is waiting to run. */
export interface PendingApplication {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly queue: string;
  /** `NEW`, `NEW_SAVING`, `SUBMITTED` or `ACCEPTED`; null if the state is not reported. */
  readonly state: string | null;
  readonly waitMs: number;
  /**
   * True if the application may have run and become pending again after a failed attempt or a failover. The time since
   * its submission then overstates its wait.
   */
  readonly mayHaveRun: boolean;
  /** YARN's diagnostic message, which explains why the application is waiting. */
  readonly said: string;
}

/**
 * Parses the list of pending applications, for example:
 * ```
 * {"apps":{"app":[{"id":"application_1797526494482_0002","user":"dr.who","name":"nightly","queue":"default","state":"ACCEPTED", …
 * "diagnostics":"[Wed Dec 23 17:20:01 +0000 2026] Application is added to the scheduler and is not yet activated. Queue's AM resource limit exceeded. Details : …
 * ```
 */
export function parsePendingApplications(text: string): readonly PendingApplication[] {
  const applications =
    parseYarnRestResponse("the applications that wait", text).objectOrNull("apps")?.objects("app") ?? [];
  return applications.map((one) => ({
    id: one.text("id"),
    name: one.textOrNull("name") ?? "",
    user: one.textOrNull("user") ?? "",
    queue: one.text("queue"),
    state: one.textOrNull("state"),
    waitMs: one.count("elapsedTime"),
    mayHaveRun: mayHaveRun(one),
    said: (one.textOrNull("diagnostics") ?? "")
      .replace(/^\[[^\]]*\]\s*/, "")
      .replace(/\s*Details :[^]*$/, "")
      .trim(),
  }));
}

/**
 * Returns true if a pending application may have run before, which shows as a nonzero `launchTime` (Hadoop 2.10, 3.1
 * and later) or, on older versions, a nonzero `memorySeconds`. If neither field is reported, an application older than
 * five minutes is assumed to have run.
 */
function mayHaveRun(application: JsonFieldReader): boolean {
  const used = readOptionalField(() =>
    application.number(application.has("launchTime") ? "launchTime" : "memorySeconds"),
  );
  return used === null ? application.count("elapsedTime") > 5 * 60_000 : used !== 0;
}
