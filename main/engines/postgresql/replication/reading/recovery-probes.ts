import { createMessage } from "../../../../../contract/i18n/message";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";

/** The functions that pg_rewind calls on the source server. */
export const pgRewindRequiredFunctions = [
  "pg_ls_dir(text, boolean, boolean)",
  "pg_stat_file(text, boolean)",
  "pg_read_binary_file(text)",
  "pg_read_binary_file(text, bigint, bigint, boolean)",
].map((signature) => `pg_catalog.${signature}`);

export const pgRewindCapableRolesSql = `SELECT rolname AS name FROM pg_roles WHERE rolcanlogin AND (rolreplication OR rolsuper)
${pgRewindRequiredFunctions.map((signature) => ` AND has_function_privilege(oid, '${signature}', 'EXECUTE')`).join("\n")}`;

/** Lists the tablespaces that are outside the data directory. */
export const externalTablespacesSql = `SELECT spcname AS name FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%' ORDER BY 1`;

/**
 * SQL that returns true if the current role cannot log in from other hosts, because it has no password and every
 * network rule in pg_hba.conf requires one. It must run as a superuser.
 */
export const roleLacksRemoteLoginSql = `SELECT rolpassword IS NULL AND NOT EXISTS (SELECT FROM pg_hba_file_rules WHERE type <> 'local'
 AND auth_method NOT IN ('md5', 'scram-sha-256', 'password', 'reject') AND address NOT IN ('127.0.0.1', '::1', 'localhost')) AS local_only
FROM pg_authid WHERE rolname = current_user`;

export function parseRoleLacksRemoteLogin(text: string): boolean {
  const [row] = parseSqlRows("whether the user has a password", text);
  if (row === undefined) throw new ParseError("whether the user has a password", text);
  return row.flag("local_only");
}

/**
 * Builds a script that checks whether pg_rewind and pg_basebackup are installed, using only shell builtins. Pass null
 * for a server in a container, because its programs cannot be checked while the container is stopped.
 */
export function buildMissingProgramsScript(binDirectory: string | null): string {
  if (binDirectory === null) return "echo container";
  return `d=${quoteShellArgs([binDirectory])}
if [ -x "$d" ]; then for name in pg_rewind pg_basebackup; do [ -e "$d/$name" ] || echo "missing $name"; done; echo end; else echo closed; fi`;
}

/**
 * Parses the names of the PostgreSQL programs that are not installed. The input has lines such as `missing pg_rewind`,
 * followed by `end`.
 */
export function parseMissingPrograms(text: string): readonly string[] {
  const lines = text.trim().split("\n");
  if (lines[0] === "container" || lines[0] === "closed")
    throw new ValueUnavailableError(createMessage("postgresql/programs-not-seen"));
  if (lines.at(-1) !== "end") throw new ParseError("the installed programs", text);
  return lines.slice(0, -1).map((line) => line.replace("missing ", ""));
}
