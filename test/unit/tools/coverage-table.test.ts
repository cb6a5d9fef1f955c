import { describe, expect, it } from "vitest";
import {
  computeEngineCoverage,
  parseEngineTestTitle,
  type EngineTestResult,
} from "../../../tools/setup/coverage/coverage-table";

const recordings = [{ engine: "etcd", recoveries: ["move-leader"], recorded: new Set(["B", "leader-killed"]) }];
const test = (title: string, state: EngineTestResult["state"]): EngineTestResult => parseEngineTestTitle(title, state)!;

function computeLevels(tests: readonly EngineTestResult[]): ReadonlyMap<string, string> {
  return new Map(computeEngineCoverage(recordings, tests)[0]!.rows.map(({ row, level }) => [`etcd / ${row}`, level]));
}

describe("the engine coverage table", () => {
  it("parses the engine and row from a test title", () => {
    expect(parseEngineTestTitle("live: etcd / A: finds it", "passed")).toMatchObject({
      kind: "live",
      engine: "etcd",
      row: "A",
    });
    expect(parseEngineTestTitle("says something else", "passed")).toBeNull();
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
});
