import type { Probe, Readings } from "../../../remote/probe/probe";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { createCleanupHistoryProbe, type LastCleanupTimeByTable } from "./cleanups";
import { createHintFilesProbe } from "./hint-files";
import {
  createNodeLoadProbe,
  createRingViewProbe,
  isTableUnavailable,
  type NodeLoadByJmx,
  type RingViewByJmx,
} from "./jmx-probes";
import { createJvmProbe, type JvmStats } from "./jvm";
import { createTableActivityProbes, type TableActivityProbes } from "./table-activity";
import { parseRepairHistory, type RepairHistory } from "../model/repair/repair-history";
import { buildCqlRequest, getStoragePort, type CqlQuery, type CassandraMemberConfig } from "../settings";
import { createStorageProbe, type NodeStorageState } from "./storage";
import { parseStreamingSessions, streamingSessionsQuery, type StreamSession } from "./streams";
import { createWriteProgressProbe, type WriteProgress } from "./write-progress";
import { hasOpenConnection } from "../model/peer-status";
import {
  type RingNodeDetails,
  type LocalNode,
  systemLocalQuery,
  systemPeersQuery,
  parseSystemLocal,
  parsePeers,
  type GossipState,
  parseGossip,
  type OutboundConnection,
  parseOutboundConnections,
  type InboundConnection,
  parseInboundConnections,
  type ThreadPoolStats,
  parseThreadPools,
  type PendingHints,
  parseHints,
  type CompactionTask,
  parseCompactionTasks,
  type Keyspace,
  parseKeyspaces,
  type CassandraTable,
  parseTables,
  type CassandraRepair,
  parseRepairs,
  type CassandraNodeConfigValues,
  parseCassandraNodeConfigValues,
} from "./parsers";

export interface CassandraProbes extends TableActivityProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly local: Probe<LocalNode>;
  readonly peers: Probe<readonly RingNodeDetails[]>;
  readonly gossip: Probe<readonly GossipState[]>;
  readonly outbound: Probe<readonly OutboundConnection[]>;
  readonly inbound: Probe<readonly InboundConnection[]>;
  readonly pools: Probe<readonly ThreadPoolStats[]>;
  readonly writeProgress: Probe<WriteProgress | null>;
  readonly hints: Probe<readonly PendingHints[]>;
  readonly hintFiles: Probe<readonly PendingHints[]>;
  readonly tasks: Probe<readonly CompactionTask[]>;
  readonly streams: Probe<readonly StreamSession[]>;
  readonly keyspaces: Probe<readonly Keyspace[]>;
  readonly tables: Probe<readonly CassandraTable[]>;
  readonly repairs: Probe<readonly CassandraRepair[]>;
  readonly repairHistory: Probe<RepairHistory>;
  readonly options: Probe<CassandraNodeConfigValues>;
  readonly jvm: Probe<JvmStats>;
  readonly ringByJmx: Probe<RingViewByJmx>;
  readonly loadByJmx: Probe<NodeLoadByJmx>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly storage: Probe<NodeStorageState>;
  readonly cleanups: Probe<LastCleanupTimeByTable>;
}

const slowPollIntervalMs = 30_000;

const verySlowPollIntervalMs = 300_000;

const historyReadersPerDataCentre = 3;

/**
 * Returns true if this node is among the first three live nodes of its data centre, by address. Only those nodes are
 * queried for the repair history, because the query is expensive and every node returns the same result.
 */
function shouldReadRepairHistory({ local, peers, outbound }: Readings<CassandraProbes>): boolean {
  if (local.kind !== "value") return false;
  const own = local.value;
  const before = (peers.kind === "value" ? peers.value : []).filter(
    ({ address, dataCentre }) =>
      dataCentre === own.dataCentre && address < own.address && hasOpenConnection(address, outbound),
  );
  return before.length < historyReadersPerDataCentre;
}

export function createCassandraProbes(memberConfig: CassandraMemberConfig): CassandraProbes {
  const createTableProbe = <T>(statement: CqlQuery, parse: (text: string) => T, everyMs = 0): Probe<T> => ({
    ask: buildCqlRequest(memberConfig, statement),
    parse,
    everyMs,
  });
  const { control, port } = memberConfig.settings;
  const process = { name: "java", words: ["org.apache.cassandra.service.CassandraDaemon"], control };
  return {
    local: createTableProbe(systemLocalQuery, (text) => parseSystemLocal(text, getStoragePort(memberConfig))),
    peers: createTableProbe(
      systemPeersQuery,
      (text) => parsePeers(text, getStoragePort(memberConfig)),
      slowPollIntervalMs,
    ),
    gossip: createTableProbe(
      'SELECT JSON address, port, generation, heartbeat, status, status_with_port, host_id, "schema", load, disk_usage FROM system_views.gossip_info',
      parseGossip,
    ),
    outbound: createTableProbe(
      "SELECT JSON address, port, active_connections, expired_count, overload_count FROM system_views.internode_outbound",
      parseOutboundConnections,
    ),
    inbound: createTableProbe(
      "SELECT JSON address, port, expired_count FROM system_views.internode_inbound",
      parseInboundConnections,
    ),
    pools: createTableProbe(
      "SELECT JSON name, active_tasks_limit, pending_tasks, completed_tasks FROM system_views.thread_pools",
      parseThreadPools,
    ),
    writeProgress: createWriteProgressProbe(memberConfig),
    hintFiles: createHintFilesProbe(memberConfig),
    hints: createTableProbe(
      "SELECT JSON host_id, address, port, files, oldest FROM system_views.pending_hints",
      parseHints,
    ),
    tasks: createTableProbe(
      "SELECT JSON keyspace_name, table_name, kind, progress, total FROM system_views.sstable_tasks",
      parseCompactionTasks,
    ),
    streams: { ...createTableProbe(streamingSessionsQuery, parseStreamingSessions), asked: "for-recoveries" },
    keyspaces: createTableProbe(
      "SELECT JSON keyspace_name, replication FROM system_schema.keyspaces",
      parseKeyspaces,
      slowPollIntervalMs,
    ),
    tables: createTableProbe(
      "SELECT JSON keyspace_name, table_name, id, gc_grace_seconds FROM system_schema.tables",
      parseTables,
      slowPollIntervalMs,
    ),
    repairs: createTableProbe(
      "SELECT JSON keyspace_name, table_names, status, completed, failure_cause, state_init_timestamp, options_preview_kind, options_ranges, type, participants, options_force_repair, options_data_centers, options_hosts FROM system_views.repairs",
      parseRepairs,
      slowPollIntervalMs,
    ),
    repairHistory: {
      ...createTableProbe(
        "SELECT JSON keyspace_name, columnfamily_names, started_at, successful_ranges, options FROM system_distributed.parent_repair_history",
        parseRepairHistory,
        verySlowPollIntervalMs,
      ),
      // Allow a large response, because the repair history has about 500 bytes for each subrange repaired in the last
      // 30 days.
      maxBytes: 32 << 20,
      deadlineMs: 15_000,
      asked: "in-cycles",
      isNeeded: shouldReadRepairHistory,
    },
    options: createTableProbe(
      "SELECT JSON name, value FROM system_views.settings WHERE name IN ('max_hint_window', 'max_hint_window_in_ms', 'authenticator', 'authenticator.class_name', 'broadcast_rpc_address', 'tombstone_failure_threshold')",
      parseCassandraNodeConfigValues,
      verySlowPollIntervalMs,
    ),
    ...createTableActivityProbes(memberConfig),
    jvm: createJvmProbe(memberConfig),
    ringByJmx: {
      ...createRingViewProbe(memberConfig),
      isNeeded: ({ gossip, outbound, options }: Readings<CassandraProbes>) =>
        [gossip, outbound, options].some(isTableUnavailable),
    },
    loadByJmx: {
      ...createNodeLoadProbe(memberConfig),
      everyMs: slowPollIntervalMs,
      isNeeded: ({ pools, tasks, inbound }: Readings<CassandraProbes>) =>
        [pools, tasks, inbound].some(isTableUnavailable),
    },
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseLiveness },
    activity: createActivityProbe(process, port),
    serviceManager: createServiceManagerProbe(control),
    storage: createStorageProbe(memberConfig),
    cleanups: createCleanupHistoryProbe(memberConfig),
  };
}
