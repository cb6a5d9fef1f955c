import { expect, it } from "vitest";
import { toldByMajority, toldByMost } from "../../../main/engine/shared/told-by-most";

const account = (says: string, epoch = 0) => ({ says, text: says, epoch });

it("believes what most tell, whatever the odd one's epoch", () => {
  expect(toldByMost([account("odd", 9), account("right", 1), account("right", 2)])).toBe("right");
});

it("of two that equally many tell, believes the newer", () => {
  expect(toldByMost([account("old", 3), account("new", 4)])).toBe("new");
  expect(toldByMost([account("new", 4), account("old", 3)])).toBe("new");
});

it("tells nothing where nobody does", () => {
  expect(toldByMost([])).toBeNull();
});

it("tells a majority from a tie", () => {
  expect(toldByMajority(["a", "b", "a"])).toBe("a");
  expect(toldByMajority(["a", "b"])).toBeNull();
  expect(toldByMajority([])).toBeNull();
});
