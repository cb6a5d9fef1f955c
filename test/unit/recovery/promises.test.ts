import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

interface Promised {
  readonly promise: string;
  /** Below `test/`. */
  readonly file: string;
  /** Words of its title, the row of a live scenario among them; none where the whole file shows it. */
  readonly words: readonly string[];
}

/** Reads rows such as: | who leads stays | `live/etcd.test.ts`, `live/zookeeper.test.ts`: leader-silent; `ssh/lease.test.ts`: "is one for all accounts" | */
function promisesOf(page: string): readonly Promised[] {
  const rows = page.split("\n").filter((line) => line.startsWith("| ") && !/^\| (?:promise|word|-+) /.test(line));
  return rows.flatMap((row): readonly Promised[] => {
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

it("every promise to the operator names a test that exists", () => {
  const promises = promisesOf(readFileSync("docs/recovery.md", "utf8"));
  expect(promises.length).toBeGreaterThan(20);
  const unshown = promises.filter(
    ({ file, words }) => file === "" || !words.every((one) => readFileSync(`test/${file}`, "utf8").includes(one)),
  );
  expect(unshown).toEqual([]);
});
