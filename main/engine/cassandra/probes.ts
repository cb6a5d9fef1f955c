import type { Probe, Readings } from "../../probe/probe";
import { keeperProbe, type Keeper } from "../shared/keeper";
import { activityProbe, type Activity } from "../shared/process-activity";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";
import { cleanupsProbe, type Cleanups } from "./cleanups";
import { hintFilesProbe } from "./hint-files";
import { jvmProbe, type Jvm } from "./jvm";
import { parseRepairHistory, type RepairHistory } from "./repair-history";
import { cqlCall, type CassandraSite } from "./settings";
import { storageProbe, type Storage } from "./storage";
import { parseStreams, streamsStatement, type Stream } from "./streams";
import { isOpen } from "./views";
import {
  type ToldNode,
  type LocalNode,
  localStatement,
  peersStatement,
  parseLocal,
  parsePeers,
  type Gossip,
  parseGossip,
  type Link,
  parseOutbound,
  type Inbound,
  parseInbound,
  type Pool,
  parsePools,
  type Hints,
  parseHints,
  type Task,
  parseTasks,
  type Keyspace,
  parseKeyspaces,
  type Table,
  parseTables,
  type Repair,
  parseRepairs,
  type Options,
  parseOptions,
} from "./answers";

export interface CassandraProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly local: Probe<LocalNode>;
  readonly peers: Probe<readonly ToldNode[]>;
  readonly gossip: Probe<readonly Gossip[]>;
  readonly outbound: Probe<readonly Link[]>;
  readonly inbound: Probe<readonly Inbound[]>;
  readonly pools: Probe<readonly Pool[]>;
  readonly hints: Probe<readonly Hints[]>;
  readonly hintFiles: Probe<readonly Hints[]>;
  readonly tasks: Probe<readonly Task[]>;
  readonly streams: Probe<readonly Stream[]>;
  readonly keyspaces: Probe<readonly Keyspace[]>;
  readonly tables: Probe<readonly Table[]>;
  readonly repairs: Probe<readonly Repair[]>;
  readonly repairHistory: Probe<RepairHistory>;
  readonly options: Probe<Options>;
  readonly jvm: Probe<Jvm>;
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly keeper: Probe<Keeper>;
  readonly storage: Probe<Storage>;
  readonly cleanups: Probe<Cleanups>;
}

const seldomMs = 30_000;

const rarelyMs = 300_000;

const historyReaders = 3;

/**
 * Returns true for the first few live nodes of each data centre, ordered by address. The repair history is a
 * distributed table, so every query loads all nodes and returns the same result.
 */
function isAmongFirst({ local, peers, outbound }: Readings<CassandraProbes>): boolean {
  if (local.kind !== "value") return false;
  const own = local.value;
  const before = (peers.kind === "value" ? peers.value : []).filter(
    ({ address, dataCentre }) => dataCentre === own.dataCentre && address < own.address && isOpen(address, outbound),
  );
  return before.length < historyReaders;
}

export function cassandraProbes(site: CassandraSite): CassandraProbes {
  const table = <T>(statement: string, parse: (text: string) => T, everyMs = 0): Probe<T> => ({
    ask: cqlCall(site, statement),
    parse,
    everyMs,
  });
  const { control, port } = site.settings;
  const process = { name: "java", words: ["org.apache.cassandra.service.CassandraDaemon"], control };
  return {
    local: table(localStatement, parseLocal),
    peers: table(peersStatement, parsePeers, seldomMs),
    gossip: table(
      'SELECT JSON address, port, generation, heartbeat, status, status_with_port, host_id, "schema", load FROM system_views.gossip_info',
      parseGossip,
    ),
    outbound: table(
      "SELECT JSON address, port, active_connections, expired_count, overload_count FROM system_views.internode_outbound",
      parseOutbound,
    ),
    inbound: table("SELECT JSON address, port, expired_count FROM system_views.internode_inbound", parseInbound),
    pools: table(
      "SELECT JSON name, active_tasks, active_tasks_limit, pending_tasks, blocked_tasks_all_time, completed_tasks FROM system_views.thread_pools",
      parsePools,
    ),
    hintFiles: hintFilesProbe(site),
    hints: table("SELECT JSON host_id, address, port, files, oldest FROM system_views.pending_hints", parseHints),
    tasks: table(
      "SELECT JSON keyspace_name, table_name, kind, progress, total FROM system_views.sstable_tasks",
      parseTasks,
    ),
    streams: { ...table(streamsStatement, parseStreams), asked: "for-recoveries" },
    keyspaces: table("SELECT JSON keyspace_name, replication FROM system_schema.keyspaces", parseKeyspaces, seldomMs),
    tables: table(
      "SELECT JSON keyspace_name, table_name, id, gc_grace_seconds FROM system_schema.tables",
      parseTables,
      seldomMs,
    ),
    repairs: table(
      "SELECT JSON keyspace_name, table_names, status, completed, failure_cause, state_init_timestamp, options_preview_kind, options_ranges, type, participants, options_force_repair, options_data_centers, options_hosts FROM system_views.repairs",
      parseRepairs,
      seldomMs,
    ),
    repairHistory: {
      ...table(
        "SELECT JSON keyspace_name, columnfamily_names, started_at, successful_ranges, options FROM system_distributed.parent_repair_history",
        parseRepairHistory,
        rarelyMs,
      ),
      // The history holds about 500 bytes for each subrange repaired in the last 30 days.
      maxBytes: 32 << 20,
      deadlineMs: 15_000,
      asked: "in-cycles",
      isNeeded: isAmongFirst,
    },
    options: table(
      "SELECT JSON name, value FROM system_views.settings WHERE name IN ('max_hint_window', 'authenticator', 'authenticator.class_name')",
      parseOptions,
      rarelyMs,
    ),
    jvm: jvmProbe(site),
    liveness: { ask: { kind: "read", script: livenessScript(process) }, parse: parseLiveness },
    activity: activityProbe(process, port),
    keeper: keeperProbe(control),
    storage: storageProbe(site),
    cleanups: cleanupsProbe(site),
  };
}
