import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readWithHelpers } from "../../../tools/setup/test-files";

interface TestReference {
  readonly guarantee: string;
  /** The path relative to `test/`. */
  readonly file: string;
  /**
   * Fragments of the test's title, including the row of a live scenario. Empty if the reference is to the whole file.
   */
  readonly words: readonly string[];
}

/**
 * Parses table rows in which a guarantee is followed by test files and title fragments, such as:
 * `live/etcd.test.ts`, `live/zookeeper.test.ts`: leader-silent; `ssh/lease.test.ts`: "part of a title"
 */
function parseTestReferences(page: string): readonly TestReference[] {
  const rows = page.split("\n").filter((line) => line.startsWith("| ") && !/^\| (?:Guarantee|-+) /.test(line));
  return rows.flatMap((row): readonly TestReference[] => {
    const cells = row.split("|").map((cell) => cell.trim());
    const [guarantee = "", tests = ""] = [cells[1], cells.at(-2)];
    return tests.split(/;\s(?=`)/).flatMap((part) => {
      const files = [...part.matchAll(/`([^`]+\.(?:test|spec)\.ts)`/g)].map(([, file = ""]) => file);
      const [, row] = /`live\/.*`: ([a-z-]+)/.exec(part) ?? [];
      const [, title] = /"(.+)"$/.exec(part) ?? [];
      const words = [row === undefined ? [] : ` / ${row}: `, title ?? []].flat();
      return files.length === 0 ? [{ guarantee, file: "", words }] : files.map((file) => ({ guarantee, file, words }));
    });
  });
}

it("every guarantee in docs/development/guarantees.md refers to an existing test", () => {
  const references = parseTestReferences(readFileSync("docs/development/guarantees.md", "utf8"));
  expect(references.length).toBeGreaterThan(20);
  const missing = references.filter(
    ({ file, words }) => file === "" || !words.every((one) => readWithHelpers(`test/${file}`).includes(one)),
  );
  expect(missing).toEqual([]);
});
