/** One `it` of a live test file, with the cases that it records. */
export interface Scenario {
  readonly title: string;
  readonly cases: readonly string[];
}

/** Pure. Read off the source, so that a case is found by its name without running anything. */
export function scenariosIn(source: string): readonly Scenario[] {
  return source
    .split(/^ {2}it\(\s*(?=")/m)
    .slice(1)
    .map((part) => ({
      title: /^"((?:[^"\\]|\\.)*)"/.exec(part)?.[1] ?? "",
      cases: [...part.matchAll(/\brecordCase\(\s*"([^"]+)"/g)].map((found) => found[1] ?? ""),
    }));
}
