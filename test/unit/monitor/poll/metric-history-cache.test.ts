import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createMetricHistoryCache } from "../../../../main/monitor/poll/metric-history-cache";
import { createMetricHistoryStore } from "../../../../main/base/store/metrics";
import { createFakeClock } from "../../../support/fake-clock";
import { buildLagAssessment, cpuSeriesId, lagSeriesId } from "../../base/store/sample-assessments";
import { openHistoryStore } from "../../../support/stores";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];

it("computes the current baseline from a cluster's stored history, and reloads it once an hour", async () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-past-"));
  const clock = createFakeClock();
  const began = clock.nowMs();
  const history = openHistoryStore(createMetricHistoryStore, {
    path: join(directory, "history.sqlite"),
    nowMs: () => clock.nowMs(),
    maxBytes: 2 ** 26,
  });
  // Marks the metrics as an engine would: a higher lag is worse, and for this test the CPU counts as an exhaustible
  // resource.
  const { members, nodes } = buildLagAssessment(began, 0);
  const shown = {
    members: members.map((one) => ({ ...one, figures: one.figures.map((of) => ({ ...of, notableRise: 1 })) })),
    nodes: nodes.map((one) => ({ ...one, figures: one.figures.map((of) => ({ ...of, fillsUp: true as const })) })),
  };
  let reads = 0;
  const loadPastMetrics = createMetricHistoryCache(clock, {
    days: (...asked) => history.days(...asked),
    hours: (...asked) => {
      reads += 1;
      return history.hours(...asked);
    },
  });
  // Records four days with a different lag each day. The lag is 50% higher for one minute of each hour.
  for (let day = 0; day < 4; day += 1) {
    for (let minute = 0; minute < 24 * 60; minute += 1) {
      history.note(buildLagAssessment(clock.nowMs(), (10 + day) * (minute % 60 === 7 ? 1.5 : 1)));
      clock.pass(minuteMs);
    }
    await history.hours("one", [lagSeriesId]);
  }
  const { usual, days } = await loadPastMetrics("one", () => shown);
  // The highest of the four days is excluded.
  expect(usual.get(lagSeriesId)).toEqual({ low: 10, high: 18 });
  expect(days.get(cpuSeriesId)?.filter(({ coverage }) => coverage === 1)).toHaveLength(4);
  clock.pass(hourMs - 1);
  await loadPastMetrics("one", () => shown);
  expect(reads).toBe(1);
  clock.pass(1);
  await loadPastMetrics("one", () => shown);
  expect(reads).toBe(2);
  expect(clock.nowMs() - began).toBe(4 * dayMs + hourMs);
  await history.close();
  rmSync(directory, { recursive: true });
});
