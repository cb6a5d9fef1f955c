// `npm run compare [COMMIT]` compares the engines' current results for the recorded cases with those at a commit (by
// default the last one), ignoring changes of wording. Exits with 1 if a verdict, plan or blocker differs.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { caseExtension, parseSections } from "./case-file";

const [commit = "HEAD"] = process.argv.slice(2);
const git = (...words: readonly string[]): string =>
  execFileSync("git", words, { encoding: "utf8", maxBuffer: 2 ** 28, stdio: ["ignore", "pipe", "pipe"] });

/** Returns every leaf value of a JSON text by its path. The result is empty if the file does not exist. */
function leaves(text: string | null): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const walk = (value: unknown, path: readonly string[]): void => {
    if (typeof value === "object" && value !== null && Object.keys(value).length > 0)
      for (const [name, one] of Object.entries(value)) walk(one, [...path, name]);
    else found.set(path.join(" > "), JSON.stringify(value));
  };
  if (text !== null) walk(JSON.parse(text), []);
  return found;
}

function readAtCommit(path: string): string | null {
  return git("ls-tree", "--name-only", commit, path) === "" ? null : git("show", `${commit}:${path}`);
}

function readCurrent(path: string): string | null {
  return existsSync(path) ? readFileSync(path, "utf8") : null;
}

/** Older commits store a case as a directory, with the expectation in a file of its own. */
function findExpectation(read: (path: string) => string | null, path: string): string | null {
  const text = read(path);
  if (text === null) return read(`${path.slice(0, -caseExtension.length)}/expected.json`);
  return parseSections(text).get("expected") ?? null;
}

/** Lists the differences between two JSON texts, as `path: before -> now`. */
function differences(oldText: string | null, newText: string | null): readonly string[] {
  const before = leaves(oldText);
  const now = leaves(newText);
  return [...new Set([...before.keys(), ...now.keys()])]
    .filter((name) => before.get(name) !== now.get(name))
    .map((name) => `  ${name}: ${before.get(name) ?? "(not there)"} -> ${now.get(name) ?? "(not there)"}`);
}

function changed(...patterns: readonly string[]): readonly string[] {
  const tracked = git("diff", "--name-only", "--no-renames", commit, "--", ...patterns);
  const added = git("ls-files", "--others", "--exclude-standard", "--", ...patterns);
  return `${tracked}${added}`.split("\n").filter((path) => path !== "");
}

const verdicts = changed(`test/recordings/*${caseExtension}`)
  .map((path) => ({
    path,
    lines: differences(findExpectation(readAtCommit, path), findExpectation(readCurrent, path)),
  }))
  .filter(({ lines }) => lines.length > 0);
const wordings = changed("main/*messages.en.json", "renderer/i18n/en.json").flatMap((path) =>
  differences(readAtCommit(path), readCurrent(path)),
);
for (const { path, lines } of verdicts) console.log([path, ...lines].join("\n"));
if (wordings.length > 0) console.log(["Words:", ...wordings].join("\n"));
const count = verdicts.length;
console.log(
  `\n${count} recorded cases are assessed differently than at ${commit}; ${wordings.length} messages were added, removed or reworded.`,
);
process.exitCode = count === 0 ? 0 : 1;
