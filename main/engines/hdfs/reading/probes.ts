import { getProblemText } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { ValueUnavailableError, ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { buildJmxRequest } from "../../shared/hadoop/beans";
import { splitCommaList, parseAddress } from "../../shared/hadoop/configuration";
import { createTcpConnectionsProbe } from "../../shared/hadoop/connections";
import { createExcludeFileProbe } from "../../shared/hadoop/exclude-file";
import { parseJsvcLiveness, secureDataNodeMainClass } from "../../shared/hadoop/jsvc";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { balancerProcessProbe, type BalancerProcess } from "./balancer-process";
import { createBlockedThreadsProbe, type BlockedThreads } from "../../shared/process/blocked-threads";
import { parseDataNodeStatus, type DataNodeStatus } from "./data-node";
import { type PortOutcomes, dataPortsProbe } from "./data-ports";
import { type DirectoryUse, createDirectoryUseProbe } from "./directories";
import { createZooKeeperElectionProbes } from "./election";
import { createFencingConfigProbe, type FencingConfig } from "./fencing";
import { createJournalStatusParser, type JournalNodeStatus } from "./journal-node";
import { parseNameNodeStatus, type NameNodeStatus } from "./name-node";
import { parseSecondaryNameNodeStatus, type SecondaryNameNodeStatus } from "./secondary";
import {
  getJournalId,
  getDaemonKind,
  hdfsDaemonMainClasses,
  buildHdfsRpcLogin,
  buildHdfsHttpLogin,
  type HdfsMemberConfig,
} from "../settings";
import { createFreeSpaceProbe, createStoredClusterIdsProbe } from "./storage";
import { createStartFileProbes, type StartFileProbes } from "../../shared/hadoop/start-files/probes";
import { getHdfsFileSpec } from "../recovery/safety/file-spec";

/** A NameNode's own report of whether it is ready to become active. This is not available over JMX. */
export interface NameNodeFailoverReadiness {
  readonly state: string;
  /** The reason why the NameNode is not ready; null if it is ready. */
  readonly notReady: string | null;
}

const haStates = ["initializing", "active", "standby", "observer", "stopping"];

/**
 * Parses the response of `getServiceStatus`: the state, whether the NameNode is ready to become active, and the reason
 * if not.
 * ```
 * {"1":2,"2":1}
 * ```
 */
function parseReadiness(text: string): NameNodeFailoverReadiness {
  const response = parseJsonObject("the NameNode's status", text);
  const state = haStates[response.count("1")];
  if (state === undefined) throw new ParseError("the NameNode's status", text);
  return { state, notReady: response.countOrZero("2") === 1 ? null : (response.textOrNull("3") ?? "") };
}

/**
 * Returns the error from a NameNode's failed health check, or null if the check passed or gave no result. A failover
 * controller keeps a NameNode with such an error out of elections.
 */
export function getNameNodeHealthCheckError(health: Reading<true> | null): string | null {
  // Example: `HealthCheckFailedException: The NameNode has no resources available`
  const problem = health?.kind === "failed" ? getProblemText(health.reason.facts) : "";
  return /^HealthCheckFailedException: (.*)/.exec(problem)?.[1] ?? null;
}

/**
 * A failover controller has no web server, but its RPC port replies to an HTTP request with this text, which shows that
 * it is responsive:
 * ```
 * It looks like you are making an HTTP request to a Hadoop IPC port. This is not the correct port for the web interface on this daemon.
 * ```
 */
function parseControllerResponse(text: string): true {
  const { status, body } = parseHttpResponse("the failover controller's response", text);
  if (status === 404 && body.includes("Hadoop IPC port")) return true;
  throw new ParseError("the failover controller's response", text);
}

/**
 * Creates a probe that checks whether the NameNode's name directories contain an fsimage. A stopped NameNode cannot
 * start without one. Hadoop 3 closes the subdirectory `current` to other accounts, even in a directory open to all.
 */
function createImageProbe({ settings }: HdfsMemberConfig): Probe<boolean> {
  const script = `for directory in ${quoteShellArgs(splitCommaList(settings.nameDirectories))}; do
 nearest=$directory; while [ ! -e "$nearest" ] && [ "\${nearest%/*}" != "$nearest" ]; do nearest=\${nearest%/*}; done
 if [ -e "$directory/current/VERSION" ]; then echo image
 elif [ -e "$directory/current" ] && [ ! -x "$directory/current" ]; then echo closed
 elif [ -x "$nearest" ]; then echo empty; else echo closed; fi
done`;
  return { ask: { kind: "read", script }, parse: parseFsImagePresence, everyMs: 10_000 };
}

/**
 * Returns whether any NameNode directory contains an fsimage. The input has one line per directory: `image`, `empty`,
 * or `closed` if the SSH user cannot access it.
 */
export function parseFsImagePresence(text: string): boolean {
  const lines = text.trim().split("\n");
  if (lines.includes("image")) return true;
  if (lines.includes("closed")) throw new ValueUnavailableError(createMessage("hdfs/name-directory-closed"));
  if (lines.every((one) => one === "empty")) return false;
  throw new ParseError("the NameNode's directories", text);
}

export const dataNodeRpcProtocolName = "org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol";

/** Reads a DataNode's balancer bandwidth limit. The response looks like `{"1":104857600}`. */
function createBandwidthProbe(memberConfig: HdfsMemberConfig): Probe<number> {
  return {
    ask: {
      kind: "hadoop",
      login: buildHdfsRpcLogin(memberConfig),
      protocol: dataNodeRpcProtocolName,
      method: "getBalancerBandwidth",
    },
    parse: (text) => parseJsonObject("the balancer's bandwidth", text).count("1"),
    asked: "for-recoveries",
  };
}

/** The probes of an HDFS daemon. Probes that do not apply to its kind are absent. */
export interface HdfsProbes extends Readonly<Record<string, Probe<unknown>>>, StartFileProbes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly nameNode?: Probe<NameNodeStatus>;
  readonly directoryUse?: Probe<DirectoryUse>;
  readonly dataPorts?: Probe<PortOutcomes>;
  readonly readiness?: Probe<NameNodeFailoverReadiness>;
  /** Runs the NameNode's HA health check, which is the same check that its failover controller runs every second. */
  readonly health?: Probe<true>;
  readonly serviceManager?: Probe<ServiceManagerState>;
  readonly excluded?: Probe<readonly string[]>;
  readonly controller?: Probe<true>;
  /**
   * The ZooKeeper addresses that the failover controller's host is connected to. They are used to infer the ZooKeeper
   * session state, which the controller does not expose.
   */
  readonly zooKeepers?: Probe<readonly string[]>;
  readonly fencing?: Probe<FencingConfig>;
  readonly image?: Probe<boolean>;
  readonly blockedThreads?: Probe<BlockedThreads>;
  /** The balancer process on a NameNode's host. */
  readonly balancer?: Probe<BalancerProcess>;
  /** The DataNode's balancer bandwidth limit, in bytes per second. */
  readonly bandwidth?: Probe<number>;
  readonly freeBytes?: Probe<number>;
  readonly storedIds?: Probe<readonly string[]>;
  readonly secondary?: Probe<SecondaryNameNodeStatus>;
  readonly journal?: Probe<JournalNodeStatus>;
  readonly dataNode?: Probe<DataNodeStatus>;
  /** Added by `withAddressCheck`. */
  readonly hostAddresses?: Probe<readonly string[]>;
}

/**
 * The maximum size of a JMX response. It is large because a NameNode's response grows by about 500 bytes per DataNode.
 */
const maxJmxBytes = 16 << 20;

export function createHdfsProbes(memberConfig: HdfsMemberConfig): HdfsProbes {
  const kind = getDaemonKind(memberConfig);
  const { control, jsvcUser } = memberConfig.settings;
  const [process, parseProcess] =
    jsvcUser === ""
      ? [{ name: "java", words: [hdfsDaemonMainClasses[kind]], control }, parseLiveness]
      : [{ name: "jsvc", words: [secureDataNodeMainClass], control }, parseJsvcLiveness];
  const createJmxProbe = <T>(parse: (text: string) => T): Probe<T> => ({
    ask: buildJmxRequest(buildHdfsHttpLogin(memberConfig)),
    parse,
    deadlineMs: 5_000,
    maxBytes: maxJmxBytes,
  });
  const shared = {
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseProcess },
    activity: createActivityProbe(process, memberConfig.settings.port),
    ...createStartFileProbes(getHdfsFileSpec(memberConfig), memberConfig),
  } as const;
  switch (kind) {
    case "namenode":
      return {
        ...shared,
        nameNode: createJmxProbe(parseNameNodeStatus),
        // Add the probes that call the NameNode's high availability (HA) RPCs. Skip them with Kerberos, because only a
        // program running on a cluster host can present a ticket. Also skip them for a NameNode without HA (empty ID),
        // which rejects these RPCs.
        ...(!memberConfig.settings.kerberos &&
          memberConfig.settings.nameNodeId !== "" && {
            readiness: createHaServiceProbe(memberConfig, "getServiceStatus", parseReadiness),
            health: createHaServiceProbe(memberConfig, "monitorHealth", () => true),
          }),
        serviceManager: createServiceManagerProbe(memberConfig.settings.control),
        ...(memberConfig.settings.excludeFile !== "" && {
          excluded: {
            ...createExcludeFileProbe("hdfs", memberConfig.settings.excludeFile),
            asked: "for-recoveries" as const,
          },
        }),
        fencing: createFencingConfigProbe(memberConfig),
        directoryUse: createDirectoryUseProbe(memberConfig),
        dataPorts: dataPortsProbe,
        balancer: balancerProcessProbe,
        // RPC handlers write the edit log themselves unless `dfs.namenode.edits.asynclogging` is on.
        blockedThreads: createBlockedThreadsProbe(process, ["FSEditLogAsync", "IPC Server handler"]),
        ...(memberConfig.settings.nameDirectories !== "" && {
          image: createImageProbe(memberConfig),
          freeBytes: createFreeSpaceProbe(memberConfig),
        }),
      };
    case "zkfc":
      return {
        ...shared,
        controller: {
          ask: { kind: "http", login: buildHdfsHttpLogin(memberConfig), method: "GET", path: "/" },
          parse: parseControllerResponse,
          deadlineMs: 5_000,
        },
        zooKeepers: createTcpConnectionsProbe("hdfs", memberConfig.settings.zooKeeperPort),
        ...createZooKeeperElectionProbes(memberConfig),
      };
    case "secondarynamenode":
      return { ...shared, secondary: createJmxProbe(parseSecondaryNameNodeStatus) };
    case "journalnode":
      return { ...shared, journal: createJmxProbe(createJournalStatusParser(getJournalId(memberConfig))) };
    case "datanode":
      return {
        ...shared,
        dataNode: createJmxProbe((text) => omitOtherNameservices(parseDataNodeStatus(text), memberConfig)),
        ...(memberConfig.settings.dataDirectories !== "" && { storedIds: createStoredClusterIdsProbe(memberConfig) }),
        ...(!memberConfig.settings.kerberos && { bandwidth: createBandwidthProbe(memberConfig) }),
      };
  }
}

function omitOtherNameservices(view: DataNodeStatus, { settings }: HdfsMemberConfig): DataNodeStatus {
  const others = splitCommaList(settings.otherNameNodes).map((address) => parseAddress(address, 0).host);
  const isOwn = (address: string): boolean => !others.includes(parseAddress(address, 0).host);
  return {
    ...view,
    nameNodeAddresses: view.nameNodeAddresses.filter(isOwn),
    nameNodes: view.nameNodes.filter(({ address }) => isOwn(address)),
  };
}

function createHaServiceProbe<T>(memberConfig: HdfsMemberConfig, method: string, parse: (text: string) => T): Probe<T> {
  return {
    ask: {
      kind: "hadoop",
      login: buildHdfsRpcLogin(memberConfig),
      protocol: "org.apache.hadoop.ha.HAServiceProtocol",
      method,
    },
    parse,
    deadlineMs: 5_000,
  };
}
