import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { lookup } from "node:dns/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readFileBytes } from "../../../../main/base/files/regular-file";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-files-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const problemOf = (path: string): Promise<string> =>
  readFileBytes(path, 100).then(
    (bytes) => `read ${bytes.length}`,
    (error: unknown) => (error as Error).message,
  );

it("reads regular files up to a size limit, treats /dev/null as empty, and reports other file types", async () => {
  const at = (name: string): string => join(directory, name);
  writeFileSync(at("small"), "x".repeat(100));
  writeFileSync(at("large"), "x".repeat(101));
  symlinkSync("/dev/null", at("nothing"));
  execFileSync("mkfifo", [at("pipe")]);
  const seen = await Promise.all(
    [at("small"), at("large"), at("nothing"), at("pipe"), "/dev/zero", directory].map(problemOf),
  );
  expect(seen).toEqual([
    "read 100",
    "files/too-large",
    "read 0",
    "files/no-plain-file",
    "files/no-plain-file",
    "files/directory",
  ]);
});

/**
 * Mounts a file system that never responds. The kernel waits for the process that opened /dev/fuse, as it would for a
 * dead NFS server.
 */
function mountSilence(at: string): () => void {
  const fuse = openSync("/dev/fuse", "r+");
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0";
  const mounted = spawnSync("mount", ["-i", "-t", "fuse", "-o", options, "silent", at], {
    stdio: ["ignore", "ignore", "inherit", fuse],
  });
  if (mounted.status !== 0) throw new Error("the silent file system could not be mounted");
  return () => {
    closeSync(fuse);
    execFileSync("umount", ["-l", at]);
  };
}

const mayMount = process.platform === "linux" && process.getuid?.() === 0;

it.skipIf(!mayMount)("times out on files on a hung mount while other files remain readable", async () => {
  const silent = join(directory, "silent");
  mkdirSync(silent);
  const end = mountSilence(silent);
  try {
    // More reads than the thread pool for file access and DNS lookups has threads.
    const hanging = Array.from({ length: 12 }, (_, at) => problemOf(join(silent, `key-${at}`)));
    writeFileSync(join(directory, "key"), "x");
    expect([await problemOf(join(directory, "key")), (await lookup("localhost")).address !== ""]).toEqual([
      "read 1",
      true,
    ]);
    expect(new Set(await Promise.all(hanging))).toEqual(new Set(["files/silent"]));
    expect(await problemOf(join(silent, "later"))).toBe("files/silent");
  } finally {
    end();
  }
});
