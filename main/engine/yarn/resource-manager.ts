import { sentence } from "../../../contract/i18n/message";
import { parseJsonObject, type JsonObject } from "../../probe/parse/json";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { parseWebService } from "./web-service";
import { loadIn, parseBeans, type Beans, type Load } from "../shared/hadoop/beans";

/** A ResourceManager as it tells itself; what it tells of NodeManagers and queues is right only where it is active. */
export interface ResourceManagerView extends Load {
  /** `active`, `standby` or `initializing`; null before 3.3, where only `ClusterInfo` has it. */
  readonly state: string | null;
  /** Those that send heartbeats, or did a moment ago. */
  readonly nodeManagers: readonly ListedNodeManager[];
  readonly queues: readonly Queue[];
  readonly applications: { readonly running: number; readonly waiting: number };
  readonly memory: { readonly usedMb: number; readonly availableMb: number; readonly wantedMb: number };
}

/** A NodeManager as a ResourceManager knows it. */
export interface ListedNodeManager {
  /** Of its web server, `y1:8042`; its other port may be another after each start. Of one that is gone that other one. */
  readonly name: string;
  readonly host: string;
  readonly rack: string;
  /** `RUNNING`, `UNHEALTHY`, `DECOMMISSIONING`, `DECOMMISSIONED`, `LOST` … */
  readonly state: string;
  /** What it says of its own health; empty where it is well. */
  readonly report: string;
  readonly containers: number;
  readonly usedMb: number;
  readonly availableMb: number;
}

/** A queue that takes applications. */
export interface Queue {
  /** `root.default` */
  readonly name: string;
  readonly usedMb: number;
  /** What its applications ask for and have not been given. */
  readonly wantedMb: number;
  /** Its share, and the most that it may have; null where the scheduler tells none, as the fair one. */
  readonly shareMb: number | null;
  readonly mostMb: number | null;
}

const what = "what the ResourceManager tells";

export function parseResourceManager(text: string): ResourceManagerView {
  // Before 3.3 a standby redirects this request too; 2.7 does so with a page.
  if (/^(?:HTTP\S* )?30[27]\b|^This is standby RM/m.test(text.slice(0, 200)))
    throw new NotThere(sentence("yarn/only-active-tells"));
  const beans = parseBeans(what, text);
  const { bean } = beans;
  const [info, listed, root] = [bean("RMInfo"), bean("RMNMInfo"), bean("QueueMetrics,q0=root")];
  const load = loadIn(beans);
  // It tells them one by one while it starts; one that never was active has no queues.
  if (listed === null || load === null) throw new NotThere(sentence("yarn/starting"));
  return {
    state: info?.textOrNull("State") ?? null,
    nodeManagers: parseJsonObject(what, `{"nodes":${listed.text("LiveNodeManagers")}}`)
      .objects("nodes")
      .map(live),
    queues: queuesIn(beans),
    applications: { running: root?.count("AppsRunning") ?? 0, waiting: root?.count("AppsPending") ?? 0 },
    memory: {
      usedMb: root?.count("AllocatedMB") ?? 0,
      // The fair scheduler reports less than zero when the cluster is overcommitted.
      availableMb: Math.max(0, root?.number("AvailableMB") ?? 0),
      wantedMb: root?.count("PendingMB") ?? 0,
    },
    ...load,
  };
}

/**
 * ```
 * {"HostName":"y2","Rack":"/default-rack","State":"RUNNING","NodeId":"y2:8041","NodeHTTPAddress":"y2:8042","LastHealthUpdate":1797527000553, …
 * ```
 */
function live(node: JsonObject): ListedNodeManager {
  return {
    name: node.text("NodeHTTPAddress"),
    host: node.text("HostName"),
    rack: node.textOrNull("Rack") ?? "",
    state: node.text("State"),
    report: node.textOrNull("HealthReport") ?? "",
    containers: node.countOrZero("NumContainers"),
    usedMb: node.countOrZero("UsedMemoryMB"),
    availableMb: Math.max(0, node.has("AvailableMemoryMB") ? node.number("AvailableMemoryMB") : 0),
  };
}

/** Beans are called `QueueMetrics,q0=root,q1=default`; there is one for each user as well. */
function queuesIn({ beansLike }: Beans): readonly Queue[] {
  const all = beansLike("QueueMetrics,q0=root").filter((bean) => bean.textOrNull("tag.User") === null);
  const names = all.map((bean) => bean.text("tag.Queue"));
  return all
    .filter((_, at) => !names.some((name) => name.startsWith(`${names[at] ?? ""}.`)))
    .map((bean) => ({
      name: bean.text("tag.Queue"),
      usedMb: bean.count("AllocatedMB"),
      wantedMb: bean.count("PendingMB"),
      shareMb: readOptional(() => bean.count("GuaranteedMB")),
      mostMb: readOptional(() => bean.count("MaxCapacityMB")),
    }));
}

/** What a ResourceManager tells of itself alone, whatever its role. */
export interface ClusterInfo {
  /** `active`, `standby` or `initializing`. */
  readonly haState: string | null;
  readonly version: string | null;
  readonly startedAt: number | null;
  /** `CONNECTED`, `DISCONNECTED` or `TERMINATED`; null where it takes part in no election. */
  readonly zooKeeper: string | null;
  /** Applications that run are known to the one that takes over. */
  readonly keepsApplications: boolean;
}

/**
 * ```
 * {"clusterInfo":{"id":1797526494482,"startedOn":1797526494482,"state":"STARTED","haState":"STANDBY","rmStateStoreName":"org.apache.hadoop.yarn.
 * server.resourcemanager.recovery.ZKRMStateStore","resourceManagerVersion":"3.4.3", … ,"haZooKeeperConnectionState":"CONNECTED"}}
 * ```
 */
export function parseClusterInfo(text: string): ClusterInfo {
  const info = parseWebService("what the ResourceManager tells of itself", text).object("clusterInfo");
  const connection = info.textOrNull("haZooKeeperConnectionState") ?? "";
  return {
    haState: info.textOrNull("haState")?.toLowerCase() ?? null,
    version: info.textOrNull("resourceManagerVersion") ?? info.textOrNull("hadoopVersion"),
    startedAt: info.countOrNull("startedOn"),
    zooKeeper: /^[A-Z]+$/.test(connection) ? connection : null,
    keepsApplications: !info.text("rmStateStoreName").endsWith(".NullRMStateStore"),
  };
}

/**
 * Those that send no more heartbeats: the beans leave them out. Where their web servers were is no longer told.
 * ```
 * {"nodes":{"node":[{"rack":"/default-rack","state":"LOST","id":"y3:8041","nodeHostName":"y3","nodeHTTPAddress":"", …
 * ```
 */
export function parseGoneNodeManagers(text: string): readonly ListedNodeManager[] {
  const nodes = parseWebService("the NodeManagers that are gone", text).objectOrNull("nodes")?.objects("node") ?? [];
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

/** An application that has not begun to run. */
export interface WaitingApplication {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly queue: string;
  readonly waitMs: number;
  /** Its age is then not its wait: after a failed attempt or a failover a running application waits again. */
  readonly mayHaveRun: boolean;
  /** What it waits for, in YARN's own words. */
  readonly said: string;
}

/**
 * ```
 * {"apps":{"app":[{"id":"application_1797526494482_0002","user":"dr.who","name":"nightly","queue":"default","state":"ACCEPTED", …
 * "diagnostics":"[Wed Dec 23 17:20:01 +0000 2026] Application is added to the scheduler and is not yet activated. Queue's AM resource limit exceeded.  Details : …
 * ```
 */
export function parseWaiting(text: string): readonly WaitingApplication[] {
  const applications = parseWebService("the applications that wait", text).objectOrNull("apps")?.objects("app") ?? [];
  return applications.map((one) => ({
    id: one.text("id"),
    name: one.textOrNull("name") ?? "",
    user: one.textOrNull("user") ?? "",
    queue: one.text("queue"),
    waitMs: one.count("elapsedTime"),
    mayHaveRun: mayHaveRun(one),
    said: (one.textOrNull("diagnostics") ?? "")
      .replace(/^\[[^\]]*\]\s*/, "")
      .replace(/\s*Details :[^]*$/, "")
      .trim(),
  }));
}

/** `launchTime` exists since 2.10 and 3.1. Without it and `memorySeconds`, only a young application is taken never to have run. */
function mayHaveRun(application: JsonObject): boolean {
  const used = readOptional(() => application.number(application.has("launchTime") ? "launchTime" : "memorySeconds"));
  return used === null ? application.count("elapsedTime") > 5 * 60_000 : used !== 0;
}
