// Finds a replication login that a streaming standby could not use again. The standby has both the password and the
// primary's verifier, so it compares them itself: no login is attempted, and no secret leaves the server.
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { HbaRule } from "./hba-rules";
import { isLoopback } from "../../../shared/network/loopback";

export interface StaleLogin {
  readonly user: string;
  readonly fault: "password" | "expired" | "rights";
}

const field = String.raw`((?:[^:\\]|\\.)*)`;
const unescape = (text: string): string => String.raw`regexp_replace(${text}, E'\\\\(.)', E'\\1', 'g')`;
/** Writes a regular expression or a path as a literal whose meaning does not depend on standard_conforming_strings. */
const quotePattern = (pattern: string): string => `E'${pattern.replace(/['\\]/g, "$&$&")}'`;

function selectOption(connection: string, keyword: string): string {
  const pattern = String.raw`(?:^|\s)${keyword}\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s\\'])(?:[^\s\\]|\\.)*))`;
  return `(SELECT ${unescape("coalesce(m[1], m[2])")} FROM regexp_match(${connection}, ${quotePattern(pattern)}) m)`;
}

export const configuredUserSql = `SELECT ${selectOption("current_setting('primary_conninfo')", "user")} AS name`;

/** HMAC pads its key to 64 bytes, and combines each with 0x36 for the inner hash and with 0x5c for the outer one. */
function selectPads(key: string): string {
  const pad = (mask: number): string =>
    `decode(string_agg(lpad(to_hex(CASE WHEN i < length(${key}) THEN get_byte(${key}, i) ELSE 0 END # ${mask}), 2, '0'), '' ORDER BY i), 'hex')`;
  return `(SELECT ${pad(0x36)} AS inner_pad, ${pad(0x5c)} AS outer_pad FROM generate_series(0, 63) i)`;
}

const hmac = (message: string): string => `sha256(outer_pad || sha256(inner_pad || ${message}))`;
const toBits = (bytes: string): string => `('x' || encode(${bytes}, 'hex'))::bit(256)`;

/** Matches `replication: {username: replicator, password: secret}`, also as a block. Escapes and anchors are not read. */
const patroniPasswordPattern = String.raw`\yreplication:[\s{]*(?:(?:username|ssl\w+):[ \t]*[^\s,]+[\s,]+)*password:[ \t]*(?:"([^"\\]*)"|'([^']*)'|([^\s"'#,{}&*!|>][^\s,}]*))[ \t]*(?:[}#\r\n]|,\s|$)`;

/**
 * Patroni rewrites its password file only once the replica has disconnected. Until then, a configuration that it has reloaded
 * since, which also reloads PostgreSQL, holds the password of the next connection.
 */
function selectReloadedPassword(patroniFile: string): string {
  if (patroniFile === "") return "";
  const file = quotePattern(patroniFile);
  return `WHEN (SELECT NOT isdir AND modification BETWEEN (pg_stat_file(passfile, true)).modification AND pg_conf_load_time() FROM pg_stat_file(${file}, true))
  THEN (SELECT coalesce(m[1], m[2], m[3]) FROM regexp_match(pg_read_file(${file}, 0, 262144, true), ${quotePattern(patroniPasswordPattern)}) m) `;
}

/**
 * Derives SCRAM's ServerKey as RFC 5802 describes, which takes some 20 ms. A password that is not ASCII would need
 * SASLprep, and one in a URI or in the environment is not found, so those are not judged.
 */
export const buildStaleLoginSql = (patroniFile: string): string => `WITH RECURSIVE receiver AS (
 SELECT conninfo, sender_host, sender_port, ${selectOption("conninfo", "user")} AS login, ${selectOption("conninfo", "passfile")} AS passfile
 FROM pg_stat_wal_receiver WHERE status = 'streaming' LIMIT 1
), account AS MATERIALIZED (
 SELECT rolname, rolpassword, rolvaliduntil < now() AS is_expired, rolcanlogin AND (rolreplication OR rolsuper) AS has_rights,
  regexp_match(rolpassword, '^SCRAM-SHA-256[$]([0-9]{1,4}):([^$]+)[$][^:]+:(.+)$') AS scram,
  substring(CASE ${selectReloadedPassword(patroniFile)}WHEN conninfo ~ '(^| )password=' THEN ${selectOption("current_setting('primary_conninfo')", "password")} ELSE (
   SELECT ${unescape("f[5]")} FROM regexp_split_to_table(pg_read_file(passfile, 0, 65536, true), E'\\r?\\n') WITH ORDINALITY lines(line, at),
    regexp_match(line, ${quotePattern(`^${Array(5).fill(field).join(":")}`)}) f
   WHERE ${unescape("f[1]")} IN ('*', sender_host) AND f[2] IN ('*', sender_port::text) AND f[3] IN ('*', 'replication') AND ${unescape("f[4]")} IN ('*', login)
   ORDER BY at LIMIT 1) END FROM '^[ -~]{1,64}$') AS secret
 FROM receiver JOIN pg_authid ON rolname = login LIMIT 1
), rounds AS (
 SELECT scram[1]::int - 1 AS remaining, inner_pad, outer_pad, u, ${toBits("u")} AS salted
 FROM account, LATERAL ${selectPads("convert_to(secret, 'UTF8')")} pads, ${hmac("decode(scram[2], 'base64') || int4send(1)")} u WHERE secret IS NOT NULL AND scram IS NOT NULL
 UNION ALL SELECT remaining - 1, inner_pad, outer_pad, v, (salted # ${toBits("v")})::bit(256) FROM rounds, ${hmac("u")} v WHERE remaining > 0
), derived AS (
 SELECT encode(${hmac("'Server Key'::bytea")}, 'base64') AS server_key
 FROM (SELECT substring(varbit_send(salted) FROM 5) AS key FROM rounds WHERE remaining = 0 LIMIT 1) last, LATERAL ${selectPads("key")} pads
)
SELECT rolname AS name, CASE WHEN NOT has_rights THEN 'rights' WHEN is_expired THEN 'expired'
 WHEN rolpassword LIKE 'md5%' AND rolpassword <> 'md5' || md5(secret || rolname) OR scram[3] <> (SELECT server_key FROM derived) THEN 'password' END AS fault
FROM account`;

/** Parses `[{"name":"replicator","fault":"password"}]`. Returns null if nothing is known to be wrong. */
export function parseStaleLogin(text: string): StaleLogin | null {
  const [row] = parseSqlRows("the replication login", text);
  const fault = (["password", "expired", "rights"] as const).find((one) => one === row?.textOrNull("fault"));
  return row === undefined || fault === undefined ? null : { user: row.text("name"), fault };
}

/** Returns true if every rule that can admit this user's standby asks for the role's own password. */
export function requiresPassword(rules: readonly HbaRule[], user: string): boolean {
  return rules
    .filter(
      (rule) =>
        rule.type !== "local" && rule.database === "replication" && !isLoopback(rule.address.replace(/\/.*/, "")),
    )
    .filter((rule) => rule.user === user || /^(?:all$|[+/])/.test(rule.user))
    .every(({ method }) => ["password", "md5", "scram-sha-256", "reject"].includes(method));
}
