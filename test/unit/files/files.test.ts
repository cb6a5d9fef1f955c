import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { lookup } from "node:dns/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readFileBytes } from "../../../main/files/plain-file";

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

it("reads plain files up to a size, takes the null device for an empty one, and says what anything else is", async () => {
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

/** A file system whose server never says a word: the kernel waits for whoever opened /dev/fuse, as for an NFS server that is gone. */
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

it.skipIf(!mayMount)("gives up files on a mount that hangs, and everything else is read meanwhile", async () => {
  const silent = join(directory, "silent");
  mkdirSync(silent);
  const end = mountSilence(silent);
  try {
    // More than there are threads for files and for the names of hosts.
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
