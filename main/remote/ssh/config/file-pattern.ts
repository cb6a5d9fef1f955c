import { readdir } from "node:fs/promises";
import { join, parse, sep } from "node:path";
import { runFileOperationWithTimeout } from "../../../base/files/directory-queue";

const wildcard = /[*?[]/;

/**
 * Expands an absolute pattern like glob(3), sorted by full path. Wildcards may appear in any path component, and hidden
 * files match only an explicit dot. A path without wildcards is returned as is, even if it does not exist.
 */
export async function expandGlob(pattern: string): Promise<readonly string[]> {
  if (!wildcard.test(pattern)) return [pattern];
  const { root } = parse(pattern);
  let found: readonly string[] = [root];
  for (const part of pattern.slice(root.length).split(sep === "/" ? sep : /[\\/]/)) {
    if (!wildcard.test(part)) found = found.map((path) => join(path, part));
    else {
      const like = globToRegExp(part);
      const below = await Promise.all(
        found.map(async (path) =>
          (await listDirectory(path)).filter((name) => like.test(name)).map((name) => join(path, name)),
        ),
      );
      found = below.flat();
    }
  }
  return [...found].sort();
}

/** Converts one glob component into a regular expression. Supports `*`, `?`, `[a-c]` and `[!a-c]`. */
function globToRegExp(part: string): RegExp {
  const source = part.replace(/\[([!^]?)(\]?[^\]]*)\]|[*?]|[^*?[]+|\[/g, (found, not?: string, set?: string) => {
    if (found === "*") return ".*";
    if (found === "?") return ".";
    if (set !== undefined) return `[${not ? "^" : ""}${set.replace(/[\\\][^]/g, "\\$&")}]`;
    return found.replace(/[.+^${}()|\\[\]]/g, "\\$&");
  });
  return new RegExp(`^${part.startsWith(".") ? "" : "(?!\\.)"}${source}$`, "su");
}

async function listDirectory(directory: string): Promise<readonly string[]> {
  try {
    return await runFileOperationWithTimeout(join(directory, "."), () => readdir(directory));
  } catch (error) {
    // Like glob(3), treat a path that is not a readable directory as empty.
    if (["ENOENT", "ENOTDIR", "EACCES", "ELOOP"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}
