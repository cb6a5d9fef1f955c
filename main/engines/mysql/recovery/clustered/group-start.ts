import type { Probe } from "../../../../remote/probe/probe";
import { normalizeGtids, uniteGtids, type Gtids } from "../../model/gtid";
import { parseOnlyRow } from "../../reading/server-state";
import { createSqlProbe, getVariables } from "../../reading/sql-probe";
import type { MysqlSettings } from "../../settings";

export interface GroupStartState {
  /** What the member has executed, and what was certified and waits in its relay log. */
  readonly held: Gtids;
  /** True while it tries to join by itself, during which START and STOP GROUP_REPLICATION fail. */
  readonly isJoining: boolean;
  readonly isBootstrapOn: boolean;
}

export const groupStartStatement = `SELECT @@global.gtid_executed AS executed, @@global.group_replication_bootstrap_group AS bootstrap,
 (SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_applier') AS received,
 (SELECT COUNT(*) FROM performance_schema.threads WHERE NAME = 'thread/group_rpl/THD_delayed_initialization') AS joining`;

export function parseGroupStart(text: string): GroupStartState {
  const row = parseOnlyRow("the group member's transactions", text);
  return {
    held: uniteGtids(normalizeGtids(row.text("executed")), normalizeGtids(row.textOrNull("received") ?? "")),
    isJoining: row.number("joining") > 0,
    isBootstrapOn: row.number("bootstrap") !== 0,
  };
}

export function createGroupStartProbe(settings: MysqlSettings): Probe<GroupStartState> {
  return {
    ...createSqlProbe(settings, [groupStartStatement], parseGroupStart),
    asked: "for-recoveries",
    isNeeded: (others) => getVariables(others)?.group != null,
  };
}
