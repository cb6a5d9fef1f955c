import { expect, it } from "vitest";
import { seenOf } from "../../../tools/drill/writes";

/** A write a second, each taken by the host of that letter. */
const seen = (hosts: string, ...lost: readonly number[]) => {
  const writes = hosts
    .split("")
    .flatMap((host, id) => (host === " " ? [] : [{ id, host, sentAt: id * 1000, acknowledgedAt: id * 1000 + 5 }]));
  return seenOf(writes, new Set(writes.map(({ id }) => id).filter((id) => !lost.includes(id))));
};

it("tells a failover from two leaders", () => {
  expect(seen("aaa  bb")).toMatchObject({ hadTwoLeaders: false, outageMs: 3000, successor: "b" });
  expect(seen("aaabab").hadTwoLeaders).toBe(true);
});

it("tells the last writes of a replaced leader from any other loss", () => {
  expect(seen("aaabb", 2)).toMatchObject({ lostAtEnd: 1, lostOtherwise: 0 });
  expect(seen("aaabb", 1, 4)).toMatchObject({ lostAtEnd: 0, lostOtherwise: 2 });
  expect(seen("aaa", 2)).toMatchObject({ lostAtEnd: 0, lostOtherwise: 1 });
  expect(seen("aaabb", 0, 1, 2).lostOtherwise).toBe(3);
});
