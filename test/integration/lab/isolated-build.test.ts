import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { listMountsUnder, removeUnfinishedBuild, runIsolatedBuild } from "../../../tools/lab/hosts/isolated-build";
import { checkLabRequirements } from "../../../tools/lab/lab-requirements";

describe.skipIf(checkLabRequirements() !== null)("an isolated lab build", () => {
  let directory: string;
  let work: string;
  let outside: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel build-"));
    work = join(directory, "root.part");
    outside = join(directory, "outside");
    mkdirSync(join(work, "dev"), { recursive: true });
    mkdirSync(outside);
    writeFileSync(join(outside, "precious"), "");
  });
  afterEach(() => {
    for (const mount of listMountsUnder(directory)) execFileSync("umount", [mount]);
    rmSync(directory, { recursive: true });
  });

  const isBuilding = (): boolean => spawnSync("flock", ["--nonblock", join(directory, "lock"), "true"]).status !== 0;

  it.each(["SIGINT", "SIGKILL"] as const)("leaves no mount and no process after %s", async (signal) => {
    const script = 'mount --bind "$1/outside" "$1/root.part/dev" && flock "$1/lock" sleep 600';
    const build = `import(${JSON.stringify(join(import.meta.dirname, "../../../tools/lab/hosts/isolated-build.ts"))})
      .then(({ runIsolatedBuild }) => runIsolatedBuild(${JSON.stringify(["sh", "-c", script, "sh", directory])}, 600_000))`;
    const starter = spawn(process.execPath, ["--import", "tsx", "-e", build], { stdio: "inherit" });
    await expect.poll(isBuilding, { timeout: 60_000 }).toBe(true);
    expect(listMountsUnder(work)).toEqual([]);
    starter.kill(signal);
    await once(starter, "exit");
    await expect.poll(isBuilding, { timeout: 10_000 }).toBe(false);
    removeUnfinishedBuild(work);
    expect([existsSync(work), existsSync(join(outside, "precious"))]).toEqual([false, true]);
  });

  it("is killed when it times out", async () => {
    await expect(runIsolatedBuild(["sleep", "600"], 200)).rejects.toMatchObject({ signal: "SIGKILL" });
  });

  it("is not deleted while something is mounted in it", () => {
    execFileSync("mount", ["--bind", outside, join(work, "dev")]);
    expect(() => removeUnfinishedBuild(work)).toThrow(join(work, "dev"));
    expect(existsSync(join(outside, "precious"))).toBe(true);
  });
});
