import { parseDocument } from "yaml";
import { selectLabelledLines } from "./properties";

export interface YamlSettings {
  /** False if a file is not valid YAML; it then contributes no settings. */
  readonly isValid: boolean;
  has(...path: readonly string[]): boolean;
  /** Returns the scalar at the key path, or null if the key is absent or empty. */
  text(...path: readonly string[]): string | null;
  /**
   * Returns all scalars at the path, also searching inside lists along the path. A single scalar is returned as a
   * one-item list.
   */
  list(...path: readonly string[]): readonly string[];
}

/**
 * Parses the output of `buildYamlFilter` for one label. The output may contain several files, separated by a
 * `LABEL-next` line. Later files override earlier ones key by key.
 */
export function parseFilteredYaml(label: string, output: string): YamlSettings {
  const files = output.split(`${label}-next\n`).map((part) => parseFile(selectLabelledLines(label, part)));
  const find = (path: readonly string[]): readonly unknown[] =>
    files.map((file) => findAtPath(file, path)).findLast((found) => found.length > 0) ?? [];
  const list = (...path: readonly string[]): readonly string[] =>
    find(path)
      .flat()
      .filter((value): value is string => typeof value === "string" && !/^(|~|null|Null|NULL)$/.test(value))
      .map((value) => value.trim());
  return {
    isValid: !files.includes(undefined),
    has: (...path) => find(path).length > 0,
    text: (...path) => list(...path)[0] ?? null,
    list,
  };
}

/**
 * Parses one YAML file, returning undefined if it is invalid. Scalars stay strings, so a name such as `007` or `no` is
 * not converted. Duplicate keys are allowed, because the servers allow them.
 */
function parseFile(text: string): unknown {
  const document = parseDocument(text, { schema: "failsafe", merge: true, uniqueKeys: false });
  if (document.errors.length > 0) return undefined;
  try {
    return document.toJS() ?? {};
  } catch (error) {
    // Converting the YAML document to an object throws if an alias has no anchor or a merge key (`<<`) refers to
    // something other than a map. Treat such a file as invalid.
    if (error instanceof Error) return undefined;
    throw error;
  }
}

function findAtPath(node: unknown, path: readonly string[]): readonly unknown[] {
  const [key, ...rest] = path;
  if (key === undefined) return [node];
  if (Array.isArray(node)) return node.flatMap((item) => findAtPath(item, path));
  if (typeof node !== "object" || node === null || !Object.hasOwn(node, key)) return [];
  return findAtPath((node as Readonly<Record<string, unknown>>)[key], rest);
}
