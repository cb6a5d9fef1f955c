import { readdirSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { findMachineFiles } from "../../../tools/setup/test-files";
import { findArea, findAreaRule, listAffectedAreas } from "../../../tools/setup/tiers/areas";
import type { SelectableTest } from "../../../tools/setup/tiers/catalogue";
import { findRequiredTests, findStaleCoreRows, packagedStartFile } from "../../../tools/setup/tiers/core-scenarios";
import { sumSeconds } from "../../../tools/setup/tiers/durations";
import { countSkipped, evaluateCheck } from "../../../tools/setup/tiers/outcome";
import { computeFingerprint, findReusableResult } from "../../../tools/setup/tiers/results";
import {
  arrangeFiles,
  estimateRunSeconds,
  fitStage,
  hasRoomFor,
  listStages,
  runInSequence,
} from "../../../tools/setup/tiers/schedule";
import { budgetSeconds, selectForCi } from "../../../tools/setup/tiers/selection";
import { defineFileStages, getStageId } from "../../../tools/setup/tiers/stages";
import { locateEngine } from "../../../tools/setup/engine-folders";

const engines = ["etcd", "hdfs", "yarn", "flink"];

function defineFile(stem: string, engine: string, rows: string[], tags: string[] = []): SelectableTest[] {
  const file = `test/live/${stem}.test.ts`;
  return rows.map((row) => {
    const title = `live: ${engine} / ${row}: works (well)`;
    const sources = [file, `test/live/${stem}-helper.ts`];
    return {
      file,
      title,
      fullName: `suite ${title}`,
      tags,
      sources,
      suite: "lab",
      area: engine,
      opensCluster: row === "A",
      startSeconds: 30,
      testSeconds: 20,
      cores: 0.5,
    };
  });
}
const listRows = (length: number) => Array.from({ length }, (_, index) => `row-${index}`);
const rows = ["A", "B", ...listRows(80), "move-leader", "failover", "restart-job", "split-view"];
const installed = defineFile("installations/etcd", "etcd", listRows(90));
const all = [...engines.flatMap((engine) => defineFile(engine, engine, rows)), ...installed];
const required = findRequiredTests(all, engines);
const select = (paths: string[] | null, tests = all, wanted = "changed") =>
  [...selectForCi(tests, engines, paths).verdicts].flatMap(([test, verdict]) => (verdict === wanted ? [test] : []));
const getSource = (engine: string) => `${locateEngine(engine)}/health/findings.ts`;

it.each([
  ["docs/engines/etcd.md", []],
  ["main/engines/etcd/README.md", []],
  ["test/recordings/etcd/healthy/expected.json", []],
  ["main/engines/flink/yarn.ts", ["flink"]],
  ["tools/lab/clusters/flink-yarn.ts", ["flink"]],
  ["tools/lab/layers/hadoop/make.sh", ["hdfs", "yarn"]],
  ["main/engines/shared/etcd-status.ts", [...engines, "core"]],
  ["renderer/app.tsx", ["app"]],
  ["main/operations/patch/start.ts", ["patch"]],
  ["new-folder/file.ts", expect.arrayContaining([...engines, "ssh", "app"])],
])("a change to %s affects its areas", (path, areas) => {
  expect(listAffectedAreas(path, engines)).toEqual(areas);
});

it("every folder of main has a rule, so that its changes do not share their budget with all areas", () => {
  const folders = readdirSync("main", { withFileTypes: true })
    .filter((one) => one.isDirectory())
    .flatMap(({ name }) => readdirSync(`main/${name}`).map((child) => `${name}/${child}`));
  expect(folders.length).toBeGreaterThan(30);
  expect(folders.filter((name) => !findAreaRule(`main/${name}/any.ts`)?.length)).toEqual([]);
});

it("the tests of patches and restores belong to their feature, whichever engine they use", () => {
  const tests = ["patch", "restore"].flatMap((folder) => defineFile(`${folder}/etcd`, "etcd", ["x"]));
  expect(tests.map((test) => findArea(test, [], engines))).toEqual(["patch", "restore"]);
});

it("scenarios of several engines belong to none of them if they share a cluster", () => {
  const mixed = [...defineFile("hadoop-2", "hdfs", ["x"]), ...defineFile("hadoop-2", "yarn", ["x"])];
  expect(mixed.map((test) => findArea(test, [], engines))).toEqual(["hdfs", "yarn"]);
  expect(mixed.map((test) => findArea(test, mixed, engines))).toEqual(["core", "core"]);
});

describe("the selection", () => {
  it("is one recovery per engine if only docs changed", () => {
    expect(select(["README.md"])).toEqual([]);
    expect(select(["README.md"], all, "always")).toHaveLength(3 * engines.length);
  });

  it("gains no test of another engine when one engine changes and gets new tests", async () => {
    const paths = fc.subarray([...engines.map(getSource), "package.json", installed[0]!.file]);
    await fc.assert(
      fc.property(paths, fc.constantFrom(...engines), fc.nat(30), (changed, engine, count) => {
        const before = select(changed);
        const added = defineFile(`${engine}-new`, engine, listRows(count), ["core"]);
        const after = select([...changed, getSource(engine), "docs/cli.md"], [...added, ...all]);
        expect(after.some(({ area }) => area === engine)).toBe(true);
        expect(after.filter((test) => test.area !== engine && !before.includes(test))).toEqual([]);
      }),
      { numRuns: 30 },
    );
  });

  it("stays within the budget when everything changed, however many scenarios exist", () => {
    const many = [...all, ...engines.flatMap((engine) => defineFile(`${engine}-2`, engine, listRows(200), ["core"]))];
    const seconds = sumSeconds([...required, ...select(null, many)]) - sumSeconds(required);
    expect(seconds).toBeLessThanOrEqual(budgetSeconds.lab);
    expect(seconds).toBeGreaterThan(budgetSeconds.lab * 0.8);
  });

  it("prefers core scenarios, and files whose helper changed", () => {
    expect(select([getSource("etcd")]).at(-1)!.title).toContain("split-view");
    expect(select([getSource("etcd")], all, "over budget")).toEqual(expect.arrayContaining(installed));
    expect(select(["test/live/installations/etcd-helper.ts"])).toEqual(expect.arrayContaining(installed.slice(0, 50)));
  });

  it("runs the ordinary scenarios of a shared cluster only if none is missing before a core scenario", () => {
    const countOrdinary = (tests: SelectableTest[]) =>
      select([getSource("hdfs")], tests).filter(({ title }) => title.includes("row-")).length;
    expect(countOrdinary(all)).toBe(0);
    expect(countOrdinary(defineFile("hdfs", "hdfs", ["A", ...listRows(20), "failover"]))).toBe(20);
  });

  it("starts the packaged app whatever changed", () => {
    const start = { ...all[0], file: packagedStartFile, title: "", suite: "app", area: "packaging" };
    expect(findMachineFiles()).toContain(packagedStartFile);
    expect(select(["electron.vite.config.ts"], [...all, start], "always")).toContain(start);
  });

  it("reports an engine without its recovery", () => {
    expect(findStaleCoreRows(all, ["kafka"]).join()).toContain('kafka.test.ts has no scenario "member-killed"');
  });
});

describe("the stage of a file", () => {
  const stages = defineFileStages(all, all, required);
  const etcd = stages[0]!;

  it("runs only the selected scenarios and the one that discovers their cluster", () => {
    const pattern = new RegExp(defineFileStages([all[3]!], all)[0]!.command.at(-1)!);
    expect(etcd.tests!.filter(({ fullName }) => pattern.test(fullName))).toEqual([all[0], all[3]]);
  });

  it("shrinks to its required tests if later recoveries need the time", () => {
    const seconds = sumSeconds(etcd.tests!);
    expect(fitStage(etcd, [], seconds)).toBe(etcd);
    expect(fitStage(etcd, stages.slice(1), seconds)!.tests).toEqual(required.slice(0, 3));
    expect(fitStage(stages.at(-1)!, [], 0)).toBeUndefined();
  });

  it("is reused only if the same tests passed and nothing that affects them changed", () => {
    const isReused = (path: string, outcome = evaluateCheck([]), earlier = etcd) => {
      const fingerprint = computeFingerprint(earlier, new Map([[path, "old"]]), engines);
      const saved = [{ id: "", seconds: 1, tests: [], outcome, fingerprint }];
      return findReusableResult(saved, computeFingerprint(etcd, new Map([[path, "new"]]), engines)) !== undefined;
    };
    const paths = ["README.md", getSource("hdfs"), getSource("etcd"), "test/live/etcd-helper.ts", "package.json"];
    expect(paths.filter((path) => isReused(path))).toEqual(paths.slice(0, 2));
    expect(isReused("README.md", evaluateCheck(["broken"]))).toBe(false);
    expect(isReused("README.md", countSkipped("no lab"))).toBe(false);
    expect(isReused("README.md", evaluateCheck([]), etcd.requiredPart)).toBe(false);
  });
});

describe("the schedule", () => {
  const defineStages = (count: number, cores: number) => {
    const files = listRows(count).flatMap((name) =>
      defineFile(name, "etcd", ["x"]).map((test) => ({ ...test, cores })),
    );
    return defineFileStages(files, files);
  };

  it.each([
    [0.25, 2, 100],
    [0.5, 2, 200],
    [1, 2, 400],
    [3, 2, 800],
    [0.25, 0, 800],
  ])("runs 16 files of 50 s that use %d cores each on %d cores in %d s", (fileCores, cores, seconds) => {
    expect(estimateRunSeconds(arrangeFiles(defineStages(16, fileCores), cores))).toBe(seconds);
  });

  it("limits the number of files that only wait, because each takes memory", () => {
    const [next, ...running] = defineStages(20, 0.01);
    expect(hasRoomFor(next, running, 2)).toBe(false);
  });

  it("starts the longest file first, and runs one that needs every processor alone", () => {
    const busy = { ...all[0], file: "test/integration/ssh/connection-limits.test.ts" };
    const files = [busy, ...defineFile("short", "etcd", listRows(1)), ...defineFile("long", "etcd", listRows(2))];
    const phases = arrangeFiles(defineFileStages(files, files));
    expect(listStages(phases).map(getStageId)).toEqual([files[2].file, files[1].file, busy.file]);
    expect(phases.at(-1)).toEqual(runInSequence(listStages(phases)[2]));
  });
});
