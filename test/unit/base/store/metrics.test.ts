import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { healthLevelsBestFirst, buildSeriesId } from "../../../../contract/model/history/metric-history";
import { createMetricHistoryStore, type MetricHistoryStore } from "../../../../main/base/store/metrics";
import { buildLagAssessment, cpuSeriesId, lagSeriesId } from "./bare-assessments";
import { loadSqlite } from "../../../../main/base/store/sqlite-driver";
import { openHistoryStore } from "../../../support/stores";

const { DatabaseSync } = loadSqlite();

const hourMs = 3_600_000;
const start = 1_700_000_000_000 - (1_700_000_000_000 % 600_000);
let directory: string;
let path: string;
let now = start;
const openAt = (maxBytes = 2 ** 26): MetricHistoryStore =>
  openHistoryStore(createMetricHistoryStore, { path, nowMs: () => now, maxBytes });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-history-"));
  path = join(directory, "history.sqlite");
  now = start;
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe("the metric history", () => {
  it("keeps the minimum, mean and maximum of each step across a restart", async () => {
    const first = openAt();
    for (const [after, value] of [
      [0, 10],
      [5_000, 30],
      [10_000, 7],
    ] as const)
      first.note(buildLagAssessment(start + after, value));
    await first.close();
    now = start + 60_000;
    const again = openAt();
    // After a restart within the same step, new samples are merged into that step.
    again.note(buildLagAssessment(start + 12_000, 9));
    const read = await again.read("one", [lagSeriesId, cpuSeriesId], start, 5_000);
    expect(read.problem).toBeNull();
    expect(read.series[0]?.points).toEqual([
      { atMs: start, low: 10, mean: 20, high: 30 },
      { atMs: start + 10_000, low: 7, mean: 8, high: 9 },
    ]);
    expect(read.series[1]?.points).toHaveLength(2);
    await again.close();
  });

  it("lets other work run during a large write, and a read in between waits for all of it", async () => {
    const history = openAt();
    await history.read("one", [], start, 5_000);
    for (let at = 0; at < 3_000; at += 1) history.note({ ...buildLagAssessment(start, at), clusterId: `c${at}` });
    let isWritten = false;
    void history.flush().then(() => (isWritten = true));
    await new Promise((resolve) => setImmediate(resolve));
    expect(isWritten).toBe(false);
    const { series } = await history.read("c2999", [lagSeriesId], start, 5_000);
    expect(series[0]?.points).toEqual([{ atMs: start, low: 2_999, mean: 2_999, high: 2_999 }]);
    await history.close();
  });

  it("returns the mean and the coverage of each full day, counting back from now", async () => {
    const history = openAt();
    const [hourMs, dayMs] = [3_600_000, 86_400_000];
    // Records a sample every ten minutes for two days, with doubled values on the second day, followed by half a day
    // without samples.
    for (let atMs = 0; atMs < 2 * dayMs; atMs += hourMs / 6)
      history.note(buildLagAssessment(start + atMs, atMs < dayMs ? 10 : 20));
    now = start + 2 * dayMs + 12 * hourMs;
    const days = (await history.days("one", [lagSeriesId, "node/unheard/of"])).get(lagSeriesId) ?? [];
    expect(
      days.map(({ daysAgo, mean, coverage }) => [daysAgo, Math.round(mean), Math.round(coverage * 10) / 10]),
    ).toEqual([
      [0, 20, 0.5],
      [1, 15, 1],
      [2, 10, 0.5],
    ]);
    expect((await history.days("one", ["node/unheard/of"])).get("node/unheard/of")).toEqual([]);
    await history.close();
  });

  it("returns the hours around this time of day without outliers, weeks after the minute data has expired", async () => {
    const history = openAt();
    const midnight = start - (start % 86_400_000);
    // Records nine days with a sample every 20 seconds from noon to 15:00. Values rise by 1 per day and 10 per hour,
    // with occasional spikes of 1,000.
    for (let day = 0; day < 9; day += 1) {
      for (let second = 0; second < 3 * 3_600; second += 20) {
        const value = day + 10 * Math.floor(second / 3_600) + (second % 600 === 0 ? 1_000 : 0);
        history.note(buildLagAssessment(midnight + day * 86_400_000 + 12 * hourMs + second * 1_000, value));
      }
      now = midnight + day * 86_400_000 + 16 * hourMs;
      await history.hours("one", [lagSeriesId]);
    }
    now = midnight + 9 * 86_400_000 + 13.5 * hourMs;
    const hours = (await history.hours("one", [lagSeriesId, "node/unheard/of"])).get(lagSeriesId) ?? [];
    expect(hours.filter(({ atMs }) => atMs < now - 23 * hourMs)).toHaveLength(27);
    expect(hours[26]).toMatchObject({ atMs: midnight + 8 * 86_400_000 + 14 * hourMs, low: 28, high: 28 });
    now += 2 * hourMs;
    // At 15:30, the matching hours are those that started at 14:00.
    expect(
      (await history.hours("one", [lagSeriesId]))
        .get(lagSeriesId)
        ?.filter(({ atMs }) => atMs < now - 23 * hourMs)
        .map(({ low }) => low),
    ).toEqual([20, 21, 22, 23, 24, 25, 26, 27, 28]);
    await history.close();
  });

  it("stores a missing value as a gap, never as zero, and stores a level for every cycle", async () => {
    const history = openAt();
    [5, null, null, 6].forEach((value, at) => history.note(buildLagAssessment(start + at * 10_000, value)));
    now = start + 40_000;
    const read = await history.read("one", [lagSeriesId, buildSeriesId({ kind: "level" })], start, 10_000);
    expect(read.series[0]?.points.map(({ atMs }) => atMs - start)).toEqual([0, 30_000]);
    expect(read.series[1]?.points.map(({ high }) => healthLevelsBestFirst[high])).toEqual([
      "ok",
      "unknown",
      "unknown",
      "ok",
    ]);
    await history.close();
  });

  it("serves longer spans from a coarser ring buffer, and drops data older than its ring buffers", async () => {
    const history = openAt();
    for (let at = 0; at <= 26 * hourMs; at += 20 * 60_000) history.note(buildLagAssessment(start + at, at));
    now = start + 26 * hourMs;
    const spans = [hourMs, 24 * hourMs, 8 * 24 * hourMs];
    const read = await Promise.all(spans.map((span) => history.read("one", [lagSeriesId], now - span, 5_000)));
    expect(read.map(({ stepMs }) => stepMs)).toEqual([10_000, 60_000, 600_000]);
    expect(read.map(({ series }) => series[0]?.points.length)).toEqual([3, 72, 79]);
    await history.close();
  });

  it("does not grow beyond its ring buffers", async () => {
    const history = openAt();
    const sizes: number[] = [];
    for (let round = 0; round < 3; round += 1) {
      for (let step = 0; step < 1_000; step += 1)
        history.note(buildLagAssessment(start + (round * 1_000 + step) * 10_000, step));
      await history.flush();
      const database = new DatabaseSync(path, { readOnly: true });
      const { count } = database.prepare("SELECT count(*) AS count FROM step WHERE ring = 0").get() as {
        count: number;
      };
      database.close();
      sizes.push(count);
    }
    // There are five series: the level, and the lag and CPU of the server and of the whole cluster.
    expect(sizes).toEqual([5 * 360, 5 * 360, 5 * 360]);
    await history.close();
  });

  it("deletes one cluster's data without affecting other clusters", async () => {
    const history = openAt();
    history.note(buildLagAssessment(start, 1, "one"));
    history.note(buildLagAssessment(start, 2, "two"));
    await history.forget("one");
    now = start + 1_000;
    expect((await history.read("one", [lagSeriesId], start, 5_000)).series[0]?.points).toEqual([]);
    expect((await history.read("two", [lagSeriesId], start, 5_000)).series[0]?.points).toHaveLength(1);
    await history.close();
  });

  it("loses no acknowledged write when the process is killed", async () => {
    for (let round = 0; round < 3; round += 1) {
      const writer = spawn(process.execPath, ["--import", "tsx", "test/unit/base/store/history-writer.ts", path], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      let written = -1;
      const lines = createInterface({ input: writer.stdout });
      await new Promise<void>((resolve) => {
        lines.on("line", (line) => {
          written = Number(line);
          if (written === 40 + 13 * round) writer.kill("SIGKILL");
        });
        writer.once("close", () => resolve());
      });
      now = written * 10_000 + 10_000;
      const history = openAt();
      const read = await history.read("one", [lagSeriesId], 0, 5_000);
      expect(read.problem).toBeNull();
      const kept = read.series[0]?.points.map(({ high }) => high) ?? [];
      expect(kept.slice(0, written + 1)).toEqual(Array.from({ length: written + 1 }, (_, at) => at));
      await history.close();
      rmSync(path);
    }
  });

  it("reports that it is full, keeps its data, and does not stop the app", async () => {
    const history = openAt(60 * 4096);
    for (let round = 0; round < 40; round += 1) {
      for (let step = 0; step < 50; step += 1)
        history.note(buildLagAssessment(start + step * 10_000, round, `cluster ${round}`));
      await history.flush();
    }
    now = start + 500_000;
    for (let step = 0; step < 300; step += 1) history.note(buildLagAssessment(start + step * 10_000, 1, "one more"));
    const read = await history.read("cluster 0", [lagSeriesId], start, 5_000);
    expect(read.problem?.code).toBe("store/history-unwritable");
    expect(read.series[0]?.points).toHaveLength(50);
    expect(statSync(path).size).toBeLessThanOrEqual(60 * 4096);
    await history.close();
  });

  it("prunes old metrics before it is full, and keeps current metrics and the whole level history", async () => {
    const history = openAt(180 * 4096);
    const steps = 300;
    for (let step = 0; step < steps; step += 1) {
      now = start + step * 600_000;
      for (let host = 0; host < 60; host += 1) {
        const one = buildLagAssessment(now, step);
        history.note({ ...one, nodes: one.nodes.map((node) => ({ ...node, node: `db-${host}` })) });
      }
      await history.flush();
    }
    const { series, problem } = await history.read(
      "one",
      [buildSeriesId({ kind: "level" }), lagSeriesId],
      start,
      5_000,
    );
    expect(problem).toBeNull();
    expect(series[0]?.points).toHaveLength(steps);
    expect(series[1]?.points.at(-1)?.high).toBe(steps - 1);
    expect(series[1]?.points.length).toBeLessThan(steps);
    expect(series[1]?.points.length).toBeGreaterThan(24);
    const ofHours = await history.read("one", [lagSeriesId], now - 24 * 600_000, 5_000);
    expect(ofHours.series[0]?.points.length).toBeGreaterThanOrEqual(24);
    await history.close();
  });

  it("keeps recording existing series when it is full, even if new series appear", async () => {
    const history = openAt(60 * 4096);
    const fill = async (): Promise<void> => {
      for (let round = 0; round < 40; round += 1) {
        for (let step = 0; step < 50; step += 1)
          history.note(buildLagAssessment(start + step * 10_000, round, `cluster ${round}`));
        await history.flush();
      }
    };
    await fill();
    const again = start + 3_600_000;
    now = again + 1_000;
    // The finest ring buffer reuses its slots, and the coarser ones have free space in their pages.
    history.note(buildLagAssessment(again, 7, "cluster 0"));
    history.note(buildLagAssessment(again, null, "cluster 1"));
    for (let step = 0; step < 300; step += 1) history.note(buildLagAssessment(again - step * 10_000, 1, "cluster new"));
    const [first, second] = await Promise.all(
      ["cluster 0", "cluster 1"].map((cluster) => history.read(cluster, [lagSeriesId, cpuSeriesId], again, 5_000)),
    );
    expect(first?.problem?.code).toBe("store/history-unwritable");
    expect(first?.series.map(({ points }) => points.map(({ high }) => high))).toEqual([[7], [0.5]]);
    expect(second?.series.map(({ points }) => points.map(({ high }) => high))).toEqual([[], [0.5]]);
    await history.close();
  });

  const dayMs = 24 * hourMs;
  const seriesCount = (): number => {
    const database = new DatabaseSync(path, { readOnly: true });
    const { count } = database.prepare("SELECT count(*) AS count FROM series").get() as { count: number };
    const { steps } = database.prepare("SELECT count(DISTINCT series) AS steps FROM step").get() as { steps: number };
    database.close();
    expect(steps).toBe(count);
    return count;
  };
  /** Simulates an app session at the given time that polls the clusters twice. */
  const session = async (atMs: number, clusters: readonly string[]): Promise<void> => {
    now = atMs;
    const history = openAt();
    for (const afterMs of [0, 10_000]) {
      for (const cluster of clusters) history.note(buildLagAssessment(atMs + afterMs, 1, cluster));
      await history.flush();
    }
    await history.close();
  };
  const pointsOf = async (cluster: string): Promise<number> => {
    const history = openAt();
    const read = await history.read(cluster, [lagSeriesId], now - 8 * dayMs, 5_000);
    await history.close();
    return read.series[0]?.points.length ?? 0;
  };

  it("drops only the series of members that were removed long ago", async () => {
    await session(start, ["gone", "there"]);
    for (const day of [7, 9, 10]) {
      await session(start + day * dayMs, ["there"]);
      expect([day, seriesCount()]).toEqual([day, day < 10 ? 10 : 5]);
    }
    now += 20_000;
    expect(await pointsOf("there")).toBe(3);
  });

  it("keeps a series that reappears right at startup, however long it was absent", async () => {
    await session(start, ["gone", "there"]);
    await session(start + 9 * dayMs, ["there"]);
    await session(start + 10 * dayMs, ["gone", "there"]);
    now = start + 5 * dayMs;
    expect(await pointsOf("gone")).toBe(2);
  });

  it("loses nothing if the clock was days ahead at startup or the app was not run for days", async () => {
    await session(start, ["one", "two"]);
    for (const ahead of [30 * dayMs, hourMs, 2 * hourMs]) {
      await session(start + ahead, ["one"]);
      expect([ahead, seriesCount()]).toEqual([ahead, 10]);
    }
    now = start + 2 * hourMs + 20_000;
    expect(await pointsOf("two")).toBe(1);
  });

  it("drops only a few series per flush, to avoid blocking", async () => {
    await session(
      start,
      Array.from({ length: 10 }, (_, at) => `gone ${at}`),
    );
    await session(start + 9 * dayMs, ["there"]);
    const counts: number[] = [];
    for (let at = 0; at < 4; at += 1) {
      await session(start + 10 * dayMs + at * hourMs, ["there"]);
      counts.push(seriesCount());
    }
    expect(counts).toEqual([39, 23, 7, 5]);
  });

  it("moves a corrupt file aside, reports this once, and starts a new file", async () => {
    writeFileSync(path, Buffer.alloc(8_192, "not a database "));
    const history = openAt();
    history.note(buildLagAssessment(start, 1));
    now = start + 1_000;
    const read = await history.read("one", [lagSeriesId], start, 5_000);
    expect(read.problem?.code).toBe("store/history-damaged");
    expect(read.series[0]?.points).toHaveLength(1);
    expect(readdirSync(join(directory, "damaged"))).toContain(`history.sqlite.${start + 1_000}`);
    await history.close();
  });

  it("reports an error if its directory is not writable", async () => {
    writeFileSync(join(directory, "file"), "");
    path = join(directory, "file", "history.sqlite");
    const history = openAt();
    history.note(buildLagAssessment(start, 1));
    const read = await history.read("one", [lagSeriesId], start, 5_000);
    expect(read.problem?.code).toBe("store/history-unwritable");
    expect(read.series[0]?.points).toEqual([]);
    await history.close();
  });

  it.runIf(process.getuid?.() === 0)("reports a full disk, and resumes recording once space is freed", async () => {
    const disk = join(directory, "disk");
    mkdirSync(disk);
    let history: MetricHistoryStore | null = null;
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", disk]);
    try {
      path = join(disk, "history.sqlite");
      history = openAt();
      history.note(buildLagAssessment(start, 1));
      await history.flush();
      const ballast = join(disk, "ballast");
      execFileSync("sh", ["-c", `head -c 2000000 /dev/zero >'${ballast}' 2>/dev/null || true`]);
      expect(existsSync(ballast)).toBe(true);
      for (let cluster = 0; cluster < 60; cluster += 1)
        history.note(buildLagAssessment(start, 1, `cluster ${cluster}`));
      now = start + 1_000;
      expect(await history.read("one", [lagSeriesId], start, 5_000)).toMatchObject({
        problem: { code: "store/history-unwritable" },
        series: [{ points: [{ high: 1 }] }],
      });
      rmSync(ballast);
      history.note(buildLagAssessment(start + 10_000, 2));
      now = start + 20_000;
      const after = await history.read("one", [lagSeriesId], start, 5_000);
      expect(after.problem).toBeNull();
      expect(after.series[0]?.points.map(({ high }) => high)).toEqual([1, 2]);
    } finally {
      await history?.close();
      execFileSync("umount", [disk]);
    }
  });
});
