import type { HttpCall, Probe } from "../../probe/probe";
import { connectionsProbe } from "../shared/hadoop/connections";
import { beansCall } from "../shared/hadoop/beans";
import { excludeFileProbe } from "../shared/hadoop/exclude-file";
import { addressesScript, parseAddresses } from "../shared/host-addresses";
import { keeperProbe, type Keeper } from "../shared/keeper";
import { activityProbe, type Activity } from "../shared/process-activity";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";
import { parseNodeManager, type NodeManagerView } from "./node-manager";
import {
  parseClusterInfo,
  parseGoneNodeManagers,
  parseResourceManager,
  parseWaiting,
  type ClusterInfo,
  type ListedNodeManager,
  type ResourceManagerView,
  type WaitingApplication,
} from "./resource-manager";
import { kindOf, mainClasses, webLogin, type YarnSite } from "./settings";

/** The probes of a YARN daemon. Probes that do not apply to its kind are absent. */
export interface YarnProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly keeper: Probe<Keeper>;
  readonly resourceManager?: Probe<ResourceManagerView>;
  readonly info?: Probe<ClusterInfo>;
  readonly gone?: Probe<readonly ListedNodeManager[]>;
  readonly waiting?: Probe<readonly WaitingApplication[]>;
  /**
   * Pending applications, polled infrequently. The older sample shows how long a previously running application has
   * been waiting.
   */
  readonly waitingEarlier?: Probe<readonly WaitingApplication[]>;
  readonly addresses?: Probe<readonly string[]>;
  readonly zooKeepers?: Probe<readonly string[]>;
  readonly excluded?: Probe<readonly string[]>;
  readonly nodeManager?: Probe<NodeManagerView>;
  readonly follows?: Probe<readonly string[]>;
}

/** A ResourceManager's JMX response grows by about 250 bytes per NodeManager and 1.5 kB per queue and user. */
const mostBytes = 16 << 20;

const waitingPath = "apps?states=NEW,NEW_SAVING,SUBMITTED,ACCEPTED&limit=100";

export function yarnProbes(site: YarnSite): YarnProbes {
  const kind = kindOf(site);
  const process = { name: "java", words: [mainClasses[kind]], control: site.settings.control };
  const asked = <T>(call: HttpCall, parse: (text: string) => T): Probe<T> => ({
    ask: call,
    parse,
    deadlineMs: 5_000,
    maxBytes: mostBytes,
  });
  const told = <T>(path: string, parse: (text: string) => T): Probe<T> =>
    asked({ kind: "http", login: webLogin(site), method: "GET", path: `/ws/v1/cluster/${path}` }, parse);
  const shared = {
    liveness: { ask: { kind: "read", script: livenessScript(process) }, parse: parseLiveness },
    activity: activityProbe(process, site.settings.port),
    keeper: keeperProbe(site.settings.control),
  } as const;
  switch (kind) {
    case "resourcemanager":
      return {
        ...shared,
        resourceManager: asked(beansCall(webLogin(site)), parseResourceManager),
        info: told("info", parseClusterInfo),
        gone: told("nodes?states=LOST,DECOMMISSIONED,SHUTDOWN,REBOOTED", parseGoneNodeManagers),
        waiting: told(waitingPath, parseWaiting),
        waitingEarlier: { ...told(waitingPath, parseWaiting), everyMs: 15 * 60_000, asked: "in-cycles" },
        ...(site.settings.excludeFile !== "" && { excluded: excludeFileProbe("yarn", site.settings.excludeFile) }),
        zooKeepers: connectionsProbe("yarn", site.settings.zooKeeperPort),
        addresses: { ask: { kind: "read", script: addressesScript }, parse: parseAddresses, everyMs: 60_000 },
      };
    case "nodemanager":
      return {
        ...shared,
        nodeManager: asked(beansCall(webLogin(site)), parseNodeManager),
        follows: connectionsProbe("yarn", site.settings.trackerPort),
      };
  }
}
