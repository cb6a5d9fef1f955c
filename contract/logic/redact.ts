import { removeCommandPasswords } from "./command-passwords";
import { removeRowValues } from "./row-values";
import { keyNameEnding, mentionsSecret, redisPasswordSettings, secretNameEnding, secretStems } from "./secret-words";

/**
 * Matches names that end in a secret word, such as `PGPASSWORD`, `db_password` and `AWS_SECRET_ACCESS_KEY`, but not
 * `password_encryption`.
 */
const secretNamePattern = String.raw`(?<![\w-])[\w-]{0,64}?(?:${secretNameEnding})`;

/**
 * Matches a secret's value in libpq connection strings, shell commands, JSON, YAML and redis.conf: `'it\'s'`,
 * `''doubled within a literal''`, `'it''s'`, `'it'\''s'`, `"a\"b"`, `\"in JSON within JSON\"`, or unquoted text up to
 * the next space. A quote directly before a letter does not end the value, because it may be escaped and redacting too
 * much is the safer error. The `'…'` that a suggested command has in place of a password is kept.
 */
const value = String.raw`(?!'…'(?:[;,\s]|$))(?:''(?:\\.|''(?=\w)|'(?!')|[^'\\])*(?:''|$)|'(?:\\.|''|'(?=\w)|[^'\\])*(?:'|$)(?:\\''(?:''|'(?=\w)|[^'])*(?:'|$))*|\\"(?:(?!\\").)*(?:\\"|$)|"(?:\\.|"(?=\w)|[^"\\])*(?:"|$)|(?:\\.|[^\s'"\\])(?:\\.|[^\s"\\])*)`;

/**
 * Patterns that match secrets in command output. The first capture group, such as `password=`, is kept and the rest of
 * the match is redacted.
 */
const secretPatterns: readonly RegExp[] = [
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  // A plain YAML scalar may contain spaces and ends at the end of the line or at a comment.
  new RegExp(String.raw`(^[ \t-]*${secretNamePattern}:[ \t]+)(?![ \t'"|>&*!{[])(?:(?! #)[^\n])+`, "gim"),
  // MySQL's refusal of a login says `(using password: YES)`, which is no secret.
  new RegExp(String.raw`(${secretNamePattern}\\?["']?\s*[=:]\s*)(?!(?<=\(using password: )(?:YES|NO)\))${value}`, "gi"),
  // Matches a password in a logged SQL statement, such as `ALTER ROLE rep PASSWORD 'x'`.
  new RegExp(String.raw`(\b(?:password|identified by)\s+)(?=['"])${value}`, "gi"),
  // `requirepass foobared` in redis.conf, and the name/value pair that CONFIG GET returns.
  new RegExp(
    String.raw`(\b(?:${redisPasswordSettings.join("|")}|tls-(?:client-)?key-file-pass)["']?[\s,=:]+)${value}`,
    "gi",
  ),
  new RegExp(String.raw`(\b(?:auth-pass\s+\S+|sentinel-pass)\s+)${value}`, "gi"),
  new RegExp(String.raw`(\bredis-cli\b[^\n]{0,500}?\s(?:-a|--pass)\s+)${value}`, "g"),
  // A Redis ACL rule, such as `user app on >secret ~* +@all`.
  /((?:^|\n)[ \t]*user [^\s]{1,200} (?:[^\s>]{1,200} ){0,50}>)[^\s]+/g,
  /(\b[a-z][a-z0-9+.-]{1,20}:\/\/[^\s:@/'"]{0,200}:)[^\s/"]+(?=@)/gi,
  /(\b(?:(?:proxy-)?authorization|(?:set-)?cookie)["']?[ \t]*[:=][ \t]*)[^\r\n]+/gi,
];

const assignment = String.raw`\\?["']?\s*[=:]\s*`;

/** The forms that `redactNamedSecrets` leaves alone. */
const keyPatterns: readonly RegExp[] = [
  new RegExp(String.raw`((?:${keyNameEnding})\\?["']?\s*=\s*|(?:${keyNameEnding})\\?["']\s*:\s*)${value}`, "gi"),
  // In YAML or a dump of settings, but not in a sentence such as `Invalid credentials: bad user`.
  new RegExp(String.raw`(\w[._-](?:${keyNameEnding}):\s*)${value}`, "gi"),
  // ODBC's `PWD=…`, but not the working directory that sudo logs
  new RegExp(String.raw`((?<![a-z])pwd\s*=\s*)(?!/)${value}`, "gi"),
  // A signed URL
  /([?&;](?:sig|(?:x-\w+-)?signature)=)[^\s&"']+/gi,
  // Hadoop's XML
  new RegExp(String.raw`((?:${secretNameEnding}|${keyNameEnding})</name>\s*<value>)[^<]+`, "gi"),
];

/** Any setting whose name mentions a secret, such as `password.value` or `secret_id`, but not `passenger` or `bypass`. */
const doubtfulNamePattern = new RegExp(
  String.raw`((?:${secretStems.join("|").replace("pass", "pass(?:w|phr|code)")})[\w.-]{0,100}${assignment})(?!/|(?<=\(using password: ))${value}`,
  "gi",
);

/** A cheap pre-check: text that neither mentions a secret nor matches this pattern is not searched for secrets. */
const secretHintPattern = /redis-cli|key|auth|cookie|sig(?:nature)?=|:\/\/|\s>\S/i;

const commandHintPattern = /\s-|[A-Z]=|identified by|IDENTIFIED BY/;

/** The one filter for the text of servers and users. It leaves a marker in place of each secret and row value. */
export function redact(text: string): string {
  return redactSecrets(removeRowValues(text));
}

function redactSecrets(text: string): string {
  const mayHaveCommand = commandHintPattern.test(text);
  if (!mayHaveCommand && !mayHaveNamedSecret(text)) return text;
  return redactWithin(text, maxLiteralDepth, (part) => {
    const rest = removeMatches(removeNamedSecrets(part), keyPatterns);
    return mayHaveCommand ? removeCommandPasswords(rest) : rest;
  });
}

/**
 * Leaves the values of rows, for an administrator who has asked for them. No pattern stands behind the filter then, so
 * it also removes whatever only may be a secret.
 */
export function redactPossibleSecrets(text: string): string {
  return removeMatches(redactSecrets(text), [doubtfulNamePattern]);
}

function mayHaveNamedSecret(text: string): boolean {
  return mentionsSecret(text) || secretHintPattern.test(text);
}

/** Only for a command that Evenkeel is to run. A saved command must keep running although `redact` learns new forms. */
export function redactNamedSecrets(text: string): string {
  return mayHaveNamedSecret(text) ? redactWithin(text, maxLiteralDepth, removeNamedSecrets) : text;
}

/**
 * The maximum depth of nested string literals to search for secrets, as in a connection string inside a configuration
 * file inside a JSON response.
 */
const maxLiteralDepth = 4;

type Filter = (text: string) => string;

function redactWithin(text: string, depth: number, filter: Filter): string {
  return filter(depth === 0 ? text : redactLiterals(text, depth - 1, filter));
}

function removeNamedSecrets(text: string): string {
  return removeMatches(text, secretPatterns);
}

function removeMatches(text: string, patterns: readonly RegExp[]): string {
  return patterns.reduce(
    (rest, form) => rest.replace(form, (_match, name: unknown) => `${typeof name === "string" ? name : ""}[removed]`),
    text,
  );
}

/**
 * Redacts secrets inside quoted string literals. Each literal is unquoted first, because a quote in a password is
 * escaped differently at each nesting level. A literal without secrets is unchanged, and an unterminated literal is
 * treated as truncated.
 */
function redactLiterals(text: string, depth: number, filter: Filter): string {
  return text
    .replace(/"(?:\\.|[^"\\])*(?:"|$)/gs, (literal) => {
      const inner = parseQuotedLiteral(literal);
      if (inner === null || !/[\s:='"]/.test(inner)) return literal;
      const clean = redactWithin(inner, depth, filter);
      return clean === inner ? literal : JSON.stringify(clean);
    })
    .replace(/(?<!\w)'(?:\\.|''|'(?=\w)|[^'\\])*(?:'|$)/gs, (literal) => {
      const inner = literal.slice(1, -1).replace(/''|\\(.)/gs, (_pair, escaped: string | undefined) => escaped ?? "'");
      if (!/[\s:='"]/.test(inner)) return literal;
      const clean = redactWithin(inner, depth, filter);
      return clean === inner ? literal : `'${clean.replaceAll("'", "''")}'`;
    });
}

function parseQuotedLiteral(literal: string): string | null {
  const closed = literal.length > 1 && literal.endsWith('"') ? literal : `${literal}"`;
  try {
    return String(JSON.parse(closed));
  } catch {
    // The literal is not valid JSON, so the caller redacts it as ordinary text.
    return null;
  }
}

/** Redacts every string inside a value, recursively. */
export function redactAll<T>(value: T): T;
export function redactAll(value: unknown): unknown {
  if (typeof value === "string") return redact(value);
  if (Array.isArray(value)) return value.map((one: unknown) => redactAll(one));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, redactAll(one)]));
}
