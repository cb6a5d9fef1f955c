import { createMessage } from "../../../../contract/i18n/message";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { CopyError, LeaderChangedError, type ReplicationFence } from "../../shared/verify/api";
import { getMember } from "../../shared/verify/units";
import { channelStatements, compareBinlogPositions, parseChannels } from "../reading/channels";
import { findChannelSource, type RunningServer } from "../snapshot";
import type { Sessions } from "./session";

type AppliedTest = (member: string) => Promise<boolean>;

/** Reads what `source` has committed, and returns a test of whether another server has applied it. */
export async function markPosition(
  sessions: Sessions,
  servers: readonly RunningServer[],
  source: RunningServer,
  isExact: boolean,
): Promise<AppliedTest> {
  const { send, queryValue } = sessions;
  const readSequence = async (member: string): Promise<number> =>
    Number(await queryValue(member, "SHOW GLOBAL STATUS LIKE 'wsrep_last_committed'"));
  const sequence = source.clustering === "galera" ? await readSequence(source.member) : null;
  const [hasGtids, status] = await Promise.all([
    markGtids(sessions, source, isExact),
    send(source.member, "SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"),
  ]);
  const [log] = parseSqlRows("the binary log's position", status);
  return async (member) => {
    const server = getMember(servers, member);
    if (sequence !== null && server.clustering === "galera") return (await readSequence(member)) >= sequence;
    const direct = server.memberState.state.channels.find(
      (channel) => findChannelSource(servers, server, channel) === source,
    );
    const usesGtids = hasGtids !== null && server.memberState.state.flavor === source.memberState.state.flavor;
    if (direct === undefined || log === undefined) {
      // Galera's members need not number their transactions alike.
      if (!usesGtids || sequence !== null)
        throw new CopyError("unread", member, createMessage("verify/mysql.no-position"));
      return hasGtids(member);
    }
    // MySQL adds a GTID to `gtid_executed` after its commit is visible. The file position never trails, but a parallel applier reports it late.
    if (usesGtids && !isExact && (await hasGtids(member))) return true;
    const channel = parseChannels(await send(member, ...channelStatements)).find(({ name }) => name === direct.name);
    if (channel?.sourceHost !== direct.sourceHost || channel.sourcePort !== direct.sourcePort)
      throw new LeaderChangedError();
    return (
      compareBinlogPositions(channel.appliedPosition, {
        file: log.text("File"),
        offsetBytes: log.number("Position"),
      }) >= 0
    );
  };
}

async function markGtids(
  { queryValue }: Sessions,
  { member: source, memberState: { state }, clustering }: RunningServer,
  isExact: boolean,
): Promise<AppliedTest | null> {
  const isMariadb = state.flavor === "mariadb";
  if (!isMariadb && state.gtidMode !== "ON") return null;
  // A group certifies a transaction before any member commits it.
  const executed =
    isExact && clustering === "group"
      ? `CONCAT_WS(',', @@global.gtid_executed, (SELECT received_transaction_set FROM performance_schema.replication_connection_status WHERE channel_name = 'group_replication_applier'))`
      : "@@global.gtid_executed";
  const position = quoteMysqlString(
    (await queryValue(source, `SELECT ${isMariadb ? "@@global.gtid_binlog_pos" : executed} AS Value`)) ?? "",
  );
  const test = isMariadb ? `MASTER_GTID_WAIT(${position}, 0) = 0` : `GTID_SUBSET(${position}, @@global.gtid_executed)`;
  return async (member) => (await queryValue(member, `SELECT ${test} AS Value`)) === "1";
}

export function createMysqlFence(
  sessions: Sessions,
  servers: readonly RunningServer[],
  leader: RunningServer,
): ReplicationFence {
  return {
    guardedWaitMs: 1_000,
    mark: async (isExact) => {
      const readOnly = await sessions.queryValue(leader.member, "SELECT @@global.read_only AS Value");
      if (readOnly !== "0" && readOnly !== "OFF") throw new LeaderChangedError();
      return markPosition(sessions, servers, leader, isExact);
    },
  };
}
