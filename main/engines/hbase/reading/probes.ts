import { createSeriesProbe } from "../../../remote/probe/parse/series";
import type { HbaseCall, Probe, Probes, Reading, Readings } from "../../../remote/probe/probe";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import {
  combineElectionResponses,
  listElectionRequests,
  type ElectionReading,
} from "../../shared/quorum/read-election";
import { createSiteProbe, type ClusterSettings } from "./configuration";
import {
  parseCallMetrics,
  parseHeapRatio,
  parseMasterMetrics,
  parseRegionServerMetrics,
  parseReplicationQueues,
  type CallMetrics,
  type MasterMetrics,
  type RegionServerMetrics,
  type ReplicationQueue,
} from "./beans";
import {
  parseClusterStatus,
  parseDisabledPeers,
  parseProcedures,
  parseRegionRequests,
  parseServerNames,
  parseSwitch,
  type ClusterStatus,
  type Procedure,
} from "./rpc";
import { buildRegistryCall, parseRegistry, type Registry } from "./znodes";
import { buildBeanCall, buildProcessMatcher, buildRpcCall, getDaemonKind, type HbaseMemberConfig } from "../settings";

/** The probes of a member. Those of the other kind of daemon are absent, and so are the RPC calls with Kerberos. */
export interface HbaseProbes extends Probes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly heap: Probe<number>;
  readonly master?: Probe<MasterMetrics>;
  readonly site?: Probe<ClusterSettings>;
  readonly backups?: Probe<ElectionReading<Registry>>;
  readonly status?: Probe<ClusterStatus>;
  readonly procedures?: Probe<readonly Procedure[]>;
  readonly draining?: Probe<readonly string[]>;
  readonly disabledPeers?: Probe<readonly string[]>;
  readonly isJanitorOn?: Probe<boolean>;
  readonly server?: Probe<RegionServerMetrics>;
  readonly calls?: Probe<CallMetrics>;
  readonly replication?: Probe<readonly ReplicationQueue[]>;
  readonly regions?: Probe<ReadonlyMap<string, number>>;
}

export type HbaseReadings = Partial<Readings<HbaseProbes>>;

export function getValue<T>(reading: Reading<T> | undefined): T | null {
  return reading?.kind === "value" ? reading.value : null;
}

const maxBytes = 16 << 20;
const slowEveryMs = 60_000;

export function createHbaseProbes(memberConfig: HbaseMemberConfig): HbaseProbes {
  const matcher = buildProcessMatcher(memberConfig);
  const { control, port } = memberConfig.settings;
  return {
    liveness: { ask: { kind: "read", script: buildLivenessScript(matcher) }, parse: parseLiveness },
    activity: createActivityProbe(matcher, port),
    serviceManager: createServiceManagerProbe(control),
    ...(getDaemonKind(memberConfig) === "master" ? createMasterProbes(memberConfig) : createServerProbes(memberConfig)),
    heap: {
      ask: buildBeanCall(memberConfig, "JvmMetrics"),
      parse: parseHeapRatio,
      everyMs: 30_000,
      asked: "in-cycles",
    },
  };
}

function createMasterProbes(memberConfig: HbaseMemberConfig): Partial<HbaseProbes> {
  const { zooKeepers, parentZnode, kerberos } = memberConfig.settings;
  const buildBackupsCall = (server: string) => buildRegistryCall(server, parentZnode, ["backup-masters"]);
  const withoutRpc = {
    master: { ask: buildBeanCall(memberConfig, "Master,*"), parse: parseMasterMetrics },
    site: createSiteProbe(memberConfig),
    backups: createSeriesProbe(buildBackupsCall(splitCommaList(zooKeepers)[0] ?? "localhost"), {
      listRequests: (responses, { earlier }) => listElectionRequests(zooKeepers, buildBackupsCall, responses, earlier),
      combine: (responses) => combineElectionResponses("hbase", responses, parseRegistry),
    }),
  };
  if (kerberos) return withoutRpc;
  const askActive = <T>(method: HbaseCall["method"], parse: (text: string) => T): Probe<T> => ({
    ask: buildRpcCall(memberConfig, method),
    parse,
    maxBytes,
    isNeeded: ({ master }: HbaseReadings) => getValue(master)?.state === "active",
  });
  return {
    ...withoutRpc,
    status: { ask: buildRpcCall(memberConfig, "GetClusterStatus"), parse: parseClusterStatus, maxBytes },
    // The response also has every procedure of the last quarter of an hour.
    procedures: {
      ...askActive("GetProcedures", parseProcedures),
      reuse: {
        forMs: slowEveryMs,
        isUnchanged: (earlier, now, before) => earlier.value.length === 0 && isQuietSince(now, before),
      },
    },
    draining: {
      ...askActive("ListDecommissionedRegionServers", parseServerNames),
      everyMs: slowEveryMs,
      isChangedByRecoveries: true,
    },
    disabledPeers: { ...askActive("ListReplicationPeers", parseDisabledPeers), everyMs: slowEveryMs },
    isJanitorOn: { ...askActive("IsCatalogJanitorEnabled", parseSwitch), everyMs: slowEveryMs },
  };
}

function isQuietSince(now: HbaseReadings, before: HbaseReadings): boolean {
  const status = getValue(now.status);
  if (status === null || status.live.join() !== getValue(before.status)?.live.join()) return false;
  return status.inTransition.length === 0 && status.tables.every(({ open, total }) => open === total);
}

function createServerProbes(memberConfig: HbaseMemberConfig): Partial<HbaseProbes> {
  const askRunning = <T>(ask: Probe<T>["ask"], parse: (text: string) => T, everyMs: number): Probe<T> => ({
    ask,
    parse,
    everyMs,
    isNeeded: ({ server }) => server?.kind !== "failed",
  });
  const buildCall = (bean: string) => buildBeanCall(memberConfig, `RegionServer,sub=${bean}`);
  const regions = askRunning(buildRpcCall(memberConfig, "GetRegionLoad"), parseRegionRequests, slowEveryMs);
  return {
    server: { ask: buildCall("Server"), parse: parseRegionServerMetrics },
    calls: { ...askRunning(buildCall("IPC"), parseCallMetrics, 30_000), asked: "in-cycles" },
    replication: { ...askRunning(buildCall("Replication"), parseReplicationQueues, slowEveryMs), asked: "in-cycles" },
    ...(!memberConfig.settings.kerberos && { regions: { ...regions, isChangedByRecoveries: true } }),
  };
}
