import { readdirSync } from "node:fs";
import { sep } from "node:path";
import { expect, it } from "vitest";

const sourceDirectories = ["contract", "docs", "main", "packaging", "preload", "renderer", "test", "tools"];
/** Windows allows 260 characters, including the directory of the clone. */
const maxPathLength = 160;

function findUnportablePaths(paths: readonly string[]): readonly string[] {
  const spellings = new Map<string, string>();
  const differsOnlyInCase = (path: string) =>
    path.split("/").some((_name, index, names) => {
      const prefix = names.slice(0, index + 1).join("/");
      const folded = prefix.normalize().toLowerCase();
      if (!spellings.has(folded)) spellings.set(folded, prefix);
      return spellings.get(folded) !== prefix;
    });
  const isForbidden = (name: string) => /[<>:"\\|?*\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu.test(name);
  return paths.filter(
    (path) => differsOnlyInCase(path) || path.length > maxPathLength || path.split("/").some(isForbidden),
  );
}

it("every path of the project can be checked out on Windows and macOS", () => {
  const paths = sourceDirectories.flatMap((top) =>
    readdirSync(top, { recursive: true, encoding: "utf8" }).map((path) => `${top}/${path.replaceAll(sep, "/")}`),
  );
  expect(paths).toContain("test/unit/path-names.test.ts");
  expect(findUnportablePaths(paths)).toEqual([]);
});

it("the check finds forbidden characters, reserved names, long paths and names that differ only in case", () => {
  const bad = ["a/h1:datanode/x", "a/aux.ts", "a/b./c", "A/other", "x".repeat(161)];
  expect(findUnportablePaths(["a/auxiliary.ts", ...bad])).toEqual(bad);
});
