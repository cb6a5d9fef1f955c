import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { findLabFiles, findLabSpecs, findMachineFiles } from "../../../tools/setup/test-files";
import { addOutcomes, evaluateStage, failSkipped, limitRetries } from "../../../tools/setup/tiers/outcome";
import { deferredPrefixes, getMatrixPart } from "../../../tools/setup/tiers/matrix-parts";
import { isScenarioForEngine, type LabScenario } from "../../../tools/setup/tiers/scenario";
import { longUnitStage, unitStage, windowsStage } from "../../../tools/setup/tiers/stages";

const scenario = (file: string, title: string, tags: string[] = []): LabScenario => ({
  file: `test/live/${file}.test.ts`,
  title,
  fullName: `suite ${title}`,
  tags,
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
  expect(findLabSpecs()).toContain("test/app/live-pages.spec.ts");
  expect(findLabSpecs()).not.toContain("test/app/main-job.spec.ts");
});

const listTestFiles = () => [...findLabFiles(), ...findLabSpecs(), ...findMachineFiles()];

it("the nightly workflow runs every part of the matrix", () => {
  const { jobs } = parse(readFileSync(".github/workflows/all-tests.yml", "utf8"));
  const parts = listTestFiles().flatMap((file) => getMatrixPart(file) ?? []);
  expect(new Set(jobs.tests.strategy.matrix.part)).toEqual(
    new Set(["all", ...parts, longUnitStage.name, windowsStage.name]),
  );
});

it("every path that is deferred to the matrix names a test file", () => {
  const files = listTestFiles();
  expect(deferredPrefixes.filter(({ prefix }) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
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

it("a run fails if four labs had to be started again, even in different files", () => {
  const retried = evaluateStage(unitStage, 0, "lab started again: a\n1 passed, 0 failed, 0 skipped");
  expect([3, 4].map((length) => limitRetries(addOutcomes(Array.from({ length }, () => retried))).failed)).toEqual([
    0, 1,
  ]);
});

it("no test is retried, because a fault that strikes every other time would pass", () => {
  const files = ["vitest.config.ts", "playwright.config.ts"].concat(
    readdirSync("test", { recursive: true })
      .filter((path) => /^(app|guest|integration|live|windows)\b.*\.ts$/.test(path))
      .map((path) => `test/${path}`),
  );
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((path) => /\bretr(y|ies): \d/.test(readFileSync(path, "utf8")))).toEqual([]);
});
