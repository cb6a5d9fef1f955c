import { spawnSync } from "node:child_process";
import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { buildExcludeEditStep } from "../../../main/engines/shared/hadoop/exclude-file";
import { buildRewriteFileArgv } from "../../../main/engines/shared/plans/rewrite-file";

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-rewrite-"));
  file = join(directory, "real");
  symlinkSync(file, join(directory, "link"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function run([program, ...words]: readonly [string, ...string[]]): number | null {
  return spawnSync(program, words, { stdio: "ignore" }).status;
}

it("rewrites the target of a symbolic link, preserves its mode, and passes arguments literally", () => {
  writeFileSync(file, "a\\tb\nx=1\n");
  chmodSync(file, 0o640);
  const change = "$0 == word[1] { $0 = word[2] } { print }";
  expect(run(buildRewriteFileArgv(join(directory, "link"), change, ["a\\tb", 'c\\n"&d']))).toBe(0);
  expect(run(buildRewriteFileArgv(join(directory, "link"), change, ["x=1", "x=2"]))).toBe(0);
  expect(readFileSync(file, "utf8")).toBe('c\\n"&d\nx=2\n');
  expect(statSync(file).mode & 0o777).toBe(0o640);
});

it("leaves the old file and no temporary file if the program fails", () => {
  writeFileSync(file, "kept\n");
  expect(run(buildRewriteFileArgv(file, "END { exit 1 }", []))).toBe(1);
  expect([readFileSync(file, "utf8"), readdirSync(directory)]).toEqual(["kept\n", ["link", "real"]]);
});

it("adds a worker to a host list in Hadoop's format, and removes it under any of its names", () => {
  const conditions = createMessage("yarn/holds.runs", { member: "y1" });
  const any = (): typeof conditions => conditions;
  const edit = (how: "exclude" | "include"): number | null => {
    const master = { member: "y1", node: "y1", memberConfig: { settings: { excludeFile: file } } };
    const asked = { master, name: "y3", hostAliases: ["y3", "10.0.0.3"], othersKept: conditions };
    const { effect } = buildExcludeEditStep(
      "yarn",
      { runs: any, listRead: any, excluded: any, notExcluded: any },
      how,
      asked,
    );
    return effect.kind === "run" ? run(effect.command.argv) : null;
  };
  writeFileSync(file, "# workers\ny1\t10.0.0.3 # bad disks\n10.0.0.3 # bad too\n");
  expect([edit("exclude"), readFileSync(file, "utf8")]).toEqual([
    0,
    "# workers\ny1\t10.0.0.3 # bad disks\n10.0.0.3 # bad too\ny3\n",
  ]);
  expect([edit("include"), readFileSync(file, "utf8")]).toEqual([0, "# workers\ny1  # bad disks\n"]);
});
