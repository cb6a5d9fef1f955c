/**
 * How thoroughly an engine feature is tested. Test titles declare what they cover, either on real lab servers or on
 * recordings of real servers:
 * live: <engine> / <A to H, a recovery, or a fault>: <description>
 * recorded: <engine> / <A to H, a recovery, or a fault>: <description>
 */
export type Depth = "shown live" | "recorded only" | "not yet";

export interface ShownTest {
  readonly kind: "live" | "recorded";
  readonly engine: string;
  readonly row: string;
  readonly sentence: string;
  readonly state: "passed" | "failed" | "skipped";
}

export interface EngineRecordings {
  readonly engine: string;
  /** The engine's recovery IDs, without the engine prefix. */
  readonly recoveries: readonly string[];
  /** The table rows for which a recorded case exists. */
  readonly recorded: ReadonlySet<string>;
}

export interface DepthRow {
  readonly row: string;
  readonly depth: Depth;
  readonly shownBy: readonly string[];
}

export interface EngineDepth {
  readonly engine: string;
  readonly rows: readonly DepthRow[];
}

export const abilities: Readonly<Record<string, string>> = {
  A: "discovery",
  B: "health",
  C: "balance",
  D: "consistency",
  E: "tolerance",
  G: "logs",
  H: "cache and concurrency",
};

/** The faults that have a row in every engine's coverage table. Test titles may add more. */
export const faults = [
  "leader-killed",
  "leader-hung",
  "minority-partition",
  "majority-partition",
  "split-view",
  "disk-full",
  "restart-storm",
] as const;

/** Engines without a leader. Their leader faults apply to any node instead. */
const leaderless = new Set(["cassandra"]);

function faultsOf(engine: string): readonly string[] {
  return leaderless.has(engine) ? faults.map((fault) => fault.replace("leader-", "node-")) : faults;
}

/**
 * Parses a test title. Returns null if it has no `live:` or `recorded:` prefix, and throws if it has the prefix but is
 * malformed.
 */
export function parseTitle(title: string, state: ShownTest["state"]): ShownTest | null {
  if (!/^(live|recorded):/.test(title)) return null;
  const [, kind, engine, row, sentence] = /^(live|recorded): ([a-z-]+) \/ ([A-H]|[a-z0-9-]+): (.+)$/.exec(title) ?? [];
  if (engine === undefined || row === undefined || sentence === undefined)
    throw new Error(`a title must read "live: <engine> / <row>: <sentence>", and this one does not: ${title}`);
  return { kind: kind === "live" ? "live" : "recorded", engine, row, sentence, state };
}

/** Computes the coverage table of each engine. Tests cover a row only if all of its tests that ran have passed. */
export function depthOf(engines: readonly EngineRecordings[], tests: readonly ShownTest[]): readonly EngineDepth[] {
  return engines.map(({ engine, recoveries, recorded }) => {
    const own = tests.filter((test) => test.engine === engine);
    const fixed = [...Object.keys(abilities), ...recoveries, ...faultsOf(engine)];
    const others = own.map(({ row }) => row).filter((row) => !fixed.includes(row) && row !== "F");
    const rows = [...fixed, ...[...new Set(others)].sort()].map((row): DepthRow => {
      const of = (kind: ShownTest["kind"]): readonly ShownTest[] =>
        own.filter((test) => test.row === row && test.kind === kind && test.state !== "skipped");
      const passed = (kind: ShownTest["kind"]): boolean =>
        of(kind).length > 0 && of(kind).every(({ state }) => state === "passed");
      if (passed("live")) return { row, depth: "shown live", shownBy: sentencesOf(of("live")) };
      const isRecorded = passed("recorded") || recorded.has(row);
      return {
        row,
        depth: isRecorded ? "recorded only" : "not yet",
        shownBy: isRecorded ? sentencesOf(of("recorded")) : [],
      };
    });
    return { engine, rows };
  });
}

function sentencesOf(tests: readonly ShownTest[]): readonly string[] {
  return [...new Set(tests.map(({ sentence }) => sentence))];
}

/** Renders the coverage tables as the Markdown of docs/engines.md. */
export function depthPage(depths: readonly EngineDepth[]): string {
  const parts = depths.map(({ engine, rows }) => {
    const lines = rows.map(({ row, depth, shownBy }) => `| ${nameOf(row)} | ${depth} | ${shownBy.join("; ")} |`);
    return [`## ${engine}`, "", "| what | depth | by |", "| --- | --- | --- |", ...lines].join("\n");
  });
  return `# Engines: what is shown of each

Written by \`npm run test:all\` from the tests that ran, to \`artifacts/engines.md\`; never by hand. _Shown live_: done on real servers of the lab.
_Recorded only_: judged on recordings of real servers. _Not yet_: neither. A run fails when this page promises more than it showed.

${parts.join("\n\n")}
`;
}

function nameOf(row: string): string {
  const ability = abilities[row];
  return ability === undefined ? row : `${row} ${ability}`;
}

/** Returns the coverage levels that the committed page claims, keyed by `<engine> / <row>`. */
export function promisesOf(page: string): ReadonlyMap<string, Depth> {
  return new Map([...rowsOf(page)].map(([key, { depth }]) => [key, depth]));
}

function rowsOf(page: string): ReadonlyMap<string, DepthRow> {
  const rows = new Map<string, DepthRow>();
  let engine = "";
  for (const line of page.split("\n")) {
    engine = /^## (\S+)$/.exec(line)?.[1] ?? engine;
    const [, row, depth, by] = /^\| (\S+).*? +\| (shown live|recorded only|not yet) +\| (.*?) *\|$/.exec(line) ?? [];
    if (row === undefined || depth === undefined) continue;
    rows.set(`${engine} / ${row}`, { row, depth: depth as Depth, shownBy: by === undefined || by === "" ? [] : [by] });
  }
  return rows;
}

/**
 * Merges the results of a partial run with the committed page. Rows that the run did not test keep their committed
 * values.
 */
export function mergedWith(
  page: string,
  depths: readonly EngineDepth[],
  tests: readonly ShownTest[],
): readonly EngineDepth[] {
  const committed = rowsOf(page);
  const ran = new Set(tests.filter(({ state }) => state !== "skipped").map(({ engine, row }) => `${engine} / ${row}`));
  return depths.map((one) => {
    const own = new Set(one.rows.map(({ row }) => row));
    const others = [...committed].filter(
      ([key, { row, depth }]) => key.startsWith(`${one.engine} / `) && !own.has(row) && depth === "shown live",
    );
    const rows = one.rows.map((row) => {
      const key = `${one.engine} / ${row.row}`;
      const before = committed.get(key);
      return !ran.has(key) && before !== undefined && rank[before.depth] > rank[row.depth] ? before : row;
    });
    const order = [...committed.keys()];
    const placeOf = ({ row }: DepthRow): number =>
      (order.indexOf(`${one.engine} / ${row}`) + order.length) % order.length;
    const leftOut = new Set(tests.map(({ engine, row }) => `${engine} / ${row}`).filter((key) => !ran.has(key)));
    // Do not add a new row to the page if all its scenarios were skipped in this run.
    const told = rows.filter(({ row, depth }) => {
      const key = `${one.engine} / ${row}`;
      return depth !== "not yet" || committed.has(key) || !leftOut.has(key);
    });
    const all = [...told, ...others.map(([, row]) => row)];
    return { ...one, rows: all.sort((first, second) => placeOf(first) - placeOf(second)) };
  });
}

const rank: Readonly<Record<Depth, number>> = { "not yet": 0, "recorded only": 1, "shown live": 2 };

/**
 * Lists the page's coverage claims that a run contradicts. A row whose scenarios were all skipped keeps its claim as
 * long as one of them exists.
 */
export function brokenPromises(
  page: string,
  depths: readonly EngineDepth[],
  tests: readonly ShownTest[],
  checked: Readonly<Partial<Record<Depth, boolean>>> = {},
): readonly string[] {
  return [...promisesOf(page)].flatMap(([key, promised]) => {
    const [engine = "", row = ""] = key.split(" / ");
    const shown = depths.find((one) => one.engine === engine)?.rows.find((one) => one.row === row)?.depth ?? "not yet";
    if (checked[promised] === false || rank[shown] >= rank[promised]) return [];
    const scenarios = tests.filter((test) => test.engine === engine && test.row === row && test.kind === "live");
    const isLeftOut = scenarios.length > 0 && scenarios.every(({ state }) => state === "skipped");
    if (promised === "shown live" && isLeftOut) return [];
    return [`${key}: the page says "${promised}", the run showed "${shown}"`];
  });
}
