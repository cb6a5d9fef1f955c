import { describe, expect, it } from "vitest";
import { findLabFiles, findLabSpecs } from "../../../tools/setup/test-files";
import { findStaleCoreRows, isCoreScenario } from "../../../tools/setup/tiers/core-scenarios";
import { addOutcomes, evaluateStage, failSkipped } from "../../../tools/setup/tiers/outcome";
import { isScenarioForEngine, type LabScenario } from "../../../tools/setup/tiers/scenario";
import { selectForCi } from "../../../tools/setup/tiers/selection";
import { chooseShard, divideIntoShards } from "../../../tools/setup/tiers/shares";
import { defineLabStages, unitStage } from "../../../tools/setup/tiers/stages";

const engines = ["etcd", "hdfs"];
const scenario = (file: string, title: string, tags: string[] = []): LabScenario => ({
  file: `test/live/${file}.test.ts`,
  title,
  fullName: `suite ${title}`,
  tags,
});
const fillFile = (engine: string, count: number) =>
  Array.from({ length: count }, (_, index) => scenario(engine, `live: ${engine} / row-${index}: works`));
const core = [
  scenario("etcd", "live: etcd / A: finds it"),
  scenario("hdfs", "live: hdfs / take-over: fences (first)"),
  scenario("installations/etcd-docker", "is fenced", ["core"]),
];
const rotating = [
  ...fillFile("etcd", 40),
  ...fillFile("hdfs", 40),
  scenario("installations/etcd-plain", "live: etcd / A: finds it without systemd"),
];
const all = [...core, ...rotating];
const shareCount = divideIntoShards(rotating).length;

describe("the scenarios of a CI run", () => {
  const runs = Array.from({ length: shareCount }, (_, index) =>
    selectForCi(all, engines, { commit: `000000${index}` }),
  );

  it("are core by row in an engine's main file, and by tag elsewhere", () => {
    expect(all.filter((one) => isCoreScenario(one, engines))).toEqual(core);
  });

  it("always include the core, and each other scenario and the long runs in exactly one share", () => {
    const countRuns = (one: LabScenario) => runs.filter(({ scenarios }) => scenarios.includes(one)).length;
    expect(shareCount).toBeGreaterThan(1);
    expect(new Set(core.map(countRuns))).toEqual(new Set([shareCount]));
    expect(new Set(rotating.map(countRuns))).toEqual(new Set([1]));
    expect(runs.filter(({ hasLongRuns }) => hasLongRuns)).toHaveLength(1);
  });

  it("depend on the commit, and not on its abbreviation or the order of the files", () => {
    expect(chooseShard("394e75c1aa00ff", 7)).toBe(chooseShard("394e75c", 7));
    expect(divideIntoShards(rotating.toReversed())).toEqual(divideIntoShards(rotating));
    expect(() => chooseShard("main", 7)).toThrow("not a commit hash");
  });

  it("are spread over more shares when engines are added", () => {
    expect(divideIntoShards([...rotating, ...fillFile("mysql", 45)])).toHaveLength(shareCount + 1);
  });

  it("list the omitted tests, with the share that runs each", () => {
    const { summary, scenarios } = selectForCi(all, engines, { commit: "0000000", only: "core" });
    expect(scenarios).toEqual(core);
    expect(summary).toContain("  test/live/hdfs.test.ts: 40 of 41 (share 1)");
  });

  it("can be limited to one share, whose files run in full", () => {
    const { scenarios } = selectForCi(all, engines, { commit: "0000001", share: 1, only: "share" });
    expect(scenarios).toEqual(all.filter(({ file }) => file.includes("hdfs")));
    expect(() => selectForCi(all, engines, { commit: "0000000", share: 99 })).toThrow("no share 99");
  });

  it("are passed to Vitest as a pattern that matches no others", () => {
    const [stage] = defineLabStages("heavy-lab", core, all);
    const pattern = new RegExp(stage!.command.at(-1)!);
    expect(all.filter(({ fullName }) => pattern.test(fullName))).toEqual([core[1]]);
  });

  it("report a core row that no longer has a scenario", () => {
    const stale = findStaleCoreRows(all, engines).join("\n");
    expect(stale).toContain('hdfs.test.ts has no scenario "A"');
    expect(stale).not.toContain('"take-over"');
  });
});

it.each([
  ["kafka", scenario("kafka-3", "live: kafka / racks: x"), true],
  ["kafka", scenario("by-rack", "live: kafka / rolling-restart-by-rack: x"), true],
  ["kafka", scenario("by-rack", "live: cassandra / rolling-restart-by-rack: x"), false],
  ["postgresql", scenario("installations/postgresql-docker", "fails over"), true],
  ["patroni", scenario("installations/sudo", "finds Patroni as an ordinary account"), true],
  ["redis-sentinel", scenario("redis-tls", "is found"), true],
  ["redis-sentinel", scenario("redis-cluster", "live: redis-cluster / A: x"), false],
  ["yarn", scenario("installations/hadoop-tarball", "is found"), true],
])("test:lab %s decides whether to run %o", (engine, one, expected) => {
  expect(isScenarioForEngine(one, engine)).toBe(expected);
});

it("finds the files that start a lab, including through a helper", () => {
  expect(findLabFiles()).toEqual(
    expect.arrayContaining(["test/app/practise.test.ts", "test/integration/lab/lab.test.ts"]),
  );
  expect(findLabFiles()).not.toContain("test/integration/core/main-job.test.ts");
  expect(findLabSpecs()).toContain("test/app/every-engine.spec.ts");
  expect(findLabSpecs()).not.toContain("test/app/main-job.spec.ts");
});

describe("a stage", () => {
  it("takes its counts from the last summary line and repeats its failures", () => {
    const output = "9 passed, 0 failed, 0 skipped\nfailed: a test\n  its error\nother\n3 passed, 1 failed, 2 skipped";
    const outcome = evaluateStage(unitStage, 1, output);
    expect(outcome).toMatchObject({ passed: 3, failed: 1, skipped: 2, notes: ["failed: a test\n  its error"] });
    expect(failSkipped(addOutcomes([outcome, outcome]))).toMatchObject({ passed: 6, failed: 6, skipped: 0 });
  });

  it.each([
    ["exits with an error after its tests passed", unitStage, 1, "3 passed, 0 failed, 0 skipped"],
    ["is killed", unitStage, null, ""],
    ["prints no closing line", unitStage, 0, ""],
    ["runs no test", unitStage, 0, "0 passed, 0 failed, 0 skipped"],
    ["runs fewer tests than were selected", { ...unitStage, expectedTests: 4 }, 0, "3 passed, 0 failed, 0 skipped"],
  ])("fails if it %s", (_, stage, exitCode, output) => {
    expect(evaluateStage(stage, exitCode, output).failed).toBe(1);
  });
});
