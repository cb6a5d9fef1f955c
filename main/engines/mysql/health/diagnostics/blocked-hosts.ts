// Finds a client host that the server has blocked. The server refuses it before any login, and logs no reason.
import { groupBy } from "../../../../../contract/logic/lists";
import { listRecentEntries } from "../../../../../contract/logic/log-errors";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../../contract/model/logs";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause, quoteLine, selectSubject } from "../../../shared/investigate/causes";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import type { MysqlServer, MysqlSnapshot } from "../../snapshot";
import { findSubject, query } from "./sessions";
import { getHostFlushStatement } from "./threads";

const settingsStatement =
  "SELECT @@max_connect_errors AS max_errors, @@skip_name_resolve + 0 AS skips_names, @@performance_schema + 0 AS has_cache";
const blockedStatement = `SELECT COALESCE(HOST, IP) AS address FROM performance_schema.host_cache
WHERE SUM_CONNECT_ERRORS >= @@max_connect_errors AND COUNT_HOST_BLOCKED_ERRORS > 0 ORDER BY COUNT_HOST_BLOCKED_ERRORS DESC LIMIT 1`;

/** `Aborted connection 0 to db: 'unconnected' user: 'unauthenticated' host: 'web1' (This connection closed normally without authentication)` */
const abortPattern = /Aborted connection \d+ to db: 'unconnected' user: 'unauthenticated' host: '([^']{1,255})'/;
const lookBackMs = 10 * 60_000;

export async function checkBlockedHosts(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const [server, investigated] = [findSubject(inquiry), selectSubject(inquiry)[0]];
  if (server === null || investigated === undefined) return {};
  const rows = await query(inquiry, server, settingsStatement);
  if (rows.kind !== "value") return { unread: [rows.reason] };
  const [settings] = rows.value;
  // A server that resolves no names has no host cache, and so blocks nobody.
  if (settings === undefined || settings.number("skips_names") === 1) return {};

  const blocked = settings.number("has_cache") === 1 ? await query(inquiry, server, blockedStatement) : null;
  if (blocked?.kind === "value") return { causes: blocked.value.map((row) => blame(server, row.text("address"))) };
  // MariaDB hides the cache by default, but logs each connection that ends before its login.
  const { lines, problem } = await inquiry.readLog(investigated);
  if (problem !== null) return { unread: [problem] };
  const recent = listRecentEntries(lines, inquiry.finding.firstSeenAt - lookBackMs).map(([head]) => head);
  return { causes: listSuspects(server, recent, settings.number("max_errors")) };
}

/** Once a host is blocked, the server logs its address in place of its name, so a second suspect may be the same. */
function listSuspects(server: MysqlServer, log: readonly LogLine[], maxErrors: number): readonly Cause[] {
  const findHost = ({ text }: LogLine): string => abortPattern.exec(text)?.[1] ?? "";
  const aborts = log.filter((line) => findHost(line) !== "" && !isLocalOnlyAddress(findHost(line)));
  return groupBy(aborts, findHost)
    .filter(({ length }) => length >= maxErrors)
    .slice(0, 1)
    .map((own) => ({ ...blame(server, findHost(own[0])), certainty: "likely", quotes: own.slice(-1).map(quoteLine) }));
}

function blame(server: MysqlServer, address: string): Cause {
  const commands = [{ node: server.node, place: "client" as const, text: getHostFlushStatement(server) }];
  return createCause("mysql/cause.host-blocked", { source: server.member, address }, { commands, recoveries: [] });
}
