/** The last word of a name, as in `PGPASSWORD`, `db_password`, `AWS_SECRET_ACCESS_KEY`; what goes on after it, as in `password_encryption`, is another. */
const named = String.raw`(?<![\w-])[\w-]{0,64}?(?:password|(?<!no)passwd|passphrase|(?<![a-z])pass|secret|token|(?:api|access|secret)[_-]?key|scram_(?:client|server)_key)`;

/**
 * A value as connection strings of libpq, shells, JSON, YAML and redis.conf write it: `'it\'s'`, `''doubled within a literal''`, `'it''s'`, `'it'\''s'`,
 * `"a\"b"`, `\"in JSON within JSON\"`, or what goes on to the next space. A quote right before a letter ends nothing: who wrote it had another
 * way to escape it, and too much is better taken out than too little.
 */
const value = String.raw`(?:''(?:\\.|''(?=\w)|'(?!')|[^'\\])*(?:''|$)|'(?:\\.|''|'(?=\w)|[^'\\])*(?:'|$)(?:\\''(?:''|'(?=\w)|[^'])*(?:'|$))*|\\"(?:(?!\\").)*(?:\\"|$)|"(?:\\.|"(?=\w)|[^"\\])*(?:"|$)|(?:\\.|[^\s'"\\])(?:\\.|[^\s"\\])*)`;

/** Forms in which secrets turn up in answers of hosts; what follows the name is taken out. */
const secretForms: readonly RegExp[] = [
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  // A plain scalar of YAML may have spaces, and ends with its line or before a comment.
  new RegExp(String.raw`(^[ \t-]*${named}:[ \t]+)(?![ \t'"|>&*!{[])(?:(?! #)[^\n])+`, "gim"),
  new RegExp(String.raw`(${named}\\?["']?\s*[=:]\s*)${value}`, "gi"),
  // `ALTER ROLE rep PASSWORD 'x'`, as a server logs it.
  new RegExp(String.raw`(\b(?:password|identified by)\s+)(?=['"])${value}`, "gi"),
  // `requirepass foobared` of redis.conf, and the pair CONFIG GET answers.
  new RegExp(String.raw`(\b(?:requirepass|masterauth|tls-(?:client-)?key-file-pass)["']?[\s,=:]+)${value}`, "gi"),
  new RegExp(String.raw`(\b(?:auth-pass\s+\S+|sentinel-pass)\s+)${value}`, "gi"),
  new RegExp(String.raw`(\bredis-cli\b[^\n]{0,500}?\s(?:-a|--pass)\s+)${value}`, "g"),
  // An ACL of Redis: `user app on >secret ~* +@all`.
  /((?:^|\n)[ \t]*user [^\s]{1,200} (?:[^\s>]{1,200} ){0,50}>)[^\s]+/g,
  /(\b[a-z][a-z0-9+.-]{1,20}:\/\/[^\s:@/'"]{0,200}:)[^\s/"]+(?=@)/gi,
  /(\b(?:(?:proxy-)?authorization|(?:set-)?cookie)["']?[ \t]*[:=][ \t]*)[^\r\n]+/gi,
];

/** What one of the forms needs; most texts have none of it. */
const hint = /pass|redis-cli|secret|token|key|auth|cookie|:\/\/|\s>\S/i;

/** A text with every secret it shows replaced by a mark, so that a reader sees that something stood there. */
export function redact(text: string): string {
  return hint.test(text) ? redactWithin(text, deepestLiteral) : text;
}

/** A connection string stands in a setting, the setting in a file of it, the file in an answer of JSON. */
const deepestLiteral = 4;

function redactWithin(text: string, depth: number): string {
  const opened = depth === 0 ? text : redactLiterals(text, depth - 1);
  return secretForms.reduce(
    (rest, form) => rest.replace(form, (_whole, name: unknown) => `${typeof name === "string" ? name : ""}[removed]`),
    opened,
  );
}

/**
 * What stands in a literal is read as its own text, free of the quoting around it: a quote within a password is written in another way at each
 * level. A literal that shows no secret stays as it was. One without an end was cut short.
 */
function redactLiterals(text: string, depth: number): string {
  return text
    .replace(/"(?:\\.|[^"\\])*(?:"|$)/gs, (literal) => {
      const inner = unquoted(literal);
      if (inner === null || !/[\s:='"]/.test(inner)) return literal;
      const clean = redactWithin(inner, depth);
      return clean === inner ? literal : JSON.stringify(clean);
    })
    .replace(/(?<!\w)'(?:\\.|''|'(?=\w)|[^'\\])*(?:'|$)/gs, (literal) => {
      const inner = literal.slice(1, -1).replace(/''|\\(.)/gs, (_pair, escaped: string | undefined) => escaped ?? "'");
      if (!/[\s:='"]/.test(inner)) return literal;
      const clean = redactWithin(inner, depth);
      return clean === inner ? literal : `'${clean.replaceAll("'", "''")}'`;
    });
}

function unquoted(literal: string): string | null {
  const closed = literal.length > 1 && literal.endsWith('"') ? literal : `${literal}"`;
  try {
    return String(JSON.parse(closed));
  } catch {
    // Quotes of something else; what is between them is read where it stands.
    return null;
  }
}

/** The same for every text within a value. */
export function redactAll<T>(value: T): T;
export function redactAll(value: unknown): unknown {
  if (typeof value === "string") return redact(value);
  if (Array.isArray(value)) return value.map((one: unknown) => redactAll(one));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, redactAll(one)]));
}
