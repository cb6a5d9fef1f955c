/**
 * A regex for the libpq keywords whose values are secrets. `passfile` and `sslkey` are left out, because their values
 * are only file paths.
 */
export const secretConninfoKeywords = "(ssl)?password|oauth_client_secret|scram_(client|server)_key";

export type ConnectionOptions = ReadonlyMap<string, string>;

export function isConnectionUri(connection: string): boolean {
  return /^postgres(ql)?:\/\//.test(connection);
}

const secretKeyword = new RegExp(`^(${secretConninfoKeywords})$`, "i");
/** One assessment asks for each standby's connection string many times. */
const recentlyParsed = new Map<string, ConnectionOptions>();
const maxRecentlyParsed = 64;

/** Parses either form of a libpq connection string and drops its secrets. As in libpq, the last value of a keyword wins. */
export function parseConninfo(connection: string | null): ConnectionOptions {
  if (connection === null) return new Map();
  const known = recentlyParsed.get(connection);
  if (known !== undefined) return known;
  if (recentlyParsed.size === maxRecentlyParsed) recentlyParsed.clear();
  const options = isConnectionUri(connection) ? parseUri(connection) : parseKeywords(connection);
  const parsed = new Map(options.filter(([keyword]) => !secretKeyword.test(keyword)));
  recentlyParsed.set(connection, parsed);
  return parsed;
}

type Option = readonly [keyword: string, value: string];

/** Parses the keyword form, such as `host=10.0.0.5 port = 5432 user='re plicator'`. */
function parseKeywords(connection: string): readonly Option[] {
  return [...connection.matchAll(/(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'?|((?:[^\s\\]|\\.)*))/g)].map(
    ([, keyword = "", quoted, bare]) => [keyword, (quoted ?? bare ?? "").replace(/\\(.)/g, "$1")],
  );
}

/**
 * Parses the URI form, such as `postgresql://user@a:5432,[::1]:5433/db?sslmode=require`. The URL class cannot be used
 * because it rejects multiple hosts.
 */
function parseUri(uri: string): readonly Option[] {
  const [, user = "", servers = "", database = "", query = ""] =
    /^\w+:\/\/(?:([^:@/]*)(?::[^@/]*)?@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s.exec(uri) ?? [];
  const addresses = servers.split(",").map((server) => /^(?:\[(.*)\]|([^:]*))(?::(\d*))?$/.exec(server) ?? []);
  const fixed: readonly Option[] = [
    ["user", user],
    ["host", addresses.map(([, bracketed, name]) => bracketed ?? name ?? "").join(",")],
    ["port", addresses.map(([, , , port]) => port ?? "").join(",")],
    ["dbname", database],
  ];
  const parameters = [...query.matchAll(/([^&=]+)=([^&]*)/g)].map(([, name = "", value = ""]): Option => [name, value]);
  return [...fixed.filter(([, value]) => !/^,*$/.test(value)), ...parameters].map(([keyword, value]) => [
    keyword,
    value.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString("utf8")),
  ]);
}

export function formatConninfo(options: Iterable<Option>): string {
  return [...options].map(([keyword, value]) => `${keyword}=${quoteValue(value)}`).join(" ");
}

function quoteValue(value: string): string {
  return /^[A-Za-z0-9_.:/-]+$/.test(value) ? value : `'${value.replace(/['\\]/g, "\\$&")}'`;
}

/**
 * Matches a libpq `keyword = value` pair, escaped for use in an SQL literal. The value is quoted or ends at a space,
 * and may contain backslash escapes.
 */
const optionPattern = String.raw`(\w+)\s*=\s*('(?:[^'\\]|\\.)*'?|(?:[^\s\\]|\\.)*)`.replaceAll("'", "''");

/**
 * Builds an SQL expression that returns a connection string without its secrets. They are removed on the server, so
 * they never appear in a poll result.
 */
export function buildRedactedConninfoSql(setting: string): string {
  return String.raw`CASE WHEN ${setting} ~ '^postgres(ql)?://' THEN regexp_replace(regexp_replace(${setting},
  '^(\w+://[^:@/]*):[^@/]*@', '\1@'), '([?&])(${secretConninfoKeywords})=[^&]*', '\1\2=', 'gi')
  WHEN ${setting} IS NOT NULL THEN (SELECT coalesce(string_agg(w.part[1] || '=' || w.part[2], ' ' ORDER BY w.at), '')
   FROM regexp_matches(${setting}, '${optionPattern}', 'g') WITH ORDINALITY w(part, at) WHERE w.part[1] !~* '^(${secretConninfoKeywords})$') END`;
}

export function buildConninfoHasSecretsSql(setting: string): string {
  return String.raw`(CASE WHEN ${setting} ~ '^postgres(ql)?://' THEN ${setting} ~* '^\w+://[^:@/]*:[^@/]*@|[?&](${secretConninfoKeywords})='
  ELSE EXISTS (SELECT FROM regexp_matches(${setting}, '${optionPattern}', 'g') w(part) WHERE w.part[1] ~* '^(${secretConninfoKeywords})$') END)`;
}

/**
 * SQL that returns the passwords and other secrets in `primary_conninfo` as `keyword=value` pairs, or null if there are
 * none. Use it only to pass the secrets to a recovery step's command (`secretInput`). Never run it during monitoring,
 * because the secrets would end up in poll results.
 */
export const conninfoSecretsSql = String.raw`SELECT CASE WHEN c ~ '^postgres(ql)?://' THEN (
 SELECT string_agg(keyword || '=''' || regexp_replace((
   SELECT coalesce(convert_from(string_agg(CASE WHEN length(b[1]) = 3 THEN decode(substr(b[1], 2), 'hex') ELSE convert_to(b[1], 'UTF8') END,
    ''::bytea ORDER BY n), 'UTF8'), '') FROM regexp_matches(encoded, '%[0-9a-fA-F]{2}|.', 'g') WITH ORDINALITY bytes(b, n)
  ), '([''\\])', '\\\1', 'g') || '''', ' ')
 FROM (SELECT 'password', substring(c FROM '^\w+://[^:@/]*:([^@/]*)@')
  UNION ALL SELECT p[1], p[2] FROM regexp_matches(c, '[?&](\w+)=([^&]*)', 'g') parameters(p)) options(keyword, encoded)
 WHERE encoded IS NOT NULL AND keyword ~ '^(${secretConninfoKeywords})$')
ELSE (SELECT string_agg(p[1] || '=' || p[2], ' ') FROM regexp_matches(c, '${optionPattern}', 'g') options(p)
 WHERE p[1] ~ '^(${secretConninfoKeywords})$') END AS secret
FROM current_setting('primary_conninfo') c`;
