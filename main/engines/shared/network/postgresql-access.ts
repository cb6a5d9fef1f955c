import type { ClientAccess, LoginRefusal } from "../../../../contract/model/client-access";

/**
 * ```
 * FATAL:  password authentication failed for user "shop"
 * DETAIL:  User "shop" has an expired password.
 * FATAL:  no pg_hba.conf entry for host "10.0.0.7", user "shop", database "shop", no encryption
 * FATAL:  role "shop" is not permitted to log in
 * shop@shop FATAL:  remaining connection slots are reserved for non-replication superuser connections
 * ```
 * The last kind has its own finding. Of the others, those that name no account are known by Debian's `log_line_prefix`.
 */
export const refusalPatterns: readonly (readonly [LoginRefusal["reason"], RegExp])[] = [
  ["password", /FATAL: .*authentication failed for user "(?<account>[^"]+)"/],
  ["expired", /DETAIL: {2}User "(?<account>[^"]+)" has an expired password/],
  ["host", /FATAL: .*pg_hba\.conf (?:entry|rejects connection) for host "(?<host>[^"]+)", user "(?<account>[^"]+)"/],
  ["locked", /FATAL: .*role "(?<account>[^"]+)" is not permitted to log in/],
  ["limit", /FATAL: .*too many connections for role "(?<account>[^"]+)"/],
  [
    "locked",
    /\] (?<account>[^\s@]+)@\S+ FATAL: .*(?:permission denied for database|is not currently accepting connections)/,
  ],
  ["limit", /\] (?<account>[^\s@]+)@\S+ FATAL: .*too many connections for database/],
];

/** PostgreSQL counts no refused logins, and only logs them. */
export const postgresAccess: ClientAccess = { parseRefusal };

function parseRefusal(line: string): Omit<LoginRefusal, "atMs"> | null {
  for (const [reason, pattern] of refusalPatterns) {
    const { account, host = null } = pattern.exec(line)?.groups ?? {};
    if (account !== undefined) return { account, host, reason };
  }
  return null;
}
