// Whatever Evenkeel writes, it can read back: in its own files, and in the records that it leaves on the hosts.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it, vi } from "vitest";
import { maxSharedTextLength } from "../../../../contract/logic/shared-text";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import { buildSeriesId } from "../../../../contract/model/history/metric-history";
import { runRecordSchema } from "../../../../contract/model/recovery";
import { systemClock } from "../../../../main/base/clock";
import { openJournal, readJournal } from "../../../../main/recovery/runner/journal/journal";
import { createClusterStatusHistoryStore } from "../../../../main/base/store/assessments";
import { createMetricHistoryStore } from "../../../../main/base/store/metrics";
import { openAuditLog } from "../../../../main/base/store/audit-log";
import { createEventHistoryStore } from "../../../../main/base/store/events";
import { parseFactListing } from "../../../../main/recovery/team/fact-files";
import { hostFactSchema } from "../../../../main/recovery/team/fact-model";
import { closeFact, wasMaintenanceEnded } from "../../../../main/recovery/team/fact-rules";
import { createHostFactStore } from "../../../../main/recovery/team/fact-store";
import { arbitraryOf, awkwardText } from "../../../support/arbitrary";
import { openFixture } from "../migrations/fixture";
import { buildFindingAssessment, buildLagAssessment } from "./sample-assessments";
import { openHistoryStore } from "../../../support/stores";
import { openState } from "../../../../main/base/store/state";

vi.mock("../../../../main/base/store/state", { spy: true });
vi.mock("../../../../main/base/store/audit-log", { spy: true });

const directory = mkdtempSync(join(tmpdir(), "evenkeel-read-back-"));
afterAll(() => rmSync(directory, { recursive: true }));
const makePath = (name) => join(mkdtempSync(join(directory, "case-")), name);
const asJson = (value) => JSON.parse(JSON.stringify(value));
const runs = { numRuns: 15 };

/** The schemas come from a real core, so a new kind of record or log is covered without being listed here. */
async function startCore() {
  const { ask } = await openFixture("3-9f25ed58").openCore();
  for (const { clusterId } of await ask("fleet:read")) await ask("cluster:refresh", { clusterId });
}

it("reads back every record", async () => {
  const { openState: openReal } = await vi.importActual("../../../../main/base/store/state");
  const types = new Map();
  const noteType =
    (open) =>
    (type, ...rest) => (types.set(type.kind, type), open(type, ...rest));
  vi.mocked(openState).mockImplementation((options) => {
    const state = openReal(options);
    return { ...state, openRecords: noteType(state.openRecords), openDocument: noteType(state.openDocument) };
  });
  await startCore();
  expect([...types.keys()]).toEqual(expect.arrayContaining(["inventory", "alert-queue", "operation/patch"]));
  const open = () => openReal({ directory, nowMs: Date.now, noted: expect.unreachable });
  const [writer, reader] = [open(), open()];
  for (const [kind, type] of types)
    await fc.assert(
      fc.property(arbitraryOf(typeof type.schema === "function" ? type.schema() : type.schema), async (value) => {
        const written = await writer.openRecords(type).update("", () => value ?? null);
        expect([kind, asJson(reader.openRecords(type).find(""))]).toEqual([kind, asJson(written)]);
      }),
      runs,
    );
  for (const state of [writer, reader]) state.close();
});

it("reads back every audit log", async () => {
  await startCore();
  const schemas = new Map(vi.mocked(openAuditLog).mock.calls.map(([path, schema]) => [basename(path), schema]));
  expect([...schemas.keys()]).toEqual(expect.arrayContaining(["changes.log", "by-itself.log", "host-keys.log"]));
  for (const [name, schema] of schemas)
    await fc.assert(
      fc.property(arbitraryOf(schema), (record) => {
        const log = openAuditLog(makePath(name), schema);
        log.append(record);
        expect(() => log.append({ unreadable: true })).toThrow("unwritable");
        expect(log.records()).toEqual([schema.parse(record)]);
      }),
      runs,
    );
});

const facts = fc.record({ text: awkwardText, rate: fc.constantFrom(0.5, Number.NaN, Infinity) });
const toStoredFacts = ({ text, rate }) => ({ text, rate: Number.isFinite(rate) ? rate : String(rate) });

it("reads back every run, and refuses one that would block the journal", async () => {
  await fc.assert(
    fc.property(arbitraryOf(runRecordSchema), facts, (run, given) => {
      const path = makePath("journal.log");
      const journal = openJournal(path, systemClock);
      expect(() => journal.write({ ...run, approvedAt: Number.NaN })).toThrow("journal");
      journal.write({ ...run, verdict: { code: "a", facts: given } });
      journal.close();
      const read = readJournal(path);
      const expected = runRecordSchema.parse({ ...run, verdict: { code: "a", facts: toStoredFacts(given) } });
      expect([read.problem(), asJson(read.runs())]).toEqual([null, [asJson(expected)]]);
    }),
    runs,
  );
});

it("reads back every finding from both histories", async () => {
  await fc.assert(
    fc.property(facts, async (given) => {
      const options = () => ({ path: makePath("history.sqlite"), nowMs: () => 1_000, maxBytes: 2 ** 24 });
      const [events, known] = [
        openHistoryStore(createEventHistoryStore, options()),
        openHistoryStore(createClusterStatusHistoryStore, options()),
      ];
      const assessment = buildFindingAssessment(1_000, "degraded");
      assessment.findings[0].facts = given;
      known.note(assessment, events.note(assessment));
      const { episodes } = await events.read("one", 0, 1_000);
      expect(episodes.find(({ told }) => told.kind === "finding").told.finding.facts).toEqual(toStoredFacts(given));
      expect((await known.read("one", 1_000)).assessment.findings[0].facts).toEqual(toStoredFacts(given));
      await Promise.all([events.close(), known.close()]);
    }),
    runs,
  );
});

it("reads back every metric sample, and leaves a gap for a value that is no finite number", async () => {
  const value = fc.oneof(fc.double(), fc.constantFrom(Number.NaN, Infinity, -Infinity));
  await fc.assert(
    fc.property(awkwardText, awkwardText, value, async (clusterId, member, given) => {
      const open = () => openHistoryStore(createMetricHistoryStore, { path, nowMs: () => 20_000, maxBytes: 2 ** 24 });
      const path = makePath("history.sqlite");
      const [writer, reader] = [open(), open()];
      const assessment = buildLagAssessment(10_000, given, clusterId);
      assessment.members[0].member = member;
      writer.note(assessment);
      await writer.close();
      const series = buildSeriesId({ kind: "member", name: member, figure: assessment.members[0].figures[0].name });
      const read = await reader.read(clusterId, [series], 0, 5_000);
      await reader.close();
      const stored = given + 0;
      const points = Number.isFinite(given) ? [{ atMs: 10_000, low: stored, mean: stored, high: stored }] : [];
      expect([writer.findWriteProblem(), read.problem, read.series]).toEqual([null, null, [{ series, points }]]);
    }),
    { numRuns: 30 },
  );
});

const cluster = { clusterId: "c", engine: "redis", nodes: [{ node: "a", login: { host: "a" } }], members: [] };

/** Returns the record that an installation sends to a host for a draft. */
async function publish(draft, operator = "ann") {
  let sent = "";
  const run = ({ stdin }) => ((sent = stdin), Promise.resolve({ ending: { kind: "exited", code: 0 } }));
  const access = { node: () => ({ state: () => ({ state: "ready" }), run }) };
  const store = createHostFactStore({ access, clock: systemClock, computer: operator, getOperator: () => operator });
  await store.publish(cluster, [draft]);
  return sent.replace(/^\S+ \d+ /, "");
}
const readRecord = (line) => parseFactListing(`trusted ${line}end`).trusted[0];

it("reads back every shared record, and the one that closes it, within the limit of their texts", async () => {
  await fc.assert(
    fc.property(arbitraryOf(hostFactSchema), async ({ key, content, operator }) => {
      const opened = await publish({ key, content }, operator);
      const closed = await publish(closeFact(readRecord(opened)), operator);
      expect([readRecord(opened), readRecord(closed)]).toEqual([JSON.parse(opened), JSON.parse(closed)]);
      expect(readRecord(closed)).toMatchObject({ isClosed: true, content: readRecord(opened).content });
      JSON.parse(closed, (name, value) => {
        if (typeof value === "string" && name !== "command")
          expect(escapeInvisibleChars(value).length).toBeLessThanOrEqual(maxSharedTextLength);
        return value;
      });
    }),
    { numRuns: 200 },
  );
});

it("sees the end of a maintenance, also in an earlier release's overlong record and where the window began", () => {
  const own = { node: "a", sinceMs: 1_000, untilMs: 9_000 };
  const content = {
    kind: "maintenance",
    host: { label: "a", names: ["a"] },
    ...own,
    reason: "step\\u{d}\n".repeat(50),
  };
  const record = { key: "m", revision: 1, at: 2_000, operator: "bob", computer: "b", isClosed: true, content };
  const isEnded = (change, window = own) => {
    const trusted = [readRecord(`${JSON.stringify({ ...record, ...change })}\n`)];
    return wasMaintenanceEnded({ cluster, machines: new Map(), facts: { trusted } }, window);
  };
  const later = { node: "a", sinceMs: 3_000, untilMs: 8_000 };
  expect([isEnded({}), isEnded({ isClosed: false }), isEnded({}, later)]).toEqual([true, false, false]);
});
