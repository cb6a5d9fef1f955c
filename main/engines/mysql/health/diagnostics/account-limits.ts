// Finds an account that holds all the connections that it may have. The server counts its further logins as failed, and logs none.
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import type { MysqlSnapshot } from "../../snapshot";
import { findSubject, query } from "./sessions";

/** A name that has accounts for several hosts with different limits is left out, because a session does not show which is its own. */
const limitsStatement = `SELECT User AS account, MAX(IF(max_user_connections = 0, @@global.max_user_connections, max_user_connections)) AS maximum
FROM mysql.user GROUP BY 1 HAVING maximum > 0 AND MIN(max_user_connections) = MAX(max_user_connections) LIMIT 1000`;

const sessionsStatement = `SELECT USER AS account, COUNT(*) AS count, SUM(COMMAND = 'Sleep') AS idle
FROM information_schema.PROCESSLIST GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

export async function checkAccountLimits(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const server = findSubject(inquiry);
  if (server === null) return {};
  const limits = await query(inquiry, server, limitsStatement);
  if (limits.kind !== "value") return { unread: [limits.reason] };
  if (limits.value.length === 0) return {};
  const sessions = await query(inquiry, server, sessionsStatement);
  if (sessions.kind !== "value") return { unread: [sessions.reason] };
  const maxima = new Map(limits.value.map((row) => [row.text("account"), row.number("maximum")]));
  // An administrator may exceed the global limit, and is then not refused.
  const full = sessions.value.find((row) => row.number("count") === maxima.get(row.text("account")));
  if (full === undefined) return {};
  const facts = { account: full.text("account"), count: full.number("count"), idle: full.number("idle") };
  return { causes: [createCause("mysql/cause.account-limit", facts, { certainty: "likely" })] };
}
