// Names the sessions behind a finding.
import { readFacts } from "../../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../../contract/i18n/message";
import type { ConnectionHolderFacts } from "../../../../../../contract/model/message-facts";
import { parseSqlRows } from "../../../../../remote/probe/parse/rows";
import { loadScript } from "../../../../../remote/ssh/script";
import type { Check } from "../../../../api/investigation";
import { checkEach, createCause, selectSubject } from "../../../../shared/investigate/causes";
import {
  blameConnectionHolder,
  checkClientHosts,
  type ConnectionHolder,
} from "../../../../shared/investigate/check-clients";
import { createSqlProbeFactory } from "../../reading/probes";
import { createPauseStateProbe, listMissingLimits } from "../../recovery/resume-replay";
import type { PostgresTopology } from "./server";

const script = loadScript(new URL("./count-sessions.sh", import.meta.url));

/** Reads the process titles, which needs no connection. */
export function checkConnectionHolders<S>({ engine, findDetails }: PostgresTopology<S>): Check<S> {
  return (inquiry) =>
    checkEach(selectSubject(inquiry), async (server) => {
      const details = findDetails(inquiry.snapshot, server.member);
      if (details === null) return {};
      const command = { argv: ["/bin/sh", "-c", script, "sh", String(details.pid ?? -1)] } as const;
      const reading = await inquiry.read(server.node, { ask: { kind: "run", command }, parse: parseSessionCounts });
      const counts = reading.kind === "value" ? reading.value : [];
      const total = counts.reduce((sum, { count }) => sum + count, 0);
      const byHost = await checkClientHosts(inquiry, server, details.port);
      // A connection that never logs in takes a slot too, but its process has no title.
      const openCount = readFacts<ConnectionHolderFacts>(byHost.causes?.[0]?.message.facts).total ?? 0;
      if (total === 0 || openCount > 2 * total) return byHost;
      return blameConnectionHolder(server.member, counts, ({ name: account, count }) =>
        createCause(`${engine}/cause.clients`, { member: server.member, account, count, total }),
      );
    });
}

/** Parses lines such as `87 app@10.0.0.9`, largest first. */
function parseSessionCounts(text: string): readonly ConnectionHolder[] {
  return [...text.matchAll(/^(\d+) (\S+)$/gm)].map(([, count, name = ""]) => ({ name, count: Number(count) }));
}

/** Fewer locks fill no table, so their holder has already let go. */
const minLockTableSize = 1_000;
const accountSql = "concat(usename, '@', coalesce(host(client_addr), 'local'))";
const terminateSql = "format('SELECT pg_terminate_backend(%s);', pid)";

/**
 * Each statement returns at most one row, with the columns `holder` and `command`. `pg_blocking_pids` returns nothing for
 * the startup process.
 */
const holderStatements = {
  "idle-session": `SELECT concat(pid, ' (', ${accountSql}, ')') AS holder, ${terminateSql} AS command FROM pg_stat_activity
 WHERE state LIKE 'idle in transaction%' ORDER BY state_change LIMIT 1`,
  "replay-conflict": `SELECT concat(pid, ' (', ${accountSql}, ')') AS holder, ${terminateSql} AS command
 FROM pg_stat_activity a, (SELECT pid AS startup, wait_event_type AS kind, wait_event AS event FROM pg_stat_activity WHERE backend_type = 'startup') s
 WHERE CASE WHEN kind = 'Lock' THEN pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (locktype, database, relation)
   WHERE wanted.pid = startup AND NOT wanted.granted AND held.granted AND held.pid <> startup)
  ELSE event = 'RecoveryConflictSnapshot' AND backend_xmin IS NOT NULL AND backend_type = 'client backend' AND pid <> pg_backend_pid() END
 ORDER BY age(backend_xmin) DESC NULLS LAST LIMIT 1`,
  "old-snapshot": `SELECT holder, command FROM (
 SELECT concat('PID ', pid, ' (', ${accountSql}, ')') AS holder, ${terminateSql} AS command, greatest(age(backend_xmin), age(backend_xid)) AS age
  FROM pg_stat_activity WHERE backend_type = 'client backend'
 UNION ALL SELECT 'pg_replication_slots: ' || slot_name, NULL, greatest(age(xmin), age(catalog_xmin)) FROM pg_replication_slots
 UNION ALL SELECT 'pg_prepared_xacts: ' || gid, NULL, age(transaction) FROM pg_prepared_xacts
) holders WHERE age > current_setting('autovacuum_freeze_max_age')::bigint ORDER BY age DESC LIMIT 1`,
};

export function checkHolder<S>(
  { engine, findDetails }: PostgresTopology<S>,
  kind: keyof typeof holderStatements,
): Check<S> {
  const parse = (text: string) =>
    parseSqlRows("the sessions", text).map((row) => ({ holder: row.text("holder"), text: row.textOrNull("command") }));
  return (inquiry) =>
    checkEach(selectSubject(inquiry), async ({ member, node }) => {
      const login = findDetails(inquiry.snapshot, member)?.login;
      if (login === undefined) return {};
      const reading = await inquiry.read(node, createSqlProbeFactory(login)(holderStatements[kind], parse));
      if (reading.kind !== "value") return { unread: [reading.reason] };
      const causes = reading.value.map(({ holder, text }) =>
        createCause(
          `${engine}/cause.${kind}`,
          { member, holder },
          { commands: text === null ? [] : [{ node, place: "client" as const, text }] },
        ),
      );
      return { causes };
    });
}

/** The views join shared catalogues, whose locks cannot be had while the table is full. So this has no role's name. */
const lockHoldersSql = `SELECT concat(coalesce(host(a.client_addr), 'local'), ' (' || nullif(a.application_name, '') || ')') AS client,
 count(*) AS count, count(*) FILTER (WHERE l.locktype = 'advisory') AS advisory, min(l.pid) AS pid
FROM pg_lock_status() l JOIN pg_stat_get_activity(NULL) a ON a.pid = l.pid WHERE NOT l.fastpath GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

/** Ending the session is no repair: its locks may guard work, and the application takes new ones. */
export function checkLockHolder<S>({ engine, findDetails }: PostgresTopology<S>): Check<S> {
  const parse = (text: string) =>
    parseSqlRows("the locks", text).map((row) => ({
      client: row.text("client"),
      count: row.number("count"),
      advisoryCount: row.number("advisory"),
      pid: row.text("pid"),
    }));
  return (inquiry) =>
    checkEach(selectSubject(inquiry), async ({ member, node }) => {
      const login = findDetails(inquiry.snapshot, member)?.login;
      if (login === undefined) return {};
      const reading = await inquiry.read(node, createSqlProbeFactory(login)(lockHoldersSql, parse));
      if (reading.kind !== "value") return { unread: [reading.reason] };
      const [largest] = reading.value;
      const total = reading.value.reduce((sum, { count }) => sum + count, 0);
      if (largest === undefined || total < minLockTableSize) return {};
      const kind = largest.advisoryCount > total / 2 ? "advisory-locks" : "many-locks";
      return { causes: [createCause(`${engine}/cause.${kind}`, { member, ...largest, total })] };
    });
}

/** Replay pauses for one of three reasons, and only a pause on request may be resumed. */
export function checkPause<S>({ engine, listPaused, raiseLimits }: PostgresTopology<S>): Check<S> {
  return (inquiry) =>
    checkEach(selectSubject(inquiry), async ({ member, node }) => {
      const standby = listPaused(inquiry.snapshot).find((one) => one.member === member);
      if (standby === undefined) return {};
      const state = await inquiry.read(node, createPauseStateProbe(standby.login));
      if (state.kind !== "value") return { unread: [state.reason] };
      const { target } = state.value;
      if (target !== null) {
        const repair = createMessage(`${engine}/replay.at-target`, { target });
        return {
          causes: [createCause(`${engine}/cause.recovery-target`, { member, target }, { repair, recoveries: [] })],
        };
      }
      const limits = listMissingLimits(standby);
      if (limits === null) return { unread: [createMessage(`${engine}/replay.limits-unread`, { member })] };
      if (limits.length === 0) return { causes: [createCause(`${engine}/cause.paused-on-request`, { member })] };
      const facts = { member, limits: limits.join(", ") };
      return { causes: [createCause(`${engine}/cause.limits`, facts, raiseLimits(standby, limits))] };
    });
}
