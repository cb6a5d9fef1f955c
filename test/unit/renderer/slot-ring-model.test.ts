import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { SlotMap } from "../../../contract/model/consistency";
import { buildSlotRing } from "../../../renderer/components/topology/slot-ring-model";

const map = (owners: SlotMap["owners"], marks: SlotMap["marks"] = []): SlotMap => ({
  name: "slots",
  slotCount: 16384,
  owners,
  marks,
  whatIf: [],
  complete: true,
  evidence: [],
});

describe("the slot ring", () => {
  it("draws every owner and range, and counts slots from the range bounds", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(16383), fc.nat(16383)), { minLength: 1, maxLength: 40 }), (pairs) => {
        const ranges = pairs.map(([one, other]) => ({ from: Math.min(one, other), to: Math.max(one, other) }));
        const { owners } = buildSlotRing(map([{ owner: "one", ranges }]));
        expect(owners[0]?.arcs).toHaveLength(ranges.length);
        expect(owners[0]?.slotCount).toBe(ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0));
        for (const { path } of owners[0]?.arcs ?? []) expect(path).not.toMatch(/NaN|Infinity/);
      }),
    );
  });

  it("draws a sole owner as a full ring, and a single slot as a visible arc", () => {
    const whole =
      buildSlotRing(map([{ owner: "one", ranges: [{ from: 0, to: 16383 }] }])).owners[0]?.arcs[0]?.path ?? "";
    const [, fromX, fromY] = /^M (\S+) (\S+)/.exec(whole) ?? [];
    const [, toX, toY] = /A 86 86 0 1 1 (\S+) (\S+) L/.exec(whole) ?? [];
    // An SVG arc whose end points coincide is not drawn.
    expect([fromX, fromY]).not.toEqual([toX, toY]);
    const one = buildSlotRing(map([{ owner: "one", ranges: [{ from: 5, to: 5 }] }])).owners[0]?.arcs[0]?.path ?? "";
    const wide = buildSlotRing(map([{ owner: "one", ranges: [{ from: 5, to: 26 }] }])).owners[0]?.arcs[0]?.path ?? "";
    expect(one.split("L")[0]).toEqual(wide.split("L")[0]);
  });

  it("marks a gap for unassigned slots", () => {
    const says = { code: "x", facts: {} };
    const { marks } = buildSlotRing(map([], [{ from: 100, to: 200, state: "unowned", says }]));
    expect(marks).toHaveLength(1);
  });
});
