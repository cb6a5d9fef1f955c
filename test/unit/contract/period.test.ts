import { describe, expect, it } from "vitest";
import { getPeriodLevel, summarizePeriod } from "../../../contract/model/period";
import type { EventHistory } from "../../../contract/model/past";

const dayMs = 86_400_000;

/** A week in which a well cluster was watched for its first days. */
function weekWatchedFor(days: number): EventHistory {
  const stretch = { fromMs: 0, untilMs: days * dayMs };
  return {
    ...{ fromMs: 0, untilMs: 7 * dayMs, missingBeforeMs: null, problem: null },
    watched: days === 0 ? [] : [stretch],
    episodes: days === 0 ? [] : [{ ...stretch, end: "unwatched", told: { kind: "level", level: "ok" } }],
  };
}

describe("a week without an incident", () => {
  it("is well only where somebody looked for most of it", () => {
    const levels = [0, 1, 3, 4, 7].map((days) => getPeriodLevel(summarizePeriod(weekWatchedFor(days), [])));
    expect(levels).toEqual(["unknown", "unknown", "unknown", "ok", "ok"]);
  });
});

it("counts of an incident that began before the time only what lay in it, and keeps its beginning", () => {
  const critical = {
    fromMs: -dayMs,
    untilMs: 60_000,
    end: "over",
    told: { kind: "level", level: "critical" },
  } as const;
  const { incidents } = summarizePeriod({ ...weekWatchedFor(7), episodes: [critical] }, []);
  expect(incidents).toMatchObject([{ fromMs: -dayMs, criticalMs: 60_000 }]);
});
