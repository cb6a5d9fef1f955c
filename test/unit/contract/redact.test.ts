import { expect, it } from "vitest";
import { ipcRequests } from "../../../contract/ipc/channels";
import { runRecordSchema } from "../../../contract/model/recovery";
import { redact, redactPossibleSecrets } from "../../../contract/logic/redact";

/** The samples use the formats of real configuration files, commands and responses, with a made-up secret. */
it.each([
  "password=hunter2",
  "password: 'hunter2'",
  'password = "hun\\"hunter2"',
  "password=ab,cd;hunter2",
  "primary_conninfo = 'host=p1 user=rep password=hunter2 sslmode=prefer'",
  "primary_conninfo = 'host=p1 password=''hunter2 x'' user=rep'",
  "AWS_SECRET_ACCESS_KEY=hunter2",
  "archive_command: PGBACKREST_REPO1_CIPHER_PASS=hunter2 pgbackrest archive-push %p",
  "PGPASSWORD=hunter2 psql",
  '{"db_password":"hunter2","port":5432}',
  '{"conninfo":"{\\"password\\":\\"hunter2\\"}"}',
  "access_token=hunter2",
  "api-key: hunter2",
  "postgresql://rep:hunter2@10.0.0.1/db",
  "redis://:hunter2@10.0.0.1:6379",
  "requirepass hunter2",
  'masterauth "hunter2"',
  '["requirepass","hunter2"]',
  "sentinel auth-pass mymaster hunter2",
  "redis-cli -h r1 -a hunter2 info",
  "Authorization: Basic hunter2",
  String.raw`host=p1 password='it\'s hunter2 xyz' user=rep`,
  String.raw`host=p1 password=it\'s\ hunter2 user=rep`,
  String.raw`[{"primary_connection":"host=p1 password='it\\'s hunter2 xyz'"}]`,
  String.raw`primary_conninfo = 'host=p1 password=''it\\''s hunter2 xyz'''`,
  String.raw`ALTER SYSTEM SET primary_conninfo = 'host=p1 password=''it\''s hunter2'''`,
  "host=p1 sslpassword=hunter2",
  "postgresql://rep:it's-hunter2@10.0.0.1/db?sslmode=prefer",
  "postgresql://p1/db?user=rep&password=hunter2",
  "  replication:\n    username: rep\n    password: two words hunter2\n    port: 1",
  "    password: 'it''s hunter2' # of the replicas",
  String.raw`requirepass "it\"s hunter2"`,
  "2026-12-17 17:05:58 UTC [7] STATEMENT:  ALTER ROLE rep PASSWORD 'it''s hunter2'",
  "user app on >hunter2 ~* +@all",
  "sentinel sentinel-pass hunter2",
  "Proxy-Authorization: Bearer hunter2",
  '{"headers":{"authorization":"Basic hunter2"}}',
  "Set-Cookie: session=hunter2; Path=/",
  "-----BEGIN OPENSSH PRIVATE KEY-----\nhunter2\n-----END OPENSSH PRIVATE KEY-----",
])("redacts the secret: %s", (text) => {
  expect(redact(text)).toContain("[removed]");
  expect(redact(text)).not.toContain("hunter2");
});

/** Text in commands and responses that only resembles a secret. Redacting it would cause valid plans to be refused. */
it.each([
  "password_encryption = scram-sha-256",
  "passfile=/var/lib/postgresql/.pgpass host=p1",
  "psql --no-password -h p1",
  'FATAL: password authentication failed for user "rep"',
  "the tokens of the ring: 256",
  "bypass=on",
  "find /var/lib/mysql -prune -printf %s",
  'curl -u "backup:$PW" -T x',
  "Problem statement: the disk filled up",
  "admin ALL=(root) NOPASSWD: /usr/bin/systemctl stop postgresql@15-main.service",
  "secretary: none",
  "https://example.org:8008/patroni",
  "user@10.0.0.1:/var/lib",
  "requirepass is not set".replace(" is not set", ""),
])("does not change text without a secret: %s", (text) => {
  expect(redact(text)).toBe(text);
});

it("finishes quickly on pathological input", () => {
  for (const hostile of ["a_".repeat(30_000), "password".repeat(8_000), "'".repeat(60_000), "x://".repeat(15_000)])
    expect(redact(hostile)).toBe(hostile);
});

it("keeps MySQL's note that a password was sent, but no password that looks like it", () => {
  const refusal = "Access denied for user 'repl'@'%' (using password: YES) (Errno: 1045)";
  expect([redact(refusal), redact("a password: YES)")]).toEqual([refusal, "a password: [removed]"]);
});

it("removes a row value, and keeps the other fields of a response and the other entries of a log", () => {
  const row = { error: 'For input string: "ann"', query: "Query: 'insert ann'", errno: 1062 };
  expect(JSON.parse(redact(JSON.stringify([row])))).toEqual([
    { error: "For input string: [removed]", query: "Query: [removed]", errno: 1062 },
  ]);
  const log = (statement) => `2026-11-23 22:27:27 UTC STATEMENT:  ${statement}\n2026-11-23 22:27:28 UTC LOG:  ready`;
  expect(redact(log("insert\n\t'ann'"))).toBe(log("[removed]"));
});

it("cleans the reason or note of every request, and those that the journal already holds", () => {
  const listFields = (schema, path) => {
    if (/\.(reason|note)$/.test(path)) return [[path, schema]];
    const inner = [schema.def.innerType, schema.def.element, schema.def.options].flat().filter(Boolean);
    return [
      ...inner.flatMap((one) => listFields(one, path)),
      ...Object.entries(schema.def.shape ?? {}).flatMap(([name, one]) => listFields(one, `${path}.${name}`)),
    ];
  };
  const fields = Object.entries(ipcRequests).flatMap(([name, { takes }]) => listFields(takes, name));
  expect(fields.length).toBeGreaterThan(8);
  for (const [path, schema] of [...fields, ["journal", runRecordSchema.shape.reason]])
    expect(schema.parse("ran mysql -phunter2 with password=hunter2"), path).toBe(
      "ran mysql -p[removed] with password=[removed]",
    );
});

it("keeps the place for a password in a suggested command", () => {
  const command = "On ma2: STOP SLAVE; CHANGE MASTER TO MASTER_PASSWORD = '…'; START SLAVE;";
  expect(redact(command)).toBe(command);
  expect(redact("password = '…''s3cret'")).not.toContain("s3cret");
});

it.each([
  "fs.s3a.secret.key=planted",
  "--conf spark.hadoop.fs.s3a.access.key=planted",
  "fs.azure.account.key.shop.dfs.core.windows.net=planted",
  '{"fs.gs.auth.service.account.private.key": "planted"}',
  "s3.secret.key: planted",
  "Driver=x;UID=etl;PWD=planted",
  "basic.auth.user.info=etl:planted",
  "https://shop.blob.core.windows.net/a?sv=1&sig=planted",
  "<name>fs.s3a.secret.key</name><value>planted</value>",
])("removes the key in %s, also from a whole line", (text) => {
  expect(redact(text) + redactPossibleSecrets(text)).not.toContain("planted");
});

it("removes from a whole line what only may be a secret, and leaves the values of rows", () => {
  expect(redactPossibleSecrets("vault.secret_id=planted db.password.value: planted")).not.toContain("planted");
  for (const text of [
    "Key (passenger)=(Ann) key=7 order_key=8 passenger=Ann",
    "PWD=/root ; USER=root (using password: NO)",
  ])
    expect(redactPossibleSecrets(text)).toBe(text);
  expect(redact("password_encryption = md5; Invalid credentials: ann")).not.toContain("[removed]");
});
