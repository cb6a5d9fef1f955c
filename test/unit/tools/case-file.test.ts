import { expect, it } from "vitest";
import { formatSections, parseSections } from "../../../tools/record/case-file";

it("returns every section of a case file byte for byte", () => {
  const sections = new Map([
    ["empty", ""],
    ["h1:namenode info", "role:master\r\n=== not a header ===\r\n"],
    ["no final newline", "a\n\nb"],
    ["blank lines", "\n\n"],
  ]);
  expect(parseSections(formatSections(sections))).toEqual(sections);
});

it("refuses a response that would be read back as two sections", () => {
  expect(() => formatSections(new Map([["info", "a\n=== b ==="]]))).toThrow("info contains a line");
});
