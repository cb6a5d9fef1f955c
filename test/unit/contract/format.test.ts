import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatValueWithUnit, placeholderFormatters } from "../../../contract/i18n/format";
import { metricUnitSchema } from "../../../contract/model/metric";

it.each([
  [0, "0 B"],
  [0.5, "0.5 B"],
  [1, "1 B"],
  [1023, "1,023 B"],
  [1024, "1 KiB"],
  [1536, "1.5 KiB"],
  [-2048, "-2 KiB"],
  [150.4 * 2 ** 30, "150 GiB"],
  [3 * 2 ** 60, "3,072 PiB"],
])("formats %d bytes as %s", (value, reported) => {
  expect(formatValueWithUnit(value, "bytes", "en")).toBe(reported);
  expect(formatValueWithUnit(value, "bytes-per-second", "en")).toBe(`${reported}/s`);
});

it.each([
  [0, "0 ms"],
  [0.347, "0.35 ms"],
  [1.44, "1.4 ms"],
  [41.4, "41 ms"],
])("formats %d milliseconds as %s", (value, reported) => {
  expect(formatValueWithUnit(value, "duration", "en")).toBe(reported);
});

it.each([
  [Number.NaN, "count", "not a number", "不是数字"],
  [Number.POSITIVE_INFINITY, "duration", "∞", "∞"],
  [Number.NEGATIVE_INFINITY, "bytes", "−∞", "−∞"],
  [-90_000, "duration", "−1 min 30 s", "−1 分 30 秒"],
  // A Redis server reported 99999999999999999999 as the time of its last save.
  [1e23, "instant", "no date (1e+23 ms)", "不是日期（1e+23 毫秒）"],
  [8.64e15, "instant", "+275760-09-13 00:00:00 UTC", "+275760-09-13 00:00:00 UTC"],
  [1e300, "count", "1E300", "1E300"],
] as const)("formats the implausible value %d with unit %s", (value, unit, en, zh) => {
  expect(formatValueWithUnit(value, unit, "en")).toBe(en);
  expect(formatValueWithUnit(value, unit, "zh-CN")).toBe(zh);
});

it("formats every possible number as short text", async () => {
  const number = fc.oneof(
    fc.double(),
    fc.integer(),
    fc.constantFrom(0, -0, 8.64e15 + 1, Number.MAX_VALUE, Number.MIN_VALUE),
  );
  await fc.assert(
    fc.property(number, fc.constantFrom("en" as const, "zh-CN" as const), (value, language) => {
      const reported = [
        ...metricUnitSchema.options.map((unit) => formatValueWithUnit(value, unit, language)),
        ...Object.values(placeholderFormatters).map((format) => format(value, language)),
      ];
      for (const one of reported) expect(one).toMatch(/^.{1,50}$/);
    }),
  );
});
