import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import type { Step } from "../../api/recovery";
import { compareVersionToBound } from "../../shared/versions";
import { isRunning, listRunningServers, type MysqlSnapshot, type RunningServer } from "../snapshot";
import type { Dialect } from "./sql";

/** Lists what a change of role needs at least. Each entry has a privilege, and then those that can stand in for it. */
function listNeededPrivileges(
  { flavor, version }: Dialect,
  persists: boolean,
): readonly (readonly [string, ...string[]])[] {
  const isBefore = (bound: string): boolean => compareVersionToBound(version, bound) === -1;
  if (isBefore(flavor === "mysql" ? "8.0" : "10.5.2")) return [["RELOAD"], ["SUPER"]];
  // SUPER does not allow SET PERSIST_ONLY.
  if (flavor === "mysql" && persists)
    return [
      ["RELOAD"],
      ["REPLICATION_SLAVE_ADMIN", "SUPER"],
      ["SYSTEM_VARIABLES_ADMIN"],
      ["PERSIST_RO_VARIABLES_ADMIN"],
    ];
  if (flavor === "mysql")
    return [["RELOAD"], ["REPLICATION_SLAVE_ADMIN", "SUPER"], ["SYSTEM_VARIABLES_ADMIN", "SUPER"]];
  // MariaDB 10.11 took READ_ONLY ADMIN out of SUPER, and 11.0 the others.
  const superUntil = (bound: string): readonly string[] => (isBefore(bound) ? ["SUPER"] : []);
  return [["RELOAD"], ["REPLICATION SLAVE ADMIN", ...superUntil("11.0")], ["READ_ONLY ADMIN", ...superUntil("10.11")]];
}

/** Returns null also if the privileges were not read, as in a regular poll. */
export function findMissingPrivileges(
  { member, ownAccount, grants }: RunningServer,
  needed: ReturnType<typeof listNeededPrivileges>,
): Message | null {
  if (ownAccount.kind !== "value") return null;
  const { user, host, privileges, mayHaveRole } = ownAccount.value;
  if (mayHaveRole && grants.kind !== "value") return null;
  const held = [...privileges, ...(mayHaveRole && grants.kind === "value" ? grants.value : [])];
  const missing = needed
    .filter((choices) => ![...choices, "ALL PRIVILEGES"].some((one) => held.includes(one)))
    .map(([name]) => name);
  const grant = `GRANT ALL PRIVILEGES ON *.* TO ${quoteMysqlString(user)}@${quoteMysqlString(host)} WITH GRANT OPTION;`;
  return missing.length === 0
    ? null
    : createMessage("mysql/lacks-privileges", { member, user, privileges: missing.join(", "), grant });
}

/**
 * Refuses steps whose statements Evenkeel's database account may not run. A failover would otherwise fail after it has
 * fenced the old primary. Accounts are replicated, so the running servers answer for one that is stopped.
 */
export function listPrivilegeBlockers(snapshot: MysqlSnapshot, steps: readonly Step[]): readonly Message[] {
  const nodes = steps.filter(({ effect }) => effect.kind === "mysql").map(({ node }) => node);
  const involved = snapshot.servers.filter(({ node }) => nodes.includes(node));
  const users = involved.map(({ memberConfig }) => memberConfig.settings.user);
  const asked = involved.every(isRunning)
    ? involved
    : listRunningServers(snapshot).filter(({ memberConfig }) => users.includes(memberConfig.settings.user));
  const persists = steps.some(
    ({ effect }) => effect.kind === "mysql" && effect.statement.startsWith("SET PERSIST_ONLY"),
  );
  return asked
    .flatMap((server) => findMissingPrivileges(server, listNeededPrivileges(server.memberState.state, persists)) ?? [])
    .slice(0, 1);
}
