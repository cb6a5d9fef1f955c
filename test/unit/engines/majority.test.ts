import { expect, it } from "vitest";
import { findMajorityValue, findMostReportedValue } from "../../../main/engines/shared/majority";

const account = (says: string, epoch = 0) => ({ says, text: says, epoch });

it("returns the value that most members report, even if an outlier has a higher epoch", () => {
  expect(findMostReportedValue([account("odd", 9), account("right", 1), account("right", 2)])).toBe("right");
});

it("breaks a tie in favour of the newer value", () => {
  expect(findMostReportedValue([account("old", 3), account("new", 4)])).toBe("new");
  expect(findMostReportedValue([account("new", 4), account("old", 3)])).toBe("new");
});

it("returns null if there are no reports", () => {
  expect(findMostReportedValue([])).toBeNull();
});

it("distinguishes a majority from a tie", () => {
  expect(findMajorityValue(["a", "b", "a"])).toBe("a");
  expect(findMajorityValue(["a", "b"])).toBeNull();
  expect(findMajorityValue([])).toBeNull();
});
