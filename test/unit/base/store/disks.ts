import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

export const canMount = process.platform === "linux" && process.getuid?.() === 0;

export function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-disk-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

export function mountSmallDisk(kibibytes: number, directory = makeDirectory()): string {
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${kibibytes}k`, "tmpfs", directory]);
  onTestFinished(() => void execFileSync("umount", ["-l", directory]));
  return directory;
}

/** Leaves this many pages free, and returns the function that frees the rest. */
export function fillDisk(disk: string, freePages: number): () => void {
  const { bfree, bsize } = statfsSync(disk);
  writeFileSync(join(disk, "fill"), Buffer.alloc(Math.max(0, bfree - freePages) * bsize));
  return () => rmSync(join(disk, "fill"));
}
