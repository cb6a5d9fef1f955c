import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import {
  createClusterStatusHistoryStore,
  type ClusterStatusHistoryStore,
} from "../../../../main/base/store/assessments";
import { buildLagAssessment } from "./bare-assessments";
import { openHistoryStore } from "../../../support/stores";

const minuteMs = 60_000;
let directory: string;
const openAt = (maxBytes = 2 ** 26): ClusterStatusHistoryStore =>
  openHistoryStore(createClusterStatusHistoryStore, {
    path: join(directory, "history.sqlite"),
    nowMs: () => 0,
    maxBytes,
  });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-then-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

it("returns the complete last assessment before a given time, also after an app restart", async () => {
  const first = openAt();
  first.note(buildLagAssessment(minuteMs, 1), null);
  first.note(buildLagAssessment(2 * minuteMs, 2), null);
  first.note(buildLagAssessment(3 * minuteMs, 3), 2.5 * minuteMs);
  first.note(buildLagAssessment(14 * minuteMs, 14), null);
  first.note(buildLagAssessment(2 * minuteMs, 99, "two"), null);
  await first.close();
  const then = openAt();
  const takenAt = async (atMs: number): Promise<number | undefined> =>
    (await then.read("one", atMs)).assessment?.takenAt;
  expect(await Promise.all([0, 2, 2.5, 13, 15].map((minute) => takenAt(minute * minuteMs)))).toEqual([
    undefined,
    minuteMs,
    3 * minuteMs,
    3 * minuteMs,
    14 * minuteMs,
  ]);
  const { assessment } = await then.read("one", 3 * minuteMs);
  expect(assessment).toEqual(buildLagAssessment(3 * minuteMs, 3));
  await then.forget("one");
  expect(await takenAt(15 * minuteMs)).toBeUndefined();
  expect((await then.read("two", 15 * minuteMs)).assessment?.takenAt).toBe(2 * minuteMs);
  await then.close();
});

it("stays within its size limit and keeps the newest assessments", async () => {
  const then = openAt(2 ** 18);
  for (let at = 1; at <= 400; at += 1) then.note(buildLagAssessment(at * 1_000, at), at * 1_000);
  const { assessment, problem } = await then.read("one", 400_000);
  expect([assessment?.takenAt, problem]).toEqual([400_000, null]);
  await then.close();
});

it("reports why an earlier assessment is unavailable if the database path is unusable", async () => {
  writeFileSync(join(directory, "in-the-way"), "");
  const then = openHistoryStore(createClusterStatusHistoryStore, {
    path: join(directory, "in-the-way", "history.sqlite"),
    nowMs: () => 0,
    maxBytes: 2 ** 20,
  });
  then.note(buildLagAssessment(1_000, 1), 1_000);
  const { assessment, problem } = await then.read("one", 2_000);
  expect([assessment, problem?.code]).toEqual([null, "store/history-unwritable"]);
  await then.close();
});
