import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { redactAll } from "../../../../contract/logic/redact";
import { createMessage } from "../../../../contract/i18n/message";
import { catalogues } from "../../../../main/catalogue";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import { renderHtmlReport } from "../../../../main/reporting/report/html";
import { formatJsonReport } from "../../../../main/reporting/report/json";
import { buildReport } from "../../../../main/reporting/report/build-report";
import { quoteShellArgs } from "../../../../main/remote/ssh/quote";
import { assessCase } from "../../../../tools/record/evaluate-case";
import { createRunnerHarness } from "../../recovery/runner/runner-harness";

/** Characters that some syntax must escape. The canary follows them, so it leaks if redaction stops too early. */
const specialCharacters = ["", "'", '"', "\\", " ", "=", "@", "%", "数", "$(x)"];
const canaries = Array.from({ length: 50 }, (_, at) => `K${String(at).padStart(2, "0")}`.repeat(3));
const secrets = canaries.map((canary, at) => `a${specialCharacters[at % specialCharacters.length] ?? ""}b ${canary}`);

const doubled = (text: string): string => text.replaceAll("'", "''");
const escaped = (text: string): string => text.replace(/['\\]/g, String.raw`\$&`);

/** Formats a secret in each kind of configuration syntax, as the real programs accept it. */
const secretFormats: Readonly<Record<string, (secret: string) => string>> = {
  "a connection string": (secret) => `host=p1 password='${escaped(secret)}' user=rep`,
  "postgresql.auto.conf": (secret) =>
    `primary_conninfo = '${doubled(`host=p1 password='${escaped(secret)}' user=rep`).replaceAll("\\", "\\\\")}'`,
  "an address": (secret) => `upstream postgresql://rep:${encodeURIComponent(secret)}@p1:5432/db?sslmode=prefer`,
  "patroni.yml": (secret) => `  replication:\n    username: rep\n    password: '${doubled(secret)}'\n`,
  "an answer in JSON": (secret) =>
    JSON.stringify([{ name: "x", db_password: secret }, `password=${JSON.stringify(secret)}`]),
  "redis.conf": (secret) => `requirepass ${JSON.stringify(secret)}\nmasterauth ${JSON.stringify(secret)}`,
  "an HTTP header": (secret) =>
    `Authorization: Basic ${Buffer.from(`rep:${secret}`).toString("base64")}\r\nAccept: */*`,
  "a command": (secret) => `PGPASSWORD='${secret.replaceAll("'", String.raw`'\''`)}' psql -h p1`,
  "a failed archive command": (secret) =>
    `DETAIL:  The failed archive command was: curl -sf -u ${quoteShellArgs([`backup:${secret}`])} -T x`,
  "a command in a setting": (secret) => JSON.stringify([{ setting: `mysqldump -p${quoteShellArgs([secret])} shop` }]),
  "a row in a response": (secret) => JSON.stringify([{ error: `Duplicate entry '${secret}' for key 'email'` }]),
  "a logged statement": (secret) => `[7] STATEMENT:  ALTER ROLE rep PASSWORD '${doubled(secret)}'`,
};
const texts = Object.entries(secretFormats).flatMap(([where, write]) =>
  secrets.map((secret, at) => ({ where, canary: canaries[at] ?? "", text: write(secret) })),
);

/**
 * Returns the canaries that appear in a text in any of six encodings. Quoting and percent-encoding do not change a
 * canary's letters.
 */
function findCanaries(text: string): readonly string[] {
  return canaries.filter((canary) => {
    const bytes = Buffer.from(canary);
    // The Base64 form of a substring depends on its byte offset.
    const whole = (skip: number): Buffer => bytes.subarray(skip, bytes.length - ((bytes.length - skip) % 3));
    const base64 = [0, 1, 2].map((skip) => whole(skip).toString("base64"));
    const forms = [
      canary,
      canary.split("").reverse().join(""),
      bytes.toString("hex"),
      ...base64,
      encodeURIComponent(canary),
      bytes.toString("utf16le"),
    ];
    return forms.some((form) => text.includes(form));
  });
}

let printed = "";
beforeEach(() => {
  printed = "";
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((chunk) => ((printed += String(chunk)), true));
});
afterEach(() => vi.restoreAllMocks());

it("detects a canary in every checked encoding, and in unredacted text", () => {
  for (const { text, canary } of texts) expect(findCanaries(text)).toContain(canary);
});

it("none of 50 passwords, written in every format, appears in the evidence", () => {
  const leaks = texts.filter(
    ({ text }) => findCanaries(JSON.stringify(redactAll({ raw: text, rows: [{ text }] }))).length > 0,
  );
  expect(leaks).toEqual([]);
});

it("no password appears in a report, the journal or printed output", async () => {
  const raw = texts.map(({ text }) => text).join("\n");
  const here = createRunnerHarness([{ name: "a", undo: "by" }]);
  here.service.output = raw;
  const run = await here.run();
  expect(run.state).toBe("done");

  const assessment = postgresql.open((opened) => assessCase(opened, "healthy"));
  const problem = createMessage("wire/statement-failed", { service: "PostgreSQL", node: "p1", problem: raw });
  const report = buildReport({
    cluster: { clusterId: "c", name: "c", engine: "postgresql", nodes: [], members: [], addedAt: 0 },
    assessment: { ...assessment, nodes: assessment.nodes.map((one) => ({ ...one, problem })) },
    past: { fromMs: 0, untilMs: 0, watched: [], episodes: [], missingBeforeMs: null, problem: null },
    changes: null,
    mutes: [],
    runs: [{ ...run, verdict: problem }],
    journalHead: "",
    journalProblem: null,
    evidence: texts.map(({ text, where }) => ({
      id: where,
      node: "p1",
      ask: where,
      outcome: "value",
      takenAt: 0,
      tookMs: 0,
      rawBytes: text.length,
      raw: text,
      problem: null,
    })),
    generatedAt: 0,
    operator: "admin",
    appVersion: "0",
    language: "en",
  });
  expect(findCanaries(renderHtmlReport(report, catalogues.en))).toEqual([]);
  expect(findCanaries(formatJsonReport(report))).toEqual([]);
  expect(findCanaries(JSON.stringify(here.journal.lines))).toEqual([]);
  expect(findCanaries(printed)).toEqual([]);
});
