/** One `it` block of a live test file, with the cases that it records. */
export interface Scenario {
  readonly title: string;
  readonly cases: readonly string[];
}

/** Parses the scenarios from a test file's source, so that a case can be found by name without running any test. */
export function parseScenarios(source: string): readonly Scenario[] {
  return source
    .split(/^ {2}it\(\s*(?=")/m)
    .slice(1)
    .map((part) => ({
      title: /^"((?:[^"\\]|\\.)*)"/.exec(part)?.[1] ?? "",
      cases: [...part.matchAll(/\brecordCase\(\s*"([^"]+)"/g)].map((found) => found[1] ?? ""),
    }));
}
