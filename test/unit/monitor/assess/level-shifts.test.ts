import { expect, it } from "vitest";
import { replayMetric } from "../../../../tools/anomalies/replay";

const perDay = 288;
const changeAt = 4 * perDay + 100;

/** Returns the facts of each shift in five days of five-minute samples, with the sample's index. */
function findShifts(getValue: (at: number) => number, name = "linux/figure.cpu") {
  const samples = Array.from({ length: 5 * perDay }, (_, at) => ({
    atMs: at * 300_000,
    value: getValue(at) + 0.01 * Math.sin(at),
  }));
  return replayMetric(samples, name, 0.3).flatMap(({ shifted = [] }, at) =>
    shifted.map(({ facts }) => ({ at, facts })),
  );
}

it.each([
  ["up", 0.5],
  ["down", 0.3],
])("reports a lasting shift %s after twenty minutes, until it has become usual", (direction, level) => {
  const shifts = findShifts((at) => (at < changeAt ? 0.4 : level));
  expect(shifts[0]).toMatchObject({ at: changeAt + 3, facts: { direction } });
  expect(shifts[0]?.facts["pastHigh"]).toBeCloseTo(0.4);
  expect(shifts.at(-1)?.at).toBeLessThan(changeAt + 36);
});

it.each<[string, (at: number) => number, string?]>([
  ["a quarter of an hour", (at) => (at >= changeAt && at < changeAt + 3 ? 0.6 : 0.4)],
  ["a small step in a metric that varies more", (at) => 0.4 + 0.2 * Math.sin(at / 20) + (at < changeAt ? 0 : 0.05)],
  ["an hourly job", (at) => (at % 12 < 4 ? 0.6 : 0.4)],
  ["a nightly job across the full hour", (at) => (at % perDay >= 21 && at % perDay < 27 ? 0.6 : 0.4)],
  ["a nightly job", (at) => (at % perDay >= 24 && at % perDay < 29 ? 0.6 : 0.4)],
  ["less waiting for the disk", (at) => (at < changeAt ? 0.4 : 0.1), "linux/figure.ioStalled"],
])("does not report %s", (_case, getValue, name) => {
  expect(findShifts(getValue, name)).toEqual([]);
});
