import { describe, expect, it } from "vitest";
import type { EventHistory } from "../../../contract/model/history/event-history";
import { getWorstLevelInPeriod, summarizePeriod } from "../../../contract/logic/history/period";

const dayMs = 86_400_000;

/** Builds a week in which a healthy cluster was monitored only for the first days. */
function weekWatchedFor(days: number): EventHistory {
  const stretch = { fromMs: 0, untilMs: days * dayMs };
  return {
    ...{ fromMs: 0, untilMs: 7 * dayMs, missingBeforeMs: null, problem: null },
    watched: days === 0 ? [] : [stretch],
    episodes: days === 0 ? [] : [{ ...stretch, end: "unwatched", told: { kind: "level", level: "ok" } }],
  };
}

describe("a week without an incident", () => {
  it("is healthy only if the cluster was monitored for most of it", () => {
    const levels = [0, 1, 3, 4, 7].map((days) => getWorstLevelInPeriod(summarizePeriod(weekWatchedFor(days), [])));
    expect(levels).toEqual(["unknown", "unknown", "unknown", "ok", "ok"]);
  });
});

it("counts only the part of an earlier incident that falls in the period, and preserves its start time", () => {
  const critical = {
    fromMs: -dayMs,
    untilMs: 60_000,
    end: "over",
    told: { kind: "level", level: "critical" },
  } as const;
  const { incidents } = summarizePeriod({ ...weekWatchedFor(7), episodes: [critical] }, []);
  expect(incidents).toMatchObject([{ fromMs: -dayMs, criticalMs: 60_000 }]);
});
