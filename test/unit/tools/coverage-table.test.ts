import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { engines } from "../../../main/engine/registry";
import {
  findCoverageRegressions,
  computeEngineCoverage,
  renderCoveragePage,
  parseEngineTestTitle,
  parseClaimedCoverage,
  type EngineTestResult,
} from "../../../tools/setup/coverage/coverage-table";
import { readRecordedCoverage } from "../../../tools/setup/coverage/recordings";
import { writeRecordings } from "../../../tools/setup/coverage/recordings-file";

const recordings = [{ engine: "etcd", recoveries: ["move-leader"], recorded: new Set(["B", "leader-killed"]) }];
const test = (title: string, state: EngineTestResult["state"]): EngineTestResult => parseEngineTestTitle(title, state)!;

function computeLevels(tests: readonly EngineTestResult[]): ReadonlyMap<string, string> {
  return parseClaimedCoverage(renderCoveragePage(computeEngineCoverage(recordings, tests)));
}

describe("the engine coverage table", () => {
  it("parses the engine and row from a test title", () => {
    expect(parseEngineTestTitle("live: etcd / A: finds it", "passed")).toMatchObject({
      kind: "live",
      engine: "etcd",
      row: "A",
    });
    expect(parseEngineTestTitle("says something else", "passed")).toBeNull();
    expect(() => parseEngineTestTitle("live: etcd: finds it", "passed")).toThrow("must read");
  });

  it("marks a row as live only if its tests passed on real servers", () => {
    const coverage = computeLevels([
      test("live: etcd / A: finds it", "passed"),
      test("live: etcd / move-leader: moves it", "failed"),
      test("live: etcd / leader-killed: one way", "passed"),
      test("live: etcd / leader-killed: another", "failed"),
      test("live: etcd / leader-hung: hangs", "skipped"),
      test("recorded: etcd / G: explains lines", "passed"),
    ]);
    expect(coverage.get("etcd / A")).toBe("tested live");
    expect(coverage.get("etcd / B")).toBe("recorded only");
    expect(coverage.get("etcd / G")).toBe("recorded only");
    expect(coverage.get("etcd / move-leader")).toBe("not tested");
    expect(coverage.get("etcd / leader-killed")).toBe("recorded only");
    expect(coverage.get("etcd / leader-hung")).toBe("not tested");
  });

  it("detects a page that claims more coverage than the run showed", () => {
    const shown = [test("live: etcd / A: finds it", "passed"), test("live: etcd / leader-hung: hangs", "passed")];
    const page = renderCoveragePage(computeEngineCoverage(recordings, shown));
    expect(findCoverageRegressions(page, computeEngineCoverage(recordings, shown), shown)).toEqual([]);
    const less = [test("live: etcd / A: finds it", "passed"), test("live: etcd / leader-hung: hangs", "failed")];
    expect(findCoverageRegressions(page, computeEngineCoverage(recordings, less), less)).toHaveLength(1);
    const gone = [test("live: etcd / A: finds it", "skipped")];
    // Without a lab, the claim for row A holds because its test still exists. The other row no longer has a test.
    expect(findCoverageRegressions(page, computeEngineCoverage(recordings, gone), gone)).toEqual([
      'etcd / leader-hung: the page says "tested live", the run showed "not tested"',
    ]);
  });

  it("accepts a partial run and a scenario that the page lacks, but not a failure or a deleted scenario", () => {
    const found = test("live: etcd / A: finds it", "passed");
    const hangs = "live: etcd / leader-hung: hangs";
    const page = renderCoveragePage(computeEngineCoverage(recordings, [found, test(hangs, "passed")]));
    const check = (...tests: EngineTestResult[]) =>
      findCoverageRegressions(page, computeEngineCoverage(recordings, tests), tests);
    expect(check(found, test(hangs, "skipped"), test("live: etcd / new-row: is new", "passed"))).toEqual([]);
    expect(check(found, test(hangs, "skipped"), test(hangs, "failed"))).toHaveLength(1);
    expect(check(found)).toHaveLength(1);
  });

  it("is committed with an entry for every engine and recovery", () => {
    const all = engines.map((engine) => readRecordedCoverage(engine.id, engine.recoveries));
    writeRecordings(all);
    const claims = parseClaimedCoverage(readFileSync("docs/development/engine-coverage.md", "utf8"));
    const rows = computeEngineCoverage(all, []).flatMap(({ engine, rows: own }) =>
      own.map(({ row }) => `${engine} / ${row}`),
    );
    expect(rows.filter((row) => !claims.has(row))).toEqual([]);
    const past = [...claims].filter(([row, level]) => level !== "tested live" && !rows.includes(row));
    expect(past).toEqual([]);
  });
});
