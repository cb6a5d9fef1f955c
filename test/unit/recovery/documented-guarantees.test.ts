import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

interface TestReference {
  readonly promise: string;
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
  const rows = page.split("\n").filter((line) => line.startsWith("| ") && !/^\| (?:promise|word|-+) /.test(line));
  return rows.flatMap((row): readonly TestReference[] => {
    const cells = row.split("|").map((cell) => cell.trim());
    const [promise = "", shownBy = ""] = [cells[1], cells.at(-2)];
    return shownBy.split(/;\s(?=`)/).flatMap((part) => {
      const files = [...part.matchAll(/`([^`]+\.(?:test|spec)\.ts)`/g)].map(([, file = ""]) => file);
      const [, row] = /`live\/.*`: ([a-z-]+)/.exec(part) ?? [];
      const [, title] = /"(.+)"$/.exec(part) ?? [];
      const words = [row === undefined ? [] : ` / ${row}: `, title ?? []].flat();
      return files.length === 0 ? [{ promise, file: "", words }] : files.map((file) => ({ promise, file, words }));
    });
  });
}

it("every guarantee in docs/recovery.md refers to an existing test", () => {
  const promises = parseTestReferences(readFileSync("docs/recovery.md", "utf8"));
  expect(promises.length).toBeGreaterThan(20);
  const unshown = promises.filter(
    ({ file, words }) => file === "" || !words.every((one) => readFileSync(`test/${file}`, "utf8").includes(one)),
  );
  expect(unshown).toEqual([]);
});
