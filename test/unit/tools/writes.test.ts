import { expect, it } from "vitest";
import { analyzeWrites } from "../../../tools/drill/writes";

/** Analyzes a series of writes, one per second. Each letter names the host that accepted the write. */
const seen = (hosts: string, ...lost: readonly number[]) => {
  const writes = hosts
    .split("")
    .flatMap((host, id) => (host === " " ? [] : [{ id, host, sentAt: id * 1000, acknowledgedAt: id * 1000 + 5 }]));
  return analyzeWrites(writes, new Set(writes.map(({ id }) => id).filter((id) => !lost.includes(id))));
};

it("distinguishes a failover from two concurrent leaders", () => {
  expect(seen("aaa  bb")).toMatchObject({ hadTwoLeaders: false, outageMs: 3000, successor: "b" });
  expect(seen("aaabab").hadTwoLeaders).toBe(true);
});

it("distinguishes losing a replaced leader's last writes from other data loss", () => {
  expect(seen("aaabb", 2)).toMatchObject({ lostAtEnd: 1, lostOtherwise: 0 });
  expect(seen("aaabb", 1, 4)).toMatchObject({ lostAtEnd: 0, lostOtherwise: 2 });
  expect(seen("aaa", 2)).toMatchObject({ lostAtEnd: 0, lostOtherwise: 1 });
  expect(seen("aaabb", 0, 1, 2).lostOtherwise).toBe(3);
});
