import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { engines } from "../../../tools/setup/all-engines";
import { listVersionBlockers } from "../../../main/engines/shared/versions";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";

const manual = readFileSync(new URL("../../../docs/engines/README.md", import.meta.url), "utf8");

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("$id", ({ engine }) => {
  it("declares the versions that the manual lists", () => {
    const products = engine.open(({ reading }) => Object.entries(reading.versions?.products ?? {}));
    expect(products).not.toEqual([]);
    for (const [product, { reads, recovers }] of products) {
      const [, supported] = new RegExp(`^\\| ${product} +\\| ([^|]+)`, "m").exec(manual) ?? [];
      const ranges = supported?.match(/[\d.]+ to [\d.]+/g);
      expect(ranges?.[0], product).toBe(reads.join(" to "));
      expect(ranges, product).toContain(recovers.join(" to "));
    }
  });

  it("reads a supported version from a recorded cluster", () => {
    const isRead = engine.open((opened) =>
      ["healthy", ...listCaseNames(engine.id)].some(
        (name) =>
          opened.reading.versions &&
          listVersionBlockers(opened.reading.versions, opened.reading.snapshot(replayCase(opened, name))).length === 0,
      ),
    );
    expect(isRead).toBe(true);
  });

  it("reports an unmonitored member, and is not green if any one member is missing", () => {
    engine.open((opened) => {
      const codes = opened.health.rules.filter(({ findsUnmonitored }) => findsUnmonitored).map(({ code }) => code);
      const members = replayCase(opened, "healthy");
      const assessments = members.map((omitted) => ({
        omitted: omitted.memberConfig.member,
        ...assessMembers(
          opened,
          "healthy",
          members.filter((member) => member !== omitted),
        ),
      }));
      expect(assessments.some(({ findings }) => findings.some(({ code }) => codes.includes(code)))).toBe(true);
      expect(assessments.filter(({ level }) => level === "ok").map(({ omitted }) => omitted)).toEqual([]);
    });
  });
});
