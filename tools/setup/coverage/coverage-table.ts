/**
 * How thoroughly an engine feature is tested. Test titles declare what they cover, either on real lab servers or on
 * recordings of real servers:
 * live: <engine> / <A to H, a recovery, or a fault>: <description>
 * recorded: <engine> / <A to H, a recovery, or a fault>: <description>
 */
export type CoverageLevel = "tested live" | "recorded only" | "not tested";

export interface EngineTestResult {
  readonly kind: "live" | "recorded";
  readonly engine: string;
  readonly row: string;
  readonly state: "passed" | "failed" | "skipped";
}

export interface EngineRecordings {
  readonly engine: string;
  /** The engine's recovery IDs, without the engine prefix. */
  readonly recoveries: readonly string[];
  /** The table rows for which a recorded case exists. */
  readonly recorded: ReadonlySet<string>;
}

export interface CoverageRow {
  readonly row: string;
  readonly level: CoverageLevel;
}

export interface EngineCoverage {
  readonly engine: string;
  readonly rows: readonly CoverageRow[];
}

const capabilityNames: Readonly<Record<string, string>> = {
  A: "discovery",
  B: "health",
  C: "balance",
  D: "consistency",
  E: "tolerance",
  G: "logs",
  H: "cache and concurrency",
};

/** The faults that have a row in every engine's coverage table. Test titles may add more. */
const standardFaults = [
  "leader-killed",
  "leader-hung",
  "minority-partition",
  "majority-partition",
  "split-view",
  "disk-full",
  "restart-storm",
] as const;

/** Engines without a leader. Their leader faults apply to any node instead. */
const leaderlessEngines = new Set(["cassandra"]);

function listEngineFaults(engine: string): readonly string[] {
  return leaderlessEngines.has(engine)
    ? standardFaults.map((fault) => fault.replace("leader-", "node-"))
    : standardFaults;
}

/** Parses a test title. Returns null if it names no engine and row. */
export function parseEngineTestTitle(title: string, state: EngineTestResult["state"]): EngineTestResult | null {
  const [, kind, engine, row] = /^(live|recorded): ([a-z-]+) \/ ([A-H]|[a-z0-9-]+): .+$/.exec(title) ?? [];
  if (engine === undefined || row === undefined) return null;
  return { kind: kind === "live" ? "live" : "recorded", engine, row, state };
}

/** Computes the coverage table of each engine. Tests cover a row only if all of its tests that ran have passed. */
export function computeEngineCoverage(
  engines: readonly EngineRecordings[],
  tests: readonly EngineTestResult[],
): readonly EngineCoverage[] {
  return engines.map(({ engine, recoveries, recorded }) => {
    const own = tests.filter((test) => test.engine === engine);
    const fixed = [...Object.keys(capabilityNames), ...recoveries, ...listEngineFaults(engine)];
    const others = own.map(({ row }) => row).filter((row) => !fixed.includes(row) && row !== "F");
    const rows = [...fixed, ...[...new Set(others)].sort()].map((row): CoverageRow => {
      const of = (kind: EngineTestResult["kind"]): readonly EngineTestResult[] =>
        own.filter((test) => test.row === row && test.kind === kind && test.state !== "skipped");
      const passed = (kind: EngineTestResult["kind"]): boolean =>
        of(kind).length > 0 && of(kind).every(({ state }) => state === "passed");
      if (passed("live")) return { row, level: "tested live" };
      const isRecorded = passed("recorded") || recorded.has(row);
      return { row, level: isRecorded ? "recorded only" : "not tested" };
    });
    return { engine, rows };
  });
}

/** Renders the coverage tables as Markdown. */
export function renderCoveragePage(coverage: readonly EngineCoverage[]): string {
  const sections = coverage.map(({ engine, rows }) => {
    const lines = rows.map(({ row, level }) => `| ${formatRowName(row)} | ${level} |`);
    return [`## ${engine}`, "", "| Row | Coverage |", "| --- | --- |", ...lines].join("\n");
  });
  return `# Test coverage by engine

This page describes one run of the tests. A row is a capability (A to H), a recovery or a fault.
_Tested live_ means on real servers in the lab, and _recorded only_ means on recorded responses of real servers.

${sections.join("\n\n")}
`;
}

function formatRowName(row: string): string {
  const ability = capabilityNames[row];
  return ability === undefined ? row : `${row} ${ability}`;
}
