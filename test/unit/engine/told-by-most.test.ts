import { expect, it } from "vitest";
import { findMajorityValue, findMostReported } from "../../../main/engine/shared/told-by-most";

const account = (says: string, epoch = 0) => ({ says, text: says, epoch });

it("believes what most tell, whatever the odd one's epoch", () => {
  expect(findMostReported([account("odd", 9), account("right", 1), account("right", 2)])).toBe("right");
});

it("of two that equally many tell, believes the newer", () => {
  expect(findMostReported([account("old", 3), account("new", 4)])).toBe("new");
  expect(findMostReported([account("new", 4), account("old", 3)])).toBe("new");
});

it("tells nothing where nobody does", () => {
  expect(findMostReported([])).toBeNull();
});

it("tells a majority from a tie", () => {
  expect(findMajorityValue(["a", "b", "a"])).toBe("a");
  expect(findMajorityValue(["a", "b"])).toBeNull();
  expect(findMajorityValue([])).toBeNull();
});
