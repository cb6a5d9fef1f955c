import { parseRows } from "../../probe/parse/rows";

/** The functions that pg_rewind calls on the source server. */
export const rewindFunctions = [
  "pg_ls_dir(text, boolean, boolean)",
  "pg_stat_file(text, boolean)",
  "pg_read_binary_file(text)",
  "pg_read_binary_file(text, bigint, bigint, boolean)",
].map((signature) => `pg_catalog.${signature}`);

export const rewindRolesStatement = `SELECT rolname AS name FROM pg_roles WHERE rolcanlogin AND (rolreplication OR rolsuper)
${rewindFunctions.map((signature) => ` AND has_function_privilege(oid, '${signature}', 'EXECUTE')`).join("\n")}`;

/**
 * Databases with unlogged relations. `pg_class` would show only the database of the session, so this looks for init forks, which standbys
 * have too.
 */
export const unloggedStatement = String.raw`SELECT datname AS name FROM pg_database d WHERE EXISTS (
 SELECT FROM (SELECT 'base' UNION ALL
   SELECT 'pg_tblspc/' || t || '/' || v FROM pg_ls_dir('pg_tblspc', true, false) t, pg_ls_dir('pg_tblspc/' || t, true, false) v
  ) spaces(path), pg_ls_dir(path || '/' || d.oid, true, false) file WHERE file LIKE '%\_init') ORDER BY 1`;

/** `[{"name":"orders"}]` */
export function parseNames(text: string): readonly string[] {
  return parseRows("a list of names", text).map((row) => row.text("name"));
}
