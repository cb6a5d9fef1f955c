import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { describe, expect, it } from "vitest";

const sourceFolders = ["contract", "docs", "main", "packaging", "preload", "renderer", "test", "tools"];
const files = [
  ...readdirSync("."),
  ...sourceFolders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name.replaceAll("\\", "/")}`),
  ),
].filter((path) => !/^test\/fixtures\/|\/node_modules\//.test(path));
const pages = files.filter((path) => path.endsWith(".md"));

const read = (path: string): string => readFileSync(path, "utf8");
const removeCodeBlocks = (text: string): string => text.replaceAll(/^ *```[^]*?^ *```/gm, "");

/** Returns the anchors that GitHub generates for a page's headings. */
function listAnchors(page: string): readonly string[] {
  return [...removeCodeBlocks(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

function findBrokenLinks(path: string, page: string): readonly string[] {
  return [...removeCodeBlocks(page).matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)]
    .map(([, link = ""]) => link)
    .filter((link) => {
      const [file = "", anchor] = link.split("#");
      const target = posix.join(posix.dirname(path), file);
      if (file !== "" && !existsSync(target)) return true;
      return anchor !== undefined && !listAnchors(file === "" ? page : read(target)).includes(anchor);
    });
}

/** Finds paths in the source folders that do not exist. Patterns and placeholders, such as `NAME.ts`, are ignored. */
function findMissingPaths(text: string): readonly string[] {
  const pattern = new RegExp(String.raw`(?<=^|[\s\x60"])(?:${sourceFolders.join("|")})/[\w./*<>{}-]*`, "gm");
  return [...text.matchAll(pattern)]
    .map(([path]) => path.replace(/\.+$/, ""))
    .filter((path) => !/[*<{]|\b(?!README)[A-Z]{4,}\b/.test(path) && !existsSync(path));
}

/** Only phrases with no ordinary use in these texts are listed, each with the term that replaces it. */
const retiredWords: readonly (readonly [RegExp, string])[] = [
  [/\banew\b/i, "again"],
  [/\bmend(s|ed|ing)?\b/i, "fix"],
  [/\bfore(told|tells?)\b/i, "predicted"],
  [/\buntold\b/i, "unknown"],
  [/\bkeepers?\b/i, "service manager"],
  [/\bheirs?\b/i, "candidate"],
  [/\boddit(y|ies)\b/i, "anomaly"],
  [/\bobjections?\b/i, "blocker"],
  [/\bst(ands?|ood) still\b/i, "is frozen"],
  [/\b(another|two) desktops?\b/i, "Evenkeel instance"],
  [/\b(two|three) looks\b/i, "polls"],
  [/\bthe pulse\b/i, "host metrics"],
  [/\bcalm\b/i, "baseline"],
  [/\bvictims?\b/i, "affected client"],
  [/\bstatement shapes?\b/i, "normalized query"],
  [/\bfared\b/i, "latency and errors"],
  [/\brelieve\b/i, "reduce the load on"],
  [/\bhands over\b/i, "steps down"],
  [/\bmember('s|s')? settings\b/i, "server settings"],
];

/** Code, link targets and message parameters are skipped, because stored names keep their old spelling. */
function findRetiredWords(text: string): readonly string[] {
  const prose = removeCodeBlocks(text)
    .replaceAll(/`[^`\n]*`|\]\([^)]*\)|\{\{\w+/g, "")
    .replaceAll(/\s+/g, " ");
  return retiredWords.flatMap(([pattern, term]) => {
    const found = pattern.exec(prose);
    return found === null ? [] : [`"${found[0]}": write "${term}"`];
  });
}

function listProblems(paths: readonly string[], find: (text: string, path: string) => readonly string[]): string[] {
  expect(paths.length).toBeGreaterThan(10);
  return paths.flatMap((path) => find(read(path), path).map((problem) => `${path}: ${problem}`));
}

describe("the documentation", () => {
  it("links only to files and headings that exist", () => {
    expect(listProblems(pages, (text, path) => findBrokenLinks(path, text))).toEqual([]);
  });

  it("names only source paths that exist", () => {
    const reasons = files.filter((path) => path.endsWith("/not-recorded.json"));
    expect(listProblems([...pages, ...reasons], findMissingPaths)).toEqual([]);
  });

  it("uses no retired words", () => {
    expect(listProblems(pages, findRetiredWords)).toEqual([]);
  });
});

it("the English messages use no retired words", () => {
  const catalogues = files.filter((path) => /[./]en\.json(\.txt)?$/.test(path));
  expect(listProblems(catalogues, (text) => findRetiredWords(Object.values(JSON.parse(text)).join("\n")))).toEqual([]);
});

it("the checks detect a broken link, a missing path and a retired word", () => {
  const page = "# A `run`: in doubt\n[a](#a-run-in-doubt) [b](#gone) [c](cli.md#gone) [d](gone.md) [e](../README.md)";
  expect(findBrokenLinks("docs/page.md", page)).toEqual(["#gone", "cli.md#gone", "gone.md"]);
  expect(findMissingPaths("See `main/gone.ts`, `main/remote/ssh` and `tools/lab/NAME.ts`.")).toEqual(["main/gone.ts"]);
  expect(findRetiredWords("Start it anew.")).toEqual(['"anew": write "again"']);
  expect(findRetiredWords("ZooKeeper, `objections` and {{keeper}}")).toEqual([]);
});
