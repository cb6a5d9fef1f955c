// pg_waldump takes the segment size from the first file that the directory lists, so a live test sees this only by chance.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";

const segment = "000000010000000000000002";
const program = `. "$1"; work=$PWD segment_bytes=$((16 << 20)) last_timeline=1
get_wal() { cp "$1" "$2"; }
load_segment 2`;

describe.skipIf(process.platform !== "linux")("loading a WAL segment for a search", () => {
  it.each([
    ["keeps one that has a page header", [0x10, 0xd1], 0, [segment]],
    ["leaves out one that is only filled with zeros", [0, 0], 1, []],
  ])("%s", (_what, magic, status, files) => {
    const cwd = mkdtempSync(join(tmpdir(), "evenkeel-wal-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(join(cwd, "wal"));
    writeFileSync(join(cwd, "timelines"), "");
    writeFileSync(join(cwd, segment), Buffer.concat([Buffer.from(magic)], 8_192));

    const script = resolve("main/operations/restore/host/search-wal.sh");
    const loaded = spawnSync("bash", ["--norc", "-c", program, "bash", script], { cwd, encoding: "utf8" });

    expect([loaded.status, loaded.stderr, readdirSync(join(cwd, "wal"))]).toEqual([status, "", files]);
  });
});

describe.skipIf(process.platform !== "linux")("skipping the segments before a search's period", () => {
  /** The first commit of segment N is N minutes past ten. */
  const bisect = `. "$1"; since=$2 first_segment=0 last_segment=59
load_segment() { :; }
dump_segment() { printf 'rmgr: Transaction len (rec/tot): 34/34, tx: 7, desc: COMMIT 2027-01-08 10:%02d:00.1 UTC\\n' "$1"; }
skip_earlier_segments; echo "$first_segment"`;

  it.each([
    ["09:00:00", 0],
    ["10:20:30", 20],
    ["10:45:30", 45],
  ])("starts shortly before the segment that has %s", (time, wanted) => {
    const cwd = mkdtempSync(join(tmpdir(), "evenkeel-wal-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const script = resolve("main/operations/restore/host/search-wal.sh");

    const { stdout } = spawnSync("bash", ["--norc", "-c", bisect, "bash", script, `2027-01-08 ${time}`], {
      cwd,
      encoding: "utf8",
    });

    expect([`${wanted}\n`, `${wanted - 1}\n`]).toContain(stdout);
  });
});
