import { compareVersionToBound } from "../../shared/versions";
import type { ServerVariables } from "../reading/server-state";

/** Builds the statements that let an account monitor a server. `account` is `user@host`, as CURRENT_USER() returns it. */
export function buildMonitoringGrant({ flavor, version, group }: ServerVariables, account: string): string {
  const quote = (name: string): string => `'${name.replaceAll("'", "''")}'`;
  const at = account.lastIndexOf("@");
  const grantee = at < 0 ? quote(account) : `${quote(account.slice(0, at))}@${quote(account.slice(at + 1))}`;
  // MariaDB 10.5.2 split REPLICATION CLIENT, and 10.5.9 added a privilege that only reads the replica's status.
  const replicaStatus = compareVersionToBound(version, "10.5.9") === -1 ? "REPLICATION SLAVE ADMIN" : "SLAVE MONITOR";
  const privileges = flavor === "mysql" ? "REPLICATION CLIENT" : `BINLOG MONITOR, ${replicaStatus}`;
  const tables = group === null ? "" : ` GRANT SELECT ON performance_schema.* TO ${grantee};`;
  return `GRANT PROCESS, ${privileges} ON *.* TO ${grantee};${tables}`;
}
