// The canary commits a logical message. It goes through the WAL like any commit, but needs no table that could grow, be
// published or differ. So a write is read back by its position in the WAL.
import { createMessage } from "../../../../../../contract/i18n/message";
import { parseSqlRows, type SqlRow } from "../../../../../remote/probe/parse/rows";
import { ParseError, ValueUnavailableError, type PostgresLogin } from "../../../../../remote/probe/probe";
import { canaryName, RequestRefusedError, type CanarySender, type CanaryServer } from "../../../../api/clients";
import { createMissingObjectError } from "../../../../shared/canary/answers";
import type { PostgresqlEngineId } from "../../messages";

export interface WrittenMessage {
  readonly token: string;
  /** Where the message ends. Its commit follows. */
  readonly endBytes: number;
  /** Changes whenever the server has been through recovery. */
  readonly run: string;
}

export interface CanaryMemory {
  written: readonly WrittenMessage[];
  /** By address, because the client address may lead to another database. */
  readonly readCounts: Map<string, number>;
}

export interface WalState {
  readonly run: string;
  /** How much of the WAL from before this run the server has. On a standby, how much it has replayed. */
  readonly inheritedBytes: number;
  readonly isStandby: boolean;
}

const maxWritten = 3_600;
/** Stands for WAL that ends before the first write. Unlike an empty slot, that proves the loss of all of them. */
const beforeFirstToken = "start";
/** Listing the slots costs the server several times as much as the rest of a read. */
const slotCheckEvery = 30;

/** `pg_last_wal_replay_lsn` keeps the end of a promotion's or a crash's recovery, and is null after a clean start. */
const runSql = "concat(pg_postmaster_start_time(), ' ', pg_last_wal_replay_lsn())";
const isWritableSql = "current_setting('transaction_read_only') = 'off'";
const stateSql = `SELECT ${runSql} AS run, pg_is_in_recovery() AS is_standby, ${isWritableSql} AS accepts_writes,
 to_regrole('${canaryName}') IS NOT NULL AS has_role,
 coalesce(pg_last_wal_replay_lsn(), pg_current_wal_insert_lsn()) - '0/0' AS inherited_bytes`;
export const capturingSlotsSql =
  "(SELECT string_agg(slot_name, ', ') FROM pg_replication_slots WHERE database = current_database()) AS capturing_slots";

/** A commit that waits for a standby outlives its client. Its lock keeps later attempts from using up the connections. */
function buildWriteSql(slot: number, token: string): string {
  return `SELECT ${runSql} AS run, pg_logical_emit_message(true, '${canaryName}', '${token}'::text) - '0/0' AS end_bytes
WHERE ${isWritableSql} AND pg_try_advisory_xact_lock(hashtext('${canaryName}'), ${slot})`;
}

/** Returns the last token that a server in this state has. */
export function findLastToken(
  written: readonly WrittenMessage[],
  { run, inheritedBytes, isStandby }: WalState,
): string | null {
  const own = isStandby ? undefined : written.findLast((one) => one.run === run);
  return (own ?? written.findLast(({ endBytes }) => endBytes < inheritedBytes))?.token ?? null;
}

export function createCanaryServer(
  engine: PostgresqlEngineId,
  memory: CanaryMemory,
  { member, node }: Pick<CanaryServer, "member" | "node">,
  login: PostgresLogin & { readonly target: { readonly kind: "tcp" } },
): CanaryServer {
  const address = `${login.target.host}:${login.target.port}`;
  // Nothing is prepared or set for the session, because the address may be that of a connection pooler.
  const select = async (send: CanarySender, statement: string): Promise<SqlRow | undefined> =>
    parseSqlRows("the canary's request", await send({ kind: "postgres", login, statement }))[0];
  return {
    member,
    node,
    address,
    read: async (send) => {
      const readCount = memory.readCounts.get(address) ?? 0;
      const checksSlots = readCount % slotCheckEvery === 0;
      const row = await select(send, checksSlots ? `${stateSql}, ${capturingSlotsSql}` : stateSql);
      if (row === undefined) throw new ParseError("the canary's request", "no row");
      // A session outlives its role, which another installation may have dropped.
      if (!row.flag("has_role")) throw createMissingObjectError();
      const acceptsWrites = row.flag("accepts_writes");
      const slots = checksSlots && acceptsWrites ? row.textOrNull("capturing_slots") : null;
      if (slots !== null)
        throw new ValueUnavailableError(
          createMessage(`${engine}/canary.captured`, { slots, database: login.database }),
        );
      if (acceptsWrites) memory.readCounts.set(address, readCount + 1);
      const state = {
        run: row.text("run"),
        inheritedBytes: row.number("inherited_bytes"),
        isStandby: row.flag("is_standby"),
      };
      return { token: findLastToken(memory.written, state) ?? beforeFirstToken, acceptsWrites };
    },
    write: async (send, slot, token) => {
      const row = await select(send, buildWriteSql(slot, token));
      if (row === undefined) throw new RequestRefusedError(createMessage(`${engine}/canary.commit-waits`, { address }));
      const added = { token, endBytes: row.number("end_bytes"), run: row.text("run") };
      const isContinued = (memory.written.at(-1)?.endBytes ?? 0) < added.endBytes;
      const earlier = isContinued ? memory.written : memory.written.filter(({ endBytes }) => endBytes < added.endBytes);
      memory.written = [...earlier.slice(1 - maxWritten), added];
    },
  };
}
