import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import type { EventHistory } from "../../../../contract/model/history/event-history";
import { createMessage } from "../../../../contract/i18n/message";
import { createEventHistoryStore, type EventHistoryStore } from "../../../../main/base/store/events";
import { buildLagAssessment, buildBareFindingAssessment } from "./bare-assessments";
import { openHistoryStore } from "../../../support/stores";

const dayMs = 86_400_000;
const start = 1_700_000_000_000;
let directory: string;
let path: string;
let now = start;
const openAt = (maxBytes = 2 ** 26): EventHistoryStore =>
  openHistoryStore(createEventHistoryStore, { path, nowMs: () => now, maxBytes });
const everMs = 10 * start;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-past-"));
  path = join(directory, "history.sqlite");
  now = start;
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Formats each finding and level as one line, with times in seconds since the start. */
function formatEpisodes({ episodes }: EventHistory): readonly string[] {
  const after = (ms: number): number => (ms - start) / 1_000;
  return episodes.flatMap(({ told: one, fromMs, untilMs, end }) => {
    const what =
      one.kind === "level" ? one.level : one.kind === "finding" ? `${one.finding.code} ${one.finding.level}` : null;
    return what === null ? [] : [`${after(fromMs)}-${after(untilMs)} ${what} ${end}`];
  });
}

const noPrimary = "postgresql/NoPrimary";

describe("the evidence of a past finding", () => {
  const answer = (raw: string) => (id: string) =>
    ({
      id,
      node: "db-2",
      ask: "show",
      outcome: "value",
      takenAt: 0,
      tookMs: 1,
      rawBytes: raw.length,
      raw,
      problem: null,
    }) as const;

  it("is the response from when the finding started, without secrets, and survives a restart", async () => {
    const first = openAt();
    first.note(buildBareFindingAssessment(start, "critical"), answer("password=hunter2 gone"));
    first.note(buildBareFindingAssessment(start + 5_000, "critical"), answer("later"));
    first.note(buildBareFindingAssessment(start + 10_000, null), answer("well"));
    first.note(buildBareFindingAssessment(start + 15_000, "critical"), answer(""));
    first.note(buildBareFindingAssessment(start + dayMs, null), answer("well"));
    await first.close();
    const eventHistory = openAt();
    const raws = [-1, 7_000, 10_000, 16_000, dayMs].map(
      async (ms) => (await eventHistory.evidence("one", "e", start + ms))?.raw,
    );
    expect(await Promise.all(raws)).toEqual([undefined, "password=[removed] gone", undefined, "", undefined]);
    await eventHistory.forget("one");
    expect(await eventHistory.evidence("one", "e", start)).toBeNull();
    await eventHistory.close();
  });

  it("is truncated, and is pruned before any event, with outage evidence pruned last", async () => {
    const eventHistory = openAt(2 ** 20);
    const long = answer("长".repeat(100_000));
    eventHistory.note(buildBareFindingAssessment(start, "critical"), long);
    for (let at = 1; at < 400; at += 1)
      eventHistory.note(buildBareFindingAssessment(start + at, at % 2 === 1 ? "watch" : null), long);
    const lengths = [0, 1, 399].map(async (ms) => (await eventHistory.evidence("one", "e", start + ms))?.raw.length);
    expect(await Promise.all(lengths)).toEqual([2_731, undefined, 2_731]);
    const read = await eventHistory.read("one", 0, everMs);
    expect([read.problem, formatEpisodes(read).length]).toEqual([null, 601]);
    await eventHistory.close();
  });
});

describe("the event history", () => {
  it("accepts the fractional poll interval of a large fleet", async () => {
    const eventHistory = openAt();
    eventHistory.note({ ...buildLagAssessment(start, 1), staleAfterMs: 221_764.7 });
    expect((await eventHistory.read("one", 0, everMs)).problem).toBeNull();
    await eventHistory.close();
  });

  it("stores an explained log line once, however often it is read or repeated, and keeps it across a restart", async () => {
    const explanation = { code: "postgresql/log.panic", level: "critical" } as const;
    const line = { member: "db-2", node: "db-2", at: start, text: "PANIC", explanation };
    const first = openAt();
    first.noteLines("one", [
      { ...line, at: start + 900, text: "again" },
      line,
      { ...line, member: "db-3", explanation: null },
    ]);
    await first.close();
    const again = openAt();
    again.noteLines("one", [{ ...line, at: start + 2.5 }]);
    const { episodes, watched } = await again.read("one", 0, everMs);
    expect(episodes).toMatchObject([{ told: { kind: "log", atMs: start, text: "PANIC" } }]);
    expect(watched).toEqual([]);
    await again.close();
  });

  it("reports when each condition started and ended, and which are still active", async () => {
    const eventHistory = openAt();
    for (const [second, level] of [
      [0, null],
      [5, "critical"],
      [10, "critical"],
      [15, null],
      [20, "watch"],
    ] as const)
      eventHistory.note(buildBareFindingAssessment(start + second * 1_000, level));
    now = start + 21_000;
    const read = await eventHistory.read("one", start, now);
    expect(formatEpisodes(read)).toEqual([
      "0-5 ok over",
      "5-15 critical over",
      `5-15 ${noPrimary} critical over`,
      "15-20 ok over",
      "20-20 watch lasts",
      `20-20 ${noPrimary} watch lasts`,
    ]);
    expect(read).toMatchObject({
      problem: null,
      missingBeforeMs: null,
      watched: [{ fromMs: start, untilMs: start + 20_000 }],
    });
    expect(
      (await eventHistory.read("one", start + 16_000, start + 18_000)).episodes.map(({ told: one }) => one.kind),
    ).toEqual(["role", "level"]);
    await eventHistory.close();
  });

  it("records a critical finding only after a second poll confirms it, dated from the first poll", async () => {
    const eventHistory = openAt();
    const seenOnce = (atMs: number): Assessment => {
      const seen = buildBareFindingAssessment(atMs, "unknown");
      return {
        ...seen,
        findings: seen.findings.map((one) => ({ ...one, reason: createMessage("assess/seen-once.reason") })),
      };
    };
    eventHistory.note(buildBareFindingAssessment(start, null));
    eventHistory.note(seenOnce(start + 5_000));
    eventHistory.note(buildBareFindingAssessment(start + 6_000, null));
    eventHistory.note(seenOnce(start + 11_000));
    const confirmed = buildBareFindingAssessment(start + 12_000, "critical");
    eventHistory.note({
      ...confirmed,
      findings: confirmed.findings.map((one) => ({ ...one, firstSeenAt: start + 11_000 })),
    });
    now = start + 13_000;
    expect(formatEpisodes(await eventHistory.read("one", start, now))).toEqual([
      "0-11 ok over",
      "11-12 critical lasts",
      `11-12 ${noPrimary} critical lasts`,
    ]);
    await eventHistory.close();
  });

  it("does not claim that a finding ended or continued while the cluster was not monitored", async () => {
    const first = openAt();
    first.note(buildBareFindingAssessment(start, "critical"));
    first.note(buildBareFindingAssessment(start + 5_000, "critical"));
    await first.close();
    now = start + 3_600_000;
    const again = openAt();
    again.note(buildBareFindingAssessment(now, null));
    const read = await again.read("one", start, now);
    expect(formatEpisodes(read)).toEqual([
      "0-5 critical unwatched",
      `0-5 ${noPrimary} critical unwatched`,
      "3600-3600 ok lasts",
    ]);
    expect(read.watched.map(({ fromMs, untilMs }) => untilMs - fromMs)).toEqual([5_000, 0]);
    await again.close();
  });

  it("loses nothing if the clock jumps years ahead and is then set back", async () => {
    const eventHistory = openAt();
    eventHistory.note(buildBareFindingAssessment(start, "critical"));
    for (const atMs of [start + 5_000, start + 3_000 * dayMs, start + 3_001 * dayMs, start + 10_000, start + 15_000])
      eventHistory.note(buildBareFindingAssessment(atMs, null));
    now = start + 16_000;
    const read = await eventHistory.read("one", start, now);
    expect(formatEpisodes(read)).toEqual([
      "0-5 critical over",
      `0-5 ${noPrimary} critical over`,
      "5-5 ok unwatched",
      "10-15 ok lasts",
    ]);
    await eventHistory.close();
  });

  it("retains thirteen months, counting only days with readings", async () => {
    const eventHistory = openAt();
    for (let day = 0; day < 400; day += 1) {
      eventHistory.note(buildBareFindingAssessment(start + day * dayMs, "watch"));
      eventHistory.note(buildBareFindingAssessment(start + day * dayMs + 5_000, null));
      await eventHistory.flush();
    }
    now = start + 400 * dayMs;
    const { episodes, watched } = await eventHistory.read("one", 0, now);
    const days = new Set(episodes.map(({ fromMs }) => Math.floor((fromMs - start) / dayMs)));
    expect([Math.min(...days), days.size, watched.length]).toEqual([4, 396, 396]);
    await eventHistory.close();
  });

  it("stays within its size limit by pruning only the oldest events of the cluster with the most events", async () => {
    const maxBytes = 100 * 4096;
    const eventHistory = openAt(maxBytes);
    eventHistory.note(buildBareFindingAssessment(start, "watch", { clusterId: "quiet" }));
    eventHistory.note(buildBareFindingAssessment(start + 5_000, null, { clusterId: "quiet" }));
    for (let round = 0; round < 60; round += 1) {
      for (let at = 0; at < 50; at += 1)
        eventHistory.note(
          buildBareFindingAssessment(start + (round * 50 + at) * 5_000, at % 2 === 0 ? "watch" : null, {
            clusterId: "noisy",
          }),
        );
      await eventHistory.flush();
    }
    now = start + 60 * 50 * 5_000;
    const [quiet, noisy] = await Promise.all(
      ["quiet", "noisy"].map((clusterId) => eventHistory.read(clusterId, 0, now)),
    );
    expect([quiet?.problem, noisy?.problem]).toEqual([null, null]);
    expect(formatEpisodes(quiet!)).toHaveLength(3);
    expect(noisy?.episodes.length).toBeGreaterThan(200);
    expect(noisy?.episodes.at(-1)?.end).toBe("lasts");
    expect(statSync(path).size).toBeLessThanOrEqual(maxBytes);
    await eventHistory.close();
  });

  it("reports when a result was truncated", async () => {
    const eventHistory = openAt();
    for (let at = 0; at < 4_000; at += 1)
      eventHistory.note(buildBareFindingAssessment(start + at * 5_000, at % 2 === 0 ? "watch" : null));
    now = start + 4_000 * 5_000;
    const { episodes, missingBeforeMs } = await eventHistory.read("one", start, now);
    expect(episodes.length).toBeLessThanOrEqual(5_000);
    expect(missingBeforeMs).toBeGreaterThan(start);
    expect(missingBeforeMs).toBeLessThanOrEqual(Math.min(...episodes.map(({ fromMs }) => fromMs)));
    await eventHistory.close();
  });

  it("deletes one cluster's events without affecting other clusters", async () => {
    const eventHistory = openAt();
    for (const clusterId of ["one", "two"]) eventHistory.note(buildLagAssessment(start, 1, clusterId));
    await eventHistory.forget("one");
    const reads = await Promise.all(["one", "two"].map((clusterId) => eventHistory.read(clusterId, 0, everMs)));
    expect(reads.map(({ episodes, watched }) => [episodes.length, watched.length])).toEqual([
      [0, 0],
      [2, 1],
    ]);
    await eventHistory.close();
  });

  it("loses no acknowledged write when the process is killed", async () => {
    const writer = spawn(process.execPath, ["--import", "tsx", "test/unit/base/store/past-writer.ts", path], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    let written = -1;
    await new Promise<void>((resolve) => {
      createInterface({ input: writer.stdout }).on("line", (line) => {
        written = Number(line);
        if (written === 40) writer.kill("SIGKILL");
      });
      writer.once("close", () => resolve());
    });
    const eventHistory = openAt();
    const { episodes, problem } = await eventHistory.read("one", 0, everMs);
    expect(problem).toBeNull();
    const findings = episodes.filter(({ told: one }) => one.kind === "finding");
    expect(findings.length).toBeGreaterThanOrEqual(Math.floor(written / 2) + 1);
    await eventHistory.close();
  });

  it("moves a corrupt file aside, reports this, and starts a new file", async () => {
    writeFileSync(path, Buffer.alloc(8_192, "not a database "));
    const eventHistory = openAt();
    eventHistory.note(buildBareFindingAssessment(start, null));
    const read = await eventHistory.read("one", start, start);
    expect(read.problem?.code).toBe("store/history-damaged");
    expect(formatEpisodes(read)).toEqual(["0-0 ok lasts"]);
    expect(readdirSync(join(directory, "damaged"))).toContain(`history.sqlite.${start}`);
    await eventHistory.close();
  });

  it.runIf(process.getuid?.() === 0)(
    "still returns new events on a full disk, reports the error, and writes them once space is freed",
    async () => {
      const disk = join(directory, "disk");
      mkdirSync(disk);
      let eventHistory: EventHistoryStore | null = null;
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", disk]);
      try {
        path = join(disk, "history.sqlite");
        eventHistory = openAt();
        eventHistory.note(buildBareFindingAssessment(start, null));
        await eventHistory.flush();
        const ballast = join(disk, "ballast");
        execFileSync("sh", ["-c", `head -c 2000000 /dev/zero >'${ballast}' 2>/dev/null || true`]);
        for (let at = 1; at < 400; at += 1)
          eventHistory.note(buildBareFindingAssessment(start + at * 5_000, at % 2 === 0 ? null : "critical"));
        now = start + 400 * 5_000;
        const full = await eventHistory.read("one", start, now);
        expect(full.problem?.code).toBe("store/history-unwritable");
        expect(formatEpisodes(full).filter((line) => line.includes(noPrimary))).toHaveLength(200);
        rmSync(ballast);
        await eventHistory.close();
        eventHistory = openAt();
        const after = await eventHistory.read("one", start, now);
        expect([after.problem, formatEpisodes(after)]).toEqual([null, formatEpisodes(full)]);
      } finally {
        await eventHistory?.close();
        execFileSync("umount", [disk]);
      }
    },
  );
});
