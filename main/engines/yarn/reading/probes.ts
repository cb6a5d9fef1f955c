import type { HttpCall, Probe, Readings } from "../../../remote/probe/probe";
import { createTcpConnectionsProbe } from "../../shared/hadoop/connections";
import { buildJmxRequest } from "../../shared/hadoop/beans";
import { createExcludeFileProbe } from "../../shared/hadoop/exclude-file";
import { listHostAddressesScript, parseAddresses } from "../../shared/network/host-addresses";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { parseNodeManagerStatus, type NodeManagerStatus } from "./node-manager";
import {
  parseClusterInfo,
  parseInactiveNodeManagers,
  parseResourceManagerStatus,
  parsePendingApplications,
  parseRunningApplications,
  type RunningApplication,
  type YarnClusterInfo,
  type NodeManagerReport,
  type ResourceManagerStatus,
  type PendingApplication,
} from "./resource-manager";
import { getDaemonKind, yarnDaemonMainClasses, buildYarnHttpLogin, type YarnMemberConfig } from "../settings";
import { createStartFileProbes, type StartFileProbes } from "../../shared/hadoop/start-files/probes";
import { getYarnFileSpec } from "../recovery/safety/file-spec";
import { parseLoadedQueues, type LoadedQueue } from "../recovery/safety/loaded-queues";

/** The probes of a YARN daemon. Probes that do not apply to its kind are absent. */
export interface YarnProbes extends Readonly<Record<string, Probe<unknown>>>, StartFileProbes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly resourceManager?: Probe<ResourceManagerStatus>;
  readonly info?: Probe<YarnClusterInfo>;
  /** The `host:port` under which a NodeManager registers. Added by `yarnAddressCheck`. */
  readonly nodeId?: Probe<string>;
  readonly gone?: Probe<readonly NodeManagerReport[]>;
  /** Replaces `gone` on Hadoop 2.7, which rejects a request that names the node state SHUTDOWN. */
  readonly goneWithoutShutdown?: Probe<readonly NodeManagerReport[]>;
  readonly waiting?: Probe<readonly PendingApplication[]>;
  /**
   * An older list of the pending applications, refreshed only every 15 minutes, which shows how long an application has
   * really been waiting. The submission time would overstate the wait of an application that ran and then became
   * pending again. The list is first read when such an application appears, so that its wait counts from then.
   */
  readonly waitingEarlier?: Probe<readonly PendingApplication[]>;
  readonly running?: Probe<readonly RunningApplication[]>;
  readonly loadedQueues?: Probe<readonly LoadedQueue[] | null>;
  readonly addresses?: Probe<readonly string[]>;
  readonly zooKeepers?: Probe<readonly string[]>;
  readonly excluded?: Probe<readonly string[]>;
  readonly nodeManager?: Probe<NodeManagerStatus>;
  readonly follows?: Probe<readonly string[]>;
}

/**
 * The maximum size of a JMX or REST response. It is large because a ResourceManager's JMX response grows by about 250
 * bytes per NodeManager and 1.5 kB per queue and user.
 */
const maxResponseBytes = 16 << 20;

const pendingAppsPath = "apps?states=NEW,NEW_SAVING,SUBMITTED,ACCEPTED&limit=100";

export const maxListedRunningApplications = 1_000;
/**
 * The REST path that lists running applications. `deSelects` omits their resource requests to keep the response small.
 */
const runningAppsPath = `apps?states=RUNNING&deSelects=resourceRequests&limit=${maxListedRunningApplications}`;

export function createYarnProbes(memberConfig: YarnMemberConfig): YarnProbes {
  const kind = getDaemonKind(memberConfig);
  const process = { name: "java", words: [yarnDaemonMainClasses[kind]], control: memberConfig.settings.control };
  const createHttpProbe = <T>(call: HttpCall, parse: (text: string) => T): Probe<T> => ({
    ask: call,
    parse,
    deadlineMs: 5_000,
    maxBytes: maxResponseBytes,
  });
  const createRestProbe = <T>(path: string, parse: (text: string) => T): Probe<T> =>
    createHttpProbe(
      { kind: "http", login: buildYarnHttpLogin(memberConfig), method: "GET", path: `/ws/v1/cluster/${path}` },
      parse,
    );
  const shared = {
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseLiveness },
    activity: createActivityProbe(process, memberConfig.settings.port),
    serviceManager: createServiceManagerProbe(memberConfig.settings.control),
    ...createStartFileProbes(getYarnFileSpec(memberConfig), memberConfig),
  } as const;
  switch (kind) {
    case "resourcemanager":
      return {
        ...shared,
        resourceManager: createHttpProbe(buildJmxRequest(buildYarnHttpLogin(memberConfig)), parseResourceManagerStatus),
        info: createRestProbe("info", parseClusterInfo),
        gone: createRestProbe("nodes?states=LOST,DECOMMISSIONED,SHUTDOWN,REBOOTED", parseInactiveNodeManagers),
        goneWithoutShutdown: {
          ...createRestProbe("nodes?states=LOST,DECOMMISSIONED,REBOOTED", parseInactiveNodeManagers),
          isNeeded: ({ gone }) => gone?.kind === "not-there" && gone.reason.code === "probe/answered-status",
        },
        waiting: createRestProbe(pendingAppsPath, parsePendingApplications),
        running: {
          ...createRestProbe(runningAppsPath, parseRunningApplications),
          everyMs: 30_000,
          isChangedByRecoveries: true,
        },
        loadedQueues: {
          ...createRestProbe("scheduler", parseLoadedQueues),
          everyMs: 30_000,
          isChangedByRecoveries: true,
        },
        waitingEarlier: {
          ...createRestProbe(pendingAppsPath, parsePendingApplications),
          everyMs: 15 * 60_000,
          asked: "in-cycles",
          isNeeded: ({ waiting }: Readings<{ waiting: Probe<readonly PendingApplication[]> }>) =>
            waiting.kind === "value" && waiting.value.some((one) => one.mayHaveRun),
        },
        ...(memberConfig.settings.excludeFile !== "" && {
          excluded: createExcludeFileProbe("yarn", memberConfig.settings.excludeFile),
        }),
        zooKeepers: createTcpConnectionsProbe("yarn", memberConfig.settings.zooKeeperPort),
        addresses: { ask: { kind: "read", script: listHostAddressesScript }, parse: parseAddresses, everyMs: 60_000 },
      };
    case "nodemanager":
      return {
        ...shared,
        nodeManager: createHttpProbe(buildJmxRequest(buildYarnHttpLogin(memberConfig)), parseNodeManagerStatus),
        follows: createTcpConnectionsProbe("yarn", memberConfig.settings.trackerPort),
      };
  }
}
