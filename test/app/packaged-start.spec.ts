// The short form of packaged.spec.ts, which every CI run includes.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { packageDirectoryForTest } from "../../tools/setup/package-for-test";

test("the packaged app passes the smoke test of the release workflow", async () => {
  test.setTimeout(600_000);
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-packaged-"));
  try {
    const app = await packageDirectoryForTest(directory);
    const script = ["tools/setup/smoke-test.ts", `${app}/resources/bin/evenkeel`, `${app}/evenkeel`, "--no-sandbox"];
    const env = { PATH: "/usr/bin:/bin", HOME: directory, DISPLAY: process.env["DISPLAY"] };
    expect(execFileSync(process.execPath, ["--import", "tsx", ...script], { env, encoding: "utf8" })).toContain(
      "opens its window",
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
