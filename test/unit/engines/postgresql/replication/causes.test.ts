import { describe, expect, it } from "vitest";
import { postgresql } from "../../../../../main/engines/postgresql/replication";
import { parseWalHolders } from "../../../../../main/engines/postgresql/server/health/diagnostics/wal";
import { replayCase } from "../../../../../tools/record/case";
import { assessAltered } from "../../../../support/altered";
import { createServer, diagnoseFinding } from "../../../../support/inquiry";

const snapshot = postgresql.open((engine) => engine.reading.snapshot(replayCase(engine, "healthy")));
const { member } = snapshot.servers.find(({ memberState }) => memberState.kind === "standby");
const refusal =
  'FATAL:  could not connect to the primary server: connection to server at "10.0.0.1", port 5432 failed:';

async function findCauses(code, lines) {
  const log = lines.map((line) => `2026-11-24 10:58:12.345 UTC [57] ${line}\n`).join("");
  const finding = { code: `postgresql/${code}`, subject: { kind: "member", member } };
  const { causes } = await diagnoseFinding(postgresql, finding, {
    snapshot,
    servers: [createServer(member)],
    logs: { [member]: log },
  });
  return causes;
}

async function diagnose(code, ...lines) {
  return (await findCauses(code, lines)).map(({ message, recoveries = [] }) =>
    [message.code, ...recoveries.map(({ action }) => action)].join(" ").replaceAll("postgresql/", ""),
  );
}

it("names the prepared transaction that holds a lock, and does not advise ending a session", () => {
  const prepared = {
    gid: "billing-4711",
    transaction: "756",
    prepared_at: "1795852510082",
    owner: "postgres",
    database: "postgres",
    age_ms: "327086",
    locked: "1",
  };
  const { findings } = assessAltered("postgresql", "lock-queue", (raw, probe) =>
    probe === "prepared" ? JSON.stringify([prepared]) : raw.replace('[{"pid":"294"', '[{"pid":"0"'),
  );
  expect(findings.find(({ code }) => code === "postgresql/QueuedBehindLock").facts).toMatchObject({
    gid: "billing-4711",
    remedy: "postgresql/PreparedTransactionOld.remedy",
  });
});

describe("a standby that does not stream", () => {
  it.each([
    [`${refusal} FATAL:  password authentication failed for user "replicator"`, "cause.wrong-password"],
    [`${refusal} fe_sendauth: no password supplied`, "cause.no-password"],
    [`${refusal} FATAL:  permission denied to start WAL sender`, "cause.may-not-replicate"],
    [
      `${refusal} FATAL:  number of requested standby connections exceeds "max_wal_senders" (currently 2)`,
      "cause.no-senders",
    ],
    ["FATAL:  highest timeline 1 of the primary is behind recovery timeline 2", "cause.ahead-of-upstream"],
    [
      "LOG:  new timeline 2 forked off current database system timeline 1 before current recovery point 0/5000028",
      "cause.diverged rewind-to-primary rebuild-from-primary",
    ],
  ])("is explained by %s", async (line, expected) => {
    expect(await diagnose("StandbyNotStreaming", line)).toEqual([expected]);
  });

  it("is not explained by a client's failed login, or by a refusal before it last streamed", async () => {
    const old = `${refusal} fe_sendauth: no password supplied`;
    const client = 'app@shop FATAL:  password authentication failed for user "app"';
    expect(
      await diagnose(
        "StandbyNotStreaming",
        old,
        "LOG:  started streaming WAL from primary at 0/3000000 on timeline 1",
        client,
      ),
    ).toEqual([]);
  });
});

it("a failing archive is not explained by an earlier attempt's error", async () => {
  const earlier = ["LOG:  x\nsh: 1: wal-push: not found", "FATAL:  archive command failed with exit code 127"];
  expect(await diagnose("ArchivingFails", ...earlier)).toEqual(["cause.archive-program"]);
  expect(await diagnose("ArchivingFails", ...earlier, "LOG:  archive command failed with exit code 1")).toEqual([]);
});

it("measures what a stopped server's slots and archiver hold", () => {
  const text = "newest 000000010000000100000003 16777216\nready 2\nslot analytics   4294967296\nslot lost   0\n";
  expect(parseWalHolders(text)).toEqual({
    unarchivedBytes: 32 << 20,
    slots: [{ name: "analytics", retainedBytes: 64 << 20, isActive: false }],
  });
});

describe("a server that has exited", () => {
  const file = "/etc/postgresql/15/main/postgresql.conf";
  const refused = `FATAL:  configuration file "${file}" contains errors`;

  it.each([
    [[`LOG:  unrecognized configuration parameter "shared_bufers" in file "${file}" line 816`, refused], file, "816"],
    [['LOG:  invalid value for parameter "work_mem": "4mb"', 'HINT:  Valid units are "kB".', refused], file, '"4mb"'],
    [[`LOG:  syntax error in file "${file}" line 3, near token "secret"`, refused], file, "line 3"],
    [
      [
        'LOG:  invalid authentication method "md"',
        'CONTEXT:  line 99 of configuration file "/etc/pg_hba.conf"',
        "FATAL:  could not load pg_hba.conf",
      ],
      "/etc/pg_hba.conf",
      '"md"',
    ],
  ])("is explained by what it found wrong in a file: %s", async (lines, path, ending) => {
    const [{ message, quotes }] = await findCauses("ServerStopped", lines);
    expect(message).toEqual({ code: "postgresql/cause.file-rejected", facts: { member, path } });
    expect(quotes[0].text.slice(-ending.length)).toBe(ending);
  });

  it("has one cause if its PANIC gives the reason", async () => {
    const problem = 'could not write to file "pg_wal/xlogtemp.150": No space left on device';
    expect(await diagnose("ServerStopped", `PANIC:  ${problem}`, `FATAL:  ${problem}`)).toEqual(["log.disk-full"]);
  });
});

it.each([
  ["has expired", -1, "investigate/tls.expired"],
  ["is current", 1, "postgresql/cause.tls"],
])("a TLS error is followed by a handshake, whose certificate %s", async (_state, validUntil, code) => {
  const certificate = { fingerprint: "AA", subject: "CN=p1", issuer: "CN=ca", validFrom: -9, validUntil };
  const finding = { code: "postgresql/StandbyNotStreaming", subject: { kind: "member", member } };
  const { causes } = await diagnoseFinding(postgresql, finding, {
    snapshot,
    servers: [createServer(member)],
    logs: { [member]: `2026-11-24 10:58:12.345 UTC [57] ${refusal} SSL error: certificate verify failed` },
    respond: ({ kind }) => (kind === "certificate" ? JSON.stringify(certificate) : undefined),
  });
  expect(causes).toMatchObject([{ message: { code }, quotes: [{ text: expect.stringContaining("verify failed") }] }]);
});
