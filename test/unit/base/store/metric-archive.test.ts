import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { listKeySeries } from "../../../../main/base/store/metric-samples";
import { createMetricHistoryStore } from "../../../../main/base/store/metrics";
import { buildLagAssessment } from "./bare-assessments";
import { loadSqlite } from "../../../../main/base/store/sqlite-driver";
import { openHistoryStore } from "../../../support/stores";

const { DatabaseSync } = loadSqlite();

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const start = Date.UTC(2026, 0, 1);
const [lag] = listKeySeries(buildLagAssessment(start, 1));
let directory: string;
let path: string;
let now: number;
let history;

function open() {
  return openHistoryStore(createMetricHistoryStore, { path, nowMs: () => now, maxBytes: 2 ** 26 });
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-archive-"));
  path = join(directory, "history.sqlite");
  history = open();
});
afterEach(async () => {
  await history.close();
  rmSync(directory, { recursive: true, force: true });
});

async function poll(afterMs: number, value: number | null, clusterId = "one"): Promise<void> {
  now = start + afterMs;
  history.note(buildLagAssessment(now, value, clusterId));
  await history.flush();
}

/** Returns each point as its hour since the start, its mean and its maximum. */
async function readHours(series = lag, clusterId = "one") {
  const { points } = await history.readArchive(clusterId, [series], { fromMs: start, untilMs: now + 1 });
  return points[0].map(({ atMs, mean, high }) => [(atMs - start) / hourMs, mean, high]);
}

async function editFile(sql: string): Promise<void> {
  await history.close();
  const database = new DatabaseSync(path);
  database.exec(sql);
  database.close();
  history = open();
}

it("keeps each hour's mean and maximum after the ten-minute buffer has lost them, and a gap stays a gap", async () => {
  await poll(0, 10);
  await poll(30 * minuteMs, 30);
  await poll(hourMs, null);
  await poll(2 * hourMs, 0);
  // After this shutdown, the first poll takes the buffer's slot of the very first one.
  await history.close();
  history = open();
  await poll(16 * dayMs, 7);
  expect(await readHours()).toEqual([
    [0, 20, 30],
    [2, 0, 0],
    [16 * 24, 7, 7],
  ]);
});

it("keeps 400 days and no more", async () => {
  for (let day = 0; day <= 430; day += 1) await poll(day * dayMs, day);
  const days = (await readHours()).map(([, mean]) => mean);
  expect(days).toEqual(Array.from({ length: 401 }, (_, at) => 30 + at));
});

it("loses at most a day to a clock that jumps years ahead and back", async () => {
  for (let day = 0; day < 20; day += 1) await poll(day * dayMs, day);
  for (const day of [4_005, 4_006]) await poll(day * dayMs + hourMs, 99);
  await poll(20 * dayMs, 20);
  expect(await readHours()).toHaveLength(20);
});

it("says that a day could not be saved, and saves it in the next hour", async () => {
  await poll(0, 10);
  await editFile("CREATE TRIGGER no_room BEFORE INSERT ON archive BEGIN SELECT raise(ABORT, 'disk is full'); END");
  await poll(dayMs, 20);
  expect(history.findWriteProblem()).toMatchObject({ code: "store/history-unwritable" });
  const database = new DatabaseSync(path);
  database.exec("DROP TRIGGER no_room");
  await poll(dayMs + hourMs, 20);
  expect(database.prepare("SELECT day FROM archive WHERE name = ?").all(lag.series)).toEqual([{ day: start / dayMs }]);
  expect(history.findWriteProblem()).toBeNull();
  database.close();
});

it("keeps the days outside a torn page, and says that some are missing", async () => {
  for (let day = 0; day < 100; day += 1) await poll(day * dayMs, day + 0.5);
  await history.close();
  const bytes = readFileSync(path);
  const pageAt = Math.floor(bytes.indexOf(Buffer.from(new Float32Array([50.5, 50.5]).buffer)) / 4_096) * 4_096;
  writeFileSync(path, bytes.fill(0xff, pageAt, pageAt + 4_096));
  history = open();
  const { points, problem } = await history.readArchive("one", [lag], { fromMs: start, untilMs: now + 1 });
  expect(problem).toMatchObject({ code: "store/history-damaged" });
  expect(points[0].length).toBeGreaterThan(70);
  expect(points[0].filter(({ atMs, mean }) => mean !== (atMs - start) / dayMs + 0.5)).toEqual([]);
});

it("forgets a removed cluster, and only that one", async () => {
  for (const afterMs of [0, dayMs]) for (const clusterId of ["one", "two"]) await poll(afterMs, 1, clusterId);
  await history.forget("one");
  expect([await readHours(), (await readHours(lag, "two")).length]).toEqual([[], 2]);
});
