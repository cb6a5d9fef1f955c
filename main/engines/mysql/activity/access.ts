import type { ClientAccess, LoginRefusal } from "../../../../contract/model/client-access";
import type { MysqlServer } from "../snapshot";

/** MariaDB logs refused logins by default, and MySQL 8 only with `log_error_verbosity = 3`. */
export function describeMysqlAccess({ status }: MysqlServer, servers: readonly MysqlServer[]): ClientAccess {
  const isReplicationUser = (account: string): boolean =>
    servers.some(({ lastState }) => lastState?.channels.some(({ user }) => user === account));
  return {
    refusedCount: status.kind === "value" ? status.value.failureCounters.get("Aborted_connects") : undefined,
    parseRefusal: (line) => {
      const refusal = parseRefusal(line);
      return refusal === null || isReplicationUser(refusal.account) ? null : refusal;
    },
  };
}

/** `2026-12-31 14:20:07 41 [Warning] Access denied for user 'shop'@'10.0.0.7' (using password: YES)` */
function parseRefusal(line: string): Omit<LoginRefusal, "atMs"> | null {
  const [, account, host = null] = /Access denied for user '([^']+)'@'([^']+)'/.exec(line) ?? [];
  if (account === undefined) return null;
  return { account, host, reason: /Account is (?:locked|blocked)| to database /.test(line) ? "locked" : "password" };
}
