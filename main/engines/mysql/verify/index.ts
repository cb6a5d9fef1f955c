import { createMessage } from "../../../../contract/i18n/message";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import type { EngineComparison, SendQuery, SettingSource, SettingValues } from "../../shared/verify/api";
import { normalizeSettingValue, readSettingLines } from "../../shared/verify/setting-values";
import { isClusterWriter } from "../model/groups";
import { createBootOptionsProbe, type BootOptions } from "../reading/option-files";
import { findHostPath } from "../recovery/host-files";
import { buildMysqlLogin } from "../settings";
import { listPrimaries, listRunningServers, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { listMissingMysqlGrants, planMysqlData } from "./data";
import { locateOwnFile, readVariableState } from "./editor";
import { buildVariablesStatement, findDialect, isSameVariable, parseVariables } from "./variables";

/** The options whose value in a file has the form in which the server reports it. Only these are read from the files. */
const fileOptionNames =
  `read_only super_read_only event_scheduler sync_binlog innodb_flush_log_at_trx_commit innodb_doublewrite binlog_format
binlog_row_image gtid_mode gtid_strict_mode log_slave_updates log_replica_updates expire_logs_days binlog_expire_logs_seconds max_connections
max_user_connections max_allowed_packet wait_timeout interactive_timeout innodb_lock_wait_timeout innodb_buffer_pool_size innodb_log_file_size
innodb_redo_log_capacity innodb_io_capacity tmp_table_size long_query_time slow_query_log general_log lower_case_table_names local_infile
require_secure_transport transaction_isolation character_set_server collation_server slave_parallel_threads replica_parallel_workers
rpl_semi_sync_master_enabled rpl_semi_sync_source_enabled rpl_semi_sync_slave_enabled rpl_semi_sync_replica_enabled persisted_globals_load
defaults_group_suffix`.split(/\s/);

const proceduralPattern =
  /^(replicate_\w+|binlog_(do|ignore)_db|log_bin|gtid_mode|enforce_gtid_consistency|lower_case_table_names|innodb_(page_size|data_file_path|undo_tablespaces)|have_\w+|system_time_zone|group_replication_\w+|wsrep_(on|desync|provider\w*)|sql_(slave|replica)_skip_counter)$/;

const logExpiryPattern = /^(expire_logs_days|binlog_expire_logs_seconds)$/;

export const mysqlComparison: EngineComparison<MysqlSnapshot> = {
  planData: planMysqlData,
  listMissingGrants: listMissingMysqlGrants,
  settings: {
    hidden:
      /^(gtid_(executed|purged|owned|\w+_pos|binlog_state)$|version|innodb_version|report_|server_uid|timestamp|auto_increment_offset|relay_log(_index)?$|log_(bin_index|error)$|ssl_ca|wsrep_(start_position|sst_donor)|group_replication_(group_seeds|bootstrap_group)|clone_valid_donor_list)/,
    perRole: /^((super_)?read_only|event_scheduler|rpl_semi_sync_\w+_enabled|skip_(slave|replica)_start)$/,
    unsafeValues:
      /^((sync_binlog|innodb_doublewrite|log_\w+_updates|gtid_strict_mode|(super_)?read_only|require_secure_transport|foreign_key_checks|unique_checks|rpl_semi_sync_\w+_enabled)=0|innodb_flush_log_at_trx_commit=[02]|innodb_force_recovery=[1-6]|(local_infile|skip_grant_tables|event_scheduler|general_log)=1|(slave|replica)_(skip_errors=(?!0$).+|exec_mode=idempotent)|binlog_format=statement)$/,
    uncopied: proceduralPattern,
    discarding: logExpiryPattern,
    unlimitedAtZero: logExpiryPattern,
    consequences: {
      data: /^(sync_binlog|innodb_(flush_log_at_trx_commit|doublewrite|force_recovery)|(slave|replica)_(skip_errors|exec_mode)|replicate_\w+|binlog_(format|row_image)|(super_)?read_only)$/,
      failover:
        /^(log_bin$|log_\w+_updates|gtid_(strict_)?mode|enforce_gtid|rpl_semi_sync|max_connections|max_allowed_packet|expire_logs|binlog_expire|group_replication_member_weight)/,
      security: /^(require_secure_transport|have_ssl|tls_version|local_infile|skip_grant_tables)$/,
      behaviour:
        /^(sql_mode|(system_)?time_zone|(character_set|collation)_server|lower_case_table_names|(tx|transaction)_isolation|\w+_timeout)$/,
      capacity: /_(size|cache|capacity|threads|workers)$/,
    },
  },
  listSettingSources: (snapshot, send) =>
    snapshot.servers.map((server) => createSettingSource(server, isWriter(snapshot, server), send)),
  editor: {
    procedural: proceduralPattern,
    repairs: {
      ConnectionsUsedUp: ["max_connections"],
      CommitsNotDurable: ["sync_binlog", "innodb_flush_log_at_trx_commit"],
      "cause.packet-too-large": ["max_allowed_packet"],
      "cause.memory-table-full": ["max_heap_table_size"],
      "cause.prepared-statements": ["max_prepared_stmt_count"],
      "content.relay-logs": ["relay_log_space_limit"],
      SourceDoesNotForward: ["log_slave_updates"],
      "blind.no-instruments": ["performance_schema"],
      "log.no-host-name": ["skip_name_resolve"],
    },
    restartAction: "mysql/restart-server",
    listServers: (snapshot) =>
      snapshot.servers.map((server) => ({
        member: server.member,
        node: server.node,
        isLeader: isWriter(snapshot, server),
        read: (key, lookUp) => readVariableState(server, key, lookUp),
      })),
  },
};

function isWriter(snapshot: MysqlSnapshot, server: MysqlServer): boolean {
  const writers =
    snapshot.clustering === null ? listPrimaries(snapshot) : listRunningServers(snapshot).filter(isClusterWriter);
  return writers.some(({ member }) => member === server.member);
}

function createSettingSource(server: MysqlServer, isLeader: boolean, send: SendQuery): SettingSource {
  const { member, node, clustering } = server;
  const { settings } = server.memberConfig;
  const ask = (statement: string): Promise<string> =>
    send(node, { kind: "mysql", login: buildMysqlLogin(settings), statement });
  const readOptions = async (optionNames: readonly string[]): Promise<BootOptions> => {
    const probe = createBootOptionsProbe({ ...settings, optionNames });
    return probe.parse(await send(node, probe.ask));
  };
  return {
    member,
    group: clustering ?? "server",
    isLeader,
    readRunning: async () => {
      const rows = parseSqlRows("the variables", await ask("SHOW GLOBAL VARIABLES"));
      return new Map(rows.map((row) => [row.text("Variable_name"), row.textOrNull("Value") ?? ""]));
    },
    readFile: async (running) => {
      const main = await readOptions(fileOptionNames);
      const file = locateOwnFile(settings, main);
      const path = file !== null && main.files.includes(file) ? findHostPath(settings, file) : null;
      if (path === null) return selectFileValues(main, running);
      // What Evenkeel has saved is in the server's own form too.
      const lines = await readSettingLines(send, node, [path]);
      const saved = lines.flatMap((line) => /^loose-(\w+)/.exec(line)?.[1] ?? []);
      return selectFileValues(await readOptions([...fileOptionNames, ...saved]), running);
    },
    readDetails: async (running) =>
      parseVariables(await ask(buildVariablesStatement(findDialect(running.get("version") ?? "")))),
  };
}

function selectFileValues({ options, unreadableFiles }: BootOptions, running: SettingValues): SettingValues {
  if (unreadableFiles.length > 0)
    throw new ValueUnavailableError(createMessage("verify/drift.file-unread", { path: unreadableFiles.join(", ") }));
  // The server rounds sizes: the buffer pool up to whole chunks in each instance, and others to kibibytes.
  const poolStepBytes =
    Number(running.get("innodb_buffer_pool_chunk_size") ?? 0) *
    Number(running.get("innodb_buffer_pool_instances") ?? 1);
  return new Map(
    Object.entries(options).flatMap(([name, option]) => {
      const value = option?.value.replace(
        /^utf8(?=_|$)/,
        running.get(name)?.startsWith("utf8mb3") === true ? "utf8mb3" : "utf8",
      );
      if (value === undefined) return [];
      const stepBytes =
        name === "innodb_buffer_pool_size" ? Math.max(poolStepBytes, 8 << 20) : /_(size|packet)$/.test(name) ? 1024 : 0;
      return isSameVariable(value, running.get(name) ?? "") ||
        Math.abs(Number(normalizeSettingValue(value)) - Number(running.get(name))) < stepBytes
        ? []
        : [[name, value] as const];
    }),
  );
}
